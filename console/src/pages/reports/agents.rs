//! The agent report, and one agent's state history.

use leptos::prelude::*;

use super::links::{Calls, link};
use super::{Toolbar, duration, in_period, no_data};
use crate::api::operations::{download_agent_workbook, get_agent_report, list_agent_history};
use crate::api::types::{AgentHistory, AgentPeriod, AgentReport, AgentSummary};
use crate::components::{
    Bar, Column, Listing, Section, bar_chart, column, column_with, cursor, load, table,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::router::{self, query_param};
use crate::{labels, theme, time};

#[component]
pub fn AgentsTab() -> impl IntoView {
    let report = load(|| in_period(get_agent_report()));
    let agent = Memo::new(|_| query_param("agent"));
    view! {
        <Toolbar extra_fields=Vec::new() workbook=|| in_period(download_agent_workbook())/>
        {report.show(move |report| render(report, agent.get()))}
    }
}

fn render(report: AgentReport, agent: String) -> AnyView {
    let AgentReport { agents, since, until, .. } = report;
    if agents.is_empty() {
        return no_data();
    }
    if !agent.is_empty() {
        return view! { <History agent since until/> }.into_any();
    }
    let rows = table(&agents, &columns(&Calls::since(&since)), None);
    let pauses = pause_times(&agents);
    let note = t(
        "通话数和通话时长含外呼与转接；保持和平均处理时长只统计队列通话。",
        "Calls and time on calls include outbound and transferred calls. Hold and handle time cover queue calls only.",
    );
    view! {
        {chart(agents)}
        <Section title=t("按坐席", "By agent")>{rows}<p class="table-note">{note}</p></Section>
        {pauses}
    }
    .into_any()
}

/// One row per agent, because a program may send any number of different reasons.
fn pause_times(agents: &[AgentSummary]) -> Option<AnyView> {
    let mut paused = agents.to_vec();
    paused.retain(|summary| !summary.pause_ms.is_empty());
    // Waits for the display names, so that the keys do not flash.
    paused.first().and(names::loaded(Kind::PauseReason))?;
    let columns = [
        column(t("坐席工号", "Agent"), "num", |summary: &AgentSummary| {
            summary.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |summary| summary.name.clone().into_any()),
        column(t("暂停", "Paused"), "num", |summary| time_in(summary, "paused")),
        column(t("各原因时长", "Time per reason"), "", |summary| {
            let times = summary.pause_ms.iter().map(|(cause, ms)| {
                let cause = if cause.is_empty() { t("未选原因", "no reason") } else { cause };
                format!("{} {}", labels::pause_reason(cause), duration(*ms))
            });
            times.collect::<Vec<_>>().join(" · ").into_any()
        }),
    ];
    let rows = table(&paused, &columns, None);
    Some(view! { <Section title=t("按暂停原因", "By pause reason")>{rows}</Section> }.into_any())
}

fn chart(mut agents: Vec<AgentSummary>) -> AnyView {
    agents.sort_by_key(|summary| std::cmp::Reverse(summary.calls));
    agents.truncate(if theme::is_narrow() { 5 } else { 12 });
    let data = agents.iter().map(|summary| Bar {
        label: summary.name.as_ref().unwrap_or(&summary.agent_no).chars().take(10).collect(),
        tooltip: format!(
            "{}  {} {} · {} {}",
            summary.agent_no,
            t("通话", "calls"),
            summary.calls,
            t("漏接", "missed"),
            summary.missed
        ),
        total: (summary.calls + summary.missed) as f64,
        filled: summary.calls as f64,
    });
    let caption = t("通话量排行", "Top agents by calls");
    view! {
        <div class="panel">
            <header class="chart">{caption}<span class="key"><i></i>{t("漏接", "missed")}<i class="part"></i>{t("通话", "calls")}</span></header>
            {bar_chart(caption, data.collect())}
        </div>
    }
    .into_any()
}

fn columns(calls: &Calls) -> Vec<Column<AgentSummary>> {
    let count = |title, outcome, count: fn(&AgentSummary) -> i64| {
        let calls = calls.with("agentOutcome", outcome);
        column_with(title, "num", move |summary: &AgentSummary| {
            calls.with("agent", &summary.agent_no).count(count(summary))
        })
    };
    vec![
        column(t("坐席工号", "Agent"), "num", |summary: &AgentSummary| {
            let mut query = router::query_untracked();
            query.retain(|(name, _)| name != "agent" && name != "page");
            query.push(("agent".to_owned(), summary.agent_no.clone()));
            link(&router::with_query("/reports", &query), summary.agent_no.clone().into_any())
        }),
        column(t("姓名", "Name"), "", |summary| summary.name.clone().into_any()),
        count(t("通话数", "Calls"), "handled", |summary| summary.calls),
        count(t("漏接", "Missed"), "missed", |summary| summary.missed),
        column(t("通话时长", "Time on calls"), "num", |summary| time_in(summary, "talking")),
        column(t("队列通话", "Queue calls"), "num", |summary| summary.queue_calls.into_any()),
        column(t("保持", "Hold"), "num", |summary| duration(summary.hold_ms).into_any()),
        column(t("话后整理", "Wrap-up"), "num", |summary| time_in(summary, "wrap_up")),
        column(t("平均处理时长", "Avg. handle"), "num", |summary| {
            duration(summary.average_handle_ms).into_any()
        }),
        column(t("空闲", "Ready"), "num", |summary| time_in(summary, "ready")),
        column(t("暂停", "Paused"), "num", |summary| time_in(summary, "paused")),
    ]
}

fn time_in(agent: &AgentSummary, activity: &str) -> AnyView {
    duration(agent.activity_ms.get(activity).copied().unwrap_or(0)).into_any()
}

#[component]
fn History(agent: String, since: String, until: String) -> impl IntoView {
    let title = (t("状态记录：", "State history: "), names::view(Kind::Agent, &agent));
    let periods = load(move || {
        let request = list_agent_history(&agent).param("since", &since).param("until", &until);
        request.param("limit", "50").param("cursor", &cursor())
    });
    let columns = || {
        vec![
            column(t("状态", "Status"), "", |period: &AgentPeriod| {
                labels::activity_badge(period.activity.as_str(), period.pause_cause.as_deref())
            }),
            column(t("开始", "Start"), "num", |period| time::timestamp(&period.started_at)),
            column(t("结束", "End"), "num", |period| {
                time::timestamp_opt(period.ended_at.as_ref())
            }),
            column(t("时长", "Duration"), "num", |period| {
                duration(period.duration_ms).into_any()
            }),
        ]
    };
    view! {
        <div class="spaced"><h2>{title}</h2><button type="button" on:click=|_| router::set_query(&[("agent", ""), ("page", "")])>{t("全部坐席", "All agents")}</button></div>
        <Listing data=periods rows=|page: AgentHistory| (page.periods, page.next_cursor) columns>{no_data()}</Listing>
    }
}
