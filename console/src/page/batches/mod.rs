//! Batches: one notice to many numbers.

mod new;

use leptos::prelude::*;

use super::campaigns::{pause_reason, progress, state_of};
use crate::api::operations::{cancel_batch, get_batch, list_batches, pause_batch, resume_batch};
use crate::api::types::{Batch, BatchCounts};
use crate::lang::t;
use crate::part::{
    Column, Load, Slice, Tone, button, column, confirm, cursor, empty, facts, head, id, link,
    listing, load, nothing, split,
};
use crate::{session, time};

pub use new::page as new;

pub fn page() -> AnyView {
    let found = load(|| list_batches().with("limit", "50").with("cursor", &cursor())).every(5);
    let make = || {
        let link = || link("/batches/~new", "plus", t("新建批量通知", "New batch"));
        session::may("notices:send").then(link).into_any()
    };
    let none = move || {
        empty(
            t("还没有批量通知", "No batches yet"),
            t(
                "在这里新建，或通过 BatchVoiceNotices 接口提交。",
                "Create one here, or submit one through BatchVoiceNotices.",
            ),
            make(),
        )
    };
    let about =
        t("向多个号码发送的相同语音通知。", "The same voice notification, sent to many numbers.");
    view! {
        {head(t("批量通知", "Batches"), about, make())}
        {listing(found, |page| (page.batches, page.next_cursor), columns, Some(|one| format!("/batches/{}", one.request_id)), none)}
    }
    .into_any()
}

fn columns() -> Vec<Column<Batch>> {
    vec![
        column(t("提交时间", "Submitted"), "num", |one: &Batch| time::when(&one.created_at)),
        column(t("状态", "Status"), "", state),
        column(t("进度", "Progress"), "", |one| progress(one.total, done(one))),
        column(t("号码", "Numbers"), "num", |one| one.total.into_any()),
        column(t("接听", "Answered"), "num", |one| one.counts.answered.into_any()),
        column(t("请求 ID", "Request ID"), "mono", |one| id(&one.request_id)),
    ]
}

fn state(one: &Batch) -> AnyView {
    let reason = pause_reason(one.pause_reason.as_deref());
    view! { <span class="stack">{state_of(&one.state)}{reason}</span> }.into_any()
}

fn done(one: &Batch) -> u32 {
    one.total.saturating_sub(one.counts.waiting + one.counts.in_progress)
}

/// One batch.
pub fn one(wanted: &str) -> AnyView {
    let id = wanted.to_owned();
    let wanted = id.clone();
    let batch =
        load(move || get_batch(&wanted)).every_while(2, |batch| batch.finished_at.is_none());
    // The head is drawn by the state alone: were it drawn with every count, a question that it asks
    // would close by itself.
    let state = Memo::new(move |_| batch.get().map(|one| one.state));
    let top = move || {
        let may = session::may("notices:send");
        let steer = state.get().filter(|_| may).map(|state| actions(&id, &state, batch));
        let calls = link(&format!("/calls?requestId={id}"), "list", t("话单", "Call records"));
        head(t("批量通知", "Batch"), "", view! { {steer}{calls} }.into_any())
    };
    view! { {top}{batch.show(draw)} }.into_any()
}

fn draw(one: Batch) -> AnyView {
    let rate = format!("{:.1}{}", one.rate_per_s, t(" 个/秒", " per second"));
    let known = vec![
        (t("状态", "Status"), state(&one)),
        (t("号码", "Numbers"), view! { <span class="num">{one.total}</span> }.into_any()),
        (t("重复", "Duplicates"), view! { <span class="num">{one.duplicates}</span> }.into_any()),
        (t("速度", "Rate"), view! { <span class="num">{rate}</span> }.into_any()),
        (t("提交时间", "Submitted"), time::when(&one.created_at)),
        (t("预计完成", "ETA"), time::when_some(one.estimated_end_at.as_ref())),
        (t("结束时间", "End time"), time::when_some(one.finished_at.as_ref())),
        (t("请求 ID", "Request ID"), id(&one.request_id)),
    ];
    view! { <div class="panel summary">{facts(known)}{split(slices(&one.counts))}</div> }.into_any()
}

fn actions(id: &str, state: &str, batch: Load<Batch>) -> AnyView {
    let (id, stopped) = (id.to_owned(), id.to_owned());
    let stop = confirm(
        t("取消批次", "Cancel batch"),
        t(
            "剩余号码将不再呼叫。此操作无法撤销。",
            "The remaining numbers will not be called. This cannot be undone.",
        ),
        move |work, open| {
            work.run(cancel_batch(&stopped).send(), move |now| {
                open.set(false);
                batch.put(now);
            });
        },
    );
    let other = match state {
        "running" => button("pause", t("暂停", "Pause"), move |work| {
            work.run(pause_batch(&id).send(), move |now| batch.put(now));
        }),
        "paused" => button("try", t("继续", "Resume"), move |work| {
            work.run(resume_batch(&id).send(), move |now| batch.put(now));
        }),
        _ => return nothing(),
    };
    view! { {other}{stop} }.into_any()
}

fn slices(counts: &BatchCounts) -> Vec<Slice> {
    let slice = |tone, word, count| Slice { tone, word, count };
    vec![
        slice(Tone::Good, t("接听", "Answered"), counts.answered),
        slice(Tone::Warn, t("无人接听", "No answer"), counts.unanswered),
        slice(Tone::Bad, t("接续失败", "Connection failed"), counts.failed),
        slice(Tone::Bad, t("规则拦截", "Blocked by policy"), counts.refused),
        slice(Tone::Bad, t("无效号码", "Invalid number"), counts.invalid),
        slice(Tone::Busy, t("正在呼叫", "In progress"), counts.in_progress),
        slice(Tone::Plain, t("等待", "Waiting"), counts.waiting),
        slice(Tone::Plain, t("已取消", "Cancelled"), counts.cancelled),
    ]
}
