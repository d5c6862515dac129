//! The API request that caused a conversation, as the request log has it.

use leptos::prelude::*;

use crate::api::operations::list_requests;
use crate::lang::t;
use crate::part::{empty, load, nothing};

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
        crate::page::audit::details(request)
    })
}
