//! Inbound calls that no person answered, until someone calls back or marks them as handled.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure::{flow, login};

use super::links::link;
use super::{caller_link, duration, in_period, period_fields};
use crate::api::operations::{list_missed_calls, return_missed_call, update_missed_call};
use crate::api::types::{
    MissedCall, MissedCallPage, MissedCallReturn, MissedCallState, MissedCallUpdate,
};
use crate::components::{
    ActionButton, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, Tone, badge, choice, choice_of, column, column_with, cursor, load, nothing,
    textarea, toast,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::centre::wallboard::own_agent;
use crate::phone::phone;
use crate::{labels, router, session, time};

const OUTCOMES: [&str; 6] =
    ["ivr_abandoned", "queue_abandoned", "voicemail", "unanswered", "closed", "failed"];

/// State that outlives the rows, which are redrawn on every change.
#[derive(Clone, Copy)]
struct FollowUp {
    calls: Load<MissedCallPage>,
    selected: RwSignal<MissedCall>,
    is_calling: RwSignal<bool>,
    is_marking: RwSignal<bool>,
}

impl FollowUp {
    fn done(self, message: &'static str) {
        self.is_calling.set(false);
        self.is_marking.set(false);
        toast(message);
        self.calls.reload();
    }
}

#[component]
pub fn MissedCallsPage() -> impl IntoView {
    let calls = load(|| {
        let is_open = match router::query_param("state").as_str() {
            "all" => "",
            "done" => "false",
            _ => "true",
        };
        let request = in_period(list_missed_calls()).router_params(&["outcome", "queue"]);
        request.param("open", is_open).param("limit", "50").param("cursor", &cursor())
    })
    .poll(5);
    let follow_up = FollowUp {
        calls,
        selected: RwSignal::default(),
        is_calling: RwSignal::new(false),
        is_marking: RwSignal::new(false),
    };
    let states =
        [("", t("待处理", "Open")), ("done", t("已完成", "Done")), ("all", t("全部", "All"))];
    let mut outcomes = vec![("", t("全部", "All"))];
    outcomes.extend(OUTCOMES.map(|outcome| (outcome, labels::inbound_outcome(outcome))));
    let fields = vec![
        choice("state", t("状态", "Status"), &states),
        choice("outcome", t("未接原因", "Reason"), &outcomes),
        choice_of("queue", t("队列", "Queue"), Kind::Queue),
    ];
    let subtitle = t(
        "默认显示近 7 天。回呼接通或客户再次来电被接听后，自动标为已联系。",
        "The last 7 days by default. A call is done as soon as the customer talks to an agent.",
    );
    let open_count =
        move || calls.get().map(|page| format!("{}{}", page.open, t(" 通待处理", " open")));
    let empty_title = || match router::query_untracked().is_empty() {
        true => t("没有待处理的未接来电", "No open missed calls"),
        false => t("没有符合条件的未接来电", "No matching missed calls"),
    };
    view! {
        <PageHeader title=t("未接来电", "Missed calls") subtitle><span class="soft num header-count">{open_count}</span></PageHeader>
        <Filters fields more=period_fields()/>
        <Listing data=calls rows=|page: MissedCallPage| (page.missed_calls, page.next_cursor) columns=move || columns(follow_up)>
            <EmptyState title=empty_title()/>
        </Listing>
        <Dialog open=follow_up.is_calling title=t("回呼客户", "Call the customer back")><CallBackForm follow_up/></Dialog>
        <Dialog open=follow_up.is_marking title=t("标为已处理", "Mark as handled")><HandledForm follow_up/></Dialog>
    }
}

fn columns(follow_up: FollowUp) -> Vec<Column<MissedCall>> {
    let mut columns = vec![
        column(t("来电时间", "Time"), "num", |call: &MissedCall| {
            time::timestamp(&call.started_at)
        }),
        column(t("客户号码", "Customer"), "num", |call| {
            caller_link(&call.customer, &call.conversation_id)
        }),
        column(t("热线", "Hotline"), "num", |call| call.hotline.clone().into_any()),
        column(t("未接原因", "Reason"), "", |call| {
            labels::inbound_outcome(call.outcome.as_str()).into_any()
        }),
        column(t("队列或步骤", "Queue or step"), "brief", place),
        column(t("排队时长", "Wait"), "num", |call| {
            duration(call.queue.as_ref().map(|_| call.wait_ms / 1_000 * 1_000)).into_any()
        }),
        column(t("状态", "Status"), "", status),
    ];
    if session::has_scope("calls:dial") {
        columns.push(column_with("", "", move |call| buttons(call, follow_up)));
    }
    columns
}

fn place(call: &MissedCall) -> AnyView {
    match (&call.queue, call.flow.clone().zip(call.step.clone())) {
        (Some(queue), _) => names::view(Kind::Queue, queue),
        (None, Some((name, step))) => (move || {
            let flows = names::documents(Kind::Flow);
            let found = flows.iter().find(|(key, _)| *key == name);
            found
                .map_or(step.as_str(), |(_, document)| flow::step_title(document, &step))
                .to_owned()
        })
        .into_any(),
        (None, None) => nothing(),
    }
}

fn status(call: &MissedCall) -> AnyView {
    let mut state = match call.state {
        MissedCallState::Reached => badge(Tone::Good, t("已联系", "Reached")),
        MissedCallState::Handled => badge(Tone::Good, t("已处理", "Handled")),
        MissedCallState::CallingBack => badge(Tone::Busy, t("已安排回呼", "Calling back")),
        _ if call.follow_up_id.is_some() => badge(Tone::Warn, t("回呼未接通", "Not reached")),
        _ => badge(Tone::Warn, t("待处理", "Open")),
    };
    if let Some(id) = &call.follow_up_id {
        state = link(&format!("/conversations/{id}"), state);
    }
    let user = call.handled_by.as_deref().map(|email| login::label(email, t("工号", "Agent")));
    let handled = call
        .handled_at
        .as_deref()
        .map(|at| view! { <p class="cell-note">{user}" "{time::timestamp(at)}</p> });
    let note = call.note.clone().map(|note| view! { <p class="cell-note">{note}</p> });
    view! { {state}{note}{handled} }.into_any()
}

fn buttons(call: &MissedCall, follow_up: FollowUp) -> AnyView {
    let opener = |label: &'static str, dialog: RwSignal<bool>| {
        let call = call.clone();
        let open = move |_| {
            follow_up.selected.set(call.clone());
            dialog.set(true);
        };
        view! { <button type="button" on:click=open>{label}</button> }
    };
    match call.state {
        MissedCallState::Reached => nothing(),
        MissedCallState::Handled => {
            let id = call.conversation_id.clone();
            let on_click = move |mutation: Mutation| {
                let request =
                    update_missed_call(&id, &MissedCallUpdate { handled: false, note: None });
                mutation
                    .run(request.send(), move |_| follow_up.done(t("已恢复为待处理", "Reopened")));
            };
            view! { <ActionButton label=t("恢复待处理", "Reopen") on_click/> }.into_any()
        }
        _ => {
            let can_call = call.state == MissedCallState::Pending && !call.customer.is_empty();
            let call_back = can_call.then(|| opener(t("回呼", "Call back"), follow_up.is_calling));
            view! { {call_back}" "{opener(t("标为已处理", "Mark handled"), follow_up.is_marking)} }
                .into_any()
        }
    }
}

