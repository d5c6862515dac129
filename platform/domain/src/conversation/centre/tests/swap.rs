//! Swapping in a consultation, cancelling a transfer, and a supervisor's forced disconnect.

use super::*;
use crate::conversation::centre::PartyState::{Held, Talking};

const WITH_COLLEAGUE: &str = "c0=HoldMusic, a=b, b=a";
const WITH_CUSTOMER: &str = "c0=a, a=c0, b=HoldMusic";

fn consulting() -> Rig {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "consult agentNo=b").answer("b").hears(WITH_COLLEAGUE);
    rig.events.clear();
    rig
}

#[test]
fn the_side_that_waits_hears_music() {
    let states = |rig: &Rig, agent: &str| -> Vec<_> {
        rig.parties[agent].iter().map(|party| party.state).collect()
    };
    let mut rig = consulting();
    rig.after(2).op("a", "swap").hears(WITH_CUSTOMER).after(5);
    assert_eq!([states(&rig, "a"), states(&rig, "b")], [[Talking, Held], [Held, Held]]);
    rig.op("a", "sendDtmf digits=1").emitted(Effect::SendDtmf(Party::FIRST, "1".into()));
    rig.op("a", "swap").hears(WITH_COLLEAGUE).received("a", "").received("b", "");
    assert_eq!(states(&rig, "a"), [Held, Talking]);
    rig.after(1).bye("c0");
    let visit = &rig.calls[0].queue_visits[&0];
    assert_eq!((visit.talk_ms, visit.hold_ms), (5_000, 3_000));
}

#[test]
fn retrieve_and_hold_swap_in_one_direction_each() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "holdCall").op("a", "consult agentNo=b").answer("b");
    for (op, audio) in [("retrieveCall", WITH_CUSTOMER), ("holdCall", WITH_COLLEAGUE)] {
        assert_eq!(rig.op("a", op).try_op("a", op), Err(Refused::CallState));
        rig.hears(audio);
    }
    rig.received("a", "Hold(true) up/5 Hold(false)");
}

#[test]
fn a_consultation_ends_in_the_same_ways_from_either_side() {
    for swaps in 0..=2 {
        for (phone, op, audio) in [
            ("a", "consultComplete", "c0=b, b=c0, a=ended"),
            ("a", "hangup", "c0=b, b=c0, a=ended"),
            ("a", "bye", "c0=b, b=c0, a=ended"),
            ("s", "forceHangup agentNo=a", "c0=b, b=c0, a=ended"),
            ("a", "conference", "c0=a+b, a=c0+b, b=c0+a"),
            ("a", "consultCancel", "c0=a, a=c0, b=ended"),
            ("b", "bye", "c0=a, a=c0, b=ended"),
            ("s", "forceHangup agentNo=b", "c0=a, a=c0, b=ended"),
            ("c0", "bye", "a=ended, b=ended"),
        ] {
            let mut rig = consulting();
            (0..swaps).for_each(|_| _ = rig.op("a", "swap"));
            if op == "bye" { rig.bye(phone) } else { rig.op(phone, op) }.hears(audio);
        }
    }
}

#[test]
fn only_the_owner_swaps_and_only_in_an_answered_consultation() {
    let refuses =
        |rig: &mut Rig, agent| assert_eq!(rig.try_op(agent, "swap"), Err(Refused::CallState));
    refuses(&mut Rig::talking(json!({})), "a");
    refuses(Rig::talking(json!({})).op("a", "consult agentNo=b"), "a");
    refuses(Rig::talking(json!({})).second_line("a", "b").answer("b"), "a");
    refuses(consulting().op("a", "conference"), "a");
    refuses(consulting().phone_hold("a", true), "a");
    refuses(&mut consulting(), "b");
}

#[test]
fn a_cancelled_transfer_returns_the_customer_and_frees_the_colleague() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "transfer agentNo=b").hears("c0=HoldMusic").op("a", "transferCancel");
    rig.hears("c0=a, a=c0, b=ended").received("a", "initiated/3 failed/3:canceled");
    assert_eq!(rig.try_op("a", "transferCancel"), Err(Refused::CallState));
    rig.call("q").after(1).rings("b:1");
    assert_eq!(consulting().try_op("a", "transferCancel"), Err(Refused::CallState));
}

#[test]
fn a_forced_disconnect_frees_the_agent_and_is_not_a_miss() {
    let mut rig = Rig::offered(json!({}));
    rig.op("s", "forceHangup agentNo=a").has_activity("a", Activity::Ready).rings("b:0");
    rig.answer("b").second_line("b", OUTSIDE).answer("outside").op("s", "forceHangup agentNo=b");
    rig.hears("c0=ended, b=ended, line=ended, outside=ended").ended(4);
    assert!(rig.last_events.values().all(|(_, event)| event.is_forced));
}
