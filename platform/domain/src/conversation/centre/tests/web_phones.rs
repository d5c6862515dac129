//! A WebPhone's audio, microphone and toolbar.

use super::calls::consulting;
use super::*;
use crate::conversation::centre::{PartyKind, PartyView};

fn centre() -> Rig {
    Rig::queue(json!({}), json!({"a": {"phone": "browser"}, "b": {}}))
}

fn no_audio() -> LegInput {
    LegInput::Ended(Termination::new(EndKind::MediaFailed))
}

/// The parties on an agent's toolbar. A star marks each party that the customer hears.
fn toolbar_parties(rig: &Rig, agent: &str) -> String {
    let show = |PartyView { kind, state, is_with_customer }: &PartyView| {
        let name = match kind {
            PartyKind::Customer => "c0".to_owned(),
            PartyKind::Agent(agent) => agent.to_string(),
            PartyKind::Number(number) => number.to_string(),
        };
        format!("{name}:{state:?}{}", if *is_with_customer { "*" } else { "" })
    };
    rig.parties[agent].iter().map(show).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_web_phone_without_audio_is_paused_and_the_caller_keeps_their_position() {
    let mut rig = centre();
    rig.op("b", "pause").call("q").after(1).call("q").signal("a", no_audio()).exits(0, &[]);
    rig.received("a", "initiated/2 failed/2:failed pause:no_audio").op("b", "ready").rings("b:0");
    let mut rig = centre();
    rig.call("b").answer("b").op("b", "transfer agentNo=a").signal("a", no_audio()).hears("c0=b");
    rig.has_activity("a", Activity::Paused);
}

#[test]
fn an_agent_without_a_microphone_is_paused_until_it_is_back() {
    let mut rig = centre();
    rig.acd.set_microphone("a", false);
    rig.op("b", "pause").call("q").rings("").received("a", "pause:no_microphone");
    for op in ["ready", "callOut userNumber=13800100001"] {
        assert_eq!(rig.try_op("a", op), Err(Refused::NoPhone));
    }
    rig.acd.set_microphone("a", true);
    rig.after(1).rings("a:0").received("a", "ready initiated/2");
    let mut rig = centre();
    rig.op("a", "pause pauseCause=meal").acd.set_microphone("a", false);
    rig.after(1).acd.set_microphone("a", true);
    rig.after(1).received("a", "pause:meal");
}

#[test]
fn a_failed_call_names_the_side_that_failed() {
    let mut rig = centre();
    rig.op("a", "callOut userNumber=13800100001").signal("a", rig::RINGING).reject("a", 480);
    assert_eq!(rig.received("a", "failed/1:failed").last_events["a"].1.failed_side(), "agent");
    rig.op("a", "callOut userNumber=13800100001").answer("a").reject("c1", 486).after(2);
    assert_eq!(rig.last_events["a"].1.failed_side(), "other");
}

#[test]
fn each_agent_sees_who_is_held_and_whom_the_customer_hears() {
    assert!(Rig::talking(json!({})).op("s", "monitor agentNo=a").answer("s").parties.is_empty());
    let mut rig = consulting();
    assert_eq!(
        [toolbar_parties(&rig, "a"), toolbar_parties(&rig, "b")],
        ["c0:Held b:Talking", "c0:Held a:Talking"]
    );
    rig.op("a", "conference").op("s", "whisper agentNo=a").answer("s");
    assert_eq!(toolbar_parties(&rig, "b"), "c0:Talking* a:Talking*");
    rig.op("s", "barge agentNo=a").bye("a");
    assert_eq!(toolbar_parties(&rig, "b"), "c0:Talking* s:Talking*");
    assert_eq!(toolbar_parties(rig.op("b", "holdCall"), "s"), "c0:Held b:Talking");
    let mut rig = Rig::talking(json!({}));
    assert_eq!(toolbar_parties(rig.second_line("a", OUTSIDE), "a"), "c0:Held 13800100002:Ringing");
    rig.answer("outside").phone_hold("line", true).phone_hold("a", false);
    assert_eq!(toolbar_parties(&rig, "a"), "c0:Talking* 13800100002:Held");
}
