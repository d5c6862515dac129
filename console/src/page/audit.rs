//! Who changed what; and the requests that the account's programs made.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::operations::{list_audit, list_requests, list_system_audit};
use crate::api::types::{AuditEntry, AuditPage, LoggedRequest};
use crate::lang::t;
use crate::part::{
    Column, Tone, badge, choice, column, column_with, cursor, dialog, empty, facts, filters, head,
    id, json, listing, load, moment, nothing, section, text,
};
use crate::time;

const FILTERS: &[&str] = &["who", "action", "object", "accountSid"];

/// Of the account.
pub fn page() -> AnyView {
    view(false)
}

/// Of the whole platform.
pub fn whole() -> AnyView {
    view(true)
}

fn view(is_whole: bool) -> AnyView {
    let ask: fn() -> Request<AuditPage> = if is_whole { list_system_audit } else { list_audit };
    let found = load(move || {
        let request = ask().with("limit", "50").with("cursor", &cursor());
        request.with_asked(FILTERS).with_instants(&["since", "until"])
    });
    let mut fields = vec![
        text("who", t("操作人", "Actor")),
        text("action", t("操作", "Action")),
        text("object", t("对象", "Object")),
        moment("since", t("开始时间", "From")),
        moment("until", t("结束时间", "To")),
    ];
    if is_whole {
        fields.push(text("accountSid", t("账号", "Account")));
    }
    let none = || empty(t("暂无审计记录", "No audit entries"), "", nothing());
    view! {
        {head(t("审计日志", "Audit log"), t("操作和变更记录。", "A history of changes."), nothing())}
        {filters(fields)}
        {listing(found, |page| (page.entries, page.next_cursor), columns, None, none)}
    }
    .into_any()
}

fn columns() -> Vec<Column<AuditEntry>> {
    vec![
        column(t("时间", "Time"), "num", |one: &AuditEntry| time::when(&one.at)),
        column(t("操作人", "Actor"), "", |one| one.who.clone().into_any()),
        column(t("操作", "Action"), "mono", |one| one.action.clone().into_any()),
        column(t("对象", "Object"), "wide", |one| {
            view! { <code>{one.object.clone()}</code> }.into_any()
        }),
        column(t("详情", "Details"), "wide", |one| {
            let is_empty = one.detail.is_null() || one.detail == serde_json::json!({});
            if is_empty { nothing() } else { more(json(&one.detail)) }
        }),
    ]
}

/// Something long that one opens.
fn more(content: AnyView) -> AnyView {
    view! { <details class="more"><summary>{t("查看", "View")}</summary>{content}</details> }
        .into_any()
}

const OF_REQUESTS: &[&str] = &["path", "method", "status", "code", "requestId"];

/// The request log.
pub fn requests() -> AnyView {
    let found = load(|| {
        let request = list_requests().with("limit", "50").with("cursor", &cursor());
        request.with_asked(OF_REQUESTS).with_instants(&["since", "until"])
    });
    let (open, chosen) = (RwSignal::new(false), RwSignal::new(None::<LoggedRequest>));
    let content = move || chosen.get().map_or_else(nothing, details);
    let methods = ["GET", "POST", "PUT", "PATCH", "DELETE"].map(|method| (method, method));
    let methods: Vec<(&str, &str)> =
        std::iter::once(("", t("全部", "All"))).chain(methods).collect();
    let fields = vec![
        text("path", t("路径", "Path")),
        choice("method", t("方法", "Method"), &methods),
        text("status", t("HTTP 状态", "HTTP status")),
        text("code", t("statusCode", "statusCode")),
        text("requestId", t("请求 ID", "Request ID")),
        moment("since", t("开始时间", "From")),
        moment("until", t("结束时间", "To")),
    ];
    let none = || {
        empty(
            t("暂无请求", "No requests"),
            t(
                "业务系统的接口请求会记录在这里，密钥已脱敏。",
                "API requests are logged here, with secrets removed.",
            ),
            nothing(),
        )
    };
    view! {
        {head(t("请求日志", "Request log"), t("业务系统的接口调用记录。", "API requests from your systems."), nothing())}
        {filters(fields)}
        {listing(found, |page| (page.requests, page.next_cursor), move || request_columns(open, chosen), None, none)}
        {dialog(open, t("请求详情", "Request details"), content)}
    }
    .into_any()
}

fn request_columns(
    open: RwSignal<bool>,
    chosen: RwSignal<Option<LoggedRequest>>,
) -> Vec<Column<LoggedRequest>> {
    vec![
        column(t("时间", "Time"), "num", |one: &LoggedRequest| time::when(&one.at)),
        column_with(t("请求", "Request"), "", move |one: &LoggedRequest| {
            let (line, request) = (format!("{} {}", one.method, one.path), one.clone());
            let show = move |_| {
                chosen.set(Some(request.clone()));
                open.set(true);
            };
            view! { <button type="button" class="quiet row" on:click=show><code class="clipped">{line}</code></button> }.into_any()
        }),
        column(t("响应", "Response"), "", answer),
        column(t("耗时", "Latency"), "num", |one| format!("{} ms", one.latency_ms).into_any()),
        column(t("来源", "Source"), "", |one| {
            view! { <span class="two"><span class="clipped short">{one.credential.clone()}</span><small class="num soft">{one.address.clone()}</small></span> }.into_any()
        }),
        column(t("请求 ID", "Request ID"), "mono", |one| {
            let Some(request) = one.request_id.as_ref() else { return nothing() };
            view! { <a href=crate::address::href(&format!("/conversations/{request}"))>{id(request)}</a> }.into_any()
        }),
    ]
}

/// A logged request with its bodies.
pub fn details(request: LoggedRequest) -> AnyView {
    let known = vec![
        (t("时间", "Time"), time::when(&request.at)),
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
    view! { {facts(known)}{body(t("请求", "Request"), request.request_body)}{body(t("响应", "Response"), request.response_body)} }
            .into_any()
}

fn answer(one: &LoggedRequest) -> AnyView {
    // The published surface answers 200 and tells failure by its code.
    let code = one.code.clone().filter(|code| !code.trim_matches('0').is_empty());
    let tone = match one.status {
        200..300 if code.is_none() => Tone::Good,
        500.. => Tone::Bad,
        _ => Tone::Warn,
    };
    let word =
        code.map_or_else(|| one.status.to_string(), |code| format!("{} · {code}", one.status));
    let error = one.error_code.clone().map(|code| {
        let docs = crate::address::href(&format!("/docs/errors#{code}"));
        view! { <a href=docs target="_blank">{code}</a> }
    });
    view! { <span class="stack">{badge(tone, &word)}{error}</span> }.into_any()
}
