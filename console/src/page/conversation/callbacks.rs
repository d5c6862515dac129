//! How a conversation was told to the customer: every callback, every attempt, and sending again.

use leptos::prelude::*;
use serde_json::Value;

use crate::api::operations::{get_callback_delivery, resend_callback_delivery};
use crate::api::types::{CallbackAttempt, CallbackDelivery, DeliveryState};
use crate::lang::t;
use crate::part::{Tone, badge, button, column, facts, id, json, nothing, table, toast};
use crate::{session, time};

/// Whether somebody should look at it.
pub fn is_failed(delivery: &CallbackDelivery) -> bool {
    let refused = matches!(delivery.state, DeliveryState::Failed | DeliveryState::Disabled);
    refused || (delivery.state == DeliveryState::Pending && delivery.tries > 0)
}

pub fn view(deliveries: Vec<CallbackDelivery>) -> AnyView {
    deliveries.into_iter().map(one).collect_view().into_any()
}

/// A callback with its attempts, its body and the way to send it again.
pub fn one(delivery: CallbackDelivery) -> AnyView {
    let shown = RwSignal::new(delivery);
    (move || draw(shown)).into_any()
}

fn draw(shown: RwSignal<CallbackDelivery>) -> AnyView {
    let delivery = shown.get();
    let wanted = delivery.id.clone();
    let again = session::may("deliveries:resend").then(|| {
        button("again", t("重新发送", "Resend"), move |work| {
            work.run(resent(wanted.clone()), move |delivery| {
                toast(t("已重新发送", "Resent"));
                shown.set(delivery);
            });
        })
    });
    let known = vec![
        (t("回调地址", "URL"), view! { <code>{delivery.url.clone()}</code> }.into_any()),
        (t("创建时间", "Created"), time::when(&delivery.created_at)),
        (t("下次尝试", "Next attempt"), time::when_some(delivery.next_at.as_ref())),
        ("webhook-id", id(&delivery.id)),
    ];
    let attempts = delivery.attempts.unwrap_or_default();
    let columns = vec![
        column(t("时间", "Time"), "num", |attempt: &CallbackAttempt| time::when(&attempt.at)),
        column(t("结果", "Result"), "", |attempt| match attempt.status {
            Some(status) if (200..300).contains(&status) => badge(Tone::Good, &status.to_string()),
            Some(status) => badge(Tone::Bad, &status.to_string()),
            None => badge(Tone::Bad, t("无响应", "No response")),
        }),
        column(t("耗时", "Latency"), "num", |attempt| {
            format!("{} ms", attempt.latency_ms).into_any()
        }),
        column(t("响应", "Response"), "wide", |attempt| {
            let said =
                attempt.answer_head.clone().or_else(|| attempt.error.clone()).unwrap_or_default();
            view! { <code>{said}</code> }.into_any()
        }),
    ];
    let tries = if attempts.is_empty() { nothing() } else { table(&attempts, &columns, None) };
    view! {
        <article class="panel callback">
            <header><h3>{delivery.kind}</h3>{state(delivery.state, delivery.tries)}<span class="rest"></span>{again}</header>
            {facts(known)}
            {tries}
            <details><summary>{t("内容", "Body")}</summary>{json(&Value::String(delivery.body))}</details>
        </article>
    }
    .into_any()
}

/// Sends a callback again, and waits a little for what comes of it. Its tries are counted anew from then on:
/// those of earlier rounds, or since it was drawn, say nothing.
async fn resent(wanted: String) -> Result<CallbackDelivery, crate::api::Failure> {
    resend_callback_delivery(&wanted).send().await?;
    let mut delivery = get_callback_delivery(&wanted).send().await?;
    for _ in 0..20 {
        if delivery.tries > 0 || delivery.state != DeliveryState::Pending {
            break;
        }
        time::pause(250).await;
        delivery = get_callback_delivery(&wanted).send().await?;
    }
    Ok(delivery)
}

/// How far a callback is.
pub fn state(state: DeliveryState, tries: u32) -> AnyView {
    match state {
        DeliveryState::Delivered => badge(Tone::Good, t("已送达", "Delivered")),
        DeliveryState::Pending if tries == 0 => badge(Tone::Busy, t("待发送", "Pending")),
        DeliveryState::Pending => badge(Tone::Warn, t("等待重试", "Retrying")),
        DeliveryState::Failed => badge(Tone::Bad, t("失败", "Failed")),
        DeliveryState::Disabled => badge(Tone::Bad, t("地址已停用", "URL disabled")),
    }
}
