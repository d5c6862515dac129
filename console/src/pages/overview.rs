//! The overview page: the account's call statistics and recent failures.

use leptos::prelude::*;

use super::conversation::localised;
use super::try_it::test_call_link;
use crate::api::operations::get_overview;
use crate::api::types::{
    CallDay, CallHour, CallbackHealth, FailedConversation, LiveLoad, Overview,
};
use crate::components::{
    Bar, Tone, badge, bar_chart, column, empty_state, link, load, nothing, page_header, section,
    stat_card, table,
};
use crate::lang::t;
use crate::{labels, router, time};

/// The spans that the chart can show, in hours.
const SPANS: &[(&str, &str, &str)] = &[("", "24 小时", "24 hours"), ("168", "7 天", "7 days")];

pub fn page() -> AnyView {
    let overview = load(|| get_overview().router_params(&["hours"])).poll(5);
    let try_it = test_call_link(t("发起测试呼叫", "Make a test call"));
    view! {
        {page_header(t("概览", "Overview"), "", try_it)}
        {overview.show(render)}
        {super::account::credentials::card(None)}
    }
    .into_any()
}

fn render(overview: Overview) -> AnyView {
    let Overview { live, hours, today, callbacks, lately: recent_failures } = overview;
    let has_no_calls = hours.iter().all(|hour| hour.calls == 0) && live.conversations == 0;
    if has_no_calls && recent_failures.is_empty() {
        return empty_state(
            t("暂无通话数据", "No calls yet"),
            t(
                "发起一次测试呼叫，即可查看通话过程和统计数据。",
                "Make a test call to see its timeline and statistics.",
            ),
            test_call_link(t("发起测试呼叫", "Make a test call")),
        );
    }
    let has_failing_receivers = !callbacks.failing.is_empty();
    view! {
        {stats(&live, &today, &callbacks)}
        {has_failing_receivers.then(|| failing_receivers(callbacks))}
        {chart(hours)}
        {failures(recent_failures)}
    }
    .into_any()
}

fn stats(live: &LiveLoad, today: &CallDay, callbacks: &CallbackHealth) -> AnyView {
    let load_meter = live.max_calls.filter(|max_calls| *max_calls > 0).map(|max_calls| {
        let share = (live.calls as f64 / f64::from(max_calls)).min(1.0);
        let meter_label = format!("{} / {max_calls}", live.calls);
        view! { <meter min="0" max="1" high="0.9" optimum="0" value=share aria-label=meter_label></meter> }
    });
    // A click-to-call is one call that uses two channels.
    let limit = live.max_calls.map(|max_calls| format!(" / {max_calls}")).unwrap_or_default();
    let limit = format!("{}{}{limit}", t("占用并发 ", "Lines in use: "), live.calls);
    let queued = (live.queued > 0).then(|| format!("{}{}", live.queued, t(" 个排队中", " queued")));
    let rate =
        today.answer_rate.map_or_else(|| "—".to_owned(), |rate| format!("{:.1} %", rate * 100.0));
    let answered = format!("{} / {}", today.answered, today.calls);
    let mean = if today.answered == 0 { 0.0 } else { today.talk_s as f64 / today.answered as f64 };
    let talk_time = time::format_duration(today.talk_s as f64);
    let mean = format!("{}{}", t("平均 ", "average "), time::format_duration(mean));
    let pending = callbacks.pending.map(|pending| {
        let note = if callbacks.failing.is_empty() {
            t("推送正常", "No delivery failures").to_owned()
        } else {
            format!("{}{}", callbacks.failing.len(), t(" 个地址推送失败", " failing"))
        };
        stat_card(
            Some("/callbacks"),
            t("待送达回调", "Pending callbacks"),
            pending.to_string(),
            note.into_any(),
        )
    });
    view! {
        <div class="figures">
            {stat_card(Some("/live"), t("正在通话", "Live calls"), live.conversations.to_string(), view! { {load_meter}{limit}" "{queued} }.into_any())}
            {stat_card(Some("/calls"), t("今日接通率", "Answer rate today"), rate, view! { {answered}{t(" 已接听", " answered")} }.into_any())}
            {stat_card(Some("/calls?result=0"), t("今日通话时长", "Talk time today"), talk_time, mean.into_any())}
            {pending}
        </div>
    }
    .into_any()
}

