//! The queue report.

use std::collections::BTreeMap;

use leptos::prelude::*;

use super::{DAY_MS, duration, in_period, no_data, percent, toolbar};
use crate::api::Request;
use crate::api::operations::{download_queue_report, get_queue_report, list_queues};
use crate::api::types::{QueueMetrics, QueueReport, QueueSummary};
use crate::components::{
    Bar, Column, Slice, Tone, badge, bar_chart, breakdown_bar, choice, column, load, section,
    stat_card, table,
};
use crate::lang::t;
use crate::{router, theme, time};

/// A label, its metrics and the service-level target in percent.
type Row = (String, QueueMetrics, Option<u32>);

fn with_filters<T>(request: Request<T>) -> Request<T> {
    in_period(request).router_params(&["interval", "queue"])
}

pub fn view() -> AnyView {
    let report = load(|| with_filters(get_queue_report()));
    let queues = load(|| list_queues().param("limit", "500"));
    let tools =
        move || {
            let queues = queues.get().unwrap_or_default().resources;
            let mut options = vec![("", t("全部", "All"))];
            options.extend(queues.iter().map(|item| {
                (item.key.as_str(), item.document.title.as_deref().unwrap_or(&item.key))
            }));
            let intervals = [
                ("", t("每小时", "Hour")),
                ("half_hour", t("每半小时", "Half hour")),
                ("day", t("每天", "Day")),
            ];
            let fields = vec![
                choice("queue", t("队列", "Queue"), &options),
                choice("interval", t("统计粒度", "Interval"), &intervals),
            ];
            toolbar(fields, "queues.csv", || with_filters(download_queue_report()))
        };
    view! { {tools}{report.show(render)} }.into_any()
}

fn title(queue: &QueueSummary) -> String {
    queue.title.clone().unwrap_or_else(|| queue.queue.clone())
}

fn render(report: QueueReport) -> AnyView {
    if report.queues.is_empty() {
        return no_data();
    }
    let total = &report.total;
    let rows: Vec<Row> = report
        .queues
        .iter()
        .map(|item| (title(item), item.total.clone(), item.target_percent))
        .collect();
    let intervals = match &report.queues[..] {
        [queue] => {
            let rows = queue.intervals.iter().map(|item| {
                (
                    format_minute(time::parse_ms(&item.start)),
                    item.metrics.clone(),
                    queue.target_percent,
                )
            });
            Some(section(
                t("分时段", "By interval"),
                table(&rows.collect::<Vec<Row>>(), &columns(t("时段", "Interval")), None),
            ))
        }
        _ => None,
    };
    let count = |count: i64, unit: &str| format!("{count} {unit}").into_any();
    view! {
        <div class="figures">
            {stat_card(None, t("进线量", "Offered"), total.offered.to_string(), count(total.answered, t("通已接听", "answered")))}
            {stat_card(None, t("服务水平", "Service level"), percent(total.service_level), count(total.answered_in_target, t("通在目标时间内接听", "answered within target")))}
            {stat_card(None, t("放弃率", "Abandon rate"), percent(total.abandon_rate), t("不含 5 秒内挂断", "excludes hang-ups within 5 s").into_any())}
            {stat_card(None, t("平均应答速度", "Speed of answer"), duration(total.average_speed_of_answer_ms), (t("最长等待 ", "longest wait "), duration(total.max_wait_ms)).into_any())}
        </div>
        {section(t("话务量", "Call volume"), chart(&report))}
        {section(t("按队列", "By queue"), table(&rows, &columns(t("队列", "Queue")), None))}
        {intervals}{dispositions(&report.queues)}
    }
    .into_any()
}

/// `2026-11-24 14:00`
fn format_minute(ms: f64) -> String {
    time::format_datetime(ms).chars().take(16).collect()
}

/// Offered and answered calls by local start time, including the empty intervals that the API omits.
fn volumes(report: &QueueReport, interval: &str) -> BTreeMap<String, (i64, i64)> {
    let slot = |ms: f64| {
        let time = format_minute(ms);
        let (hour, minutes) = time.split_once(':').unwrap_or_default();
        match interval {
            "day" => time.chars().take(10).collect(),
            "half_hour" if minutes >= "30" => format!("{hour}:30"),
            _ => format!("{hour}:00"),
        }
    };
    // Shorter than an interval, so that a daylight-saving change skips none.
    let step = DAY_MS / if interval == "day" { 2.0 } else { 48.0 };
    let (since, until) = (time::parse_ms(&report.since), time::parse_ms(&report.until));
    let times = (0..).map(|n| since + f64::from(n) * step).take_while(|at| *at < until);
    let mut volumes: BTreeMap<_, _> = times.map(|at| (slot(at), (0, 0))).collect();
    for item in report.queues.iter().flat_map(|queue| &queue.intervals) {
        let sum = volumes.entry(slot(time::parse_ms(&item.start))).or_default();
        *sum = (sum.0 + item.metrics.offered, sum.1 + item.metrics.answered);
    }
    volumes
}

