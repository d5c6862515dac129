//! The API request log.

use leptos::prelude::*;

use super::labels;
use crate::api::operations::list_requests;
use crate::api::types::{LoggedRequest, LoggedRequestPage};
use crate::components::{
    Column, Dialog, EmptyState, Filters, Listing, PageHeader, Section, Tone, badge, choice, column,
    column_with, cursor, datetime, description_list, id_chip, json, load, nothing, text,
};
use crate::lang::t;
use crate::time;

const FILTERS: &[&str] = &["path", "method", "status", "code", "requestId"];

#[component]
pub fn RequestLogPage() -> impl IntoView {
    let log = load(|| {
        let request = list_requests().param("limit", "50").param("cursor", &cursor());
        request.router_params(FILTERS).router_time_params(&["since", "until"])
    });
    let (open, selected_request) = (RwSignal::new(false), RwSignal::new(None::<LoggedRequest>));
    let content = move || selected_request.get().map_or_else(nothing, request_details);
    let methods = ["GET", "POST", "PUT", "PATCH", "DELETE"].map(|method| (method, method));
    let methods: Vec<(&str, &str)> =
        std::iter::once(("", t("全部", "All"))).chain(methods).collect();
    let fields = vec![
        text("requestId", t("请求 ID", "Request ID")),
        text("code", t("错误码", "Error code")),
        datetime("since", t("开始时间", "Start time")),
        datetime("until", t("结束时间", "End time")),
    ];
    let more = vec![
        text("path", t("路径", "Path")),
        choice("method", t("方法", "Method"), &methods),
        text("status", t("HTTP 状态", "HTTP status")),
    ];
    view! {
        <PageHeader title=t("请求日志", "Request log") subtitle=t("业务系统的接口调用记录。", "API requests from your systems.")/>
        <Filters fields more/>
        <Listing data=log rows=|page: LoggedRequestPage| (page.requests, page.next_cursor)
            columns=move || columns(open, selected_request)>
            <EmptyState title=t("暂无请求", "No requests")
                advice=t("业务系统的接口请求会记录在这里，密钥已脱敏。", "API requests are logged here, with secrets removed.")/>
        </Listing>
        <Dialog open title=t("请求详情", "Request details")>{content}</Dialog>
    }
}

fn summary(request: &LoggedRequest) -> String {
    request.summary.as_deref().unwrap_or(t("未知接口", "Unknown operation")).to_owned()
}

fn credential(request: &LoggedRequest) -> String {
    match &request.credential {
        Some(id) => labels::credential(id, request.credential_name.as_deref()),
        None => t("无效凭证", "Invalid credential").to_owned(),
    }
}

fn columns(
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
            view! {
                <button type="button" class="ghost row log-open" on:click=show>
                    <span class="two-lines">{summary(entry)}<small class="clipped soft">{line}</small></span>
                </button>
            }
            .into_any()
        }),
        column(t("结果", "Result"), "", response_badge),
        column(t("耗时", "Latency"), "num", |entry| {
            format!("{} ms", entry.latency_ms).into_any()
        }),
        column(t("来源", "Source"), "", |entry| {
            view! { <span class="two-lines"><span class="clipped">{credential(entry)}</span><small class="num soft">{entry.address.clone()}</small></span> }.into_any()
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
        (t("接口", "Operation"), summary(&request).into_any()),
        (t("凭证", "Credential"), credential(&request).into_any()),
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
        (t("来源", "Source"), view! { <span class="num">{request.address}</span> }.into_any()),
    ];
    let body = |title: &'static str, body: Option<String>| {
        body.filter(|body| !body.is_empty())
            .map(|body| view! { <Section title>{json(&serde_json::Value::String(body))}</Section> })
    };
    view! { {description_list(entries)}{body(t("请求", "Request"), request.request_body)}{body(t("响应", "Response"), request.response_body)} }
            .into_any()
}

fn response_badge(entry: &LoggedRequest) -> AnyView {
    // The public API returns HTTP 200 and reports failure in its code.
    let code = entry.code.clone().filter(|code| !code.trim_matches('0').is_empty());
    let (tone, label) = match entry.status {
        200..400 if code.is_none() => (Tone::Good, t("成功", "Succeeded")),
        500.. => (Tone::Bad, t("平台错误", "Server error")),
        _ => (Tone::Warn, t("失败", "Failed")),
    };
    let error = entry.error_code.clone().map(|code| {
        let docs = crate::router::href(&format!("/docs/errors#{code}"));
        view! { <a href=docs target="_blank">{code}</a> }
    });
    view! { <span class="stack">{badge(tone, label)}{error}</span> }.into_any()
}
