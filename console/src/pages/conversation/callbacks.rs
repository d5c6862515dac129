//! A conversation's callbacks, with their attempts and a resend button.

use leptos::prelude::*;
use serde_json::Value;

use crate::api::operations::{get_callback_delivery, resend_callback_delivery};
use crate::api::types::{CallbackAttempt, CallbackDelivery, DeliveryState};
use crate::components::{
    ActionButton, Mutation, Tone, badge, column, description_list, id_chip, json, nothing, table,
    toast,
};
use crate::lang::t;
use crate::{session, time};

/// Whether the callback has failed, is disabled or awaits a retry.
pub fn is_failed(delivery: &CallbackDelivery) -> bool {
    let has_stopped = matches!(delivery.state, DeliveryState::Failed | DeliveryState::Disabled);
    has_stopped || (delivery.state == DeliveryState::Pending && delivery.tries > 0)
}

/// A callback with its attempts, its body and a resend button.
#[component]
pub fn CallbackCard(delivery: CallbackDelivery) -> impl IntoView {
    let current_delivery = RwSignal::new(delivery);
    move || render(current_delivery)
}

fn render(current_delivery: RwSignal<CallbackDelivery>) -> AnyView {
    let delivery = current_delivery.get();
    let id = delivery.id.clone();
    let resend_button = session::has_scope("deliveries:resend").then(|| {
        let on_click = move |mutation: Mutation| {
            mutation.run(resend_and_wait(id.clone()), move |delivery| {
                toast(t("已重新发送", "Resent"));
                current_delivery.set(delivery);
            });
        };
        view! { <ActionButton icon="again" label=t("重新发送", "Resend") on_click/> }
    });
    let entries = vec![
        (t("回调地址", "URL"), view! { <code>{delivery.url.clone()}</code> }.into_any()),
        (t("创建时间", "Created"), time::timestamp(&delivery.created_at)),
        (t("下次尝试", "Next attempt"), time::timestamp_opt(delivery.next_at.as_ref())),
        ("webhook-id", id_chip(&delivery.id)),
    ];
    let attempts = delivery.attempts.unwrap_or_default();
    let columns = vec![
        column(t("时间", "Time"), "num", |attempt: &CallbackAttempt| {
            time::timestamp(&attempt.at)
        }),
        column(t("结果", "Result"), "", |attempt| match attempt.status {
            Some(status) if (200..300).contains(&status) => badge(Tone::Good, &status.to_string()),
            Some(status) => badge(Tone::Bad, &status.to_string()),
            None => badge(Tone::Bad, t("无响应", "No response")),
        }),
        column(t("耗时", "Latency"), "num", |attempt| {
            format!("{} ms", attempt.latency_ms).into_any()
        }),
        column(t("响应", "Response"), "wide", |attempt| {
            let excerpt =
                attempt.answer_head.clone().or_else(|| attempt.error.clone()).unwrap_or_default();
            view! { <code>{excerpt}</code> }.into_any()
        }),
    ];
    let attempts_table =
        if attempts.is_empty() { nothing() } else { table(&attempts, &columns, None) };
    view! {
        <article class="panel callback">
            <header><h2>{delivery.kind}</h2>{state(delivery.state, delivery.tries)}<span class="spacer"></span>{resend_button}</header>
            {description_list(entries)}
            {attempts_table}
            <details><summary>{t("内容", "Body")}</summary>{json(&Value::String(delivery.body))}</details>
        </article>
    }
    .into_any()
}

/// Resends a callback and polls briefly for the result. Resending resets `tries`, so a non-zero
/// count means that the new attempt was made.
async fn resend_and_wait(id: String) -> Result<CallbackDelivery, crate::api::Failure> {
    resend_callback_delivery(&id).send().await?;
    let mut delivery = get_callback_delivery(&id).send().await?;
    for _ in 0..20 {
        if delivery.tries > 0 || delivery.state != DeliveryState::Pending {
            break;
        }
        time::sleep(250).await;
        delivery = get_callback_delivery(&id).send().await?;
    }
    Ok(delivery)
}

pub fn state(state: DeliveryState, tries: u32) -> AnyView {
    match state {
        DeliveryState::Delivered => badge(Tone::Good, t("已送达", "Delivered")),
        DeliveryState::Pending if tries == 0 => badge(Tone::Busy, t("待发送", "Pending")),
        DeliveryState::Pending => badge(Tone::Warn, t("等待重试", "Retrying")),
        DeliveryState::Failed => badge(Tone::Bad, t("失败", "Failed")),
        DeliveryState::Disabled => badge(Tone::Bad, t("地址已停用", "URL disabled")),
    }
}
