//! Steps through the draft on the server's IVR, without a call. Each request replays all inputs.

use leptos::prelude::*;
use serde_json::{Map, Value, json};
use yunling_console_pure::flow;

use super::draft::Draft;
use super::labels;
use crate::api::Request;
use crate::api::types::{FlowEvent, FlowSimulation};
use crate::components::{
    Form, FormValues, Load, Mutation, Tone, badge, choice, datetime, icon, load, nothing, text,
    textarea,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::time;

/// The simulated call's details, as typed. They persist while the user edits a step.
#[derive(Clone, Default)]
pub struct Scenario {
    at: String,
    caller: String,
    called: String,
    list: String,
}

type Inputs = RwSignal<Vec<Value>>;

#[component]
pub fn Simulator(
    draft: Draft,
    scenario: RwSignal<Scenario>,
    path: RwSignal<Vec<String>>,
) -> impl IntoView {
    let inputs: Inputs = RwSignal::default();
    let Scenario { at, caller, called, list } = scenario.get_untracked();
    let lists = [
        ("", t("按号码查询", "Look up the number")),
        ("vip", "VIP"),
        ("blocked", t("黑名单", "Blocked")),
    ];
    let fields = [
        datetime("at", t("来电时间", "Call time"))
            .value(&at)
            .hint(t("按账号时区，留空为当前时间。", "In the account's time zone. Default: now.")),
        text("caller", labels::variable("caller")).value(&caller),
        text("called", labels::variable("called")).value(&called),
        choice("list", labels::variable("caller_list"), &lists).value(&list),
    ];
    let change = move |event| {
        let values = FormValues::from_event(&event);
        let [at, caller, called] = ["at", "caller", "called"].map(|name| values.text(name));
        inputs.set(Vec::new());
        scenario.set(Scenario { at, caller, called, list: values.text("list") });
    };
    let is_valid = Memo::new(move |_| draft.is_valid());
    let call = move || {
        if is_valid.get() {
            return view! { <SimulatedCall document=draft.named() scenario inputs path/> }
                .into_any();
        }
        view! { <p class="soft">{t("校验通过后即可模拟。", "The simulation starts when the flow is valid.")}</p> }.into_any()
    };
    let is_at_start = move || inputs.read().is_empty();
    view! {
        <header>
            <h2>{t("模拟器", "Simulator")}</h2>
            <button type="button" class="ghost" disabled=is_at_start on:click=move |_| inputs.update(|inputs| drop(inputs.pop()))>{icon("left")}{t("后退", "Back")}</button>
            <button type="button" class="ghost" disabled=is_at_start on:click=move |_| inputs.set(Vec::new())>{icon("again")}{t("重新开始", "Restart")}</button>
        </header>
        <form class="scenario" on:change=change on:submit=|event| event.prevent_default()>{fields.map(|field| field.view(None))}</form>
        {call}
    }
}

#[component]
fn SimulatedCall(
    document: Value,
    scenario: RwSignal<Scenario>,
    inputs: Inputs,
    path: RwSignal<Vec<String>>,
) -> impl IntoView {
    let draft = document.clone();
    let flow_name = document["name"].as_str().unwrap_or_default().to_owned();
    let result: Load<FlowSimulation> = load(move || {
        let Scenario { at, caller, called, list } = scenario.get();
        let mut body = json!({ "document": document, "inputs": inputs.get() });
        let at = time::from_input(&at).unwrap_or_default();
        for (field, value) in
            [("at", at), ("caller", caller), ("called", called), ("callerList", list)]
        {
            if !value.is_empty() {
                body[field] = json!(value);
            }
        }
        Request::query("/api/v1/flow-simulations", &body)
    });
    Effect::new(move |_| {
        let events = result.get().unwrap_or_default().events.into_iter();
        let steps =
            events.filter(|event| event.r#type.as_str() == "step" && event.flow == flow_name);
        path.set(steps.map(|event| event.step).collect());
    });
    on_cleanup(move || drop(path.try_set(Vec::new())));
    result.show(move |call| {
        let events = call.events.iter().map(|event| line(event, &draft));
        let variables = call.variables.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| view! { <span>{labels::variable(name).to_owned()}" "<code>{value.clone()}</code></span> });
        view! {
            <div class="simulation">
                <p class="stack" role="status">{state(call.state.as_str())}{call.target.as_ref().map(|key| labels::target(call.state.as_str(), key))}</p>
                {matches!(call.state.as_str(), "ask" | "stream").then(|| view! { <ResponseForm document=document_of(&call.flow, &draft) step=call.step.clone() inputs/> })}
                {controls(call.state.as_str(), call.target.as_deref(), inputs)}
                <ol aria-label=t("模拟过程", "Simulation log")>{events.collect_view()}</ol>
                <p class="stack soft">{variables.collect_view()}</p>
            </div>
        }
        .into_any()
    })
}

fn state(state: &str) -> AnyView {
    match state {
        "keys" => badge(Tone::Busy, t("等待按键", "Waiting for keys")),
        "ask" => badge(Tone::Busy, t("等待 HTTP 响应", "Waiting for the response")),
        "stream" => badge(Tone::Busy, t("等待媒体流", "Waiting for the stream")),
        "queue" => badge(Tone::Good, t("已进入队列", "In queue")),
        "transfer" => badge(Tone::Good, t("转接中", "Transferring")),
        "voicemail" => badge(Tone::Busy, t("留言中", "Recording a message")),
        _ => badge(Tone::Neutral, t("通话结束", "Call ended")),
    }
}

/// The inputs that a state accepts.
fn controls(state: &str, target: Option<&str>, inputs: Inputs) -> AnyView {
    let input_button = move |label: &str, input: Value| {
        view! { <button type="button" on:click=move |_| inputs.update(|inputs| inputs.push(input.clone()))>{label.to_owned()}</button> }.into_any()
    };
    let key = |key: char| input_button(&key.to_string(), json!({ "keys": key }));
    let fail = |cause| input_button(labels::cause(cause), json!({ "fail": cause }));
    let buttons = match state {
        "keys" => {
            let timeout =
                input_button(t("不按键（超时）", "No input (timeout)"), json!({ "timeout": true }));
            "123456789*0#".chars().map(key).chain([timeout]).collect()
        }
        "ask" | "stream" => vec![fail("error")],
        "queue" => {
            let queues = names::documents(Kind::Queue);
            let queue = queues.iter().find(|(name, _)| Some(name.as_str()) == target);
            let exit_keys = queue.and_then(|(_, queue)| queue["exit_keys"].as_object());
            let keys = exit_keys.into_iter().flat_map(Map::keys).flat_map(|name| name.chars());
            keys.map(key).chain(["full", "late", "nobody"].map(fail)).collect()
        }
        "transfer" => vec![fail("no_answer")],
        "voicemail" => {
            vec![input_button(t("结束留言", "Finish the message"), json!({ "keys": "#" }))]
        }
        _ => return nothing(),
    };
    view! { <div class="keypad">{buttons}</div> }.into_any()
}

/// The simulator sends no HTTP request: the user supplies the response.
#[component]
fn ResponseForm(document: Value, step: String, inputs: Inputs) -> impl IntoView {
    let links =
        flow::links(&document["steps"][&step]).into_iter().filter(|link| link.field == "next");
    let steps: Vec<_> = links.map(|link| (link.to, flow::step_title(&document, link.to))).collect();
    let fields = [
        choice("next", t("下一步", "Next step"), &steps),
        textarea("keep", t("变量（每行一个）", "Variables, one per line"), 2)
            .placeholder("level=vip"),
    ];
    let fields = fields.map(|field| field.view(None)).into_any();
    let on_submit = move |values: FormValues| {
        let lines = values.text("keep");
        let lines = lines.lines().filter(|line| !line.trim().is_empty());
        let pairs = lines.map(|line| line.split_once('=').unwrap_or((line, "")));
        let variables: Map<_, _> =
            pairs.map(|(name, value)| (name.trim().to_owned(), json!(value.trim()))).collect();
        let reply = json!({ "reply": { "next": values.optional("next"), "keep": variables } });
        inputs.update(|inputs| inputs.push(reply));
    };
    view! { <Form mutation=Mutation::new() submit=t("返回响应", "Respond") on_submit>{fields}</Form> }
}

/// The draft, or a stored flow that the call was transferred to.
fn document_of(name: &str, draft: &Value) -> Value {
    if draft["name"] == name {
        return draft.clone();
    }
    let stored = names::documents(Kind::Flow);
    stored.iter().find(|(key, _)| key == name).map(|(_, flow)| flow.clone()).unwrap_or_default()
}

fn line(event: &FlowEvent, draft: &Value) -> AnyView {
    let detail = event.detail.as_deref().unwrap_or_default();
    let detail = match event.r#type.as_str() {
        "step" => {
            let other_flow =
                (draft["name"] != event.flow).then(|| names::of(Kind::Flow, &event.flow) + " › ");
            let title = flow::step_title(&document_of(&event.flow, draft), &event.step).to_owned();
            return view! { <li class="step">{other_flow}{title}</li> }.into_any();
        }
        "say" => {
            let parts = event.say.iter().flatten().map(|part| match part.r#type.as_str() {
                "phrase" => crate::forms::phrase_label(&part.content),
                _ => &part.content,
            });
            parts.collect::<Vec<_>>().join(", ")
        }
        "queue_left" => labels::cause(detail).to_owned(),
        kind => labels::target(kind, detail),
    };
    view! { <li>{labels::event(event.r#type.as_str()).to_owned()}" "{detail}</li> }.into_any()
}
