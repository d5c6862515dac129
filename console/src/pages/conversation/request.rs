//! The API request that started a conversation, from the request log.

use leptos::prelude::*;

use crate::api::operations::list_requests;
use crate::components::{EmptyState, load};
use crate::lang::t;

#[component]
pub fn ApiRequest(id: String) -> impl IntoView {
    let log = load(move || list_requests().param("requestId", &id));
    log.show(|log| {
        let Some(request) = log.requests.into_iter().next() else {
            return view! {
                <EmptyState
                    title=t("请求日志中没有该请求", "Request not found in the log")
                    advice=t("日志到期后删除，且不包含外呼任务和控制台发起的通话。", "The log is retained for a limited time. It excludes calls from campaigns and the console.")
                />
            }.into_any();
        };
        crate::pages::account::audit::request_details(request)
    })
}
