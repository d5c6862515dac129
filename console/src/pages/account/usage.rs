//! The account's calls and billable minutes in one month.

use leptos::prelude::*;

use crate::api::operations::{download_usage_workbook, get_usage};
use crate::api::types::{MonthlyUsage, UsageCounts};
use crate::components::{
    Bar, EmptyState, Field, Filters, PageHeader, Section, bar_chart, choice, column,
    description_list, load, table,
};
use crate::lang::t;
use crate::pages::reports::XlsxButton;
use crate::router::query_param;
use crate::{labels, time};

/// The server keeps usage for 400 days.
const MONTHS: u32 = 13;

/// A label with its usage counts.
type Row = (String, UsageCounts);

#[component]
pub fn UsagePage() -> impl IntoView {
    let unfiltered_usage = load(|| get_usage().router_params(&["month"]));
    let usage = load(|| get_usage().router_params(&["month", "application"]));
    // The applications that had calls, deleted ones included. A memo keeps the filters in place.
    let applications = Memo::new(move |_| {
        let month_applications =
            unfiltered_usage.get().map(|month| month.applications).unwrap_or_default();
        let mut id_name_pairs: Vec<(String, String)> = month_applications
            .into_iter()
            .filter(|item| !item.application.is_empty())
            .map(|item| (item.application.clone(), item.name.unwrap_or(item.application)))
            .collect();
        let selected_id = query_param("application");
        if !selected_id.is_empty() && id_name_pairs.iter().all(|(id, _)| *id != selected_id) {
            id_name_pairs.push((selected_id.clone(), selected_id));
        }
        id_name_pairs
    });
    let fields = move || {
        let applications = applications.get();
        let mut options = vec![("", t("全部", "All"))];
        options.extend(applications.iter().map(|(id, name)| (id.as_str(), name.as_str())));
        let fields =
            vec![month_filter(MONTHS), choice("application", t("应用", "Application"), &options)];
        view! { <Filters fields/> }
    };
    let subtitle = t(
        "每路通话的时长向上取整到分钟。呼入从平台应答起计费，含语音导航和排队时间。",
        "Each call leg is rounded up to a whole minute. Inbound calls are billable from pick-up, including IVR and queue time.",
    );
    let request = || download_usage_workbook().router_params(&["month", "application"]);
    view! {
        <PageHeader title=t("用量", "Usage") subtitle><XlsxButton request/></PageHeader>
        {fields}{usage.show(render)}
    }
}

/// A filter with the last `count` months, newest first.
pub fn month_filter(count: u32) -> Field {
    let today = time::format_datetime(time::now());
    let number = |from, to| today.get(from..to).and_then(|digits: &str| digits.parse().ok());
    let current: u32 = number(0, 4).unwrap_or(2000) * 12 + number(5, 7).unwrap_or(1) - 1;
    let months = (1..count).map(|back| current - back);
    let months: Vec<_> =
        months.map(|month| format!("{}-{:02}", month / 12, month % 12 + 1)).collect();
    let mut options = vec![("", t("本月", "This month"))];
    options.extend(months.iter().map(|month| (month.as_str(), month.as_str())));
    choice("month", t("月份", "Month"), &options)
}

fn render(month: MonthlyUsage) -> AnyView {
    let total = &month.total;
    if *total == UsageCounts::default() {
        let advice = t("请选择其他月份或应用。", "Select another month or application.");
        return view! { <EmptyState title=t("该月没有通话", "No calls in this month") advice/> }
            .into_any();
    }
    let stat_value = |value: String| view! { <strong class="num">{value}</strong> }.into_any();
    let entries = vec![
        (t("呼叫数", "Calls"), stat_value(total.calls.to_string())),
        (t("计费通话数", "Billable calls"), stat_value(total.answered.to_string())),
        (t("接通时长", "Connected time"), stat_value(time::format_duration(total.talk_s as f64))),
        (t("计费分钟数", "Billable minutes"), stat_value(total.billable_minutes.to_string())),
    ];
    let caption = format!("{}{}", total.calls, t(" 通呼叫，按天统计", " calls, by day"));
    let data = month.days.iter().enumerate().map(|(at, day)| Bar {
        label: day.date.get(5..).filter(|_| at % 5 == 2).unwrap_or_default().to_owned(),
        tooltip: format!("{}  {} / {}", day.date, day.usage.answered, day.usage.calls),
        total: day.usage.calls as f64,
        filled: day.usage.answered as f64,
    });
    let chart = bar_chart(&caption, data.collect());
    let applications = month.applications.into_iter().map(|item| {
        let id = if item.application.is_empty() { t("其他", "Other") } else { &item.application };
        (item.name.unwrap_or_else(|| id.to_owned()), item.usage)
    });
    let kinds = month.call_types.into_iter();
    let kinds = kinds.map(|item| (labels::call_type(&item.call_type).to_owned(), item.usage));
    let days: Vec<Row> = month.days.into_iter().map(|day| (day.date, day.usage)).collect();
    let days = days.into_iter().rev().filter(|(_, usage)| *usage != UsageCounts::default());
    view! {
        <div class="panel summary">{description_list(entries)}{chart}</div>
        <Section title=t("按应用", "By application")>{usage_table(t("应用", "Application"), applications.collect())}</Section>
        <Section title=t("按通话类型", "By call type")>{usage_table(t("类型", "Type"), kinds.collect())}</Section>
        <Section title=t("每日用量", "Daily usage")>{usage_table(t("日期", "Date"), days.collect())}</Section>
    }
    .into_any()
}

fn usage_table(title: &'static str, rows: Vec<Row>) -> AnyView {
    let columns = vec![
        column(title, "", |(label, _): &Row| label.clone().into_any()),
        column(t("呼叫数", "Calls"), "num", |(_, usage)| usage.calls.into_any()),
        column(t("计费通话数", "Billable calls"), "num", |(_, usage)| {
            usage.answered.into_any()
        }),
        column(t("接通时长", "Connected time"), "num", |(_, usage)| {
            time::format_duration(usage.talk_s as f64).into_any()
        }),
        column(t("计费分钟数", "Billable minutes"), "num", |(_, usage)| {
            usage.billable_minutes.into_any()
        }),
    ];
    view! { <div class="usage">{table(&rows, &columns, None)}</div> }.into_any()
}
