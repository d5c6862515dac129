//! Batches: one notice to many numbers.

mod new;

use leptos::prelude::*;
pub use new::NewBatchPage;

use super::calls::{ExportProgress, announcements};
use super::campaigns::{pause_reason, progress, resumes_by_itself, state_badge};
use crate::api::operations::{
    cancel_batch, create_cdr_export, get_batch, list_batches, pause_batch, resume_batch,
};
use crate::api::types::{
    Batch, BatchCounts, CdrConditions, CdrExport, CdrExportLanguage, CdrExportOrder, CdrFileFormat,
};
use crate::components::{
    ActionButton, ButtonLink, Column, Confirm, Dialog, EmptyState, Listing, Load, Mutation,
    PageHeader, Slice, Tone, breakdown_bar, column, cursor, description_list, id_chip, load,
};
use crate::lang::{is_english, t};
use crate::{names, session, time};

#[component]
pub fn BatchesPage() -> impl IntoView {
    let batches = load(|| list_batches().param("limit", "50").param("cursor", &cursor())).poll(5);
    let new_link = || {
        session::has_scope("notices:send").then(|| {
            view! { <ButtonLink to="/batches/~new" icon="plus" primary=true label=t("新建批量通知", "New batch")/> }
        })
    };
    let advice =
        t("在这里新建，或通过接口提交。", "Create one here, or submit one through the API.");
    let subtitle =
        t("向多个号码发送的相同语音通知。", "The same voice notification, sent to many numbers.");
    view! {
        <PageHeader title=t("批量通知", "Batches") subtitle>{new_link()}</PageHeader>
        <Listing
            data=batches
            rows=|page| (page.batches, page.next_cursor)
            columns
            open=|batch| format!("/batches/{}", batch.request_id)
        >
            <EmptyState title=t("还没有批量通知", "No batches yet") advice>{new_link()}</EmptyState>
        </Listing>
    }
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
        column(t("应用", "Application"), "", application),
    ]
}

fn state(batch: &Batch) -> AnyView {
    let reason = pause_reason(batch.pause_reason.as_deref());
    view! { <span class="stack">{state_badge(&batch.state)}{reason}</span> }.into_any()
}

fn application(batch: &Batch) -> AnyView {
    names::view(names::Kind::Application, &batch.application)
}

fn done_count(batch: &Batch) -> u32 {
    batch.total.saturating_sub(batch.counts.waiting + batch.counts.in_progress)
}

#[component]
pub fn BatchPage(id: String) -> impl IntoView {
    let calls = format!("/calls?requestId={id}");
    let id = StoredValue::new(id);
    let batch =
        load(move || get_batch(&id.get_value())).poll_while(2, |batch| batch.finished_at.is_none());
    view! {
        <PageHeader title=t("批量通知", "Batch")>
            {session::has_scope("notices:send").then(|| view! { <Controls id batch/> })}
            <ButtonLink to=calls icon="list" label=t("话单", "Call records")/>
            <ExportButton id/>
        </PageHeader>
        {batch.show(render)}
    }
}

/// A batch's results are its call records.
#[component]
fn ExportButton(id: StoredValue<String>) -> impl IntoView {
    let (open, export) = (RwSignal::new(false), RwSignal::new(None::<CdrExport>));
    let start = move |mutation: Mutation| {
        let order = CdrExportOrder {
            conditions: Some(CdrConditions {
                request_id: Some(id.get_value()),
                ..CdrConditions::default()
            }),
            format: Some(CdrFileFormat::Xlsx),
            language: Some(if is_english() {
                CdrExportLanguage::En
            } else {
                CdrExportLanguage::Zh
            }),
            date_cells: Some(true),
            ..CdrExportOrder::default()
        };
        mutation.run(create_cdr_export(&order).send(), move |created| {
            export.set(Some(created));
            open.set(true);
        });
    };
    let title = t("导出结果", "Export results");
    view! {
        <ActionButton icon="export" label=title on_click=start/>
        <Dialog open title>{export.get_untracked().map(|export| view! { <ExportProgress export/> })}</Dialog>
    }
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
        (t("应用", "Application"), application(&batch)),
        (t("请求 ID", "Request ID"), id_chip(&batch.request_id)),
    ];
    let calls = format!("/calls?requestId={}", batch.request_id);
    let announced = announcements::counts(batch.announcements, &calls);
    view! { <div class="panel summary batch">{description_list(entries)}{breakdown_bar(slices(&batch.counts))}</div>{announced} }.into_any()
}

#[component]
fn Controls(id: StoredValue<String>, batch: Load<Batch>) -> impl IntoView {
    // Re-rendering for every count would close an open confirmation dialog.
    let state = Memo::new(move |_| batch.get().map(|current| current.state));
    let will_resume = Memo::new(move |_| {
        batch.get().is_some_and(|current| resumes_by_itself(current.pause_reason.as_deref()))
    });
    let keep_paused = move || {
        let on_click = move |mutation: Mutation| {
            mutation.run(pause_batch(&id.get_value()).send(), move |updated| batch.set(updated));
        };
        will_resume.get().then(
            || view! { <ActionButton icon="pause" label=t("保持暂停", "Keep paused") on_click/> },
        )
    };
    let cancel = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(cancel_batch(&id.get_value()).send(), move |updated| {
            open.set(false);
            batch.set(updated);
        });
    };
    let message = t(
        "剩余号码将不再呼叫。此操作无法撤销。",
        "The remaining numbers will not be called. This cannot be undone.",
    );
    move || {
        let (icon, label, request) = match state.get()?.as_str() {
            "running" => ("pause", t("暂停", "Pause"), pause_batch(&id.get_value())),
            "paused" => ("try", t("继续", "Resume"), resume_batch(&id.get_value())),
            _ => return None,
        };
        let toggle = move |mutation: Mutation| {
            mutation.run(request.clone().send(), move |updated| batch.set(updated))
        };
        Some(view! {
            <ActionButton icon label on_click=toggle/>
            {keep_paused}
            <Confirm label=t("取消批次", "Cancel batch") message on_confirm=cancel/>
        })
    }
}

fn slices(counts: &BatchCounts) -> Vec<Slice> {
    let slice = |tone, label, count| Slice { tone, label, count };
    vec![
        slice(Tone::Good, t("接听", "Answered"), counts.answered),
        slice(Tone::Warn, t("无人接听", "No answer"), counts.unanswered),
        slice(Tone::Bad, t("占线、拒接或呼叫失败", "Busy, declined or failed"), counts.failed),
        slice(Tone::Bad, t("规则拦截", "Blocked by policy"), counts.refused),
        slice(Tone::Bad, t("无效号码", "Invalid number"), counts.invalid),
        slice(Tone::Busy, t("正在呼叫", "In progress"), counts.in_progress),
        slice(Tone::Neutral, t("等待", "Waiting"), counts.waiting),
        slice(Tone::Neutral, t("已取消", "Cancelled"), counts.cancelled),
    ]
}
