//! A conversation's page: timeline, SIP signalling, recordings and callbacks.

pub mod callbacks;
mod events;
mod hang_up;
mod ladder;
mod legs;
mod playback;
mod player;
mod request;

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

pub use hang_up::{HangUp, HangUpDialog};
use leptos::prelude::*;
pub use playback::{Playback, PlayerDialog};
pub use player::{file_name as recording_file_name, state as recording_state};
use yunling_console_pure::national;

use crate::api::operations::{follow_timeline, get_timeline};
use crate::api::types::{
    Bilingual, CallPosition, ConversationTimeline, ConversationTimelineEvent, TimelineHead,
};
use crate::api::{Failure, subscribe};
use crate::components::{
    Load, PageHeader, Section, Tabs, Tone, badge, description_list, id_chip, load, money, nothing,
};
use crate::lang::{is_english, t};
use crate::names::{self, Kind};
use crate::pages::centre::caller_lists::CustomerListing;
use crate::{labels, router, session, time};

/// The delay before an interrupted event stream is reopened.
const RECONNECT_DELAY: Duration = Duration::from_secs(2);
/// An event arrives before the server has stored its effect.
const STORE_DELAY: Duration = Duration::from_millis(600);

/// The page for a conversation ID, call ID or request ID.
#[component]
pub fn ConversationPage(id: String) -> impl IntoView {
    let chip = id_chip(&id);
    view! { <PageHeader title=t("通话详情", "Call details")>{chip}</PageHeader><Timeline id/> }
}

