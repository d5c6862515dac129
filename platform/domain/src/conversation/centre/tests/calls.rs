//! Call events, audio routing and `byeType`.

use super::*;
use crate::conversation::CallStatus;

fn calling_out(phone: &str) -> Rig {
    let mut rig = Rig::queue(json!({}), json!({"a": {"phone": phone}}));
    rig.op("a", "callOut userNumber=13800100001");
    rig
}

pub(super) fn consulting() -> Rig {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "consult agentNo=b").hears("c0=HoldMusic, a=RingbackTone");
    rig.answer("b").hears("c0=HoldMusic, a=b, b=a").received("a", "up/5").received("b", "up/4");
    rig
}

pub(super) fn on_second_line() -> Rig {
    let mut rig = Rig::talking(json!({}));
    assert_eq!(
        rig.command("a", "a", Command::SecondLine(destination_named("b"))),
        Err(Refused::CallState)
    );
    rig.phone_hold("a", true)
        .command("a", "a", Command::SecondLine(destination_named("b")))
        .unwrap();
    rig.hears("line=RingbackTone").answer("b").hears("c0=HoldMusic, a=, line=b, b=line");
    rig
}

#[test]
fn bye_type_identifies_who_ended_the_call() {
    Rig::offered(json!({})).bye("c0").ended(1);
    Rig::talking(json!({})).bye("c0").ended(3);
    Rig::talking(json!({})).op("a", "hangup").ended(4);
    Rig::talking(json!({})).signal("a", LegInput::MediaLost { silent_ms: 30_000 }).ended(4);
    calling_out("sip").reject("a", 486).ended(0).received("a", "initiated/2 failed/2:failed");
    calling_out("browser")
        .answer("a")
        .op("a", "hangup")
        .ended(1)
        .received("a", "initiated/1 failed/1:canceled");
    calling_out("browser")
        .answer("a")
        .after(62)
        .ended(2)
        .received("a", "initiated/1 failed/1:time-out");
    calling_out("sip").answer("a").answer("c0").bye("a").ended(3);
}

#[test]
fn call_out_events_depend_on_the_phone() {
    for (phone, events) in [("browser", "up/1"), ("sip", "up/2° up/1"), ("pstn", "up/2° up/1")] {
        let mut rig = calling_out(phone);
        rig.answer("a")
            .hears("a=RingbackTone")
            .signal("c0", LegInput::EarlyAudio)
            .hears("a=c0, c0=");
        let to = crate::Number::parse_voice(CUSTOMER).unwrap();
        assert_eq!(
            rig.phone("c0").target,
            Target::Number { to, caller_id_agent: Some("a".into()) }
        );
        assert_eq!(rig.last_events["a"].1.state, "ringing");
        rig.answer("c0").hears("a=c0, c0=a").received("a", events);
        assert_eq!(rig.last_events["a"].1.state, "connected");
        rig.bye("c0").received("a", "completed/1").ended(4);
    }
}

#[test]
fn a_keypad_reaches_a_customer_a_colleague_or_a_queue() {
    for (dialled, callee) in [(CUSTOMER, "c0"), ("b", "b"), ("q", "b")] {
        let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {}}));
        rig.keypad("a", dialled).answer(callee).hears(&format!("a={callee}, {callee}=a"));
        rig.bye("a").received("a", "up/1 completed/1").ended(3);
    }
}

#[test]
fn a_forwarded_call_rings_until_it_is_picked_up() {
    for (destination, callee) in [("a", "a"), (OUTSIDE, "outside")] {
        let mut rig = Rig::queue(json!({}), json!({"a": {}}));
        assert_eq!(rig.call(destination).after(5).phone("c0").status, CallStatus::Ringing);
        rig.answer(callee).emitted(Effect::Answer(Party::FIRST)).hears(&format!("c0={callee}"));
    }
}

#[test]
fn a_silent_caller_stays_in_the_queue() {
    let mut rig = Rig::offered(json!({}));
    rig.signal("c0", LegInput::MediaLost { silent_ms: 30_000 }).answer("a").hears("c0=a");
}

#[test]
fn hold_and_mute_are_independent_and_emit_no_call_event() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "holdCall").hears("c0=HoldMusic, a=");
    rig.op("a", "mute").op("a", "retrieveCall").hears("c0=, a=c0");
    rig.op("a", "unmute")
        .hears("c0=a")
        .received("a", "Hold(true) Mute(true) Hold(false) Mute(false)");
}

