//! Agents on mobiles, who must press a key to take a call.

use super::*;
use crate::conversation::{Conversation, DialOptions, click_to_call};

/// `m` has a mobile and is offered calls first. `x` has a SIP phone.
fn office(strategy: &str) -> Rig {
    let mobile = json!({"phone": "pstn", "confirm_answer": true});
    Rig::queue(json!({"music": "music", "strategy": strategy}), json!({"m": mobile, "x": {}}))
}

#[test]
fn only_the_key_connects_and_the_prompt_repeats() {
    let mut rig = office("longest_idle");
    rig.call("q").after(19).answer("m").hears("c0=music, m=PressToAccept");
    rig.press("m", "2#").after(1).hears("c0=music, m=").after(2).hears("m=PressToAccept");
    rig.has_activity("m", Activity::Ringing).exits(0, &[]);
    rig.press("m", "1").hears("c0=m, m=c0").after(60).hears("m=c0").received("m", "up/2");
}

#[test]
fn voicemail_is_a_missed_call_and_the_caller_keeps_their_place() {
    for cause in ["time-out", "no-answer"] {
        let mut rig = office("longest_idle");
        rig.op("x", "pause").call("q").after(1).call("q").answer("m");
        if cause == "time-out" { rig.after(10) } else { rig.bye("m") }.hears("c0=music, m=ended");
        rig.received("m", &format!("initiated/2 ringing/2 failed/2:{cause} pause:missed"));
        rig.op("x", "ready").rings("x:0").exits(0, &[]);
    }
}

#[test]
fn voicemail_does_not_stop_other_phones_or_a_pickup() {
    office("ring_all").call("q").answer("m").answer("x").hears("c0=x, m=ended");
    let mut rig = office("longest_idle");
    rig.call("q").answer("m").op("x", "pickup").answer("x").after(1).hears("c0=x, m=ended");
}

#[test]
fn voicemail_gets_no_direct_transferred_or_outbound_call() {
    let mut rig = office("longest_idle");
    rig.call("m").answer("m").after(9);
    assert!(rig.phone("c0").is_live() && !rig.phone("c0").was_answered);
    rig.press("m", "1").hears("c0=m");

    for operation in ["transfer agentNo=m", "consult agentNo=m"] {
        let mut rig = office("longest_idle");
        rig.call("x").answer("x").op("x", operation).signal("m", rig::RINGING);
        rig.signal("m", LegInput::EarlyAudio).answer("m");
        rig.hears("c0=HoldMusic, x=RingbackTone, m=PressToAccept").after(10).hears("c0=x, m=ended");
    }

    let mut rig = office("longest_idle");
    rig.op("m", &format!("callOut userNumber={OUTSIDE}")).answer("m").after(10).ended(0);
    assert_eq!(rig.phones.len(), 1, "the customer is not dialled");

    let mut rig = office("longest_idle");
    rig.add_outbound_customer().answer("c0").answer("m").after(11).hears("c0=music").rings("x:0");
}

#[test]
fn a_click_to_call_dials_the_customer_only_after_the_key() {
    let options = DialOptions { trunks: 2, ring_ms: 60_000, no_reply_ms: 4_000 };
    let hang_up = LegInput::Ended(Termination::new(EndKind::RemoteBye));
    for (last, expected) in [(LegInput::Dtmf('1'), true), (hang_up, false)] {
        let mut call = Conversation::click_to_call(click_to_call::Plan {
            caller: options,
            callee: options,
            voices: click_to_call::ClickToCallPrompts::default(),
            record: click_to_call::RecordMode::Off,
            max_duration_s: None,
        });
        call.handle(Micros(0), Input::Start);
        let dials = [LegInput::ConfirmKeyRequired, LegInput::Answered, last].map(|input| {
            let outputs = call.handle(Micros(0), Input::Leg(Party::CALLER, input));
            outputs.iter().any(|output| matches!(output, Output::Dial { .. }))
        });
        assert_eq!(dials, [false, false, expected]);
    }
}