/// A conversation without the page header. It updates live while the conversation is in progress.
#[component]
pub fn Timeline(#[prop(into)] id: String) -> impl IntoView {
    let (load_id, request_id) = (id.clone(), id.clone());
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
    let is_technical = RwSignal::new(false);
    let details = timeline.show(move |timeline| {
        view! { <Details timeline streamed=live.events is_technical hang_up/> }.into_any()
    });
    view! { {details}<HangUpDialog hang_up/> }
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
    /// Reloads the summary after a new event has moved a contact-centre call.
    fn refresh_position(self, event: &ConversationTimelineEvent) {
        let has_moved = matches!(
            event.kind.as_str(),
            "queue_entered" | "queue_left" | "ringing" | "connected" | "rescued"
        );
        let is_stale = |shown: ConversationTimeline| {
            shown.conversation.position.is_some()
                && shown.events.iter().all(|known| known.seq != event.seq)
        };
        if has_moved && self.timeline.get_untracked().is_some_and(is_stale) {
            let reload = move || {
                if self.alive.try_get_value().is_some() {
                    self.timeline.reload();
                }
            };
            set_timeout(reload, STORE_DELAY);
        }
    }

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
                self.refresh_position(&event);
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

#[component]
fn Details(
    timeline: ConversationTimeline,
    streamed: RwSignal<Vec<ConversationTimelineEvent>>,
    is_technical: RwSignal<bool>,
    hang_up: HangUp,
) -> impl IntoView {
    let ConversationTimeline { conversation, events, legs, mut recordings, deliveries } = timeline;
    for recording in &mut recordings {
        recording.summary.clone_from(&conversation.summary);
    }
    let is_centre = legs.iter().any(|leg| leg.role.is_some());
    let names = legs::names(&legs);
    let loaded_events = events.clone();
    let all_events = Signal::derive(move || {
        let streamed = streamed.get();
        if streamed.len() > loaded_events.len() { streamed } else { loaded_events.clone() }
    });
    let count = deliveries.len();
    let has_failed_delivery = deliveries.iter().any(callbacks::is_failed);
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
    let show = move |view: &str| {
        match view {
        "sip" if can_read_numbers => {
            let (conversation_id, names) = (conversation_id.clone(), names.get_value());
            view! { <ladder::Ladder conversation_id names events=all_events is_ended/> }.into_any()
        }
        "callbacks" => {
            let card = |delivery| view! { <callbacks::CallbackCard delivery/> }.into_any();
            deliveries.get_value().into_iter().map(card).collect_view().into_any()
        }
        "request" => view! { <request::ApiRequest id=request_id.clone()/> }.into_any(),
        _ => view! {
            {recordings.get_value().into_iter().map(|recording| view! { <player::Player recording/> }.into_any()).collect_view()}
            <events::Events events=all_events names=names.get_value() is_centre is_technical/>
            <Section title=t("通话各方", "Parties")>{legs.with_value(|legs| legs::view(legs))}</Section>
        }
        .into_any(),
    }
    };
    view! { {summary(conversation, caller_ids, hang_up)}<Tabs tabs=views show/> }
}

/// Who served the customer and for how long, as far as that is known.
fn service_facts(conversation: &TimelineHead) -> Vec<(&'static str, AnyView)> {
    let mut call = conversation.summary.clone().unwrap_or_default();
    if let Some(position) = conversation.position.clone() {
        call.queues = position.queue.unwrap_or_default();
        call.agents = position.agents.join(t("、", ", "));
    }
    let duration = |seconds: &str| seconds.parse().map(time::format_duration).unwrap_or_default();
    let rating = labels::rating(&call);
    let facts = [
        (t("队列", "Queue"), call.queues),
        (t("坐席", "Agent"), call.agents),
        (t("排队时长", "Wait time"), duration(&call.wait_duration)),
        (t("通话时长", "Talk time"), duration(call.talk_duration.trim_start_matches('0'))),
        (t("通话小结", "Disposition"), call.dispositions),
        (t("满意度", "Satisfaction"), rating),
    ];
    let known = facts.into_iter().filter(|(_, text)| !text.is_empty());
    known.map(|(name, text)| (name, text.into_any())).collect()
}

fn summary(conversation: TimelineHead, caller_ids: Option<String>, hang_up: HangUp) -> AnyView {
    let (is_inbound, is_live) = (conversation.kind == "inbound", conversation.state != "ended");
    let caller = labels::customer(conversation.from.as_deref().unwrap_or_default()).to_owned();
    let customer = if is_inbound { &caller } else { &conversation.to };
    let hang_up_button = is_live.then(|| hang_up.button(&conversation.id, customer));
    // An agent's call to a colleague or queue has a short number or a name.
    let has_customer_number = customer.starts_with(|c: char| c == '+' || c.is_ascii_digit())
        && (conversation.kind != "agent" || customer.len() >= 10);
    let service = service_facts(&conversation);
    let state = match conversation.inbound_outcome {
        Some(outcome) => labels::inbound_outcome_badge(outcome.as_str()),
        None if is_live => live_state(&conversation.state, conversation.position.as_ref()),
        None => state(&conversation.state, conversation.result.as_deref()),
    };
    let reason = conversation
        .reason
        .as_ref()
        .filter(|_| conversation.inbound_outcome.is_none())
        .map(|reason| view! { <span class="soft">{localised(reason)}</span> });
    let number = |number: Option<String>| {
        let number = national(number.as_deref().unwrap_or("—"));
        view! { <span class="num">{number}</span> }.into_any()
    };
    let mut entries = vec![
        (t("结果", "Result"), view! { <span class="stack">{state}{reason}</span> }.into_any()),
        (t("类型", "Type"), labels::call_type(&conversation.kind).into_any()),
    ];
    if is_inbound {
        entries.push((t("客户号码", "Customer"), number(Some(caller))));
        entries.push((t("热线号码", "Hotline"), number(Some(conversation.to))));
    } else {
        // `from` is the caller where there is one, and otherwise the caller ID.
        let has_caller = matches!(conversation.kind.as_str(), "click" | "agent");
        if has_caller {
            entries.push((t("主叫", "Caller"), number(conversation.from.clone())));
        }
        entries.push((t("被叫", "Callee"), number(Some(conversation.to))));
        let caller_id = if has_caller { caller_ids } else { conversation.from };
        entries.push((t("显示号码", "Caller ID"), number(caller_id)));
    }
    entries.push((t("开始时间", "Start time"), time::timestamp(&conversation.started_at)));
    entries.extend(service);
    entries.extend(conversation.total_charge.map(|total| (t("费用", "Charge"), money(&total))));
    if !is_inbound {
        entries.push((t("请求 ID", "Request ID"), id_chip(&conversation.request_id)));
    }
    entries.push((
        t("应用", "Application"),
        names::view(Kind::Application, &conversation.application_sid),
    ));
    if let Some(text) = conversation.user_data.filter(|text| !text.is_empty()) {
        entries.push((t("用户数据", "User data"), text.into_any()));
    }
    if let Some(call) = conversation.summary.filter(|call| !call.notes.is_empty()) {
        let notes = view! { <span class="call-note">{call.notes}</span> };
        entries.push((t("通话备注", "Note"), notes.into_any()));
    }
    if has_customer_number && !is_live {
        let listing = view! { <CustomerListing conversation_id=conversation.id/> };
        entries.push((t("来电名单", "Caller list"), listing.into_any()));
    }
    view! { <div class="panel summary call">{description_list(entries)}{hang_up_button}</div> }
        .into_any()
}

/// The badge for a conversation in progress. A caller whom the platform has picked up is not yet
/// talking to anyone.
pub fn live_state(name: &str, position: Option<&CallPosition>) -> AnyView {
    match position.filter(|_| name != "queued").map_or(name, |position| &position.stage) {
        "ivr" => badge(Tone::Neutral, t("语音导航中", "In IVR")),
        "waiting" => badge(Tone::Warn, t("排队中", "In queue")),
        "talking" => state("answered", None),
        other => state(other, None),
    }
}

/// The badge for the state of a conversation or a leg.
pub fn state(state: &str, result: Option<&str>) -> AnyView {
    match (state, result) {
        ("queued", _) => badge(Tone::Neutral, t("等待线路", "Waiting for a line")),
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
