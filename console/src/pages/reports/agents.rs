//! The agent report, and one agent's state history.

use leptos::prelude::*;

use super::{duration, in_period, no_data, toolbar};
use crate::api::operations::{download_agent_report, get_agent_report, list_agent_history};
use crate::api::types::{AgentPeriod, AgentReport, AgentSummary};
use crate::components::{Bar, Column, bar_chart, column, cursor, listing, load, section, table};
use crate::lang::t;
use crate::router::{self, query_param};
use crate::{labels, theme, time};

pub fn view() -> AnyView {
    let report = load(|| in_period(get_agent_report()));
    let tools = toolbar(Vec::new(), "agents.csv", || in_period(download_agent_report()));
    view! { {tools}{report.show(render)} }.into_any()
}

fn render(report: AgentReport) -> AnyView {
    if report.agents.is_empty() {
        return no_data();
    }
    let open: fn(&AgentSummary) -> String = |summary| {
        let mut query = router::query_untracked();
        query.retain(|(name, _)| name != "agent" && name != "page");
        query.push(("agent".to_owned(), summary.agent_no.clone()));
        router::with_query("/reports", &query)
    };
    let agent = Memo::new(|_| Some(query_param("agent")).filter(|agent| !agent.is_empty()));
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
    agents.sort_by_key(|summary| std::cmp::Reverse(summary.calls));
    agents.truncate(if theme::is_narrow() { 5 } else { 12 });
    let data = agents.iter().map(|summary| Bar {
        label: format!("{} ({})", summary.agent_no, summary.calls),
        tooltip: format!(
            "{}  {} / {}",
            summary.agent_no,
            summary.calls,
            summary.calls + summary.missed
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

fn columns() -> Vec<Column<AgentSummary>> {
    vec![
        column(t("坐席工号", "Agent"), "num", |summary: &AgentSummary| {
            summary.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |summary| summary.name.clone().into_any()),
        column(t("通话数", "Calls"), "num", |summary| summary.calls.into_any()),
        column(t("队列通话", "Queue calls"), "num", |summary| summary.queue_calls.into_any()),
        column(t("漏接", "Missed"), "num", |summary| summary.missed.into_any()),
        column(t("通话时长", "Talk time"), "num", |summary| {
            duration(summary.talk_ms).into_any()
        }),
        column(t("保持", "Hold"), "num", |summary| duration(summary.hold_ms).into_any()),
        column(t("话后整理", "Wrap-up"), "num", |summary| {
            duration(summary.wrap_up_ms).into_any()
        }),
        column(t("平均处理时长", "Avg. handle"), "num", |summary| {
            duration(summary.average_handle_ms).into_any()
        }),
        column(t("就绪", "Ready"), "num", |summary| time_in(summary, "ready")),
        column(t("暂停", "Paused"), "num", |summary| time_in(summary, "paused")),
    ]
}

fn time_in(agent: &AgentSummary, activity: &str) -> AnyView {
    duration(agent.activity_ms.get(activity).copied().unwrap_or(0)).into_any()
}

fn history(agent: String, since: String, until: String) -> AnyView {
    let title = format!("{}{agent}", t("状态记录：", "State history: "));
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
        {listing(periods, |page| (page.periods, page.next_cursor), columns, None, no_data)}
    }
    .into_any()
}
