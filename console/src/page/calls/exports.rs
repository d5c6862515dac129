//! The account's files of call records: those that were ordered, and those that come by themselves.

use leptos::prelude::*;

use super::{push, scheduled};
use crate::api::operations::{cancel_cdr_export, list_cdr_exports};
use crate::api::types::{CdrExport, CdrExportFormat, CdrExportPage};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, badge, button, column, column_with, cursor, empty, head, icon, link,
    listing, load, tabs,
};
use crate::time;

pub fn page() -> AnyView {
    let about = t(
        "话单导出文件，到期后自动删除。",
        "Call record exports. Files are deleted when they expire.",
    );
    let views = vec![("files", t("文件", "Files")), ("scheduled", t("定期导出", "Scheduled"))];
    view! {
        {head(t("导出", "Exports"), about, push::button())}
        {tabs(views, |tab| if tab == "scheduled" { scheduled::view() } else { files() })}
    }
    .into_any()
}

fn files() -> AnyView {
    let page = load(|| list_cdr_exports().with("limit", "50").with("cursor", &cursor())).every(5);
    let none = || {
        empty(
            t("还没有导出记录", "No exports yet"),
            t(
                "在话单页设置筛选条件，然后点击“导出”。",
                "Set filters on the Call records page, then choose Export.",
            ),
            link("/calls", "list", t("话单", "Call records")),
        )
    };
    listing(page, |page| (page.exports, page.next_cursor), move || columns(page), None, none)
}

/// What becomes of the records.
pub fn format(format: CdrExportFormat) -> &'static str {
    match format {
        CdrExportFormat::Push => t("推送", "Push"),
        file => file.as_str(),
    }
}

fn columns(page: Load<CdrExportPage>) -> Vec<Column<CdrExport>> {
    vec![
        column(t("时间", "Time"), "num", |export: &CdrExport| time::when(&export.created_at)),
        column(t("状态", "Status"), "", state),
        column(t("格式", "Format"), "", |export| format(export.format).into_any()),
        column(t("话单", "Records"), "num", |export| export.records.into_any()),
        column(t("大小", "Size"), "num", |export| size(export.octets).into_any()),
        column(t("过期时间", "Expires"), "num", |export| {
            time::when_some(export.expires_at.as_ref())
        }),
        column_with("", "", move |export: &CdrExport| way_on(export, move || page.again())),
    ]
}

pub fn is_under_way(export: &CdrExport) -> bool {
    matches!(export.state.as_str(), "waiting" | "running")
}

pub fn state(export: &CdrExport) -> AnyView {
    match export.state.as_str() {
        "waiting" => badge(Tone::Plain, t("等待中", "Waiting")),
        "running" => badge(Tone::Busy, t("导出中", "Running")),
        "ready" => badge(Tone::Good, t("完成", "Ready")),
        "cancelled" => badge(Tone::Plain, t("已取消", "Cancelled")),
        "expired" | "deleted" => badge(Tone::Plain, t("已过期", "Expired")),
        _ => badge(Tone::Bad, t("失败", "Failed")),
    }
}

/// What can be done with an export: stop it while it is written, have its file then.
pub fn way_on(export: &CdrExport, stopped: impl Fn() + Clone + 'static) -> AnyView {
    if !is_under_way(export) {
        return download(export);
    }
    let id = export.id.clone();
    button("cross", t("停止", "Stop"), move |work| {
        let stopped = stopped.clone();
        work.run(cancel_cdr_export(&id).send(), move |_| stopped());
    })
}

/// A signed link. It names the server as customers know it; the file is on this one.
fn download(export: &CdrExport) -> AnyView {
    let path = export
        .url
        .as_deref()
        .and_then(|url| url.find("/export/").map(|at| crate::address::href(&url[at..])));
    path.map(|path| view! { <a class="button" href=path download="">{icon("export")}{t("下载", "Download")}</a> }).into_any()
}

/// Octets for people.
pub fn size(octets: u64) -> String {
    match octets {
        0..1_000 => format!("{octets} B"),
        1_000..1_000_000 => format!("{} kB", octets / 1_000),
        _ => format!("{:.1} MB", octets as f64 / 1_000_000.0),
    }
}