#[test]
fn a_refused_operation_changes_nothing() {
    let mut rig = Rig::talking(json!({}));
    let cases: [(Refused, &[&str]); 3] = [
        (Refused::CallState, &["retrieveCall", "unmute", "bridge", "conference", "consultCancel"]),
        (
            Refused::TargetUnavailable,
            &["transfer agentNo=a", "transfer queue=x", "consult agentNo=x"],
        ),
        (
            Refused::InCall,
            &["logout", "login phoneType=2", "callOut userNumber=b", "barge agentNo=a"],
        ),
    ];
    for (refusal, ops) in cases {
        for op in ops {
            assert_eq!(rig.try_op("a", op), Err(refusal), "{op}");
            rig.hears("c0=a, a=c0").received("a", "");
        }
    }
}

#[test]
fn dtmf_goes_to_the_party_that_the_agent_hears() {
    Rig::talking(json!({}))
        .op("a", "sendDtmf digits=1#")
        .emitted(Effect::SendDtmf(Party(0), "1#".into()));
    consulting().op("a", "sendDtmf digits=1#").emitted(Effect::SendDtmf(Party(2), "1#".into()));
}

#[test]
fn an_agent_can_send_dtmf_to_a_flow() {
    let menu = json!({"say": voice_prompt("menu"), "keys": {"1": "yes"}, "otherwise": "start"});
    let steps = json!({"start": {"menu": menu}, "yes": {"hang_up": {"say": voice_prompt("yes")}}});
    let agents = json!({"a": {"phone": "browser"}});
    let mut rig = Rig::new(json!({"flows": {"f": {"steps": steps}}, "agents": agents}));
    rig.op("a", "callOut userNumber=f").answer("a").hears("a=menu");
    rig.op("a", "sendDtmf digits=1").hears("a=yes");
}

#[test]
fn a_transfer_goes_to_an_agent_or_a_queue() {
    for (op, events) in
        [("transfer agentNo=b", "up/3 completed/2"), ("transfer queue=q", "completed/2")]
    {
        let mut rig = Rig::talking(json!({}));
        rig.op("a", op).answer("b").hears("c0=b, b=c0, a=ended").received("a", events);
        assert_eq!(rig.last_events["b"].1.co_agent.as_deref(), Some("a"));
        rig.bye("b").received("b", "up/3 completed/3").ended(4);
    }
}

#[test]
fn a_transfer_to_a_flow_releases_the_agent() {
    let flow = json!({"steps": {"start": {"hang_up": {"say": voice_prompt("survey")}}}});
    let mut rig = Rig::new(json!({"flows": {"f": flow}, "agents": {"a": {}}}));
    rig.call("a").answer("a").op("a", "transfer flow=f").received("a", "up/2 completed/2");
    rig.hears("c0=survey").after(1).ended(4);
}

#[test]
fn ring_all_leaves_out_the_agent_who_transferred_the_call() {
    Rig::talking(json!({"strategy": "ring_all"})).op("a", "transfer queue=q").after(1).rings("b:0");
}

#[test]
fn the_end_of_a_consultation_retrieves_the_customer() {
    for (agent, op) in [("a", "consultCancel"), ("b", "hangup")] {
        consulting()
            .op(agent, op)
            .hears("c0=a, a=c0")
            .received("a", "completed/5")
            .received("b", "completed/4");
    }
}

#[test]
fn a_consultation_ends_for_all_when_the_customer_leaves() {
    consulting()
        .bye("c0")
        .received("a", "completed/5 completed/2")
        .received("b", "completed/4")
        .ended(3);
}

#[test]
fn a_conference_continues_when_either_agent_leaves() {
    let mut rig = consulting();
    rig.op("a", "conference")
        .hears("c0=a+b, a=c0+b, b=c0+a")
        .received("a", "Conference")
        .received("b", "");
    rig.bye("a").hears("c0=b, b=c0").received("a", "completed/5 completed/2");
    rig.bye("b").received("b", "Control completed/4");
    let mut rig = consulting();
    rig.op("a", "conference").op("a", "holdCall").hears("c0=HoldMusic, a=b");
    rig.bye("b").hears("c0=HoldMusic").received("b", "completed/4");
    rig.received("a", "Conference Hold(true) completed/5");
}

