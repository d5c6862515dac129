//! Queue, inbound and agent reports, today's queues and the missed-call list.

mod agents;
mod inbound;
mod links;
pub mod missed_calls;
mod queues;
mod surveys;
pub mod today;
mod volume;

use leptos::prelude::*;

use crate::api::{Raw, Request};
use crate::components::{Download, EmptyState, Field, Filters, PageHeader, Tabs, choice, datetime};
use crate::lang::t;
use crate::router::{self, query_param};
use crate::time;

#[component]
pub fn ReportsPage() -> impl IntoView {
    let presets = [
        (0, None, t("今天", "Today")),
        (1, Some(0), t("昨天", "Yesterday")),
        (6, None, t("近 7 天", "7 days")),
        (29, None, t("近 30 天", "30 days")),
    ];
    let presets = presets.map(|(days_ago, end, label)| {
        let since = move || if days_ago == 0 { String::new() } else { midnight(days_ago) };
        let until = move || end.map(midnight).unwrap_or_default();
        let interval = if days_ago > 1 { "day" } else { "" };
        let is_chosen = move || (query_param("since") == since() && query_param("until") == until()).to_string();
        let choose = move |_| router::set_query(&[("since", &since()), ("until", &until()), ("interval", interval), ("page", "")]);
        view! { <button type="button" class="preset" aria-pressed=is_chosen on:click=choose>{label}</button> }
    });
    let subtitle = t("点击数字可查看对应的话单。", "Select a figure to see its calls.");
    let tabs = vec![
        ("queues", t("队列", "Queues")),
        ("inbound", t("呼入与语音导航", "Inbound and IVR")),
        ("agents", t("坐席", "Agents")),
        ("surveys", t("满意度", "Satisfaction")),
    ];
    let show = |tab: &str| match tab {
        "agents" => view! { <agents::AgentsTab/> }.into_any(),
        "surveys" => view! { <surveys::SurveysTab/> }.into_any(),
        "inbound" => view! { <inbound::InboundTab/> }.into_any(),
        _ => view! { <queues::QueuesTab/> }.into_any(),
    };
    view! {
        <PageHeader title=t("报表", "Reports") subtitle>{presets}</PageHeader>
        <Tabs tabs show/>
    }
}

/// The start of a day, as the value of a `datetime-local` field.
fn midnight(days_ago: u32) -> String {
    links::input_time(&time::day_start(days_ago).unwrap_or_default())
}

fn in_period<T>(request: Request<T>) -> Request<T> {
    request.router_time_params(&["since", "until"])
}

fn period_fields() -> Vec<Field> {
    vec![
        datetime("since", t("开始时间", "Start time")),
        datetime("until", t("结束时间", "End time")),
    ]
}

fn interval_field() -> Field {
    let intervals = [
        ("", t("每小时", "Hour")),
        ("half_hour", t("每半小时", "Half hour")),
        ("day", t("每天", "Day")),
    ];
    choice("interval", t("统计粒度", "Interval"), &intervals)
}

/// The period, further filters and the download button.
#[component]
fn Toolbar(extra_fields: Vec<Field>, workbook: fn() -> Request<Raw>) -> impl IntoView {
    let mut fields = period_fields();
    fields.extend(extra_fields);
    view! { <div class="spaced report-tools"><Filters fields/><XlsxButton request=workbook/></div> }
}

/// Downloads a workbook in the user's language.
#[component]
pub fn XlsxButton(
    request: impl Fn() -> Request<Raw> + 'static,
    #[prop(default = t("下载 Excel", "Download Excel"))] label: &'static str,
) -> impl IntoView {
    view! { <Download label request=move || request().param("language", t("zh", "en"))/> }
}

fn no_data() -> AnyView {
    let advice = t("请选择其他时段。", "Choose another period.");
    view! { <EmptyState title=t("该时段没有数据", "No data for this period") advice/> }.into_any()
}

/// Formats a ratio from 0 to 1 as a percentage. Halves round up, as in Excel.
pub fn percent(ratio: Option<f64>) -> String {
    ratio.map_or_else(
        || "—".to_owned(),
        |ratio| format!("{:.1} %", (ratio * 1_000.0).round() / 10.0),
    )
}

pub fn duration(ms: impl Into<Option<i64>>) -> String {
    ms.into().map_or_else(|| "—".to_owned(), |ms| time::format_duration(ms as f64 / 1_000.0))
}

/// A caller's number, linked to their call.
pub fn caller_link(number: &str, conversation: &str) -> AnyView {
    let number = if number.is_empty() { t("未知号码", "Withheld") } else { number };
    links::link(&format!("/conversations/{conversation}"), number.to_owned().into_any())
}
