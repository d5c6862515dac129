//! The overview page: the account's call statistics and recent failures.

use leptos::prelude::*;

use super::conversation::localised;
use super::reports::percent;
use super::try_it::test_call_link;
use crate::api::operations::get_overview;
use crate::api::types::{
    CallDay, CallHour, CallbackHealth, FailedConversation, LiveLoad, Overview,
};
use crate::components::{
    Bar, ButtonLink, EmptyState, PageHeader, Section, StatCard, Tone, badge, bar_chart_in_columns,
    column, load, nothing, table,
};
use crate::lang::t;
use crate::{labels, router, session, time};

/// The spans that the chart can show, in hours.
const SPANS: &[(&str, &str, &str)] = &[("", "24 小时", "24 hours"), ("168", "7 天", "7 days")];

#[component]
pub fn OverviewPage() -> impl IntoView {
    let overview = load(|| get_overview().router_params(&["hours"])).poll(5);
    let try_it = test_call_link(t("发起测试呼叫", "Make a test call"));
    let guide = session::has_scope("settings:write").then(|| view! { <ButtonLink to="/hotline" icon="guide" label=t("开通热线", "Set up a hotline")/> });
    view! {
        <PageHeader title=t("概览", "Overview")>{guide}{try_it}</PageHeader>
        {overview.show(render)}
        {super::account::credentials::card(None)}
    }
}

fn render(overview: Overview) -> AnyView {
    let Overview { live, inbound, outbound, callbacks, lately: mut recent_failures, .. } = overview;
    // Inbound calls have their own list.
    recent_failures.retain(|failed| failed.kind != "inbound");
    let has_calls = |hours: &[CallHour]| hours.iter().any(|hour| hour.calls > 0);
    let (has_inbound, has_outbound) = (has_calls(&inbound.hours), has_calls(&outbound.hours));
    let columns = u8::from(has_inbound) + u8::from(has_outbound);
    let has_failing_receivers = !callbacks.failing.is_empty();
    let spans = SPANS.iter().map(|(hours, zh, en)| {
        let is_selected = move || (router::query_param("hours") == *hours).to_string();
        view! { <button type="button" class="preset" aria-pressed=is_selected on:click=move |_| router::set_query(&[("hours", hours)])>{t(zh, en)}</button> }
    });
    let no_calls = (!has_inbound && !has_outbound).then(|| {
        let advice = t("发起一次测试呼叫，即可查看通话过程和统计数据。", "Make a test call to see its timeline and statistics.");
        view! {
            <EmptyState title=t("暂无通话数据", "No calls yet") advice>{test_call_link(t("发起测试呼叫", "Make a test call"))}</EmptyState>
        }
    });
    view! {
        {stats(&live, &inbound.today, &outbound.today, &callbacks)}
        {has_failing_receivers.then(|| failing_receivers(callbacks))}
        <section class="part">
            <header class="spaced"><h2>{t("每小时通话量", "Calls per hour")}</h2><span class="stack">{spans.collect_view()}</span></header>
            <div class="charts">
                {has_inbound.then(|| chart(columns, &inbound.hours, t("呼入", "Inbound"), t("人工接听", "Answered by a person")))}
                {has_outbound.then(|| chart(columns, &outbound.hours, t("呼出", "Outbound"), t("接通", "Answered")))}
            </div>
            {no_calls}
        </section>
        {failures(recent_failures)}
    }
    .into_any()
}

fn stats(
    live: &LiveLoad,
    inbound: &CallDay,
    outbound: &CallDay,
    callbacks: &CallbackHealth,
) -> AnyView {
    let load_meter = live.max_calls.filter(|max_calls| *max_calls > 0).map(|max_calls| {
        let share = (live.calls as f64 / f64::from(max_calls)).min(1.0);
        let meter_label = format!("{} / {max_calls}", live.calls);
        view! { <meter min="0" max="1" high="0.9" optimum="0" value=share aria-label=meter_label></meter> }
    });
    // A click-to-call is one call that uses two channels.
    let limit = live.max_calls.map(|max_calls| format!(" / {max_calls}")).unwrap_or_default();
    let limit = format!("{}{}{limit}", t("占用并发 ", "Lines in use: "), live.calls);
    let queued =
        (live.queued > 0).then(|| format!("{}{}", live.queued, t(" 个等待拨出", " to dial")));
    let rate = |name, day: &CallDay, unit: &str, to: &'static str| {
        let note = format!("{} / {} {unit}", day.answered, day.calls);
        view! { <StatCard name value=percent(day.answer_rate) to>{note}</StatCard> }.into_any()
    };
    let talk_s = (inbound.talk_s + outbound.talk_s) as f64;
    let mean = talk_s / (inbound.answered + outbound.answered).max(1) as f64;
    let mean = format!("{}{}", t("平均 ", "average "), time::format_duration(mean));
    let pending = callbacks.pending.map(|pending| {
        let note = if callbacks.failing.is_empty() {
            t("推送正常", "No delivery failures").to_owned()
        } else {
            format!("{}{}", callbacks.failing.len(), t(" 个地址推送失败", " failing"))
        };
        view! { <StatCard name=t("待送达回调", "Pending callbacks") value=pending.to_string() to="/callbacks">{note}</StatCard> }
    });
    view! {
        <div class="figures five">
            <StatCard name=t("正在通话", "Live calls") value=live.conversations.to_string() to="/live">{load_meter}{limit}" "{queued}</StatCard>
            {rate(t("今日呼入接听率", "Inbound answered today"), inbound, t("人工接听", "answered"), "/calls?period=today&callType=inbound&result=not_blocked")}
            {rate(t("今日呼出接通率", "Outbound answered today"), outbound, t("已接通", "answered"), "/calls?period=today&direction=outbound")}
            <StatCard name=t("今日通话时长", "Talk time today") value=time::format_duration(talk_s) to="/calls?period=today&result=answered">{mean}</StatCard>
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
    let lines = lines.collect_view();
    view! {
        <Section title=t("回调推送失败", "Callback delivery failures")>
            <ul class="panel lines">{lines}</ul>
            <ButtonLink to="/callbacks?state=failing" label=t("查看失败的回调", "View failed callbacks")/>
        </Section>
    }
    .into_any()
}

fn chart(
    columns: u8,
    hours: &[CallHour],
    direction: &'static str,
    answered_label: &'static str,
) -> AnyView {
    let describe = |calls, answered| format!("{direction} {calls} · {answered_label} {answered}");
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
            tooltip: format!("{day} {clock}:00  {}", describe(hour.calls, hour.answered)),
            total: hour.calls as f64,
            filled: hour.answered as f64,
        }
    });
    view! {
        <div class="panel">
            <header class="chart">
                <span class="key num"><i></i>{direction}" "{calls}<i class="part"></i>{answered_label}" "{answered}</span>
            </header>
            {bar_chart_in_columns(columns, &describe(calls, answered), data.collect())}
        </div>
    }
    .into_any()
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
    let rows = table(&recent_failures, &columns, Some(open));
    view! { <Section title=t("最近未接通的呼出", "Recent unanswered outbound calls")>{rows}</Section> }.into_any()
}
