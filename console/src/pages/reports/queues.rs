//! The queue report.

use leptos::prelude::*;

use super::links::Calls;
use super::volume::{VolumeChart, interval_label};
use super::{Toolbar, duration, in_period, interval_field, no_data, percent};
use crate::api::Request;
use crate::api::operations::{download_queue_workbook, get_queue_report};
use crate::api::types::{QueueMetrics, QueueReport, QueueSummary};
use crate::components::{
    Column, Section, Slice, StatCard, Tone, badge, choice_of, column, load, table,
};
use crate::lang::t;
use crate::names::Kind;
use crate::time;

/// A queue or one of its intervals.
pub(super) struct Row {
    pub label: String,
    pub metrics: QueueMetrics,
    pub target_percent: Option<u32>,
    pub calls: Calls,
}

impl Row {
    pub fn new(queue: &QueueSummary, calls: &Calls) -> Self {
        Self {
            label: title(queue),
            metrics: queue.total.clone(),
            target_percent: queue.target_percent,
            calls: calls.with("queue", &queue.queue),
        }
    }

    pub fn count(&self, outcome: &str, count: i64) -> AnyView {
        self.calls.with("queueExit", outcome).count(count)
    }

    pub fn service_level(&self) -> AnyView {
        let text = percent(self.metrics.service_level);
        match self.metrics.service_level.zip(self.target_percent) {
            Some((level, target)) if level < f64::from(target) / 100.0 => badge(Tone::Warn, &text),
            Some(_) => badge(Tone::Good, &text),
            None => text.into_any(),
        }
    }
}

fn with_filters<T>(request: Request<T>) -> Request<T> {
    in_period(request).router_params(&["interval", "queue"])
}

#[component]
pub fn QueuesTab() -> impl IntoView {
    let report = load(|| with_filters(get_queue_report()));
    let extra_fields = vec![choice_of("queue", t("队列", "Queue"), Kind::Queue), interval_field()];
    view! {
        <Toolbar extra_fields workbook=|| with_filters(download_queue_workbook())/>
        {report.show(render)}
    }
}

fn title(queue: &QueueSummary) -> String {
    queue.title.clone().unwrap_or_else(|| queue.queue.clone())
}

fn render(report: QueueReport) -> AnyView {
    if report.queues.is_empty() {
        return no_data();
    }
    let calls = Calls::since(&report.since).with_page_filter("queue");
    let rows: Vec<Row> = report.queues.iter().map(|queue| Row::new(queue, &calls)).collect();
    let by_queue = table(&rows, &columns(t("队列", "Queue")), None);
    let by_interval = match &report.queues[..] {
        [queue] => Some(intervals(queue, &rows[0].calls)),
        _ => None,
    };
    let (chart, total) = (chart(&report), report.total);
    let to = |outcome| calls.with("queueExit", outcome).url();
    view! {
        <div class="figures">
            <StatCard name=t("进线量", "Offered") value=total.offered.to_string() to=to("any")>
                {total.answered}{t(" 通已接听", " answered")}
            </StatCard>
            <StatCard name=t("服务水平", "Service level") value=percent(total.service_level) to=to("answered")>
                {total.answered_in_target}{t(" 通在目标时间内接听", " answered within target")}
            </StatCard>
            <StatCard name=t("放弃率", "Abandon rate") value=percent(total.abandon_rate) to=to("abandoned")>
                {t("不含 5 秒内挂断的 ", "excludes ")}{total.short_abandoned}{t(" 通", " who left within 5 s")}
            </StatCard>
            <StatCard name=t("平均应答速度", "Speed of answer") value=duration(total.average_speed_of_answer_ms) to=to("answered")>
                {t("最长等待 ", "longest wait ")}{duration(total.max_wait_ms)}
            </StatCard>
        </div>
        <Section title=t("按队列", "By queue")>{by_queue}{counting_note()}</Section>
        <Section title=t("话务量", "Call volume")>{chart}</Section>
        {by_interval}{dispositions(&report.queues)}
    }
    .into_any()
}

pub(super) fn counting_note() -> AnyView {
    let note = t(
        "进线按进入队列的次数统计，含转接和队列外呼，不含止于语音导航的来电，因此与呼入量不同。",
        "Queues count every entry, including transfers and outbound queue calls, and omit calls that end in the IVR. Their totals differ from inbound ones.",
    );
    view! { <p class="table-note">{note}</p> }.into_any()
}

fn intervals(queue: &QueueSummary, calls: &Calls) -> AnyView {
    let rows = queue.intervals.iter().enumerate().map(|(at, item)| Row {
        label: interval_label(time::parse_ms(&item.start)),
        metrics: item.metrics.clone(),
        target_percent: queue.target_percent,
        calls: calls.in_interval(&item.start, queue.intervals.get(at + 1).map(|next| &next.start)),
    });
    let rows = table(&rows.collect::<Vec<_>>(), &columns(t("时段", "Interval")), None);
    view! { <Section title=t("分时段", "By interval")>{rows}</Section> }.into_any()
}

fn chart(report: &QueueReport) -> AnyView {
    let intervals = report.queues.iter().flat_map(|queue| &queue.intervals);
    let counts =
        intervals.map(|item| (item.start.clone(), item.metrics.offered, item.metrics.answered));
    let outcomes = [
        (Tone::Good, t("接听", "Answered"), report.total.answered),
        (Tone::Bad, t("放弃", "Abandoned"), report.total.abandoned),
        (Tone::Warn, t("溢出", "Overflowed"), report.total.diverted),
        (Tone::Busy, t("预约回呼", "Call-backs"), report.total.call_backs),
    ];
    let outcomes = outcomes.map(|(tone, label, count)| Slice { tone, label, count: count as u32 });
    let period = [report.since.clone(), report.until.clone()];
    view! { <VolumeChart period counts=counts.collect() unit=t("进线", "Offered") outcomes=outcomes.into()/> }.into_any()
}

fn columns(first_title: &'static str) -> Vec<Column<Row>> {
    vec![
        column(first_title, "num", |row: &Row| row.label.clone().into_any()),
        column(t("进线", "Offered"), "num", |row| row.count("any", row.metrics.offered)),
        column(t("接听", "Answered"), "num", |row| row.count("answered", row.metrics.answered)),
        column(t("放弃", "Abandoned"), "num", |row| {
            row.count("abandoned", row.metrics.abandoned)
        }),
        column(t("溢出", "Overflowed"), "num", |row| row.count("diverted", row.metrics.diverted)),
        column(t("其中按键转出", "Of which by key"), "num", |row| {
            row.metrics.key_exits.into_any()
        }),
        column(t("预约回呼", "Call-backs"), "num", |row| {
            row.count("call_back", row.metrics.call_backs)
        }),
        column(t("服务水平", "Service level"), "num", Row::service_level),
        column(t("放弃率", "Abandon rate"), "num", |row| {
            percent(row.metrics.abandon_rate).into_any()
        }),
        column(t("平均应答速度", "Avg. wait"), "num", |row| {
            duration(row.metrics.average_speed_of_answer_ms).into_any()
        }),
        column(t("平均处理时长", "Avg. handle"), "num", |row| {
            duration(row.metrics.average_handle_ms).into_any()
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
        column(t("次数", "Count"), "num", |row| row[2].clone().into_any()),
    ];
    let rows = (!rows.is_empty()).then(|| table(&rows, &columns, None))?;
    Some(view! { <Section title=t("通话小结", "Dispositions")>{rows}</Section> }.into_any())
}
