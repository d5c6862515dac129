//! Conversations in progress.

use leptos::prelude::*;
use yunling_console_pure::national;

use super::conversation::{HangUp, HangUpDialog, live_state};
use super::try_it::test_call_link;
use crate::api::operations::list_live_conversations;
use crate::api::types::{LiveConversation, LiveConversations};
use crate::components::{Column, EmptyState, Listing, PageHeader, column, column_with, load};
use crate::lang::t;
use crate::{labels, session, time};

#[component]
pub fn LivePage() -> impl IntoView {
    let live = load(|| list_live_conversations().param("limit", "200")).poll(2);
    let hang_up = HangUp::new();
    view! {
        <PageHeader title=t("实时通话", "Live calls") subtitle=t("正在进行的通话，自动刷新，最多显示最近 200 通。", "The latest 200 calls in progress, refreshed automatically.")/>
        <HangUpDialog hang_up/>
        <div class="call-list">
            <Listing
                data=live
                rows=|live: LiveConversations| (live.conversations, None)
                columns=move || columns(hang_up)
                open=|live: &LiveConversation| format!("/conversations/{}", live.conversation_id)
            >
                <EmptyState title=t("当前没有通话", "No calls in progress") advice=t("通话开始后会显示在这里。", "Calls appear here when they start.")>
                    {test_call_link(t("发起测试呼叫", "Make a test call"))}
                </EmptyState>
            </Listing>
        </div>
    }
}

/// Returns the customer's number and the other one.
fn numbers(live: &LiveConversation) -> (String, String) {
    let (from, to) = (national(live.from.as_deref().unwrap_or_default()), national(&live.to));
    if live.kind == "inbound" { (from, to) } else { (to, from) }
}

fn columns(hang_up: HangUp) -> Vec<Column<LiveConversation>> {
    let mut columns = vec![
        column(t("状态", "Status"), "outcome", |live: &LiveConversation| {
            live_state(&live.state, live.position.as_ref())
        }),
        column(t("类型", "Type"), "", |live| labels::call_type(&live.kind).into_any()),
        column(t("客户号码", "Customer"), "num customer", |live| {
            labels::customer(&numbers(live).0).to_owned().into_any()
        }),
        column(t("热线 / 主叫", "Our number"), "num hotline", |live| {
            numbers(live).1.into_any()
        }),
        column(t("队列", "Queue"), "names", |live| {
            live.position.as_ref().and_then(|position| position.queue.clone()).into_any()
        }),
        column(t("坐席", "Agent"), "names", |live| {
            let position = live.position.as_ref().filter(|position| !position.agents.is_empty());
            let agents = position.map(|position| {
                let note = if position.stage == "waiting" {
                    t("（振铃中）", " (ringing)")
                } else {
                    ""
                };
                position.agents.join(t("、", ", ")) + note
            });
            agents.into_any()
        }),
        column(t("时长", "Duration"), "num", |live| time::elapsed(&live.started_at)),
    ];
    if session::is_operator() {
        columns.push(column(t("节点", "Node"), "mono", |live| live.node.clone().into_any()));
    }
    columns.push(column_with("", "", move |live: &LiveConversation| {
        hang_up.button(&live.conversation_id, &numbers(live).0)
    }));
    columns
}
