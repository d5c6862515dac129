//! A SIP ladder diagram, with the platform in the middle and each party's network beside it.

use leptos::prelude::*;

use crate::api::operations::get_conversation_sip;
use crate::api::types::{
    ConversationSip, ConversationTimelineEvent as Event, MessageDirection, SipMessage,
};
use crate::components::{EmptyState, code, load};
use crate::lang::t;
use crate::{theme, time};

const LEFT: f64 = 72.0;
/// The distance between two columns, on wide and narrow screens.
const GAP: f64 = 232.0;
const NARROW_GAP: f64 = 128.0;
const TOP: f64 = 44.0;
const ROW: f64 = 30.0;

/// The conversation's progress, which explains a missing SIP trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    NotDialled,
    InProgress,
    Ended,
}

impl Stage {
    fn from_events(events: &[Event], is_ended: bool) -> Self {
        let has = |kind: &str| events.iter().any(|event| event.kind == kind);
        if is_ended || has("finished") || has("talk_finished") {
            Self::Ended
        } else if has("dialling") {
            Self::InProgress
        } else {
            Self::NotDialled
        }
    }
}

/// The ladder of a conversation. It reloads on each event until the conversation ends, when the
/// whole page is re-rendered.
#[component]
pub fn Ladder(
    conversation_id: String,
    names: Vec<&'static str>,
    events: Signal<Vec<Event>>,
    is_ended: bool,
) -> impl IntoView {
    let sip = load(move || get_conversation_sip(&conversation_id));
    let stage = Memo::new(move |_| events.with(|events| Stage::from_events(events, is_ended)));
    Effect::new(move |before: Option<usize>| {
        let count = events.with(Vec::len);
        // A trace that is not retained is dropped at the end. Not reloading leaves it visible a
        // moment longer.
        if before.is_some_and(|before| before != count) && stage.get() != Stage::Ended {
            sip.reload();
        }
        count
    });
    // A missing trace is not an error: the call has not started, or it succeeded. A call that is
    // queued or runs on another node gives `not_found`.
    let stage_without_trace = Memo::new(move |_| {
        let failure = sip.failure()?;
        let is_missing =
            failure.has_code("sip_trace_not_kept") || (!is_ended && failure.has_code("not_found"));
        is_missing.then(|| stage.get())
    });
    let selected_message = RwSignal::new(None::<usize>);
    let ladder = move || {
        let names = names.clone();
        match stage_without_trace.get() {
            Some(stage) => empty_view(stage),
            None => sip.show(move |sip| render(sip, &names, selected_message)),
        }
    };
    ladder.into_any()
}

/// Explains why there is no SIP trace.
fn empty_view(stage: Stage) -> AnyView {
    let (title, advice) = match stage {
        Stage::NotDialled => (
            t("还没有信令", "No signalling yet"),
            t("呼叫开始后显示信令。", "SIP messages appear when the call starts."),
        ),
        Stage::InProgress => (
            t("还没有信令", "No signalling yet"),
            t(
                "如果平台保留了信令，通话结束后即可查看。",
                "SIP messages appear after the call ends, if they are retained.",
            ),
        ),
        Stage::Ended => (
            t("未保留信令", "No SIP trace retained"),
            t(
                "默认只保留失败通话的信令，到期后删除。如需全部保留，请运营人员在 yunling.yaml 中设置 sip_trace: { keep: all }。",
                "By default, only traces of failed calls are retained, for a limited time. To retain all traces, the operator sets sip_trace: { keep: all } in yunling.yaml.",
            ),
        ),
    };
    view! { <EmptyState title advice/> }.into_any()
}

