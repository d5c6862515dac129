//! The columns of the call record list, and the user's choice of them.

use leptos::prelude::*;

use crate::api::types::{CallDetailLeg, CallDetailRecord, CdrOutcome};
use crate::components::{Column, Tone, badge, column, id_chip, menu};
use crate::lang::t;
use crate::theme::{load_pref, save_pref};
use crate::{labels, router, time};

const STORAGE_KEY: &str = "yunling.calls.hidden";
/// The columns that are hidden by default.
const DEFAULT_HIDDEN: &str = "request application user_data cause quality";

/// A column with the name under which its visibility is stored.
type NamedColumn = (&'static str, Column<CallDetailRecord>);

fn all() -> Vec<NamedColumn> {
    vec![
        (
            "began",
            column(t("开始时间", "Start time"), "num", |cdr| {
                leg_cell(cdr, |leg| time::format_stamp(&leg.start_time))
            }),
        ),
        ("kind", column(t("类型", "Type"), "", |cdr| labels::call_type(&cdr.call_type).into_any())),
        ("to", column(t("被叫", "Callee"), "num", |cdr| leg_cell(cdr, |leg| leg.to.clone()))),
        (
            "from",
            column(t("主叫号码", "Caller ID"), "num", |cdr| {
                leg_cell(cdr, |leg| leg.from.clone())
            }),
        ),
        ("agent", column(t("坐席", "Agent"), "num", |cdr| agents(cdr))),
        ("queue", column(t("队列", "Queue"), "", |cdr| leg_cell(cdr, |leg| leg.queue.clone()))),
        ("result", column(t("结果", "Result"), "", |cdr| result(cdr))),
        (
            "length",
            column(t("通话时长", "Talk time"), "num", |cdr| {
                leg_cell(cdr, |leg| time::format_duration(leg.duration.parse().unwrap_or(0.0)))
            }),
        ),
        ("quality", column(t("最低 MOS", "Lowest MOS"), "num", |cdr| lowest_mos(cdr))),
        ("key", column(t("按键", "Key"), "num", |cdr| cdr.input_key.clone().into_any())),
        ("cause", column(t("SIP", "SIP"), "num", |cdr| leg_cell(cdr, |leg| leg.sip_code.clone()))),
        (
            "conversation",
            column(t("通话 ID", "Conversation ID"), "mono", |cdr| id_chip(&cdr.conversation_sid)),
        ),
        ("request", column(t("请求 ID", "Request ID"), "mono", |cdr| id_chip(&cdr.request_id))),
        ("application", column(t("应用", "Application"), "mono", |cdr| id_chip(&cdr.app_sid))),
        (
            "user_data",
            column(t("用户数据", "User data"), "wide", |cdr| cdr.user_data.clone().into_any()),
        ),
    ]
}

fn leg_cell(cdr: &CallDetailRecord, show: fn(&CallDetailLeg) -> String) -> AnyView {
    cdr.cdrs.first().map(show).unwrap_or_default().into_any()
}

/// The agents who were called, in that order.
fn agents(cdr: &CallDetailRecord) -> AnyView {
    let agents = cdr.cdrs.iter().rev().map(|leg| leg.agent_no.as_str());
    agents.filter(|agent| !agent.is_empty()).collect::<Vec<_>>().join(", ").into_any()
}

fn lowest_mos(cdr: &CallDetailRecord) -> AnyView {
    // Scores have a fixed width, so they sort as text.
    cdr.cdrs.iter().filter_map(|leg| leg.mos.clone()).min().into_any()
}

fn result(cdr: &CallDetailRecord) -> AnyView {
    let outcome = cdr.outcome.unwrap_or(CdrOutcome::Failed);
    let tone = match outcome {
        CdrOutcome::Answered => Tone::Good,
        CdrOutcome::NotConnected => Tone::Neutral,
        _ => Tone::Bad,
    };
    badge(tone, super::conditions::outcome_label(outcome.as_str()))
}

/// The names of the columns that are not shown.
pub fn hidden() -> RwSignal<String> {
    RwSignal::new(load_pref(STORAGE_KEY).unwrap_or_else(|| DEFAULT_HIDDEN.to_owned()))
}

fn is_hidden(hidden: &str, name: &str) -> bool {
    hidden.split(' ').any(|entry| entry == name)
}

/// The columns that are shown, tracked.
pub fn visible(hidden: RwSignal<String>) -> Vec<Column<CallDetailRecord>> {
    let hidden = hidden.get();
    let is_searched = |name: &str| match name {
        "user_data" => !router::query_param("userData").is_empty(),
        "quality" => !router::query_param("quality").is_empty(),
        _ => false,
    };
    all()
        .into_iter()
        .filter(|(name, _)| !is_hidden(&hidden, name) || is_searched(name))
        .map(|(_, column)| column)
        .collect()
}

/// The menu that shows and hides columns.
pub fn chooser(hidden: RwSignal<String>) -> AnyView {
    // The first column links to the conversation and cannot be hidden.
    let lines = all().into_iter().skip(1).map(|(name, column)| {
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
    menu("columns", t("列", "Columns"), lines.collect_view().into_any())
}