#[component]
fn CallBackForm(follow_up: FollowUp) -> impl IntoView {
    let mutation = Mutation::new();
    let on_submit = move |values: FormValues| {
        let call = follow_up.selected.get_untracked();
        match values.optional("queue") {
            Some(queue) => {
                let request =
                    return_missed_call(&call.conversation_id, &MissedCallReturn { queue });
                mutation.run(request.send(), move |_| {
                    follow_up.done(t("已安排回呼", "Call-back queued"))
                });
            }
            None => {
                let dial = phone().perform("callOut", json!({ "userNumber": call.customer }));
                mutation.run(dial, move |_| follow_up.done(t("正在呼叫", "Calling")));
            }
        }
    };
    move || {
        let (call, queues) = (follow_up.selected.get_untracked(), names::options(Kind::Queue));
        let mut options: Vec<_> =
            queues.iter().map(|(key, name)| (key.as_str(), name.as_str())).collect();
        options.extend(own_agent().map(|_| ("", t("我自己", "Myself"))));
        let preferred = options.iter().find(|(key, _)| Some(*key) == call.queue.as_deref());
        let Some((default, _)) = preferred.or(options.first()) else {
            return t(
                "回呼需要一个队列，或一个与您关联的坐席。",
                "To call back, you need a queue or an agent of your own.",
            )
            .into_any();
        };
        let hint = t(
            "选择队列时，有坐席空闲即自动拨打一次。",
            "A queue dials the customer once, as soon as one of its agents is free.",
        );
        let field = choice("queue", t("由谁回呼", "Who calls"), &options).value(default).hint(hint);
        view! {
            <Form mutation submit=t("回呼", "Call back") on_submit>
                <p class="num">{t("客户号码：", "Customer: ")}{call.customer}</p>{field.view(Some(mutation))}
            </Form>
        }
        .into_any()
    }
}

#[component]
fn HandledForm(follow_up: FollowUp) -> impl IntoView {
    let (mutation, call) = (Mutation::new(), follow_up.selected.get_untracked());
    let on_submit = move |values: FormValues| {
        let update = MissedCallUpdate { handled: true, note: Some(values.text("note")) };
        let request = update_missed_call(&call.conversation_id, &update);
        mutation
            .run(request.send(), move |_| follow_up.done(t("已标为已处理", "Marked as handled")));
    };
    let note = textarea("note", t("备注", "Note"), 3)
        .value(&call.note.unwrap_or_default())
        .hint(t("最多 200 字。", "At most 200 characters."));
    view! { <Form mutation submit=t("确定", "Save") on_submit>{note.view(Some(mutation))}</Form> }
}
