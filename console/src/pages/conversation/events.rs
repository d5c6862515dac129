//! A conversation's timeline: one line per event, which expands to its details.

use leptos::prelude::*;

use super::localised;
use crate::api::types::ConversationTimelineEvent as Event;
use crate::components::{icon, json};
use crate::lang::t;
use crate::time;

/// Events that would bury the customer's path through a contact-centre call.
const TECHNICAL: [&str; 11] = [
    "accepted",
    "gate_decided",
    "dialling",
    "trying",
    "early_audio",
    "voice_started",
    "hanging_up",
    "ended",
    "recording_ended",
    "media_measured",
    "callback_delivered",
];

#[component]
pub fn Events(
    events: Signal<Vec<Event>>,
    /// The party names, indexed by leg number.
    names: Vec<&'static str>,
    /// Whether the call is a contact-centre call.
    is_centre: bool,
    /// Whether all events are shown, with their data.
    is_technical: RwSignal<bool>,
) -> impl IntoView {
    let has_several_legs = names.len() > 1;
    let line = move |event: Event| {
        let (tone, icon_name) = class_and_icon(&event.kind);
        let name =
            event.leg.filter(|_| has_several_legs).and_then(|leg| names.get(leg as usize).copied());
        let has_detail = is_technical.get_untracked()
            && event.detail.as_object().is_some_and(|detail| !detail.is_empty());
        let head = view! {
            <time class="num" datetime=event.at.clone() title=time::format_datetime(time::parse_ms(&event.at))>{offset(event.offset_ms)}</time>
            <span class="sign">{icon(icon_name)}</span>
            <span class="party-name">{name}</span>
            <span class="event-title">{localised(&event.title)}</span>
        };
        if has_detail {
            view! { <li class=tone><details><summary>{head}</summary>{json(&event.detail)}</details></li> }.into_any()
        } else {
            view! { <li class=tone><div class="line">{head}</div></li> }.into_any()
        }
    };
    let shown = move || {
        let mut events = events.get();
        if !is_technical.get() && is_centre {
            let is_inbound = events.first().is_some_and(|event| event.kind == "received");
            // The platform's pick-up is not an answer.
            events
                .retain(|event| !(is_inbound && event.kind == "answered" && event.leg == Some(0)));
            events.retain(|event| {
                !TECHNICAL.contains(&event.kind.as_str()) || event.detail["allowed"] == false
            });
        }
        events
    };
    view! {
        <label class="story-options">
            <input type="checkbox" prop:checked=move || is_technical.get() on:change=move |event| is_technical.set(event_target_checked(&event))/>
            {t("显示技术细节", "Show technical details")}
        </label>
        <ol class="story" class:several=has_several_legs>
            <For each=shown key=move |event| (event.seq, is_technical.get_untracked()) children=line/>
        </ol>
    }
}

/// Formats the time since the first event in seconds: `+0.532`.
fn offset(ms: i64) -> String {
    format!("+{}.{:03}", ms / 1_000, ms % 1_000)
}

fn class_and_icon(kind: &str) -> (&'static str, &'static str) {
    match kind {
        "accepted" => ("", "request"),
        "gate_decided" => ("", "gate"),
        "flow_step" => ("", "flow"),
        "queue_entered" | "queue_left" => ("", "queue"),
        "routed" | "transferring" => ("busy", "agent"),
        "agent_action" => ("", "agent"),
        "ask_failed" | "routing_stopped" | "stream_message_skipped" => ("bad", "warn"),
        "stream_started" | "stream_ended" => ("", "live"),
        "queued" | "hours_checked" | "held_for_database" => ("", "clock"),
        "received" | "dialling" | "trying" | "third_party_added" => ("", "phone"),
        "ringing" | "early_audio" => ("busy", "live"),
        "answered" | "connected" | "rescued" => ("good", "check"),
        "interrupted" | "not_rescued" => ("bad", "warn"),
        "play_started" | "play_finished" | "voice_started" | "media_measured" => ("", "media"),
        "key_pressed" | "key_ignored" | "menu_key" | "no_valid_input" => ("", "number"),
        "voicemail_started" | "recording_started" | "recording_ended" => ("", "record"),
        "callback_delivered" => ("good", "callback"),
        "callback_failed" => ("bad", "callback"),
        "trunk_failed" | "voice_missing" | "media_lost" | "not_recorded" => ("bad", "warn"),
        "finished" | "talk_finished" => ("last", "dot"),
        _ => ("", "dot"),
    }
}
