//! The agent's page: the phone bar, the caller's details and recent calls.

use std::collections::BTreeMap;

use leptos::prelude::*;
use serde_json::json;

use crate::components::{
    ActionButton, ButtonLink, Column, EmptyState, Mutation, PageHeader, Section, Tone, badge,
    column, description_list, error_view, id_chip, nothing, skeleton, table,
};
use crate::lang::t;
use crate::pages::calls::announcements;
use crate::phone::{self, Call, Connection, phone};
use crate::{labels, session, time};

#[component]
pub fn DeskPage() -> impl IntoView {
    let phone = phone();
    phone.connect();
    let content = move || match phone.connection.get() {
        Connection::Off | Connection::Connecting => skeleton(),
        Connection::Failed(failure) if failure.problem.status == 404 => no_agent(),
        Connection::Failed(failure) => {
            error_view(&failure, Some(Box::new(move || phone.connect())))
        }
        Connection::Connected(_) => {
            view! { <phone::Bar/>{move || calls(&phone.calls.read())} }.into_any()
        }
    };
    let subtitle = t(
        "接听和拨打电话。切换到其他页面不会中断通话。",
        "Take and make calls. A call continues when you open another page.",
    );
    view! { <PageHeader title=t("工作台", "Agent desk") subtitle>{crate::pages::try_it::inbound_link()}</PageHeader>{content} }
        .into_any()
}

fn no_agent() -> AnyView {
    let can_edit = session::has_scope("settings:write");
    let (title, advice) = phone::not_linked();
    let manage = can_edit.then(
        || view! { <ButtonLink to="/agents" icon="agent" label=t("管理坐席", "Manage agents")/> },
    );
    view! { <EmptyState title advice>{manage}</EmptyState> }.into_any()
}

fn calls(calls: &[Call]) -> AnyView {
    let Some(latest) = calls.first() else {
        let advice = t(
            "在电话条上签入。来电或外呼时，这里会显示客户信息。",
            "Sign in on the phone bar. The customer's details appear here when a call starts.",
        );
        return view! { <EmptyState title=t("还没有通话", "No calls yet") advice/> }.into_any();
    };
    let title = if latest.call_state == "idle" {
        t("上一通电话", "Last call")
    } else {
        t("当前通话", "Current call")
    };
    let open: fn(&Call) -> String = |call| format!("/conversations/{}", call.conversation_sid);
    let rows = table(calls, &columns(), session::has_scope("calls:read").then_some(open));
    let details = details(latest);
    view! {
        <Section title>{details}</Section>
        <Section title=t("最近通话", "Recent calls")>{rows}</Section>
    }
    .into_any()
}

fn details(call: &Call) -> AnyView {
    let variables: BTreeMap<String, String> =
        serde_json::from_str(&call.variables).unwrap_or_default();
    let variables: Vec<String> =
        variables.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    let texts = [
        (t("客户号码", "Customer"), number(call)),
        (t("归属地", "Area"), call.user_area.clone()),
        (t("队列", "Queue"), call.queue_title.clone()),
        (t("语音导航变量", "Flow variables"), variables.join(", ")),
        (t("用户数据", "User data"), call.user_data.clone()),
    ];
    let entries = texts
        .into_iter()
        .filter(|(_, text)| !text.is_empty())
        .map(|(name, text)| (name, text.into_any()));
    let entries = entries
        .chain([(t("通话 ID", "Conversation ID"), id_chip(&call.conversation_sid))])
        .collect();
    view! { <div class="panel">{description_list(entries)}</div> }.into_any()
}

fn number(call: &Call) -> String {
    match call.user_number_shown.as_str() {
        "" => t("未知号码", "Withheld").to_owned(),
        number => number.to_owned(),
    }
}

fn columns() -> Vec<Column<Call>> {
    vec![
        column(t("时间", "Time"), "num", |call: &Call| time::timestamp(&call.started_at)),
        column(t("类型", "Type"), "", |call| {
            let kind = match call.call_type.as_str() {
                "1" => "inbound",
                "2" => "queue",
                _ => "agent",
            };
            labels::call_type(kind).into_any()
        }),
        column(t("客户号码", "Customer"), "num", |call| number(call).into_any()),
        column(t("队列", "Queue"), "", |call| call.queue_title.clone().into_any()),
        column(t("状态", "Status"), "", |call| match call.call_state.as_str() {
            "ringing" => badge(Tone::Busy, t("振铃中", "Ringing")),
            "connected" => badge(Tone::Busy, t("通话中", "Talking")),
            _ if call.was_connected => badge(Tone::Good, t("已接通", "Answered")),
            _ => announcements::with_note(
                badge(Tone::Bad, t("未接通", "Not answered")),
                call.customer_announcement(),
            ),
        }),
        column("", "", |call| {
            if call.call_state != "idle" || call.user_number.is_empty() {
                return nothing();
            }
            let params = json!({ "userNumber": call.user_number });
            let on_click = move |mutation: Mutation| {
                mutation.run(phone::invoke("callOut", params.clone()), drop)
            };
            view! { <ActionButton icon="phone" label=t("回拨", "Call back") on_click/> }.into_any()
        }),
    ]
}
