//! The account's callbacks and their delivery status.

use leptos::prelude::*;

use super::conversation::callbacks;
use crate::api::operations::{
    get_callback_delivery, list_callback_deliveries, resend_callback_deliveries,
};
use crate::api::types::{CallbackDelivery, DeliveryPage, DeliveryState, ResendRequest};
use crate::components::{
    ButtonLink, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, choice, column, cursor, datetime, icon, load, nothing, text, toast,
};
use crate::lang::t;
use crate::router::query_param;
use crate::{session, time};

#[component]
pub fn CallbacksPage() -> impl IntoView {
    let deliveries = load(|| {
        let request = list_callback_deliveries().param("limit", "50").param("cursor", &cursor());
        let choice = query_param("state");
        let (state, failing) = state_filter(&choice);
        let request =
            request.param("state", state).param("failing", if failing { "true" } else { "" });
        request.router_params(&["conversationId"]).router_time_params(&["since", "until"])
    });
    let open = RwSignal::new(false);
    let actions = session::has_scope("deliveries:resend").then(|| {
        view! {
            {super::test_event::button(None)}
            <button type="button" on:click=move |_| open.set(true)>{icon("again")}{t("批量重发", "Bulk resend")}</button>
            <Dialog open title=t("批量重发", "Bulk resend")><BulkResendForm open deliveries/></Dialog>
        }
    });
    let fields = vec![
        choice("state", t("状态", "Status"), &states()),
        datetime("since", t("开始时间", "Start time")),
        datetime("until", t("结束时间", "End time")),
        text("conversationId", t("通话 ID", "Conversation ID")),
    ];
    let empty_view = || {
        if query_param("state").is_empty() {
            return view! {
                <EmptyState title=t("暂无回调", "No callbacks") advice=t(
                    "在应用中设置回调地址，即可接收通话结果。",
                    "Set an application's callback URLs to receive call results.",
                )>
                    <ButtonLink to="/applications" icon="app" label=t("应用", "Applications")/>
                </EmptyState>
            }
            .into_any();
        }
        view! { <EmptyState title=t("没有该状态的回调", "No callbacks with this status")/> }
            .into_any()
    };
    view! {
        <PageHeader title=t("回调", "Callbacks") subtitle=t("推送给业务系统的事件。", "Events sent to your callback URLs.")>
            {actions}
        </PageHeader>
        <Undelivered/>
        <Filters fields/>
        <Listing
            data=deliveries
            rows=|page| (page.deliveries, page.next_cursor)
            columns
            open=|delivery| format!("/callbacks/{}", delivery.id)
        >
            {empty_view}
        </Listing>
    }
}

/// Undelivered callbacks, shown above the first page of the unfiltered list.
#[component]
fn Undelivered() -> impl IntoView {
    let undelivered =
        load(|| list_callback_deliveries().param("failing", "true").param("limit", "10"));
    move || {
        if !query_param("state").is_empty() || !cursor().is_empty() {
            return nothing();
        }
        let undelivered = undelivered.get().map(|page| page.deliveries).unwrap_or_default();
        if undelivered.is_empty() {
            return nothing();
        }
        let table = crate::components::table(
            &undelivered,
            &columns(),
            Some(|delivery| format!("/callbacks/{}", delivery.id)),
        );
        view! {
            <section class="part first"><header class="spaced"><h2>{t("未送达", "Not delivered")}</h2><ButtonLink to="/callbacks?state=failing" label=t("查看全部未送达", "View all failing")/></header>{table}</section>
            <h2 class="section-title">{t("全部回调", "All callbacks")}</h2>
        }
        .into_any()
    }
}

/// The API's `state` and `failing` for one of [`states`].
fn state_filter(choice: &str) -> (&str, bool) {
    match choice {
        "failing" => ("", true),
        "retrying" => ("pending", true),
        state => (state, matches!(state, "failed" | "disabled")),
    }
}

