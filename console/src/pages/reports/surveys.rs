//! The satisfaction report.

use leptos::prelude::*;

use super::links::{Calls, link};
use super::{Toolbar, in_period, percent};
use crate::api::Request;
use crate::api::operations::{download_survey_workbook, get_survey_report};
use crate::api::types::{SurveyMetrics, SurveyReport};
use crate::components::{
    EmptyState, Section, StatCard, choice_of, column, column_with, load, table,
};
use crate::labels;
use crate::lang::t;
use crate::names::Kind;

/// An agent or a queue.
struct Row {
    label: String,
    metrics: SurveyMetrics,
    calls: Calls,
}

fn with_filters<T>(request: Request<T>) -> Request<T> {
    in_period(request).router_params(&["queue"])
}

#[component]
pub fn SurveysTab() -> impl IntoView {
    let report = load(|| with_filters(get_survey_report()));
    let extra_fields = vec![choice_of("queue", t("队列", "Queue"), Kind::Queue)];
    view! {
        <Toolbar extra_fields workbook=|| with_filters(download_survey_workbook())/>
        {report.show(render)}
    }
}

fn render(SurveyReport { since, total, agents, queues, .. }: SurveyReport) -> AnyView {
    if total.offered + total.not_offered == 0 {
        let advice = t(
            "请选择其他时段，或在队列中设置满意度评价。",
            "Choose another period, or give a queue a satisfaction survey.",
        );
        let queues = link("/queues", t("前往队列", "Go to queues").into_any());
        return view! { <EmptyState title=t("该时段没有评价", "No surveys in this period") advice>{queues}</EmptyState> }.into_any();
    }
    let calls = Calls::since(&since).with_page_filter("queue");
    let agents = agents.into_iter().map(|agent| Row {
        label: format!("{} {}", agent.name.unwrap_or_default(), agent.agent_no),
        metrics: agent.total,
        calls: calls.with("agent", &agent.agent_no),
    });
    let queues = queues.into_iter().map(|queue| Row {
        calls: calls.with("queue", &queue.queue),
        label: queue.title.unwrap_or(queue.queue),
        metrics: queue.total,
    });
    let by_agent = results(t("坐席", "Agent"), &agents.collect::<Vec<_>>());
    let by_queue = results(t("队列", "Queue"), &queues.collect::<Vec<_>>());
    let card = |name, value: String, result, note: &'static str| {
        view! { <StatCard name value to=calls.with("survey", result).url()>{note}</StatCard> }
            .into_any()
    };
    let cards = vec![
        card(t("平均分", "Average score"), average(&total), "rated", t("满分 5 分", "out of 5")),
        card(
            t("满意率", "Satisfaction rate"),
            percent(total.satisfaction_rate),
            "satisfied",
            t("4–5 分 ÷ 已评价", "score 4–5 ÷ rated"),
        ),
        card(
            t("参评率", "Response rate"),
            percent(total.response_rate),
            "offered",
            t("已评价 ÷ 已邀评", "rated ÷ offered"),
        ),
        card(
            t("已评价", "Rated"),
            total.rated.to_string(),
            "rated",
            t("每通电话计一次", "once per call"),
        ),
    ];
    let note = t(
        "评价计入最后接待的坐席。未评价：进入评价但没有打分。未邀评：通话在评价前结束，例如客户先挂机。",
        "A rating counts for the last agent. No input: the customer entered the survey and gave no score. Not offered: the call ended first, as when the customer hangs up.",
    );
    view! {
        <div class="figures">{cards}</div>
        <Section title=t("按坐席", "By agent")>{by_agent}<p class="table-note">{note}</p></Section>
        <Section title=t("按队列", "By queue")>{by_queue}</Section>
    }
    .into_any()
}

fn average(metrics: &SurveyMetrics) -> String {
    metrics.average_score.map_or_else(|| "—".to_owned(), |score| format!("{score:.2}"))
}

fn results(first_title: &'static str, rows: &[Row]) -> AnyView {
    let count = |result: &'static str, count: fn(&SurveyMetrics) -> i64| {
        column_with(labels::survey_result(result), "num", move |row: &Row| {
            row.calls.with("survey", result).count(count(&row.metrics))
        })
    };
    let columns = [
        column(first_title, "", |row: &Row| row.label.clone().into_any()),
        column(t("平均分", "Avg. score"), "num", |row| average(&row.metrics).into_any()),
        column(t("满意率", "Satisfaction"), "num", |row| {
            percent(row.metrics.satisfaction_rate).into_any()
        }),
        column(t("参评率", "Response rate"), "num", |row| {
            percent(row.metrics.response_rate).into_any()
        }),
        count("offered", |metrics| metrics.offered),
        count("satisfied", |metrics| metrics.scores[3] + metrics.scores[4]),
        count("neutral", |metrics| metrics.scores[2]),
        count("dissatisfied", |metrics| metrics.scores[0] + metrics.scores[1]),
        count("no_input", |metrics| metrics.no_input),
        count("not_offered", |metrics| metrics.not_offered),
    ];
    table(rows, &columns, None)
}
