//! One conversation with all that is known of it: what happened, what was said to the network, what it
//! sounded like, how it was told to the customer.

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

use leptos::prelude::*;
use yunling_console_pure::national;

use crate::address;
use crate::api::operations::{follow_timeline, get_timeline, list_applications};
use crate::api::types::{
    ApplicationResources, Bilingual, ConversationTimeline, ConversationTimelineEvent, TimelineHead,
};
use crate::api::{Failure, follow};
use crate::lang::{is_english, t};
use crate::part::{Load, Tone, badge, facts, head, id, load, nothing, section, tabs};
use crate::{session, time, words};

pub use hang_up::HangUp;

/// Before a stream that broke off is followed anew.
const PAUSE: Duration = Duration::from_secs(2);

/// The page of the conversation that an identifier names: its own, a call's or its request's.
pub fn page(wanted: &str) -> AnyView {
    let title = t("通话详情", "Call details");
    view! { {head(title, "", id(wanted))}{story(wanted)} }.into_any()
}

/// The story of a conversation, without a page's head. While it is under way it grows by itself.
pub fn story(wanted: &str) -> AnyView {
    let (wanted, asked, told_of) = (wanted.to_owned(), wanted.to_owned(), wanted.to_owned());
    let whole = load(move || get_timeline(&asked));
    let told = Told {
        here: StoredValue::new(()),
        is_followed: StoredValue::new(false),
        events: RwSignal::new(Vec::new()),
        whole,
    };
    let is_live =
        Memo::new(move |_| whole.get().is_some_and(|whole| whole.conversation.state != "ended"));
    Effect::new(move |_| {
        if is_live.get() {
            told.follow(&wanted);
        }
    });
    // A batch's request has many: they are among the call records.
    let request = format!("/calls?requestId={}", address::part(&told_of));
    Effect::new(move |_| {
        if whole.failure().is_some_and(|failure| failure.is("many_conversations")) {
            address::replace(&request);
        }
    });
    let hang_up = HangUp::new();
    let applications =
        session::may("settings:read").then(|| load(|| list_applications().with("limit", "500")));
    view! { {whole.show(move |whole| draw(whole, told.events, applications, hang_up))}{hang_up.dialog()} }
        .into_any()
}

/// What is told of a conversation while it is under way.
#[derive(Clone, Copy)]
struct Told {
    here: StoredValue<()>,
    /// Whether a stream is read, or will be after a pause.
    is_followed: StoredValue<bool>,
    events: RwSignal<Vec<ConversationTimelineEvent>>,
    whole: Load<ConversationTimeline>,
}

impl Told {
    /// Takes in what happens. Once it is over, all of it is read again: the records are there then. A
    /// stream that ends before is followed anew, from its beginning. A second one beside it would tell
    /// everything twice.
    fn follow(self, wanted: &str) {
        if self.is_followed.get_value() {
            return;
        }
        self.is_followed.set_value(true);
        let is_over = Rc::new(Cell::new(false));
        let over = Rc::clone(&is_over);
        self.events.set(Vec::new());
        let event = move |name: &str, data: &str| {
            let Ok(event) = serde_json::from_str::<ConversationTimelineEvent>(data) else { return };
            if name == "end" {
                over.set(event.detail["reason"] == "ended");
            } else {
                self.events.update(|events| events.push(event));
            }
        };
        let again = wanted.to_owned();
        let end = move |_: Result<(), Failure>| {
            self.whole.again();
            if is_over.get() {
                return self.is_followed.set_value(false);
            }
            let follow = move || {
                if self.here.try_get_value().is_some() {
                    self.is_followed.set_value(false);
                    self.follow(&again);
                }
            };
            set_timeout(follow, PAUSE);
        };
        follow(self.here, follow_timeline(wanted), event, end);
    }
}

