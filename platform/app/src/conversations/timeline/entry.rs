//! One line of a timeline, whatever it tells of.

use super::leg::Leg;
use crate::conversations::follow::Stopped;
use serde_json::{Value, json};
use yunling_domain::Micros;
use yunling_domain::event::ConversationEvent;
use yunling_domain::words::{self, Words};
use yunling_store::RequestKind;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::platform_side::DeliveryAttempt;

/// Where the numbers of legs' measurements begin: behind those of any conversation's events.
const MEASURED: u32 = 50_000;
/// Where the numbers of tries at callbacks begin.
const CALLBACKS: u32 = 100_000;
/// Numbers of each callback's tries.
const TRIES: u32 = 1_000;

/// Something that happened.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    /// Its number in the conversation: the same in every answer and no other's. Order is by time.
    pub seq: u32,
    /// When.
    pub at: Micros,
    /// What kind of thing: an event's name, `media_measured`, `callback_delivered` or
    /// `callback_failed`.
    pub kind: &'static str,
    /// Whose leg it happened to, by [`Leg::seq`].
    pub leg: Option<u16>,
    /// In words.
    pub title: Words,
    /// What else is known of it; depends on `kind`.
    pub detail: Value,
}

impl Entry {
    /// The kind of what ends a stream. It is no part of the timeline.
    pub const END: &str = "end";

    /// Nothing more is told: the conversation is over, or for this reason the reader may not go on.
    pub(super) fn end(at: Micros, stopped: Option<Stopped>) -> Self {
        let (zh, en) = match stopped {
            None => ("会话已结束", "conversation ended"),
            Some(Stopped::TokenExpired) => ("令牌已过期", "the token expired"),
            Some(Stopped::CredentialRevoked) => ("凭证已失效", "the credential is no longer valid"),
        };
        Self {
            seq: u32::MAX,
            at,
            kind: Self::END,
            leg: None,
            title: Words::new(zh, en),
            detail: json!({ "reason": stopped.map_or("ended", Stopped::name) }),
        }
    }

    /// What happened in a conversation of this kind.
    pub(super) fn of_event(kind: RequestKind, event: &ConversationEvent) -> Self {
        // A body is an enum of texts and numbers: it is always JSON.
        let mut detail = serde_json::to_value(&event.body).unwrap_or_default();
        if let Some(fields) = detail.as_object_mut() {
            fields.remove("kind");
        }
        // Whoever is called alone is not named.
        let only =
            (kind != RequestKind::Click && !kind.is_contact_centre() && event.body.is_of_leg())
                .then_some(0);
        Self {
            seq: event.seq,
            at: event.at,
            kind: event.kind(),
            leg: event.party.map(|party| party.0).or(only),
            title: words::title(&event.body),
            detail,
        }
    }

    /// What a leg's media were like; nothing where none flowed.
    pub(super) fn of_quality(leg: &Leg) -> Option<Self> {
        let quality = leg.quality?;
        let (lost, jitter) = (quality.lost_percent, quality.jitter_ms);
        Some(Self {
            seq: MEASURED + u32::from(leg.seq),
            at: leg.ended_at?,
            kind: "media_measured",
            leg: Some(leg.seq),
            title: Words::new(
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

    /// The `n`th try at a callback, counted from 0; `place` is the callback's among the conversation's.
    pub(super) fn of_try(
        place: u32,
        delivery: &Delivery,
        n: u32,
        attempt: &DeliveryAttempt,
    ) -> Self {
        let caused = &delivery.caused;
        let is_taken = attempt.status.is_some_and(|status| (200..300).contains(&status));
        let (event, latency) = (&caused.kind, attempt.latency_ms);
        let said = match (attempt.status, attempt.error.as_deref()) {
            (Some(status), _) => status.to_string(),
            (None, error) => error.unwrap_or("?").to_owned(),
        };
        let title = match is_taken {
            true => Words::new(
                format!("回调 {event} 已送达（{said}，{latency} 毫秒）"),
                format!("callback {event} delivered ({said}, {latency} ms)"),
            ),
            false => Words::new(
                format!("回调 {event} 第 {} 次推送失败：{}", n + 1, Words::of_message(&said).zh),
                format!("callback {event}, attempt {} failed: {said}", n + 1),
            ),
        };
        Self {
            seq: CALLBACKS + place.saturating_mul(TRIES) + n.min(TRIES - 1),
            at: attempt.at,
            kind: if is_taken { "callback_delivered" } else { "callback_failed" },
            leg: None,
            title,
            detail: json!({
                "deliveryId": caused.id,
                "event": event,
                "url": caused.url,
                "status": attempt.status,
                "latencyMs": latency,
                "error": attempt.error,
            }),
        }
    }
}
