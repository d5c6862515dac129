//! Steps through the draft on the server's IVR, without a call. Each request replays all inputs.

use leptos::prelude::*;
use serde_json::{Map, Value, json};

use super::draft::Draft;
use super::labels;
use crate::api::Request;
use crate::api::types::{FlowEvent, FlowSimulation};
use crate::components::{
    FormValues, Load, Mutation, Tone, badge, datetime, form, icon, load, nothing, text, textarea,
};
use crate::lang::t;
use crate::time;

/// The simulated call's details, as typed. They persist while the user edits a step.
#[derive(Clone, Default)]
pub struct Scenario {
    at: String,
    caller: String,
    called: String,
}

type Inputs = RwSignal<Vec<Value>>;

pub fn view(draft: Draft, scenario: RwSignal<Scenario>, path: RwSignal<Vec<String>>) -> AnyView {
    let inputs: Inputs = RwSignal::default();
    let Scenario { at, caller, called } = scenario.get_untracked();
    let fields = [
        datetime("at", t("来电时间", "Call time"))
            .value(&at)
            .hint(t("按账号时区，留空为当前时间。", "In the account's time zone. Default: now.")),
        text("caller", t("主叫号码", "Caller")).value(&caller),
        text("called", t("被叫号码", "Callee")).value(&called),
    ];
    let change = move |event| {
        let values = FormValues::from_event(&event);
        let [at, caller, called] = ["at", "caller", "called"].map(|name| values.text(name));
        inputs.set(Vec::new());
        scenario.set(Scenario { at, caller, called });
    };
    let is_valid = Memo::new(move |_| draft.is_valid());
    let call = move || {
        if is_valid.get() {
            return run(draft.form.document(), scenario, inputs, path);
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
    .into_any()
}

fn run(
    document: Value,
    scenario: RwSignal<Scenario>,
    inputs: Inputs,
    path: RwSignal<Vec<String>>,
) -> AnyView {
    let name = document["name"].as_str().unwrap_or_default().to_owned();
    let result: Load<FlowSimulation> = load(move || {
        let Scenario { at, caller, called } = scenario.get();
        let mut body = json!({ "document": document, "inputs": inputs.get() });
        let at = time::from_input(&at).unwrap_or_default();
        for (field, value) in [("at", at), ("caller", caller), ("called", called)] {
            if !value.is_empty() {
                body[field] = json!(value);
            }
        }
        Request::query("/api/v1/flow-simulations", &body)
    });
    let flow_name = name.clone();
    Effect::new(move |_| {
        let events = result.get().unwrap_or_default().events.into_iter();
        let steps =
            events.filter(|event| event.r#type.as_str() == "step" && event.flow == flow_name);
        path.set(steps.map(|event| event.step).collect());
    });
    on_cleanup(move || drop(path.try_set(Vec::new())));
    result.show(move |call| {
        let events = call.events.iter().map(|event| line(event, &name));
        let variables = call.variables.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| view! { <code>{format!("{name}={value}")}</code> });
        view! {
            <div class="simulation">
                <p class="stack" role="status">{state(call.state.as_str())}<code>{call.target.clone()}</code></p>
                {controls(call.state.as_str(), inputs)}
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
fn controls(state: &str, inputs: Inputs) -> AnyView {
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
        "queue" => ["full", "late", "nobody"].map(fail).into(),
        "transfer" => vec![fail("no_answer")],
        "voicemail" => {
            vec![input_button(t("结束留言", "Finish the message"), json!({ "keys": "#" }))]
        }
        _ => return nothing(),
    };
    view! { {matches!(state, "ask" | "stream").then(|| response(inputs))}<div class="keypad">{buttons}</div> }
        .into_any()
}

/// The simulator sends no HTTP request: the user supplies the response.
fn response(inputs: Inputs) -> AnyView {
    let fields = [
        text("next", t("下一步", "Next step"))
            .hint(t("留空则取第一个可选步骤。", "Default: the first allowed step.")),
        textarea("keep", t("变量（每行一个）", "Variables, one per line"), 2)
            .placeholder("level=vip"),
    ];
    let fields = fields.map(|field| field.view(None)).into_any();
    form(Mutation::new(), fields, t("返回响应", "Respond"), move |values: FormValues| {
        let lines = values.text("keep");
        let lines = lines.lines().filter(|line| !line.trim().is_empty());
        let pairs = lines.map(|line| line.split_once('=').unwrap_or((line, "")));
        let variables: Map<_, _> =
            pairs.map(|(name, value)| (name.trim().to_owned(), json!(value.trim()))).collect();
        let reply = json!({ "reply": { "next": values.optional("next"), "keep": variables } });
        inputs.update(|inputs| inputs.push(reply));
    })
}

fn line(event: &FlowEvent, flow: &str) -> AnyView {
    let detail = event.detail.as_deref().unwrap_or_default();
    let detail = match event.r#type.as_str() {
        "step" => {
            let other_flow_prefix = (event.flow != flow).then(|| format!("{} / ", event.flow));
            return view! { <li class="step">{other_flow_prefix}{event.step.clone()}</li> }
                .into_any();
        }
        "say" => {
            let parts = event.say.iter().flatten().map(|part| part.content.as_str());
            parts.collect::<Vec<_>>().join(", ")
        }
        "queue_left" => labels::cause(detail).to_owned(),
        _ => detail.to_owned(),
    };
    view! { <li>{labels::event(event.r#type.as_str()).to_owned()}" "<code>{detail}</code></li> }
        .into_any()
}
