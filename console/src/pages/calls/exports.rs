//! The account's call record exports, one-time and scheduled.

use leptos::prelude::*;

use super::conditions;
use super::push::PushButton;
use super::scheduled::ScheduledExports;
use crate::api::operations::{cancel_cdr_export, list_cdr_exports};
use crate::api::types::{CdrExport, CdrExportFormat, CdrExportPage};
use crate::components::{
    ActionButton, ButtonLink, Column, EmptyState, Listing, Load, Mutation, PageHeader, Tabs, Tone,
    badge, column, column_with, cursor, icon, load,
};
use crate::lang::t;
use crate::{session, time};

#[component]
pub fn ExportsPage() -> impl IntoView {
    let subtitle = t(
        "话单导出文件，到期后自动删除。",
        "Call record exports. Files are deleted when they expire.",
    );
    let views = vec![("files", t("文件", "Files")), ("scheduled", t("定期导出", "Scheduled"))];
    let show = |tab: &str| match tab {
        "scheduled" => view! { <ScheduledExports/> }.into_any(),
        _ => view! { <ExportFiles/> }.into_any(),
    };
    view! {
        <PageHeader title=t("导出", "Exports") subtitle>
            {session::has_scope("deliveries:resend").then(|| view! { <PushButton/> })}
        </PageHeader>
        <Tabs tabs=views show/>
    }
}

#[component]
fn ExportFiles() -> impl IntoView {
    let page = load(|| list_cdr_exports().param("limit", "50").param("cursor", &cursor())).poll(5);
    let advice = t(
        "在话单页设置筛选条件，然后点击“导出”。",
        "Set filters on the Call records page, then choose Export.",
    );
    view! {
        <Listing data=page rows=|page: CdrExportPage| (page.exports, page.next_cursor) columns=move || columns(page)>
            <EmptyState title=t("还没有导出记录", "No exports yet") advice>
                <ButtonLink to="/calls" icon="list" label=t("话单", "Call records")/>
            </EmptyState>
        </Listing>
    }
}

pub fn format_label(format: CdrExportFormat) -> &'static str {
    match format {
        CdrExportFormat::Push => t("推送", "Push"),
        CdrExportFormat::Xlsx => "Excel",
        CdrExportFormat::Csv => "CSV",
        CdrExportFormat::Jsonl => "JSON Lines",
    }
}

fn columns(page: Load<CdrExportPage>) -> Vec<Column<CdrExport>> {
    vec![
        column(t("时间", "Time"), "num", |export: &CdrExport| {
            time::timestamp(&export.created_at)
        }),
        column(t("状态", "Status"), "", state),
        column(t("筛选条件", "Filters"), "wide", |export| {
            conditions::describe(&export.conditions).into_any()
        }),
        column(t("格式", "Format"), "", |export| format_label(export.format).into_any()),
        column(t("话单", "Records"), "num", |export| export.records.into_any()),
        column(t("大小", "Size"), "num", |export| format_size(export.octets).into_any()),
        column(t("过期时间", "Expires"), "num", |export| {
            time::timestamp_opt(export.expires_at.as_ref())
        }),
        column_with("", "", move |export: &CdrExport| action_button(export, move || page.reload())),
    ]
}

pub fn is_in_progress(export: &CdrExport) -> bool {
    matches!(export.state.as_str(), "waiting" | "running")
}

pub fn state(export: &CdrExport) -> AnyView {
    match export.state.as_str() {
        "waiting" => badge(Tone::Neutral, t("等待中", "Waiting")),
        "running" => badge(Tone::Busy, t("导出中", "Running")),
        "ready" => badge(Tone::Good, t("完成", "Ready")),
        "cancelled" => badge(Tone::Neutral, t("已取消", "Cancelled")),
        "expired" | "deleted" => badge(Tone::Neutral, t("已过期", "Expired")),
        _ => badge(Tone::Bad, t("失败", "Failed")),
    }
}

/// A stop button while the export is in progress, and a download link afterwards.
pub fn action_button(export: &CdrExport, on_cancel: impl Fn() + Clone + 'static) -> AnyView {
    if !is_in_progress(export) {
        return download_link(export);
    }
    let id = export.id.clone();
    let on_click = move |mutation: Mutation| {
        let on_cancel = on_cancel.clone();
        mutation.run(cancel_cdr_export(&id).send(), move |_| on_cancel());
    };
    view! { <ActionButton icon="cross" label=t("停止", "Stop") on_click/> }.into_any()
}

/// The signed link. Only its path is used, because its host is the public one and the file is on
/// this server.
fn download_link(export: &CdrExport) -> AnyView {
    let path = export
        .url
        .as_deref()
        .and_then(|url| url.find("/export/").map(|at| crate::router::href(&url[at..])));
    path.map(|path| view! { <a class="button" href=path download="">{icon("export")}{t("下载", "Download")}</a> }).into_any()
}

pub fn format_size(bytes: u64) -> String {
    match bytes {
        0..1_000 => format!("{bytes} B"),
        1_000..1_000_000 => format!("{} kB", bytes / 1_000),
        _ => format!("{:.1} MB", bytes as f64 / 1_000_000.0),
    }
}