#[test]
fn a_supervisor_monitors_whispers_and_barges() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.op("s", "monitor agentNo=a").answer("s").hears("c0=a, a=c0, s=c0+a");
    rig.received("s", "monitor:ringing monitor:connected");
    rig.op("s", "whisper agentNo=a").hears("c0=a, a=c0+s, s=c0+a");
    rig.op("s", "barge agentNo=a").hears("c0=a+s, a=c0+s, s=c0+a");
    rig.op("s", "hangup").hears("c0=a, a=c0").received("a", "");
    rig.received("s", "whisper:connected barge:connected barge:ended");
}

#[test]
fn only_a_barging_supervisor_keeps_the_customer() {
    Rig::talking(json!({})).op("s", "whisper agentNo=a").answer("s").bye("a").ended(4);
    Rig::talking(json!({})).op("s", "barge agentNo=a").answer("s").bye("a").hears("c0=s, s=c0");
    on_second_line().op("s", "monitor agentNo=b").answer("s").bye("line").hears("s=ended");
}

#[test]
fn a_second_line_is_private_until_a_conference() {
    on_second_line().phone_hold("a", false).hears("c0=a, a=c0, b=line");
    on_second_line().op("a", "mute").hears("b=, line=b");
    on_second_line().op("a", "conference").hears("c0=line+b, line=c0+b, b=c0+line");
    on_second_line()
        .bye("b")
        .hears("c0=HoldMusic, line=ended")
        .phone_hold("a", false)
        .hears("c0=a");
}

#[test]
fn refer_transfers_the_call_and_reports_the_result() {
    let result = |code| Effect::ReferResult(Party(1), code);
    let blind = |name| Some(CallControl::Transfer(destination_named(name)));
    let talking = || Rig::talking(json!({}));
    talking().refer("a", blind("b")).answer("b").emitted(result(200)).hears("c0=b, a=ended");
    talking().refer("a", blind("r")).emitted(result(200)).hears("c0=overflow");
    talking().refer("a", blind("b")).reject("b", 486).emitted(result(480)).hears("c0=a");
    talking().refer("a", blind("b")).bye("c0").emitted(result(487));
    talking()
        .refer("a", blind("missing"))
        .emitted(result(480))
        .refer("a", None)
        .emitted(result(404));
    talking().phone_hold("a", true).refer("a", blind("b")).reject("b", 486).hears("c0=HoldMusic");
    let mut rig = on_second_line();
    rig.refer("a", Some(CallControl::ConsultComplete)).emitted(result(200));
    rig.hears("c0=b, b=c0, a=ended, line=ended");
}

#[test]
fn refer_from_a_trunk_is_refused() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "transfer number=13800100002").answer("outside").received("a", "up/3 completed/2");
    for (name, party) in [("c0", Party(0)), ("outside", Party(2))] {
        rig.refer(name, Some(CallControl::Transfer(destination_named(CUSTOMER))));
        rig.emitted(Effect::ReferResult(party, 403)).rings("");
    }
}

#[test]
fn a_third_party_without_funds_leaves_alone() {
    let mut rig = consulting();
    let party = rig.phone("b").party;
    rig.input(0, Input::OutOfFunds(party));
    rig.hears("c0=a, a=c0");
}

#[test]
fn a_consultation_is_warned_of_the_customers_end() {
    let mut rig = consulting();
    rig.input(0, Input::FundsLow(Party::FIRST));
    let outputs = rig.calls[0].outputs.iter();
    assert_eq!(outputs.filter(|output| matches!(output, Output::Announce { .. })).count(), 3);
}

#[test]
fn two_parties_are_warned_once_and_end_together() {
    let mut rig = Rig::talking(json!({}));
    let agent = rig.phone("a").party;
    for input in [Input::FundsLow(agent), Input::FundsLow(Party::FIRST), Input::OutOfFunds(agent)] {
        rig.input(0, input);
    }
    for party in [Party::FIRST, agent] {
        let warning = Output::Announce { party, kind: crate::conversation::PromptKind::EndingSoon };
        assert_eq!(rig.calls[0].outputs.iter().filter(|output| **output == warning).count(), 1);
    }
    assert_eq!(rig.ended(4).phones[0].hung_up, Some(HangUpReason::OutOfFunds));
}