fn states() -> [(&'static str, &'static str); 7] {
    [
        ("", t("全部", "All")),
        ("failing", t("全部未送达", "All failing")),
        ("retrying", t("等待重试", "Retrying")),
        ("failed", t("失败", "Failed")),
        ("disabled", t("地址已停用", "URL disabled")),
        ("pending", t("待发送", "Pending")),
        ("delivered", t("已送达", "Delivered")),
    ]
}

/// An event's description, followed by the type that the receiver sees.
fn event_type(kind: &str) -> AnyView {
    let label = match kind.split_once('.').unwrap_or_default() {
        ("cti", _) => t("坐席事件", "Agent event"),
        (_, "result") => t("呼叫结果", "Call result"),
        (_, "cdr") => t("话单", "Call record"),
        (_, "status") => t("通话状态", "Call status"),
        ("campaign", _) => t("外呼任务", "Campaign"),
        ("balance", _) => t("余额预警", "Low balance"),
        ("recording", _) => t("录音", "Recording"),
        ("voicemail", _) => t("语音留言", "Voicemail"),
        _ => "",
    };
    view! { {label}" "<code class="faint">{kind.to_owned()}</code> }.into_any()
}

fn columns() -> Vec<Column<CallbackDelivery>> {
    vec![
        column(t("创建时间", "Created"), "num", |delivery: &CallbackDelivery| {
            time::timestamp(&delivery.created_at)
        }),
        column(t("状态", "Status"), "", |delivery| {
            callbacks::state(delivery.state, delivery.tries)
        }),
        column(t("类型", "Type"), "", |delivery| event_type(&delivery.kind)),
        column(t("回调地址", "URL"), "wide", |delivery| {
            view! { <code>{delivery.url.clone()}</code> }.into_any()
        }),
        column(t("尝试次数", "Attempts"), "num", |delivery| delivery.tries.into_any()),
        column(t("下次", "Next"), "num", |delivery| {
            time::timestamp_opt(delivery.next_at.as_ref())
        }),
    ]
}

#[component]
fn BulkResendForm(open: RwSignal<bool>, deliveries: Load<DeliveryPage>) -> impl IntoView {
    let mutation = Mutation::new();
    let fields = view! {
        <p class="soft">{t("业务系统可根据 webhook-id 去重。", "Receivers can detect duplicates by webhook-id.")}</p>
        {choice("state", t("状态", "Status"), &states()[1..]).value("failing").required().view(Some(mutation))}
        {datetime("since", t("开始时间", "Start time")).view(Some(mutation))}
        {datetime("until", t("结束时间", "End time")).view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
        let choice = values.text("state");
        let (state, failing) = state_filter(&choice);
        let request = ResendRequest {
            conversation_id: None,
            failing: Some(failing),
            // Failing callbacks of any age, as in the list. Other states need a start time.
            since: time::from_input(&values.text("since"))
                .or(failing.then(|| "1970-01-01T00:00:00Z".to_owned())),
            state: DeliveryState::ALL
                .iter()
                .copied()
                .find(|state_option| state_option.as_str() == state),
            until: time::from_input(&values.text("until")),
        };
        mutation.run(resend_callback_deliveries(&request).send(), move |result| {
            open.set(false);
            toast(&format!(
                "{}{}",
                result.resent,
                t(" 个回调正在重新发送", " callbacks queued for resending")
            ));
            deliveries.reload();
        });
    };
    view! { <Form mutation submit=t("重新发送", "Resend") on_submit>{fields}</Form> }
}

/// One callback, with its attempts, its body and a resend button.
#[component]
pub fn CallbackPage(id: String) -> impl IntoView {
    let delivery = load(move || get_callback_delivery(&id));
    delivery.show(|delivery| {
        let call = delivery.conversation_id.as_ref().map(|conversation| {
            view! { <ButtonLink to=format!("/conversations/{conversation}") icon="phone" label=t("通话详情", "Call details")/> }.into_any()
        });
        view! { <PageHeader title=t("回调", "Callback")>{call}</PageHeader><callbacks::CallbackCard delivery/> }
            .into_any()
    })
}