fn render(
    sip: ConversationSip,
    names: &[&'static str],
    selected_message: RwSignal<Option<usize>>,
) -> AnyView {
    // With several parties, the first is left of the platform and the others are right of it.
    let parties = sip.legs.len().max(1);
    let our_column = if parties > 1 { 1 } else { 0 };
    let column = move |leg: usize| if leg >= our_column { leg + 1 } else { leg };
    let gap = if theme::is_narrow() { NARROW_GAP } else { GAP };
    let x = move |column: usize| LEFT + 60.0 + gap * column as f64;
    let height = TOP + ROW * sip.messages.len() as f64 + 12.0;
    let width = x(parties) + 92.0;
    let messages = StoredValue::new(sip.messages.clone());
    let start_ms = sip.messages.first().map_or(0.0, |first| time::parse_ms(&first.at));

    let lines = (0..=parties).map(|at| {
        let leg = (at != our_column).then(|| if at > our_column { at - 1 } else { at });
        let (name, class) = match leg {
            None => (t("云铃", "Yunling"), "ours"),
            Some(leg) => (names.get(leg).copied().unwrap_or_default(), ""),
        };
        let remote = leg.and_then(|leg| {
            let call = &sip.legs.get(leg)?.call_id;
            sip.messages
                .iter()
                .find(|message| message.leg == *call)
                .map(|message| message.remote.clone())
        });
        view! {
            <g class=class>
                <text class="name" x=x(at) y="14" text-anchor="middle">{name}</text>
                <text class="address" x=x(at) y="28" text-anchor="middle">{remote}</text>
                <line x1=x(at) x2=x(at) y1=TOP - 8.0 y2=height/>
            </g>
        }
        .into_any()
    });
    let arrows = sip.messages.iter().enumerate().map(|(at, message)| {
        let leg = sip.legs.iter().position(|leg| leg.call_id == message.leg).unwrap_or(0);
        let y = TOP + ROW * at as f64 + 18.0;
        let (our_x, peer_x) = (x(our_column), x(column(leg)));
        let (from, to) = if message.direction == MessageDirection::Sent { (our_x, peer_x) } else { (peer_x, our_x) };
        let point = if to > from { -7.0 } else { 7.0 };
        let offset = (time::parse_ms(&message.at) - start_ms) / 1_000.0;
        let label = label(message);
        let choose = move || selected_message.update(|selected_message| *selected_message = (*selected_message != Some(at)).then_some(at));
        let press = move |press: web_sys::KeyboardEvent| {
            if matches!(press.key().as_str(), "Enter" | " ") {
                press.prevent_default();
                choose();
            }
        };
        view! {
            <g class=tone(message) class:chosen=move || selected_message.get() == Some(at) role="button" tabindex="0"
                on:click=move |_| choose() on:keydown=press>
                <rect x="0" y=y - 18.0 width=width height=ROW/>
                <text class="at" x="4" y=y + 3.0>{format!("+{offset:.3}")}</text>
                <text class="label" x=f64::midpoint(from, to) y=y - 4.0 text-anchor="middle">{label}</text>
                <path d=format!("M{from} {y}H{to}m{point} -4l{} 4l{point} 4", -point)/>
            </g>
        }
        .into_any()
    });
    let text = move || {
        let message = selected_message
            .get()
            .and_then(|at| messages.with_value(|messages| messages.get(at).cloned()));
        match message {
            Some(message) => code(&message.text),
            None => view! { <p class="soft">{t("点击消息查看完整内容。", "Select a message to view it.")}</p> }.into_any(),
        }
    };
    let dropped = (sip.dropped > 0).then(|| view! { <p class="soft">{sip.dropped}{t(" 条消息未保留", " messages not retained")}</p> });
    view! {
        <div class="ladder">
            <div class="steps"><svg width=width height=height viewBox=format!("0 0 {width} {height}")>{lines.collect_view()}{arrows.collect_view()}</svg></div>
            <div class="message">{text}{dropped}</div>
        </div>
    }
    .into_any()
}

fn label(message: &SipMessage) -> String {
    let mut label = match (&message.method, message.status) {
        (Some(method), None) => method.clone(),
        _ => message.start_line.trim_start_matches("SIP/2.0 ").to_owned(),
    };
    if message.repeated {
        label += t("（重传）", " (retransmission)");
    }
    label
}

fn tone(message: &SipMessage) -> &'static str {
    match message.status {
        Some(200..=299) => "good",
        Some(400..) => "bad",
        Some(_) => "soft",
        None => "asked",
    }
}
