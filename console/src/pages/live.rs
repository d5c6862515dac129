//! Conversations in progress.

use leptos::prelude::*;
use yunling_console_pure::national;

use super::conversation::{HangUp, state};
use super::try_it::test_call_link;
use crate::api::operations::list_live_conversations;
use crate::api::types::LiveConversation;
use crate::components::{column, column_with, empty_state, load, nothing, page_header, table};
use crate::lang::t;
use crate::{labels, time};

pub fn page() -> AnyView {
    let live = load(|| list_live_conversations().param("limit", "200")).poll(2);
    let hang_up = HangUp::new();
    view! {
        {page_header(t("实时通话", "Live calls"), t("正在进行的通话，自动刷新。", "Calls in progress, refreshed automatically."), nothing())}
        {hang_up.dialog()}
        {live.show(move |live| {
            if live.conversations.is_empty() {
                return empty_state(
                    t("当前没有通话", "No calls in progress"),
                    t("通话开始后会显示在这里。", "Calls appear here when they start."),
                    test_call_link(t("发起测试呼叫", "Make a test call")),
                );
            }
            table(&live.conversations, &columns(hang_up), Some(|live| format!("/conversations/{}", live.conversation_id)))
        })}
    }
    .into_any()
}

fn columns(hang_up: HangUp) -> Vec<crate::components::Column<LiveConversation>> {
    vec![
        column(t("状态", "Status"), "", |live| state(&live.state, None)),
        column(t("类型", "Type"), "", |live| labels::call_type(&live.kind).into_any()),
        column(t("主叫", "Caller"), "num", |live| {
            national(live.from.as_deref().unwrap_or("—")).into_any()
        }),
        column(t("被叫", "Callee"), "num", |live| national(&live.to).into_any()),
        column(t("时长", "Duration"), "num", |live| time::elapsed(&live.started_at)),
        column(t("节点", "Node"), "mono", |live| {
            live.node.clone().unwrap_or_default().into_any()
        }),
        column_with("", "", move |live: &LiveConversation| {
            hang_up.button(&live.conversation_id, &live.to)
        }),
    ]
}
