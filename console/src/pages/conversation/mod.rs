//! A conversation's page: timeline, SIP signalling, recordings and callbacks.

pub mod callbacks;
mod events;
mod hang_up;
mod ladder;
mod legs;
mod player;
mod request;

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

pub use hang_up::HangUp;
use leptos::prelude::*;
use yunling_console_pure::national;

use crate::api::operations::{follow_timeline, get_timeline, list_applications};
use crate::api::types::{
    ApplicationResources, Bilingual, ConversationTimeline, ConversationTimelineEvent, TimelineHead,
};
use crate::api::{Failure, subscribe};
use crate::components::{
    Load, Tone, badge, description_list, id_chip, load, nothing, page_header, section, tabs,
};
use crate::lang::{is_english, t};
use crate::{labels, router, session, time};

/// The delay before an interrupted event stream is reopened.
const RECONNECT_DELAY: Duration = Duration::from_secs(2);

/// The page for a conversation ID, call ID or request ID.
pub fn page(id: &str) -> AnyView {
    let title = t("通话详情", "Call details");
    view! { {page_header(title, "", id_chip(id))}{timeline_view(id)} }.into_any()
}

/// A conversation without the page header. It updates live while the conversation is in progress.
pub fn timeline_view(id: &str) -> AnyView {
    let (id, load_id, request_id) = (id.to_owned(), id.to_owned(), id.to_owned());
    let timeline = load(move || get_timeline(&load_id));
    let live = LiveEvents {
        alive: StoredValue::new(()),
        is_subscribed: StoredValue::new(false),
        events: RwSignal::new(Vec::new()),
        timeline,
    };
    let is_live = Memo::new(move |_| {
        timeline.get().is_some_and(|timeline| timeline.conversation.state != "ended")
    });
    Effect::new(move |_| {
        if is_live.get() {
            live.subscribe(&id);
        }
    });
    // A batch request has many conversations, so redirect to its call records.
    let call_records_url = format!("/calls?requestId={}", router::encode_component(&request_id));
    Effect::new(move |_| {
        if timeline.failure().is_some_and(|failure| failure.has_code("many_conversations")) {
            router::replace(&call_records_url);
        }
    });
    let hang_up = HangUp::new();
    let applications = session::has_scope("settings:read")
        .then(|| load(|| list_applications().param("limit", "500")));
    view! { {timeline.show(move |timeline| render(timeline, live.events, applications, hang_up))}{hang_up.dialog()} }
        .into_any()
}

/// The event stream of a conversation in progress.
#[derive(Clone, Copy)]
struct LiveEvents {
    alive: StoredValue<()>,
    /// Whether a stream is open or about to be reopened.
    is_subscribed: StoredValue<bool>,
    events: RwSignal<Vec<ConversationTimelineEvent>>,
    timeline: Load<ConversationTimeline>,
}

impl LiveEvents {
    /// Collects live events, and reloads the timeline when the stream ends, to get the final
    /// records. An interrupted stream is reopened from its start. Only one stream is open, because
    /// a second would duplicate events.
    fn subscribe(self, id: &str) {
        if self.is_subscribed.get_value() {
            return;
        }
        self.is_subscribed.set_value(true);
        let is_ended = Rc::new(Cell::new(false));
        let ended_flag = Rc::clone(&is_ended);
        self.events.set(Vec::new());
        let on_event = move |name: &str, data: &str| {
            let Ok(event) = serde_json::from_str::<ConversationTimelineEvent>(data) else {
                return;
            };
            if name == "end" {
                ended_flag.set(event.detail["reason"] == "ended");
            } else {
                self.events.update(|events| events.push(event));
            }
        };
        let conversation_id = id.to_owned();
        let on_end = move |_: Result<(), Failure>| {
            self.timeline.reload();
            if is_ended.get() {
                return self.is_subscribed.set_value(false);
            }
            let resubscribe = move || {
                if self.alive.try_get_value().is_some() {
                    self.is_subscribed.set_value(false);
                    self.subscribe(&conversation_id);
                }
            };
            set_timeout(resubscribe, RECONNECT_DELAY);
        };
        subscribe(self.alive, follow_timeline(id), on_event, on_end);
    }
}

