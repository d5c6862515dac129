//! Content review: the operator's queue, and the decisions as a tenant sees them.

mod queue;
mod statuses;

use leptos::prelude::*;
pub use queue::ReviewQueuePage;
pub use statuses::{ReviewNotice, Reviews};

use crate::api::operations::list_content_reviews;
use crate::api::types::{ReviewItem, ReviewItemPage, ReviewKind, ReviewStatus};
use crate::components::{
    Column, EmptyState, Field, Filters, Listing, PageHeader, Tone, badge, choice, column, cursor,
    load,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::router::encode_component;
use crate::time;

/// The review status of all the account's content.
#[component]
pub fn ContentReviewsPage() -> impl IntoView {
    let items = load(|| {
        let request = list_content_reviews().router_params(&["status", "kind"]);
        request.param("limit", "50").param("cursor", &cursor())
    });
    let mut statuses = vec![("", t("全部", "All"))];
    statuses.extend(ReviewStatus::ALL.iter().map(|&status| (status.as_str(), describe(status).1)));
    let subtitle = t(
        "语音文件和文本经平台运营方审核通过后才能播放。保存即提交审核，修改后需重新审核。",
        "Audio and texts play only once the platform operator approves them. Saving a change submits it for review.",
    );
    let empty = move || match items.get() {
        Some(page) if !page.required => {
            t("本账号的内容无需审核", "This account's content needs no review")
        }
        _ => t("没有符合条件的内容", "No matching content"),
    };
    view! {
        <PageHeader title=t("审核状态", "Review status") subtitle/>
        <Filters fields=vec![choice("status", t("状态", "Status"), &statuses), kind_filter()]/>
        <Listing data=items rows=|page: ReviewItemPage| (page.items, page.next_cursor) columns open=page_url>
            <EmptyState title=empty()/>
        </Listing>
    }
}

fn columns() -> Vec<Column<ReviewItem>> {
    vec![
        column(t("名称", "Name"), "brief", |item: &ReviewItem| match item.kind {
            ReviewKind::Flow => names::view(Kind::Flow, &item.name),
            ReviewKind::Queue => names::view(Kind::Queue, &item.name),
            ReviewKind::Template => names::view(Kind::Template, &item.name),
            ReviewKind::Audio | ReviewKind::Pronunciation => item.name.clone().into_any(),
        }),
        column(t("类型", "Type"), "", |item| kind_label(item.kind).into_any()),
        column(t("内容", "Content"), "brief", |item| item.text.clone().into_any()),
        column(t("状态", "Status"), "brief", decision),
        column(t("审核时间", "Reviewed"), "num", |item| {
            time::timestamp_opt(item.decided_at.as_ref())
        }),
    ]
}

fn collection(kind: ReviewKind) -> &'static str {
    match kind {
        ReviewKind::Audio => "media",
        ReviewKind::Template => "message-templates",
        ReviewKind::Flow => "flows",
        ReviewKind::Queue => "queues",
        ReviewKind::Pronunciation => "pronunciations",
    }
}

/// The kind of a collection's review items, if it has any.
pub fn kind_of(path: &str) -> Option<ReviewKind> {
    ReviewKind::ALL.iter().copied().find(|&kind| collection(kind) == path)
}

fn page_url(item: &ReviewItem) -> String {
    match &item.appid {
        Some(application) => format!("/media?application={}", encode_component(application)),
        None => format!("/{}/{}", collection(item.kind), encode_component(&item.name)),
    }
}

fn kind_label(kind: ReviewKind) -> &'static str {
    match kind {
        ReviewKind::Audio => t("语音文件", "Audio file"),
        ReviewKind::Template => t("播报模板", "Message template"),
        ReviewKind::Flow => t("语音导航提示语", "Flow prompt"),
        ReviewKind::Queue => t("队列提示语", "Queue prompt"),
        ReviewKind::Pronunciation => t("读音纠正", "Pronunciation"),
    }
}

fn kind_filter() -> Field {
    let mut kinds = vec![("", t("全部", "All"))];
    kinds.extend(ReviewKind::ALL.iter().map(|&kind| (kind.as_str(), kind_label(kind))));
    choice("kind", t("类型", "Type"), &kinds)
}

fn describe(status: ReviewStatus) -> (Tone, &'static str) {
    match status {
        ReviewStatus::Pending => (Tone::Busy, t("待审核", "Awaiting review")),
        ReviewStatus::Approved => (Tone::Good, t("已通过", "Approved")),
        ReviewStatus::Rejected => (Tone::Bad, t("已驳回", "Rejected")),
    }
}

/// An item's status with the operator's reason.
fn decision(item: &ReviewItem) -> AnyView {
    let (tone, label) = describe(item.status);
    let reason = item.reason.clone().map(|reason| view! { <span class="soft">{reason}</span> });
    view! { <span class="stack">{badge(tone, label)}{reason}</span> }.into_any()
}
