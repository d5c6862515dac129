//! SIP traces. A conversation's messages are collected from the engine while it runs, and stored at
//! its end if the rule selects it (`sip_trace:` in deploy/yunling.yaml). Trunk keep-alive and
//! registration messages are converted here too.

mod writer;

pub(super) use writer::{TraceWriter, TraceWriterTask};
use yunling_app::conversations::finish::LegRecord;
use yunling_app::conversations::sip_trace::{SipTraces, TraceStart};
use yunling_app::trunks::TrunkMessage;
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::sip_trace::{Direction, SipMessage, Transport};
use yunling_domain::{CallId, Fault, Micros};
use yunling_store::attempts::NewAttempt;
use yunling_switch_contract as engine;

use crate::calls::runtime::clock::ConversationClock;

/// Starts tracing this owner's legs for the conversation.
pub(super) fn open(
    traces: &SipTraces,
    owner: engine::ConversationHandle,
    attempt: &NewAttempt,
    clock: &ConversationClock,
) {
    traces.open(TraceStart {
        key: owner.0,
        conversation: attempt.conversation_id.clone(),
        account: attempt.account.clone(),
        clocks: clock.clocks(),
    });
}

/// Adds a message that the engine sent or received.
pub(super) fn add(traces: &SipTraces, message: engine::SipTrace) {
    let engine::SipTrace {
        owner,
        leg,
        attempt,
        at,
        direction,
        transport,
        local,
        remote,
        message: text,
    } = message;
    let message = SipMessage {
        // Set from the conversation's clock once the owner is looked up.
        at: Micros(0),
        leg: CallId::new(leg.as_str()),
        attempt,
        direction: to_direction(direction),
        transport: match transport {
            engine::Transport::Udp => Transport::Udp,
            engine::Transport::Tcp => Transport::Tcp,
            engine::Transport::Tls => Transport::Tls,
        },
        local,
        remote,
        text,
    };
    traces.add(owner.0, at, message);
}

/// Converts a trunk message that belongs to no call. `now` is wall-clock time.
pub(super) fn to_trunk_message(message: engine::TrunkTrace, now: Micros) -> TrunkMessage {
    let engine::TrunkTrace { trunk: _, at, direction, local, remote, message: text } = message;
    let age_us = i64::try_from(at.elapsed().as_micros()).unwrap_or(0);
    TrunkMessage {
        at: Micros(now.0 - age_us),
        direction: to_direction(direction),
        local,
        remote,
        text,
    }
}

fn to_direction(direction: engine::TraceDirection) -> Direction {
    match direction {
        engine::TraceDirection::Sent => Direction::Sent,
        engine::TraceDirection::Received => Direction::Received,
    }
}

/// Whether the leg failed in a way that makes its trace worth storing.
pub(super) fn is_failure(leg: &LegRecord) -> bool {
    leg.cause == CallCause::Failed || matches!(leg.fault, Fault::Trunk | Fault::Platform)
}
