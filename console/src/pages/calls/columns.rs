//! The columns of the call record list, and the user's choice of them.

use leptos::prelude::*;

use crate::api::types::{CallDetailRecord, CallSummary, CdrOutcome};
use crate::components::{Column, Menu, Tone, badge, column, column_with, id_chip, money};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::conversation::Playback;
use crate::theme::{load_pref, save_pref};
use crate::{labels, router, time};

const STORAGE_KEY: &str = "yunling.calls.hidden-columns";
/// The columns that are hidden by default.
const DEFAULT_HIDDEN: &str =
    "wait step disposition survey quality cause conversation request application user_data";

/// A column with the name under which its visibility is stored.
type NamedColumn = (&'static str, Column<CallDetailRecord>);

fn all() -> Vec<NamedColumn> {
    let call = |title, class, cell: fn(&CallSummary) -> String| {
        column_with(title, class, move |cdr: &CallDetailRecord| {
            text(&cdr.summary.as_ref().map(cell).unwrap_or_default())
        })
    };
    vec![
        (
            "began",
            call(t("开始时间", "Start time"), "num", |call| {
                time::format_stamp(&call.start_time)
            }),
        ),
        ("kind", column(t("类型", "Type"), "names", |cdr| text(labels::call_type(&cdr.call_type)))),
        ("customer", call(t("客户号码", "Customer"), "num customer", customer)),
        (
            "hotline",
            call(t("热线 / 外显", "Our number"), "num hotline", |call| call.hotline.clone()),
        ),
        ("queue", call(t("队列", "Queue"), "names", |call| call.queues.clone())),
        ("agent", call(t("坐席", "Agent"), "names", |call| call.agents.clone())),
        ("result", column(t("结果", "Result"), "outcome", result)),
        ("length", column(t("通话时长", "Talk time"), "num", talk_time)),
        (
            "charge",
            column(t("费用", "Charge"), "num", |cdr| {
                cdr.total_charge.as_deref().map(money).into_any()
            }),
        ),
        (
            "wait",
            call(t("排队时长", "Wait time"), "num labelled", |call| {
                duration(&call.wait_duration)
            }),
        ),
        ("step", call(t("最后步骤", "Last step"), "names", |call| call.last_step.clone())),
        (
            "disposition",
            call(t("通话小结", "Disposition"), "names", |call| call.dispositions.clone()),
        ),
        ("note", column(t("通话备注", "Note"), "", note)),
        ("survey", call(t("满意度", "Satisfaction"), "names", labels::rating)),
        ("quality", column(t("最低 MOS", "Lowest MOS"), "num labelled", lowest_mos)),
        ("key", column(t("按键", "Key"), "num labelled", |cdr| text(&cdr.input_key))),
        (
            "cause",
            column("SIP", "num labelled", |cdr| {
                text(cdr.cdrs.first().map_or("", |leg| &leg.sip_code))
            }),
        ),
        (
            "conversation",
            column(t("通话 ID", "Conversation ID"), "mono", |cdr| id_chip(&cdr.conversation_sid)),
        ),
        ("request", column(t("请求 ID", "Request ID"), "mono", |cdr| id_chip(&cdr.request_id))),
        (
            "application",
            column(t("应用", "Application"), "", |cdr| {
                names::view(Kind::Application, &cdr.app_sid)
            }),
        ),
        ("user_data", column(t("用户数据", "User data"), "wide", |cdr| text(&cdr.user_data))),
    ]
}

pub fn customer(call: &CallSummary) -> String {
    labels::customer(&call.customer).to_owned()
}

fn text(text: &str) -> AnyView {
    (!text.is_empty()).then(|| text.to_owned()).into_any()
}

fn duration(seconds: &str) -> String {
    seconds.parse().map(time::format_duration).unwrap_or_default()
}

fn note(cdr: &CallDetailRecord) -> AnyView {
    let notes = cdr.summary.as_ref().map(|call| &call.notes).filter(|notes| !notes.is_empty());
    notes
        .map(|notes| view! { <span class="call-note" title=notes.clone()>{notes.clone()}</span> })
        .into_any()
}

fn talk_time(cdr: &CallDetailRecord) -> AnyView {
    let answered = cdr.summary.as_ref().filter(|_| cdr.result == "0");
    answered.map(|call| duration(&call.talk_duration)).into_any()
}

fn lowest_mos(cdr: &CallDetailRecord) -> AnyView {
    // Scores have a fixed width, so they sort as text.
    cdr.cdrs.iter().filter_map(|leg| leg.mos.clone()).min().into_any()
}

fn result(cdr: &CallDetailRecord) -> AnyView {
    if let Some(outcome) = cdr.inbound_outcome {
        return labels::inbound_outcome_badge(outcome.as_str());
    }
    let outcome = cdr.outcome.unwrap_or(CdrOutcome::Failed);
    let tone = match outcome {
        CdrOutcome::Answered => Tone::Good,
        CdrOutcome::NotConnected => Tone::Neutral,
        _ => Tone::Bad,
    };
    // If a click-to-call's caller is not reached, the customer is never dialled.
    let party =
        if cdr.call_type == "click" && cdr.bye_type == "0" { t("主叫", "Caller: ") } else { "" };
    let label = format!("{party}{}", super::conditions::outcome_label(outcome.as_str()));
    // The row names the customer, so it must not show the state of an agent's phone.
    let customer = cdr.summary.as_ref().map(|call| &call.customer);
    let last_leg =
        cdr.cdrs.first().filter(|leg| outcome != CdrOutcome::Answered && Some(&leg.to) == customer);
    let class = last_leg.and_then(|leg| leg.announcement.as_deref());
    super::announcements::with_note(badge(tone, &label), class)
}

/// The names of the columns that are not shown.
pub fn hidden() -> RwSignal<String> {
    RwSignal::new(load_pref(STORAGE_KEY).unwrap_or_else(|| DEFAULT_HIDDEN.to_owned()))
}

fn is_hidden(hidden: &str, name: &str) -> bool {
    hidden.split(' ').any(|entry| entry == name)
}

/// The columns that are shown, tracked.
pub fn visible(
    hidden: RwSignal<String>,
    rows: &[CallDetailRecord],
    playback: Playback,
) -> Vec<Column<CallDetailRecord>> {
    let hidden = hidden.get();
    let is_searched = |name: &str| match name {
        "user_data" => !router::query_param("userData").is_empty(),
        "quality" | "disposition" | "note" => !router::query_param(name).is_empty(),
        _ => false,
    };
    let has_notes = rows.iter().flat_map(|cdr| &cdr.cdrs).any(|leg| leg.note.is_some());
    let recording = column_with(t("录音", "Recording"), "", move |cdr: &CallDetailRecord| {
        (!cdr.recording_url.is_empty())
            .then(|| playback.button(&cdr.conversation_sid, None))
            .into_any()
    });
    all()
        .into_iter()
        // Only notifications have a confirmation key.
        .filter(|(name, _)| *name != "key" || rows.iter().any(|cdr| !cdr.input_key.is_empty()))
        .filter(|(name, _)| *name != "charge" || rows.iter().any(|cdr| cdr.total_charge.is_some()))
        .filter(|(name, _)| *name != "note" || has_notes)
        .filter(|(name, _)| !is_hidden(&hidden, name) || is_searched(name))
        .map(|(_, column)| column)
        .chain([recording])
        .collect()
}

/// The menu that shows and hides columns.
#[component]
pub fn ColumnChooser(hidden: RwSignal<String>) -> impl IntoView {
    // The first column links to the conversation and cannot be hidden.
    // The charge appears by itself, and only with billed calls.
    let lines = all().into_iter().skip(1).filter(|(name, _)| *name != "charge").map(|(name, column)| {
        let change = move |_| {
            hidden.update(|hidden| {
                let others: Vec<&str> = hidden.split(' ').filter(|entry| *entry != name && !entry.is_empty()).collect();
                let added = (!is_hidden(hidden, name)).then_some(name);
                *hidden = others.into_iter().chain(added).collect::<Vec<_>>().join(" ");
            });
            save_pref(STORAGE_KEY, &hidden.read_untracked());
        };
        view! { <label><input type="checkbox" prop:checked=move || !is_hidden(&hidden.read(), name) on:change=change/>{column.title}</label> }.into_any()
    });
    let lines = lines.collect_view();
    view! { <Menu icon="columns" title=t("列", "Columns")>{lines}</Menu> }
}
