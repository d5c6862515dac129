//! The agent report, and one agent's state history.

use leptos::prelude::*;

use super::{duration, in_period, no_data, toolbar};
use crate::address::{self, asked};
use crate::api::operations::{download_agent_report, get_agent_report, list_agent_history};
use crate::api::types::{AgentPeriod, AgentReport, AgentSummary};
use crate::lang::t;
use crate::part::{Bar, Column, bars, column, cursor, listing, load, section, table};
use crate::{look, time, words};

pub fn view() -> AnyView {
    let report = load(|| in_period(get_agent_report()));
    let tools = toolbar(Vec::new(), "agents.csv", || in_period(download_agent_report()));
    view! { {tools}{report.show(draw)} }.into_any()
}

fn draw(report: AgentReport) -> AnyView {
    if report.agents.is_empty() {
        return no_data();
    }
    let open: fn(&AgentSummary) -> String = |one| {
        let mut query = address::query_now();
        query.retain(|(name, _)| name != "agent" && name != "page");
        query.push(("agent".to_owned(), one.agent_no.clone()));
        address::with_query("/reports", &query)
    };
    let agent = Memo::new(|_| Some(asked("agent")).filter(|agent| !agent.is_empty()));
    let AgentReport { agents, since, until, .. } = report;
    view! {
        {move || match agent.get() {
            Some(agent) => history(agent, since.clone(), until.clone()),
            None => view! { {chart(agents.clone())}{section(t("按坐席", "By agent"), table(&agents, &columns(), Some(open)))} }.into_any(),
        }}
    }
    .into_any()
}

fn chart(mut agents: Vec<AgentSummary>) -> AnyView {
    agents.sort_by_key(|one| std::cmp::Reverse(one.calls));
    agents.truncate(if look::is_narrow() { 5 } else { 12 });
    let drawn = agents.iter().map(|one| Bar {
        label: format!("{} ({})", one.agent_no, one.calls),
        told: format!("{}  {} / {}", one.agent_no, one.calls, one.calls + one.missed),
        whole: (one.calls + one.missed) as f64,
        part: one.calls as f64,
    });
    let about = t("通话量排行", "Top agents by calls");
    view! {
        <div class="panel">
            <header class="chart">{about}<span class="key"><i></i>{t("漏接", "missed")}<i class="part"></i>{t("通话", "calls")}</span></header>
            {bars(about, drawn.collect())}
        </div>
    }
    .into_any()
}

fn columns() -> Vec<Column<AgentSummary>> {
    vec![
        column(t("坐席工号", "Agent"), "num", |one: &AgentSummary| {
            one.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |one| one.name.clone().into_any()),
        column(t("通话数", "Calls"), "num", |one| one.calls.into_any()),
        column(t("队列通话", "Queue calls"), "num", |one| one.queue_calls.into_any()),
        column(t("漏接", "Missed"), "num", |one| one.missed.into_any()),
        column(t("通话时长", "Talk time"), "num", |one| duration(one.talk_ms).into_any()),
        column(t("保持", "Hold"), "num", |one| duration(one.hold_ms).into_any()),
        column(t("话后整理", "Wrap-up"), "num", |one| duration(one.wrap_up_ms).into_any()),
        column(t("平均处理时长", "Avg. handle"), "num", |one| {
            duration(one.average_handle_ms).into_any()
        }),
        column(t("就绪", "Ready"), "num", |one| time_in(one, "ready")),
        column(t("暂停", "Paused"), "num", |one| time_in(one, "paused")),
    ]
}

fn time_in(agent: &AgentSummary, activity: &str) -> AnyView {
    duration(agent.activity_ms.get(activity).copied().unwrap_or(0)).into_any()
}

fn history(agent: String, since: String, until: String) -> AnyView {
    let title = format!("{}{agent}", t("状态记录：", "State history: "));
    let found = load(move || {
        let request = list_agent_history(&agent).with("since", &since).with("until", &until);
        request.with("limit", "50").with("cursor", &cursor())
    });
    let columns = || {
        vec![
            column(t("状态", "Status"), "", |one: &AgentPeriod| {
                words::activity(one.activity.as_str(), one.pause_cause.as_deref())
            }),
            column(t("开始", "Start"), "num", |one| time::when(&one.started_at)),
            column(t("结束", "End"), "num", |one| time::when_some(one.ended_at.as_ref())),
            column(t("时长", "Duration"), "num", |one| duration(one.duration_ms).into_any()),
        ]
    };
    view! {
        <div class="between"><h2>{title}</h2><button type="button" on:click=|_| address::ask(&[("agent", ""), ("page", "")])>{t("全部坐席", "All agents")}</button></div>
        {listing(found, |page| (page.periods, page.next_cursor), columns, None, no_data)}
    }
    .into_any()
}