fn chart(report: &QueueReport) -> AnyView {
    let interval = untrack(|| router::query_param("interval"));
    let volumes = volumes(report, &interval);
    let is_one_day = interval != "day"
        && time::parse_ms(&report.until) - time::parse_ms(&report.since) <= DAY_MS;
    let label_step = volumes.len().div_ceil(if theme::is_narrow() { 4 } else { 10 });
    let data = volumes.iter().enumerate().map(|(index, (start, (offered, answered)))| {
        let label = start
            .get(if is_one_day { 11.. } else { 5.. })
            .filter(|_| index % label_step == label_step / 2);
        Bar {
            label: label.unwrap_or_default().to_owned(),
            tooltip: format!("{start}  {answered} / {offered}"),
            total: *offered as f64,
            filled: *answered as f64,
        }
    });
    let peak = volumes.values().map(|(offered, _)| *offered).max();
    let total = &report.total;
    let outcomes = [
        (Tone::Good, t("接听", "Answered"), total.answered),
        (Tone::Bad, t("放弃", "Abandoned"), total.abandoned),
        (Tone::Warn, t("溢出", "Overflowed"), total.diverted),
        (Tone::Busy, t("预约回拨", "Call-backs"), total.call_backs),
    ];
    view! {
        <div class="panel">
            <header class="chart"><span class="num">{t("峰值 ", "Peak ")}{peak}</span><span class="key"><i></i>{t("进线", "offered")}<i class="part"></i>{t("接听", "answered")}</span></header>
            {bar_chart(t("各时段进线量和接听量", "Offered and answered calls by interval"), data.collect())}
            {breakdown_bar(outcomes.map(|(tone, label, count)| Slice { tone, label, count: count as u32 }).into())}
        </div>
    }
    .into_any()
}

fn columns(first_title: &'static str) -> Vec<Column<Row>> {
    vec![
        column(first_title, "num", |row: &Row| row.0.clone().into_any()),
        column(t("进线", "Offered"), "num", |row| row.1.offered.into_any()),
        column(t("接听", "Answered"), "num", |row| row.1.answered.into_any()),
        column(t("放弃", "Abandoned"), "num", |row| row.1.abandoned.into_any()),
        column(t("溢出", "Overflowed"), "num", |row| row.1.diverted.into_any()),
        column(t("预约回拨", "Call-backs"), "num", |row| row.1.call_backs.into_any()),
        column(t("服务水平", "Service level"), "num", |(_, metrics, target)| {
            let level_text = percent(metrics.service_level);
            match metrics.service_level.zip(*target) {
                Some((level, target)) if level < f64::from(target) / 100.0 => {
                    badge(Tone::Warn, &level_text)
                }
                Some(_) => badge(Tone::Good, &level_text),
                None => level_text.into_any(),
            }
        }),
        column(t("放弃率", "Abandon rate"), "num", |row| percent(row.1.abandon_rate).into_any()),
        column(t("平均应答速度", "Avg. wait"), "num", |row| {
            duration(row.1.average_speed_of_answer_ms).into_any()
        }),
        column(t("平均处理时长", "Avg. handle"), "num", |row| {
            duration(row.1.average_handle_ms).into_any()
        }),
    ]
}

fn dispositions(queues: &[QueueSummary]) -> Option<AnyView> {
    let rows = queues.iter().flat_map(|queue| {
        queue
            .dispositions
            .iter()
            .map(|(name, count)| [title(queue), name.clone(), count.to_string()])
    });
    let rows: Vec<_> = rows.collect();
    let columns = [
        column(t("队列", "Queue"), "", |row: &[String; 3]| row[0].clone().into_any()),
        column(t("小结", "Disposition"), "", |row| row[1].clone().into_any()),
        column(t("通话数", "Calls"), "num", |row| row[2].clone().into_any()),
    ];
    (!rows.is_empty()).then(|| section(t("通话小结", "Dispositions"), table(&rows, &columns, None)))
}