fn draw(
    whole: ConversationTimeline,
    told: RwSignal<Vec<ConversationTimelineEvent>>,
    applications: Option<Load<ApplicationResources>>,
    hang_up: HangUp,
) -> AnyView {
    let ConversationTimeline { conversation, events, legs, recordings, deliveries } = whole;
    let names = legs::names(&legs);
    let known = events.clone();
    let all = Signal::derive(move || {
        let told = told.get();
        if told.len() > known.len() { told } else { known.clone() }
    });
    let count = deliveries.len();
    let failed = deliveries.iter().any(|delivery| callbacks::is_failed(delivery));
    let (conversation_id, request_id) = (conversation.id.clone(), conversation.request_id.clone());
    let caller_ids = legs::caller_ids(&conversation.kind, &legs);
    let legs = StoredValue::new(legs);
    let recordings = StoredValue::new(recordings);
    let deliveries = StoredValue::new(deliveries);
    let names = StoredValue::new(names);
    let mut views = vec![("story", t("时间线", "Timeline"))];
    // SIP messages name every party, so the API shows them only to those who may see numbers whole.
    let sees_numbers = session::may("numbers:read");
    let is_over = conversation.state == "ended";
    if sees_numbers {
        views.push(("sip", t("信令", "Signalling")));
    }
    if count > 0 {
        views.push((
            "callbacks",
            if failed { t("回调 ⚠", "Callbacks ⚠") } else { t("回调", "Callbacks") },
        ));
    }
    if session::may("audit:read") && conversation.kind != "inbound" {
        views.push(("request", t("接口请求", "API request")));
    }
    let show = move |view: &str| match view {
        "sip" if sees_numbers => ladder::view(&conversation_id, &names.get_value(), all, is_over),
        "callbacks" => callbacks::view(deliveries.get_value()),
        "request" => request::view(&request_id),
        _ => view! {
            {recordings.get_value().into_iter().map(player::view).collect_view()}
            {events::view(all, names.get_value())}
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
        let known = applications.and_then(Load::get).unwrap_or_default().resources;
        let name = known.into_iter().find(|one| one.key == sid).and_then(|one| one.document.name);
        name.filter(|name| !name.is_empty()).map_or_else(|| id(&sid), IntoAny::into_any)
    })
    .into_any()
}

fn summary(
    about: TimelineHead,
    caller_ids: Option<String>,
    applications: Option<Load<ApplicationResources>>,
    hang_up: HangUp,
) -> AnyView {
    let end = (about.state != "ended").then(|| hang_up.button(&about.id, &about.to));
    let state = state(&about.state, about.result.as_deref());
    let reason =
        about.reason.as_ref().map(|reason| view! { <span class="soft">{said(reason)}</span> });
    let number = |number: Option<String>| {
        let number = national(number.as_deref().unwrap_or("—"));
        view! { <span class="num">{number}</span> }.into_any()
    };
    let mut known = vec![
        (t("结果", "Result"), view! { <span class="stack">{state}{reason}</span> }.into_any()),
        (t("类型", "Type"), words::kind(&about.kind).into_any()),
    ];
    // `from` is the caller where there is one, and otherwise the caller ID.
    let has_caller = matches!(about.kind.as_str(), "click" | "inbound" | "agent");
    if has_caller {
        known.push((t("主叫", "Caller"), number(about.from.clone())));
    }
    known.push((t("被叫", "Callee"), number(Some(about.to))));
    if about.kind != "inbound" {
        let shown = if has_caller { caller_ids } else { about.from };
        known.push((t("显示号码", "Caller ID"), number(shown)));
    }
    known.extend([
        (t("开始时间", "Start time"), time::when(&about.started_at)),
        (t("请求 ID", "Request ID"), id(&about.request_id)),
        (t("应用", "Application"), application(about.application_sid, applications)),
    ]);
    if let Some(text) = about.user_data.filter(|text| !text.is_empty()) {
        known.push((t("用户数据", "User data"), text.into_any()));
    }
    view! { <div class="panel summary call">{facts(known)}{end}</div> }.into_any()
}

/// Where a conversation or a leg is, as a badge.
pub fn state(state: &str, result: Option<&str>) -> AnyView {
    match (state, result) {
        ("queued", _) => badge(Tone::Plain, t("排队中", "Queued")),
        ("dialing", _) => badge(Tone::Busy, t("呼叫中", "Dialling")),
        ("ringing", _) => badge(Tone::Busy, t("振铃中", "Ringing")),
        ("answered", _) => badge(Tone::Busy, t("通话中", "Talking")),
        (_, Some("answered")) => badge(Tone::Good, t("已接听", "Answered")),
        (_, Some(_)) => badge(Tone::Bad, t("未接通", "Not answered")),
        _ => nothing(),
    }
}

/// The API's own words in the reader's language.
pub fn said(words: &Bilingual) -> String {
    if is_english() { capitalised(&words.en) } else { words.zh.clone() }
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}
