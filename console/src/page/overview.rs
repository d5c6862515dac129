//! The first page: how the account's calls are doing, and what wants looking at.

use leptos::prelude::*;

use super::conversation::said;
use super::try_it::way;
use crate::address;
use crate::api::operations::get_overview;
use crate::api::types::{
    CallDay, CallHour, CallbackHealth, FailedConversation, LiveLoad, Overview,
};
use crate::lang::t;
use crate::part::{
    Bar, Tone, badge, bars, column, empty, figure, head, link, load, nothing, section, table,
};
use crate::{time, words};

/// The spans that the chart can show, in hours.
const SPANS: &[(&str, &str, &str)] = &[("", "24 小时", "24 hours"), ("168", "7 天", "7 days")];

pub fn page() -> AnyView {
    let overview = load(|| get_overview().with_asked(&["hours"])).every(5);
    let try_it = way(t("发起测试呼叫", "Make a test call"));
    view! {
        {head(t("概览", "Overview"), "", try_it)}
        {overview.show(draw)}
        {super::credentials::card(None)}
    }
    .into_any()
}

fn draw(overview: Overview) -> AnyView {
    let Overview { live, hours, today, callbacks, lately } = overview;
    let quiet = hours.iter().all(|hour| hour.calls == 0) && live.conversations == 0;
    if quiet && lately.is_empty() {
        return empty(
            t("暂无通话数据", "No calls yet"),
            t(
                "发起一次测试呼叫，即可查看通话过程和统计数据。",
                "Make a test call to see its timeline and statistics.",
            ),
            way(t("发起测试呼叫", "Make a test call")),
        );
    }
    let failing = !callbacks.failing.is_empty();
    view! {
        {figures(&live, &today, &callbacks)}
        {failing.then(|| receivers(callbacks))}
        {chart(hours)}
        {failures(lately)}
    }
    .into_any()
}

fn figures(live: &LiveLoad, today: &CallDay, callbacks: &CallbackHealth) -> AnyView {
    let load = live.max_calls.filter(|most| *most > 0).map(|most| {
        let share = (live.calls as f64 / f64::from(most)).min(1.0);
        let about = format!("{} / {most}", live.calls);
        view! { <meter min="0" max="1" high="0.9" optimum="0" value=share aria-label=about></meter> }
    });
    // A click-to-call is one call on two lines.
    let limit = live.max_calls.map(|most| format!(" / {most}")).unwrap_or_default();
    let limit = format!("{}{}{limit}", t("占用并发 ", "Lines in use: "), live.calls);
    let queued = (live.queued > 0).then(|| format!("{}{}", live.queued, t(" 个排队中", " queued")));
    let rate =
        today.answer_rate.map_or_else(|| "—".to_owned(), |rate| format!("{:.1} %", rate * 100.0));
    let answered = format!("{} / {}", today.answered, today.calls);
    let mean = if today.answered == 0 { 0.0 } else { today.talk_s as f64 / today.answered as f64 };
    let talked = time::length(today.talk_s as f64);
    let mean = format!("{}{}", t("平均 ", "average "), time::length(mean));
    let pending = callbacks.pending.map(|pending| {
        let note = if callbacks.failing.is_empty() {
            t("推送正常", "No delivery failures").to_owned()
        } else {
            format!("{}{}", callbacks.failing.len(), t(" 个地址推送失败", " failing"))
        };
        figure(
            Some("/callbacks"),
            t("待送达回调", "Pending callbacks"),
            pending.to_string(),
            note.into_any(),
        )
    });
    view! {
        <div class="figures">
            {figure(Some("/live"), t("正在通话", "Live calls"), live.conversations.to_string(), view! { {load}{limit}" "{queued} }.into_any())}
            {figure(Some("/calls"), t("今日接通率", "Answer rate today"), rate, view! { {answered}{t(" 已接听", " answered")} }.into_any())}
            {figure(Some("/calls?result=0"), t("今日通话时长", "Talk time today"), talked, mean.into_any())}
            {pending}
        </div>
    }
    .into_any()
}

fn receivers(callbacks: CallbackHealth) -> AnyView {
    let lines = callbacks.failing.into_iter().map(|receiver| {
        let state = if receiver.disabled { badge(Tone::Bad, t("已停用", "Disabled")) } else { badge(Tone::Warn, t("推送失败", "Failing")) };
        view! {
            <li>
                {state}<code>{receiver.url}</code><span class="soft">{receiver.last_error}</span>
                <span class="soft">{t("始于 ", "since ")}{time::when_some(receiver.since.as_ref())}</span>
            </li>
        }
        .into_any()
    });
    let all = link("/callbacks?state=failing", "", t("查看失败的回调", "View failed callbacks"));
    section(
        t("回调推送失败", "Callback delivery failures"),
        view! { <ul class="panel lines">{lines.collect_view()}</ul>{all} }.into_any(),
    )
}

fn chart(hours: Vec<CallHour>) -> AnyView {
    let (calls, answered) = hours
        .iter()
        .fold((0, 0), |(calls, answered), hour| (calls + hour.calls, answered + hour.answered));
    let long = hours.len() > 48;
    let drawn = hours.iter().enumerate().map(|(at, hour)| {
        let begun = time::full(time::ms(&hour.at));
        let (day, clock) =
            (begun.get(5..10).unwrap_or_default(), begun.get(11..13).unwrap_or_default());
        let label = match long {
            true if clock == "00" => day,
            false if at % 2 == 0 => clock,
            _ => "",
        };
        Bar {
            label: label.to_owned(),
            told: format!(
                "{day} {clock}:00  {}{}{}{}",
                hour.calls,
                t(" 通，", " calls, "),
                hour.answered,
                t(" 接听", " answered")
            ),
            whole: hour.calls as f64,
            part: hour.answered as f64,
        }
    });
    let about =
        format!("{calls}{}{answered}{}", t(" 通电话，", " calls, "), t(" 通接听", " answered"));
    let spans = SPANS.iter().map(|(hours, zh, en)| {
        let is_it = move || (address::asked("hours") == *hours).to_string();
        view! { <button type="button" class="quiet" aria-pressed=is_it on:click=move |_| address::ask(&[("hours", hours)])>{t(zh, en)}</button> }.into_any()
    });
    let key = view! { <span class="key"><i></i>{t("呼叫", "calls")}<i class="part"></i>{t("接听", "answered")}</span> };
    let content = view! {
        <div class="panel">
            <header class="chart">
                <span class="num">{about.clone()}</span>{key}<span class="spans">{spans.collect_view()}</span>
            </header>
            {bars(&about, drawn.collect())}
        </div>
    };
    section(t("每小时通话量", "Calls per hour"), content.into_any())
}

fn failures(lately: Vec<FailedConversation>) -> AnyView {
    if lately.is_empty() {
        return nothing();
    }
    let columns = vec![
        column(t("时间", "Time"), "num", |failed: &FailedConversation| time::when(&failed.at)),
        column(t("被叫", "Callee"), "num", |failed| {
            yunling_console_pure::national(&failed.to).into_any()
        }),
        column(t("类型", "Type"), "", |failed| words::kind(&failed.kind).into_any()),
        column(t("原因", "Reason"), "wide", |failed| said(&failed.reason).into_any()),
    ];
    let open: fn(&FailedConversation) -> String =
        |failed| format!("/conversations/{}", failed.conversation_id);
    section(t("最近未接通", "Recent unanswered calls"), table(&lately, &columns, Some(open)))
}
