//! The API request that caused a conversation, as the request log has it.

use leptos::prelude::*;
use serde_json::Value;

use crate::api::operations::list_requests;
use crate::lang::t;
use crate::part::{empty, facts, json, load, nothing, section};
use crate::time;

pub fn view(request_id: &str) -> AnyView {
    let asked = request_id.to_owned();
    let found = load(move || list_requests().with("requestId", &asked));
    found.show(|found| {
        let Some(request) = found.requests.into_iter().next() else {
            return empty(
                t("请求日志中没有该请求", "Request not found in the log"),
                t("日志到期后删除，且不包含外呼任务和控制台发起的通话。", "The log is retained for a limited time. It excludes calls from campaigns and the console."),
                nothing(),
            );
        };
        let known = vec![
            (t("时间", "Time"), time::when(&request.at)),
            (t("方法和路径", "Method and path"), view! { <code>{request.method}" "{request.path}</code> }.into_any()),
            (t("响应", "Response"), view! { <span class="num">{request.status}" "{request.code}</span> }.into_any()),
            (t("耗时", "Latency"), view! { <span class="num">{request.latency_ms}" ms"</span> }.into_any()),
            (t("凭证", "Credential"), request.credential.unwrap_or_default().into_any()),
            (t("来源", "Source"), view! { <span class="num">{request.address}</span> }.into_any()),
        ];
        let body = |title, body: Option<String>| {
            body.filter(|body| !body.is_empty()).map(|body| section(title, json(&Value::String(body))))
        };
        view! { {facts(known)}{body(t("请求", "Request"), request.request_body)}{body(t("响应", "Response"), request.response_body)} }
            .into_any()
    })
}