fn failing_receivers(callbacks: CallbackHealth) -> AnyView {
    let lines = callbacks.failing.into_iter().map(|receiver| {
        let state = if receiver.disabled { badge(Tone::Bad, t("已停用", "Disabled")) } else { badge(Tone::Warn, t("推送失败", "Failing")) };
        view! {
            <li>
                {state}<code>{receiver.url}</code><span class="soft">{receiver.last_error}</span>
                <span class="soft">{t("始于 ", "since ")}{time::timestamp_opt(receiver.since.as_ref())}</span>
            </li>
        }
        .into_any()
    });
    let view_all_link =
        link("/callbacks?state=failing", "", t("查看失败的回调", "View failed callbacks"));
    section(
        t("回调推送失败", "Callback delivery failures"),
        view! { <ul class="panel lines">{lines.collect_view()}</ul>{view_all_link} }.into_any(),
    )
}

fn chart(hours: Vec<CallHour>) -> AnyView {
    let (calls, answered) = hours
        .iter()
        .fold((0, 0), |(calls, answered), hour| (calls + hour.calls, answered + hour.answered));
    let is_multi_day = hours.len() > 48;
    let data = hours.iter().enumerate().map(|(at, hour)| {
        let start = time::format_datetime(time::parse_ms(&hour.at));
        let (day, clock) =
            (start.get(5..10).unwrap_or_default(), start.get(11..13).unwrap_or_default());
        let label = match is_multi_day {
            true if clock == "00" => day,
            false if at % 2 == 0 => clock,
            _ => "",
        };
        Bar {
            label: label.to_owned(),
            tooltip: format!(
                "{day} {clock}:00  {}{}{}{}",
                hour.calls,
                t(" 通，", " calls, "),
                hour.answered,
                t(" 接听", " answered")
            ),
            total: hour.calls as f64,
            filled: hour.answered as f64,
        }
    });
    let caption =
        format!("{calls}{}{answered}{}", t(" 通电话，", " calls, "), t(" 通接听", " answered"));
    let spans = SPANS.iter().map(|(hours, zh, en)| {
        let is_selected = move || (router::query_param("hours") == *hours).to_string();
        view! { <button type="button" class="ghost" aria-pressed=is_selected on:click=move |_| router::set_query(&[("hours", hours)])>{t(zh, en)}</button> }.into_any()
    });
    let legend = view! { <span class="key"><i></i>{t("呼叫", "calls")}<i class="part"></i>{t("接听", "answered")}</span> };
    let content = view! {
        <div class="panel">
            <header class="chart">
                <span class="num">{caption.clone()}</span>{legend}<span class="spans">{spans.collect_view()}</span>
            </header>
            {bar_chart(&caption, data.collect())}
        </div>
    };
    section(t("每小时通话量", "Calls per hour"), content.into_any())
}

fn failures(recent_failures: Vec<FailedConversation>) -> AnyView {
    if recent_failures.is_empty() {
        return nothing();
    }
    let columns = vec![
        column(t("时间", "Time"), "num", |failed: &FailedConversation| {
            time::timestamp(&failed.at)
        }),
        column(t("被叫", "Callee"), "num", |failed| {
            yunling_console_pure::national(&failed.to).into_any()
        }),
        column(t("类型", "Type"), "", |failed| labels::call_type(&failed.kind).into_any()),
        column(t("原因", "Reason"), "wide", |failed| localised(&failed.reason).into_any()),
    ];
    let open: fn(&FailedConversation) -> String =
        |failed| format!("/conversations/{}", failed.conversation_id);
    section(
        t("最近未接通", "Recent unanswered calls"),
        table(&recent_failures, &columns, Some(open)),
    )
}
