//! What happened, line by line: when, to whom, in words, and on demand all that is known of it.

use leptos::prelude::*;

use super::said;
use crate::api::types::ConversationTimelineEvent as Event;
use crate::part::{icon, json};
use crate::time;

/// The lines. `names` are the parties' by the numbers of their legs.
pub fn view(events: Signal<Vec<Event>>, names: Vec<&'static str>) -> AnyView {
    let several = names.len() > 1;
    let line = move |event: Event| {
        let (tone, sign) = look(&event.kind);
        let name = event.leg.filter(|_| several).and_then(|leg| names.get(leg as usize).copied());
        let known = event.detail.as_object().is_some_and(|detail| !detail.is_empty());
        let head = view! {
            <time class="num" datetime=event.at.clone() title=time::full(time::ms(&event.at))>{offset(event.offset_ms)}</time>
            <span class="sign">{icon(sign)}</span>
            <span class="who">{name}</span>
            <span class="what">{said(&event.title)}</span>
        };
        if known {
            view! { <li class=tone><details><summary>{head}</summary>{json(&event.detail)}</details></li> }.into_any()
        } else {
            view! { <li class=tone><div class="line">{head}</div></li> }.into_any()
        }
    };
    view! { <ol class="story" class:several=several><For each=move || events.get() key=|event| event.seq children=line/></ol> }
        .into_any()
}

/// Since the first event: `+0.532`, in seconds.
fn offset(ms: i64) -> String {
    format!("+{}.{:03}", ms / 1_000, ms % 1_000)
}

fn look(kind: &str) -> (&'static str, &'static str) {
    match kind {
        "accepted" => ("", "request"),
        "gate_decided" => ("", "gate"),
        "flow_step" => ("", "flow"),
        "queue_entered" | "queue_left" => ("", "queue"),
        "routed" => ("busy", "agent"),
        "agent_action" => ("", "agent"),
        "ask_failed" | "routing_stopped" | "stream_message_skipped" => ("bad", "warn"),
        "stream_started" | "stream_ended" => ("", "live"),
        "queued" => ("", "clock"),
        "received" | "dialling" | "trying" | "third_party_added" => ("", "phone"),
        "ringing" | "early_audio" => ("busy", "live"),
        "answered" | "connected" => ("good", "check"),
        "play_started" | "play_finished" | "voice_started" | "media_measured" => ("", "media"),
        "key_pressed" | "key_ignored" | "menu_key" => ("", "number"),
        "recording_started" | "recording_ended" => ("", "record"),
        "callback_delivered" => ("good", "callback"),
        "callback_failed" => ("bad", "callback"),
        "trunk_failed" | "voice_missing" | "media_lost" | "not_recorded" => ("bad", "warn"),
        "finished" | "talk_finished" => ("last", "dot"),
        _ => ("", "dot"),
    }
}
