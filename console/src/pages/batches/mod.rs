//! Batches: one notice to many numbers.

mod new;

use leptos::prelude::*;
pub use new::page as new;

use super::campaigns::{pause_reason, progress, state_badge};
use crate::api::operations::{cancel_batch, get_batch, list_batches, pause_batch, resume_batch};
use crate::api::types::{Batch, BatchCounts};
use crate::components::{
    Column, Load, Slice, Tone, breakdown_bar, button, column, confirm, cursor, description_list,
    empty_state, id_chip, link, listing, load, nothing, page_header,
};
use crate::lang::t;
use crate::{session, time};

pub fn page() -> AnyView {
    let batches = load(|| list_batches().param("limit", "50").param("cursor", &cursor())).poll(5);
    let new_link = || {
        let link = || link("/batches/~new", "plus", t("新建批量通知", "New batch"));
        session::has_scope("notices:send").then(link).into_any()
    };
    let empty_view = move || {
        empty_state(
            t("还没有批量通知", "No batches yet"),
            t(
                "在这里新建，或通过 BatchVoiceNotices 接口提交。",
                "Create one here, or submit one through BatchVoiceNotices.",
            ),
            new_link(),
        )
    };
    let subtitle =
        t("向多个号码发送的相同语音通知。", "The same voice notification, sent to many numbers.");
    view! {
        {page_header(t("批量通知", "Batches"), subtitle, new_link())}
        {listing(batches, |page| (page.batches, page.next_cursor), columns, Some(|batch| format!("/batches/{}", batch.request_id)), empty_view)}
    }
    .into_any()
}

fn columns() -> Vec<Column<Batch>> {
    vec![
        column(t("提交时间", "Submitted"), "num", |batch: &Batch| {
            time::timestamp(&batch.created_at)
        }),
        column(t("状态", "Status"), "", state),
        column(t("进度", "Progress"), "", |batch| progress(batch.total, done_count(batch))),
        column(t("号码", "Numbers"), "num", |batch| batch.total.into_any()),
        column(t("接听", "Answered"), "num", |batch| batch.counts.answered.into_any()),
        column(t("请求 ID", "Request ID"), "mono", |batch| id_chip(&batch.request_id)),
    ]
}

fn state(batch: &Batch) -> AnyView {
    let reason = pause_reason(batch.pause_reason.as_deref());
    view! { <span class="stack">{state_badge(&batch.state)}{reason}</span> }.into_any()
}

fn done_count(batch: &Batch) -> u32 {
    batch.total.saturating_sub(batch.counts.waiting + batch.counts.in_progress)
}

pub fn detail_page(batch_id: &str) -> AnyView {
    let id = batch_id.to_owned();
    let batch_id = id.clone();
    let batch =
        load(move || get_batch(&batch_id)).poll_while(2, |batch| batch.finished_at.is_none());
    // The header depends only on the state. Re-rendering it for every count would close an open
    // confirmation dialog.
    let state = Memo::new(move |_| batch.get().map(|current| current.state));
    let header = move || {
        let can_edit = session::has_scope("notices:send");
        let controls = state.get().filter(|_| can_edit).map(|state| actions(&id, &state, batch));
        let calls = link(&format!("/calls?requestId={id}"), "list", t("话单", "Call records"));
        page_header(t("批量通知", "Batch"), "", view! { {controls}{calls} }.into_any())
    };
    view! { {header}{batch.show(render)} }.into_any()
}

fn render(batch: Batch) -> AnyView {
    let rate = format!("{:.1}{}", batch.rate_per_s, t(" 个/秒", " per second"));
    let entries = vec![
        (t("状态", "Status"), state(&batch)),
        (t("号码", "Numbers"), view! { <span class="num">{batch.total}</span> }.into_any()),
        (t("重复", "Duplicates"), view! { <span class="num">{batch.duplicates}</span> }.into_any()),
        (t("速度", "Rate"), view! { <span class="num">{rate}</span> }.into_any()),
        (t("提交时间", "Submitted"), time::timestamp(&batch.created_at)),
        (t("预计完成", "ETA"), time::timestamp_opt(batch.estimated_end_at.as_ref())),
        (t("结束时间", "End time"), time::timestamp_opt(batch.finished_at.as_ref())),
        (t("请求 ID", "Request ID"), id_chip(&batch.request_id)),
    ];
    view! { <div class="panel summary">{description_list(entries)}{breakdown_bar(slices(&batch.counts))}</div> }.into_any()
}

fn actions(id: &str, state: &str, batch: Load<Batch>) -> AnyView {
    let (id, cancel_id) = (id.to_owned(), id.to_owned());
    let cancel = confirm(
        t("取消批次", "Cancel batch"),
        t(
            "剩余号码将不再呼叫。此操作无法撤销。",
            "The remaining numbers will not be called. This cannot be undone.",
        ),
        move |mutation, open| {
            mutation.run(cancel_batch(&cancel_id).send(), move |updated| {
                open.set(false);
                batch.set(updated);
            });
        },
    );
    let toggle = match state {
        "running" => button("pause", t("暂停", "Pause"), move |mutation| {
            mutation.run(pause_batch(&id).send(), move |updated| batch.set(updated));
        }),
        "paused" => button("try", t("继续", "Resume"), move |mutation| {
            mutation.run(resume_batch(&id).send(), move |updated| batch.set(updated));
        }),
        _ => return nothing(),
    };
    view! { {toggle}{cancel} }.into_any()
}

fn slices(counts: &BatchCounts) -> Vec<Slice> {
    let slice = |tone, label, count| Slice { tone, label, count };
    vec![
        slice(Tone::Good, t("接听", "Answered"), counts.answered),
        slice(Tone::Warn, t("无人接听", "No answer"), counts.unanswered),
        slice(Tone::Bad, t("接续失败", "Connection failed"), counts.failed),
        slice(Tone::Bad, t("规则拦截", "Blocked by policy"), counts.refused),
        slice(Tone::Bad, t("无效号码", "Invalid number"), counts.invalid),
        slice(Tone::Busy, t("正在呼叫", "In progress"), counts.in_progress),
        slice(Tone::Neutral, t("等待", "Waiting"), counts.waiting),
        slice(Tone::Neutral, t("已取消", "Cancelled"), counts.cancelled),
    ]
}