fn render(
    timeline: ConversationTimeline,
    streamed: RwSignal<Vec<ConversationTimelineEvent>>,
    applications: Option<Load<ApplicationResources>>,
    hang_up: HangUp,
) -> AnyView {
    let ConversationTimeline { conversation, events, legs, recordings, deliveries } = timeline;
    let names = legs::names(&legs);
    let loaded_events = events.clone();
    let all_events = Signal::derive(move || {
        let streamed = streamed.get();
        if streamed.len() > loaded_events.len() { streamed } else { loaded_events.clone() }
    });
    let count = deliveries.len();
    let has_failed_delivery = deliveries.iter().any(|delivery| callbacks::is_failed(delivery));
    let (conversation_id, request_id) = (conversation.id.clone(), conversation.request_id.clone());
    let caller_ids = legs::caller_ids(&conversation.kind, &legs);
    let legs = StoredValue::new(legs);
    let recordings = StoredValue::new(recordings);
    let deliveries = StoredValue::new(deliveries);
    let names = StoredValue::new(names);
    let mut views = vec![("timeline", t("时间线", "Timeline"))];
    // SIP messages name every party, so the API shows them only to users who may see full numbers.
    let can_read_numbers = session::has_scope("numbers:read");
    let is_ended = conversation.state == "ended";
    if can_read_numbers {
        views.push(("sip", t("信令", "Signalling")));
    }
    if count > 0 {
        views.push((
            "callbacks",
            if has_failed_delivery {
                t("回调 ⚠", "Callbacks ⚠")
            } else {
                t("回调", "Callbacks")
            },
        ));
    }
    if session::has_scope("audit:read") && conversation.kind != "inbound" {
        views.push(("request", t("接口请求", "API request")));
    }
    let show = move |view: &str| match view {
        "sip" if can_read_numbers => {
            ladder::view(&conversation_id, &names.get_value(), all_events, is_ended)
        }
        "callbacks" => callbacks::view(deliveries.get_value()),
        "request" => request::view(&request_id),
        _ => view! {
            {recordings.get_value().into_iter().map(player::view).collect_view()}
            {events::view(all_events, names.get_value())}
            {section(t("通话各方", "Parties"), legs::view(&legs.read_value()))}
        }
        .into_any(),
    };
    view! { {summary(conversation, caller_ids, applications, hang_up)}{tabs(views, show)} }
        .into_any()
}

/// The application's name, or its ID if it has none or the user cannot list applications.
fn application(sid: String, applications: Option<Load<ApplicationResources>>) -> AnyView {
    (move || {
        let resources = applications.and_then(Load::get).unwrap_or_default().resources;
        let name = resources
            .into_iter()
            .find(|resource| resource.key == sid)
            .and_then(|resource| resource.document.name);
        name.filter(|name| !name.is_empty()).map_or_else(|| id_chip(&sid), IntoAny::into_any)
    })
    .into_any()
}

fn summary(
    conversation: TimelineHead,
    caller_ids: Option<String>,
    applications: Option<Load<ApplicationResources>>,
    hang_up: HangUp,
) -> AnyView {
    let hang_up_button =
        (conversation.state != "ended").then(|| hang_up.button(&conversation.id, &conversation.to));
    let state = state(&conversation.state, conversation.result.as_deref());
    let reason = conversation
        .reason
        .as_ref()
        .map(|reason| view! { <span class="soft">{localised(reason)}</span> });
    let number = |number: Option<String>| {
        let number = national(number.as_deref().unwrap_or("—"));
        view! { <span class="num">{number}</span> }.into_any()
    };
    let mut entries = vec![
        (t("结果", "Result"), view! { <span class="stack">{state}{reason}</span> }.into_any()),
        (t("类型", "Type"), labels::call_type(&conversation.kind).into_any()),
    ];
    // `from` is the caller where there is one, and otherwise the caller ID.
    let has_caller = matches!(conversation.kind.as_str(), "click" | "inbound" | "agent");
    if has_caller {
        entries.push((t("主叫", "Caller"), number(conversation.from.clone())));
    }
    entries.push((t("被叫", "Callee"), number(Some(conversation.to))));
    if conversation.kind != "inbound" {
        let caller_id = if has_caller { caller_ids } else { conversation.from };
        entries.push((t("显示号码", "Caller ID"), number(caller_id)));
    }
    entries.extend([
        (t("开始时间", "Start time"), time::timestamp(&conversation.started_at)),
        (t("请求 ID", "Request ID"), id_chip(&conversation.request_id)),
        (t("应用", "Application"), application(conversation.application_sid, applications)),
    ]);
    if let Some(text) = conversation.user_data.filter(|text| !text.is_empty()) {
        entries.push((t("用户数据", "User data"), text.into_any()));
    }
    view! { <div class="panel summary call">{description_list(entries)}{hang_up_button}</div> }
        .into_any()
}

/// The badge for the state of a conversation or a leg.
pub fn state(state: &str, result: Option<&str>) -> AnyView {
    match (state, result) {
        ("queued", _) => badge(Tone::Neutral, t("排队中", "Queued")),
        ("dialing", _) => badge(Tone::Busy, t("呼叫中", "Dialling")),
        ("ringing", _) => badge(Tone::Busy, t("振铃中", "Ringing")),
        ("answered", _) => badge(Tone::Busy, t("通话中", "Talking")),
        (_, Some("answered")) => badge(Tone::Good, t("已接听", "Answered")),
        (_, Some(_)) => badge(Tone::Bad, t("未接通", "Not answered")),
        _ => nothing(),
    }
}

/// Returns a bilingual API text in the user's language.
pub fn localised(text: &Bilingual) -> String {
    if is_english() { capitalised(&text.en) } else { text.zh.clone() }
}

fn capitalised(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}
