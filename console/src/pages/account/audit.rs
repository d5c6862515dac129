//! The audit log and the API request log.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::operations::{list_audit, list_requests, list_system_audit};
use crate::api::types::{AuditEntry, AuditPage, LoggedRequest};
use crate::components::{
    Column, Tone, badge, choice, column, column_with, cursor, datetime, description_list, dialog,
    empty_state, filters, id_chip, json, listing, load, nothing, page_header, section, text,
};
use crate::lang::t;
use crate::time;

const FILTERS: &[&str] = &["who", "action", "object", "accountSid"];

/// The account's audit log.
pub fn page() -> AnyView {
    view(false)
}

/// The audit log of the whole platform.
pub fn platform_page() -> AnyView {
    view(true)
}

fn view(is_platform: bool) -> AnyView {
    let list: fn() -> Request<AuditPage> = if is_platform { list_system_audit } else { list_audit };
    let log = load(move || {
        let request = list().param("limit", "50").param("cursor", &cursor());
        request.router_params(FILTERS).router_time_params(&["since", "until"])
    });
    let mut fields = vec![
        text("who", t("操作人", "Actor")),
        text("action", t("操作", "Action")),
        text("object", t("对象", "Object")),
        datetime("since", t("开始时间", "From")),
        datetime("until", t("结束时间", "To")),
    ];
    if is_platform {
        fields.push(text("accountSid", t("账号", "Account")));
    }
    let empty_view = || empty_state(t("暂无审计记录", "No audit entries"), "", nothing());
    view! {
        {page_header(t("审计日志", "Audit log"), t("操作和变更记录。", "A history of changes."), nothing())}
        {filters(fields)}
        {listing(log, |page| (page.entries, page.next_cursor), columns, None, empty_view)}
    }
    .into_any()
}

fn columns() -> Vec<Column<AuditEntry>> {
    vec![
        column(t("时间", "Time"), "num", |entry: &AuditEntry| time::timestamp(&entry.at)),
        column(t("操作人", "Actor"), "", |entry| entry.who.clone().into_any()),
        column(t("操作", "Action"), "mono", |entry| entry.action.clone().into_any()),
        column(t("对象", "Object"), "wide", |entry| {
            view! { <code>{entry.object.clone()}</code> }.into_any()
        }),
        column(t("详情", "Details"), "wide", |entry| {
            let is_empty = entry.detail.is_null() || entry.detail == serde_json::json!({});
            if is_empty { nothing() } else { expandable(json(&entry.detail)) }
        }),
    ]
}

fn expandable(content: AnyView) -> AnyView {
    view! { <details class="more"><summary>{t("查看", "View")}</summary>{content}</details> }
        .into_any()
}

const REQUEST_FILTERS: &[&str] = &["path", "method", "status", "code", "requestId"];

pub fn request_log_page() -> AnyView {
    let log = load(|| {
        let request = list_requests().param("limit", "50").param("cursor", &cursor());
        request.router_params(REQUEST_FILTERS).router_time_params(&["since", "until"])
    });
    let (open, selected_request) = (RwSignal::new(false), RwSignal::new(None::<LoggedRequest>));
    let content = move || selected_request.get().map_or_else(nothing, request_details);
    let methods = ["GET", "POST", "PUT", "PATCH", "DELETE"].map(|method| (method, method));
    let methods: Vec<(&str, &str)> =
        std::iter::once(("", t("全部", "All"))).chain(methods).collect();
    let fields = vec![
        text("path", t("路径", "Path")),
        choice("method", t("方法", "Method"), &methods),
        text("status", t("HTTP 状态", "HTTP status")),
        text("code", t("statusCode", "statusCode")),
        text("requestId", t("请求 ID", "Request ID")),
        datetime("since", t("开始时间", "From")),
        datetime("until", t("结束时间", "To")),
    ];
    let empty_view = || {
        empty_state(
            t("暂无请求", "No requests"),
            t(
                "业务系统的接口请求会记录在这里，密钥已脱敏。",
                "API requests are logged here, with secrets removed.",
            ),
            nothing(),
        )
    };
    view! {
        {page_header(t("请求日志", "Request log"), t("业务系统的接口调用记录。", "API requests from your systems."), nothing())}
        {filters(fields)}
        {listing(log, |page| (page.requests, page.next_cursor), move || request_columns(open, selected_request), None, empty_view)}
        {dialog(open, t("请求详情", "Request details"), content)}
    }
    .into_any()
}

fn request_columns(
    open: RwSignal<bool>,
    selected_request: RwSignal<Option<LoggedRequest>>,
) -> Vec<Column<LoggedRequest>> {
    vec![
        column(t("时间", "Time"), "num", |entry: &LoggedRequest| time::timestamp(&entry.at)),
        column_with(t("请求", "Request"), "", move |entry: &LoggedRequest| {
            let (line, request) = (format!("{} {}", entry.method, entry.path), entry.clone());
            let show = move |_| {
                selected_request.set(Some(request.clone()));
                open.set(true);
            };
            view! { <button type="button" class="ghost row" on:click=show><code class="clipped">{line}</code></button> }.into_any()
        }),
        column(t("响应", "Response"), "", response_badge),
        column(t("耗时", "Latency"), "num", |entry| {
            format!("{} ms", entry.latency_ms).into_any()
        }),
        column(t("来源", "Source"), "", |entry| {
            view! { <span class="two-lines"><span class="clipped short">{entry.credential.clone()}</span><small class="num soft">{entry.address.clone()}</small></span> }.into_any()
        }),
        column(t("请求 ID", "Request ID"), "mono", |entry| {
            let Some(request) = entry.request_id.as_ref() else { return nothing() };
            view! { <a href=crate::router::href(&format!("/conversations/{request}"))>{id_chip(request)}</a> }.into_any()
        }),
    ]
}

/// A logged request with its bodies.
pub fn request_details(request: LoggedRequest) -> AnyView {
    let entries = vec![
        (t("时间", "Time"), time::timestamp(&request.at)),
        (
            t("方法和路径", "Method and path"),
            view! { <code>{request.method}" "{request.path}</code> }.into_any(),
        ),
        (
            t("响应", "Response"),
            view! { <span class="num">{request.status}" "{request.code}</span> }.into_any(),
        ),
        (
            t("耗时", "Latency"),
            view! { <span class="num">{request.latency_ms}" ms"</span> }.into_any(),
        ),
        (t("凭证", "Credential"), request.credential.unwrap_or_default().into_any()),
        (t("来源", "Source"), view! { <span class="num">{request.address}</span> }.into_any()),
    ];
    let body = |title, body: Option<String>| {
        body.filter(|body| !body.is_empty())
            .map(|body| section(title, json(&serde_json::Value::String(body))))
    };
    view! { {description_list(entries)}{body(t("请求", "Request"), request.request_body)}{body(t("响应", "Response"), request.response_body)} }
            .into_any()
}

fn response_badge(entry: &LoggedRequest) -> AnyView {
    // The public API returns HTTP 200 and reports failure in its code.
    let code = entry.code.clone().filter(|code| !code.trim_matches('0').is_empty());
    let tone = match entry.status {
        200..300 if code.is_none() => Tone::Good,
        500.. => Tone::Bad,
        _ => Tone::Warn,
    };
    let label =
        code.map_or_else(|| entry.status.to_string(), |code| format!("{} · {code}", entry.status));
    let error = entry.error_code.clone().map(|code| {
        let docs = crate::router::href(&format!("/docs/errors#{code}"));
        view! { <a href=docs target="_blank">{code}</a> }
    });
    view! { <span class="stack">{badge(tone, &label)}{error}</span> }.into_any()
}
