//! Timeline entries.

use serde_json::{Value, json};
use yunling_domain::Micros;
use yunling_domain::centre::Routing;
use yunling_domain::event::ConversationEvent;
use yunling_domain::i18n::{self, LocalisedText};
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;

use super::leg::Leg;
use crate::conversations::follow::StopReason;

/// The first sequence number for media quality entries, above that of any conversation event.
const QUALITY_SEQ_BASE: u32 = 50_000;
/// The first sequence number for callback attempts.
const CALLBACK_SEQ_BASE: u32 = 100_000;
/// The sequence numbers reserved for each callback's attempts.
const SEQS_PER_CALLBACK: u32 = 1_000;

/// One line of a timeline.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    /// Unique within the conversation and stable across responses. Entries are ordered by time, not
    /// by this.
    pub seq: u32,
    pub at: Micros,
    /// An event's name, `media_measured`, `callback_delivered` or `callback_failed`.
    pub kind: &'static str,
    /// The leg concerned, by [`Leg::seq`].
    pub leg: Option<u16>,
    /// A localised description.
    pub title: LocalisedText,
    /// Further data, depending on `kind`.
    pub detail: Value,
}

impl Entry {
    /// The kind of a stream's final entry, which is not part of the timeline.
    pub const END: &str = "end";

    /// Creates a stream's final entry. `stop_reason` is `None` if the conversation has ended.
    pub(super) fn end(at: Micros, stop_reason: Option<StopReason>) -> Self {
        let (zh, en) = match stop_reason {
            None => ("会话已结束", "conversation ended"),
            Some(StopReason::TokenExpired) => ("令牌已过期", "the token expired"),
            Some(StopReason::CredentialRevoked) => {
                ("凭证已失效", "the credential is no longer valid")
            }
        };
        Self {
            seq: u32::MAX,
            at,
            kind: Self::END,
            leg: None,
            title: LocalisedText::new(zh, en),
            detail: json!({ "reason": stop_reason.map_or("ended", StopReason::name) }),
        }
    }

    /// Creates the entry for an event.
    pub(super) fn from_event(
        event: &ConversationEvent,
        is_multi_leg: bool,
        names: &Routing,
    ) -> Self {
        // The body is an enum of text and numbers, so serialising cannot fail.
        let mut detail = serde_json::to_value(&event.body).unwrap_or_default();
        if let Some(fields) = detail.as_object_mut() {
            fields.remove("kind");
        }
        // A single-leg call's events name no party, so they belong to leg 0.
        let only_leg = (!is_multi_leg && event.body.is_leg_event()).then_some(0);
        Self {
            seq: event.seq,
            at: event.at,
            kind: event.kind(),
            leg: event.party.map(|party| party.0).or(only_leg),
            title: i18n::event_title(&event.body, names),
            detail,
        }
    }

    /// Creates a leg's media quality entry, or `None` if no media flowed.
    pub(super) fn from_quality(leg: &Leg) -> Option<Self> {
        let quality = leg.quality?;
        let (lost, jitter) = (quality.lost_percent, quality.jitter_ms);
        Some(Self {
            seq: QUALITY_SEQ_BASE + u32::from(leg.seq),
            at: leg.ended_at?,
            kind: "media_measured",
            leg: Some(leg.seq),
            title: LocalisedText::new(
                format!("媒体质量：丢包 {lost} %，抖动 {jitter} 毫秒"),
                format!("media quality: {lost}% packet loss, {jitter} ms jitter"),
            ),
            detail: json!({
                "packets": quality.packets,
                "lostPercent": lost,
                "jitterMs": jitter,
                "reportedLostPercent": quality.reported_lost_percent,
                "roundTripMs": quality.round_trip_ms,
            }),
        })
    }

    /// Creates the entry for attempt `n` (from 0) of a callback. `index` is the callback's position
    /// in the conversation.
    pub(super) fn from_delivery_attempt(
        index: u32,
        delivery: &Delivery,
        n: u32,
        attempt: &DeliveryAttempt,
    ) -> Self {
        let callback = &delivery.event;
        let is_delivered = attempt.status.is_some_and(|status| (200..300).contains(&status));
        let (event, latency) = (&callback.kind, attempt.latency_ms);
        let outcome = match (attempt.status, attempt.error.as_deref()) {
            (Some(status), _) => status.to_string(),
            (None, error) => error.unwrap_or("?").to_owned(),
        };
        let title = match is_delivered {
            true => LocalisedText::new(
                format!("回调 {event} 已送达（{outcome}，{latency} 毫秒）"),
                format!("callback {event} delivered ({outcome}, {latency} ms)"),
            ),
            false => LocalisedText::new(
                format!(
                    "回调 {event} 第 {} 次推送失败：{}",
                    n + 1,
                    LocalisedText::from_message(&outcome).zh
                ),
                format!("callback {event}, attempt {} failed: {outcome}", n + 1),
            ),
        };
        Self {
            seq: CALLBACK_SEQ_BASE
                + index.saturating_mul(SEQS_PER_CALLBACK)
                + n.min(SEQS_PER_CALLBACK - 1),
            at: attempt.at,
            kind: if is_delivered { "callback_delivered" } else { "callback_failed" },
            leg: None,
            title,
            detail: json!({
                "deliveryId": callback.id,
                "event": event,
                "url": callback.url,
                "status": attempt.status,
                "latencyMs": latency,
                "error": attempt.error,
            }),
        }
    }
}
