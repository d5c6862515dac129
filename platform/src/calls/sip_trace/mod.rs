//! The SIP messages of conversations: taken from the engine while they run, and stored at their end
//! where the rule wants them (`sip_trace:` in deploy/yunling.yaml). Those that keep trunks up pass
//! through here, too.

mod keeper;

use yunling_app::conversations::finish::LegRecord;
use yunling_app::conversations::sip_trace::{Opening, SipTraces};
use yunling_app::trunks::TrunkMessage;
use yunling_domain::call_cause::CallCause;
use yunling_domain::sip_trace::{Direction, SipMessage, Transport};
use yunling_domain::{CallId, Fault, Micros};
use yunling_store::attempts::NewAttempt;
use yunling_switch_contract as engine;

pub(super) use keeper::{Keeper, Keeping};

use crate::calls::runtime::anchor::Anchor;

/// From now on the messages of this owner's legs are the conversation's.
pub(super) fn open(
    traces: &SipTraces,
    owner: engine::Owner,
    attempt: &NewAttempt,
    anchor: &Anchor,
) {
    traces.open(Opening {
        owner: owner.0,
        conversation: attempt.conversation_id.clone(),
        account: attempt.account.clone(),
        clocks: anchor.clocks(),
    });
}

/// Adds a message that the engine saw.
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
        // By the conversation's own clock, once it is known whose it is.
        at: Micros(0),
        leg: CallId::new(leg.as_str()),
        attempt,
        direction: way(direction),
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

/// A message between us and a trunk that is no call's. `now` is by the wall clock.
pub(super) fn of_trunk(message: engine::TrunkTrace, now: Micros) -> TrunkMessage {
    let engine::TrunkTrace { trunk: _, at, direction, local, remote, message: text } = message;
    let ago = i64::try_from(at.elapsed().as_micros()).unwrap_or(0);
    TrunkMessage { at: Micros(now.0 - ago), direction: way(direction), local, remote, text }
}

fn way(direction: engine::TraceDirection) -> Direction {
    match direction {
        engine::TraceDirection::Sent => Direction::Sent,
        engine::TraceDirection::Received => Direction::Received,
    }
}

/// Whether a call is one whose messages somebody will want to see.
pub(super) fn is_failure(leg: &LegRecord) -> bool {
    leg.cause == CallCause::Failed || matches!(leg.fault, Fault::Trunk | Fault::Platform)
}
