//! The supervisor's home page: today's queues, and what is waiting for a follow-up.

use leptos::prelude::*;

use super::links::{Calls, link};
use super::queues::{Row, counting_note};
use super::{duration, inbound, percent};
use crate::api::operations::{
    get_inbound_report, get_queue_report, get_wallboard, list_missed_calls, list_voicemails,
};
use crate::api::types::{
    InboundMetrics, InboundReport, QueueMetrics, QueueReport, QueueState, Wallboard,
};
use crate::components::{
    ButtonLink, EmptyState, PageHeader, Section, StatCard, Tone, badge, column, load, table,
};
use crate::lang::t;
use crate::{router, session, time};

#[component]
pub fn TodayPage() -> impl IntoView {
    let board = load(get_wallboard).poll(5);
    let queues = load(|| get_queue_report().param("interval", "day")).poll(10);
    let calls = load(get_inbound_report).poll(10);
    let missed = load(|| list_missed_calls().param("limit", "1")).poll(30);
    let voicemail = load(|| list_voicemails().param("limit", "1")).poll(30);
    let stats = move || {
        let count =
            |count: Option<i64>| count.map_or_else(|| "—".to_owned(), |count| count.to_string());
        view! {
            <AnswerRateCard today=calls.get().map(|report| report.total)/>
            <ServiceLevelCard today=queues.get().map(|report| report.total)/>
            <StatCard name=t("待处理的未接来电", "Open missed calls") value=count(missed.get().map(|page| page.open)) to="/missed-calls">
                {t("近 7 天", "last 7 days")}
            </StatCard>
            <StatCard name=t("未听留言", "Unheard voicemail") value=count(voicemail.get().map(|page| page.unheard)) to="/voicemail?unheard=true"/>
        }
    };
    let rows = board.show(move |board: Wallboard| queue_table(&board.queues, queues.get()));
    let chart = calls.show(|report: InboundReport| inbound::chart(&report));
    view! {
        <PageHeader title=t("今日队列", "Today's queues")>
            <ButtonLink to="/wallboard" icon="wall" label=t("打开监控大屏", "Open the wallboard")/>
        </PageHeader>
        <div class="figures">{stats}</div>
        <Section title=t("队列", "Queues")>{rows}</Section>
        <Section title=t("每小时呼入", "Inbound calls per hour")>{chart}</Section>
    }
}

#[component]
pub fn AnswerRateCard(today: Option<InboundMetrics>) -> impl IntoView {
    let value = percent(today.as_ref().and_then(|today| today.answer_rate));
    let note = today.map(|today| {
        format!("{} / {}{}", today.answered, today.calls, t(" 人工接听", " answered"))
    });
    view! { <StatCard name=t("今日呼入接听率", "Inbound answered today") value to="/reports?tab=inbound">{note}</StatCard> }
}

#[component]
pub fn ServiceLevelCard(today: Option<QueueMetrics>) -> impl IntoView {
    let value = percent(today.as_ref().and_then(|today| today.service_level));
    let note = today.map(|today| {
        format!(
            "{}{}",
            t("平均应答速度 ", "average wait "),
            duration(today.average_speed_of_answer_ms)
        )
    });
    view! { <StatCard name=t("今日服务水平", "Service level today") value to=queue_report_url(&router::query_param("queue"))>{note}</StatCard> }
}

fn queue_report_url(queue: &str) -> String {
    format!("/reports?queue={}", router::encode_component(queue))
}

pub fn queue_title(queue: &QueueState) -> String {
    queue.title.clone().unwrap_or_else(|| queue.name.clone())
}

/// Ticks with the callers' own timers, unless a queue has more callers than the API lists.
pub fn longest_wait(queues: &[QueueState]) -> AnyView {
    if queues.iter().any(|queue| queue.waiting > queue.callers.len() as u64) {
        return duration(queues.iter().map(|queue| queue.longest_wait_s * 1_000).max()).into_any();
    }
    let first = queues.iter().flat_map(|queue| &queue.callers).map(|caller| &caller.since).min();
    first.map_or_else(|| "—".into_any(), |since| time::elapsed(since))
}

/// Each queue's live state, and its counts for today once `report` has arrived.
pub fn queue_table(queues: &[QueueState], report: Option<QueueReport>) -> AnyView {
    if queues.is_empty() {
        let advice = t(
            "创建队列和坐席后，这里会显示它们的实时状态。",
            "Create queues and agents to see their live state.",
        );
        let guide = session::has_scope("settings:write")
            .then(|| view! { <ButtonLink to="/hotline" label=t("开通热线", "Set up a hotline")/> });
        return view! { <EmptyState title=t("还没有队列", "No queues yet") advice>{guide}</EmptyState> }.into_any();
    }
    let mut columns = vec![
        column(t("队列", "Queue"), "", |(queue, _): &(QueueState, Row)| {
            link(&queue_report_url(&queue.name), queue_title(queue).into_any())
        }),
        column(t("状态", "Status"), "", |(queue, _)| match queue {
            QueueState { is_open: false, .. } => badge(Tone::Neutral, t("非工作时间", "Closed")),
            QueueState { on_duty: 0, .. } => badge(Tone::Bad, t("无人值班", "No agents")),
            QueueState { free: 0, .. } => badge(Tone::Warn, t("坐席全忙", "All busy")),
            _ => badge(Tone::Good, t("正常", "Open")),
        }),
        column(t("排队", "Waiting"), "num", |(queue, _)| queue.waiting.into_any()),
        column(t("最长等待", "Longest wait"), "num", |(queue, _)| {
            longest_wait(std::slice::from_ref(queue))
        }),
        column(t("待外呼", "To dial"), "num", |(queue, _)| queue.to_dial.into_any()),
        column(t("空闲 / 值班", "Ready / on duty"), "num", |(queue, _)| {
            format!("{} / {}", queue.free, queue.on_duty).into_any()
        }),
    ];
    if report.is_some() {
        columns.extend([
            column(t("今日进线", "Offered today"), "num", |(_, row): &(QueueState, Row)| {
                row.count("any", row.metrics.offered)
            }),
            column(t("接听", "Answered"), "num", |(_, row)| {
                row.count("answered", row.metrics.answered)
            }),
            column(t("放弃", "Abandoned"), "num", |(_, row)| {
                row.count("abandoned", row.metrics.abandoned)
            }),
            column(t("服务水平", "Service level"), "num", |(_, row)| row.service_level()),
        ]);
    }
    let summaries = report.unwrap_or_default().queues;
    let rows = queues.iter().map(|queue| {
        let summary = summaries.iter().find(|summary| summary.queue == queue.name);
        (queue.clone(), Row::new(&summary.cloned().unwrap_or_default(), &Calls::today()))
    });
    view! { <div class="wrapped-headers">{table(&rows.collect::<Vec<_>>(), &columns, None)}</div>{counting_note()} }
        .into_any()
}
