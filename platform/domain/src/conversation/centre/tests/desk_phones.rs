//! A SIP phone's lines, and its hold, transfer and forward keys.

use super::calls::{consulting, on_second_line};
use super::*;

const COMPLETE: Option<CallControl> = Some(CallControl::ConsultComplete);

/// `a` is talking to `c0` from queue `q`. `d` serves queue `r`, which flow `f` leads to.
fn talking_with_two_queues() -> Rig {
    let menu = json!({"say": voice_prompt("menu"), "keys": {"1": "wait"}, "otherwise": "bye"});
    let steps = json!({
        "start": {"menu": menu},
        "wait": {"queue": {"queue": "r"}},
        "bye": {"hang_up": {"say": voice_prompt("bye")}},
    });
    let mut rig = Rig::new(json!({
        "queues": {"q": {"music": "jazz"}, "r": {"music": "sales", "wrap_up_s": 7}},
        "flows": {"f": {"steps": steps}},
        "agents": {"a": {}, "b": {}, "d": {"queues": {"r": 1}}},
    }));
    rig.call("q").answer("a").received("a", "up/2");
    rig
}

fn on_second_line_to_outside() -> Rig {
    let mut rig = talking_with_two_queues();
    rig.second_line("a", OUTSIDE).answer("outside").hears("c0=jazz, line=outside");
    rig
}

#[test]
fn a_bye_just_after_a_failed_transfer_returns_the_customer_to_the_queue() {
    let blind = |name| Some(CallControl::Transfer(destination_named(name)));
    talking_with_two_queues()
        .refer("a", blind("d"))
        .reject("d", 486)
        .after(3)
        .bye("a")
        .rings("b:0");
    talking_with_two_queues().refer("a", blind("missing")).bye("a").hears("c0=jazz").rings("b:0");
    talking_with_two_queues().refer("a", None).bye("a").rings("b:0");
    on_second_line().bye("b").refer("a", COMPLETE).bye("a").after(1).rings("b:0");
    talking_with_two_queues().refer("a", None).after(4).bye("a").ended(4);
    talking_with_two_queues()
        .phone_hold("a", true)
        .refer("a", None)
        .phone_hold("a", false)
        .bye("a")
        .ended(4);
}

#[test]
fn ending_the_customers_line_leaves_the_second_line_up() {
    for leaving_party in ["a", "c0"] {
        let mut rig = on_second_line_to_outside();
        rig.phone_hold("line", true).phone_hold("a", false).hears("c0=a, outside=HoldMusic");
        rig.bye(leaving_party).hears("c0=ended, a=ended, outside=HoldMusic");
        assert!(!rig.calls[0].is_recording);
        rig.phone_hold("line", false).hears("line=outside, outside=line");
        rig.call("q").call("q").after(9).has_activity("a", Activity::Talking).rings("b:1");
        rig.bye("outside").hears("line=ended").ended(if leaving_party == "a" { 4 } else { 3 });
        rig.received("a", "Hold(true) up/5 Hold(false) completed/5 completed/2 initiated/1 answered/1 Hold(true) Hold(false) completed/1");
    }
}

#[test]
fn hanging_up_hands_the_customer_only_to_a_colleague_who_is_on_the_active_line() {
    on_second_line().bye("a").hears("c0=b, b=c0, line=ended");
    on_second_line().phone_hold("line", true).bye("a").hears("c0=ended, b=HoldMusic");
    on_second_line().phone_hold("a", false).bye("a").hears("c0=ended, b=line, line=b");
    on_second_line_to_outside().bye("a").hears("c0=ended, outside=line");
    on_second_line_to_outside().op("a", "hangup").hears("c0=ended, outside=line");
    on_second_line_to_outside().phone_hold("line", true).refer("a", COMPLETE).hears("c0=outside");
}

#[test]
fn a_second_line_that_still_rings_or_waits_outlives_the_customer() {
    for (dialled, callee) in [(OUTSIDE, "outside"), ("b", "b"), ("r", "d")] {
        let mut rig = talking_with_two_queues();
        rig.second_line("a", dialled).bye("c0").answer(callee);
        rig.hears(&format!("line={callee}, {callee}=line")).bye("line").ended(3);
    }
}

#[test]
fn a_customer_whose_agent_vanishes_during_a_hold_is_queued_again() {
    talking_with_two_queues()
        .phone_hold("a", true)
        .lose_media("a")
        .hears("c0=jazz, a=ended")
        .rings("b:0");
    talking_with_two_queues().op("a", "holdCall").lose_media("a").rings("b:0");
    on_second_line_to_outside()
        .lose_media("a")
        .hears("c0=jazz, outside=ended, line=ended")
        .rings("b:0");
    consulting().lose_media("a").hears("b=ended").exits(0, &[Exit::Answered]).after(1).rings("b:0");
    let expired = LegInput::Ended(Termination::new(EndKind::SessionExpired));
    talking_with_two_queues().phone_hold("a", true).signal("a", expired).rings("b:0");
}

#[test]
fn a_phone_that_never_sends_audio_has_not_answered() {
    let silent = || {
        let mut rig = talking_with_two_queues();
        rig.after(30).lose_media("a").hears("c0=jazz").received("a", "completed/2 pause:no_audio");
        rig
    };
    silent().bye("c0").exits(0, &[Exit::Abandoned]).ended(1);
    let mut rig = silent();
    let visit = &rig.answer("b").after(5).bye("c0").ended(3).calls[0].queue_visits[&0];
    assert_eq!((visit.agent.as_deref(), visit.wait_ms, visit.talk_ms), (Some("b"), 30_000, 5_000));
    let mut rig = talking_with_two_queues();
    rig.op("a", "transfer agentNo=d")
        .answer("d")
        .op("a", "pause")
        .after(30)
        .lose_media("d")
        .rings("b:0");
    rig.has_activity("d", Activity::Paused).exits(0, &[Exit::Answered]);
    talking_with_two_queues().after(40).lose_media("a").ended(4).has_activity("a", Activity::Ready);
}

#[test]
fn an_unregistered_phone_pauses_its_agent_until_it_registers() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    rig.acd.set_sip_registered("a", false);
    rig.call("q").after(9).received("a", "").after(2).rings("").received("a", "pause:unreachable");
    rig.acd.set_sip_registered("a", true);
    rig.after(1).rings("a:0").received("a", "ready initiated/2");
}

#[test]
fn when_nobody_ignores_agents_who_cannot_take_calls() {
    let centre =
        |phone| Rig::queue(json!({"when_nobody": {"queue": "r"}}), json!({"a": {"phone": phone}}));
    centre("sip").call("q").after(20).hears("c0=overflow").call("q").hears("c1=overflow");
    let mut rig = centre("sip");
    rig.op("a", "pause").call("q").after(60).hears("c0=RingbackTone");
    rig.acd.set_sip_registered("a", false);
    rig.after(1).hears("c0=overflow");
    // A reloading page does not count as unreachable.
    let mut rig = centre("browser");
    rig.acd.set_page_attached("a", false, rig.now);
    rig.call("q").after(9).hears("c0=RingbackTone").after(1).hears("c0=overflow");
}

#[test]
fn the_second_line_consults_a_queue_and_hands_the_customer_over() {
    let mut rig = talking_with_two_queues();
    rig.after(2).second_line("a", "r").hears("c0=jazz, line=sales").after(1).answer("d");
    rig.hears("c0=jazz, line=d, d=line").received("a", "Hold(true) initiated/5 answered/5");
    rig.after(4).refer("a", COMPLETE).hears("c0=d, d=c0, a=ended, line=ended");
    rig.received("a", "completed/5 completed/2").after(6).op("d", "holdCall").hears("c0=sales");
    rig.bye("c0").received("d", "up/4 answered/3 Hold(true) completed/3 completed:7");
    let times: Vec<_> =
        rig.calls[0].queue_visits.values().map(|visit| (visit.talk_ms, visit.hold_ms)).collect();
    assert_eq!(times, [(2_000, 5_000), (6_000, 0)]);
}

#[test]
fn the_second_line_runs_a_flow_without_disturbing_the_customer() {
    let mut rig = talking_with_two_queues();
    rig.second_line("a", "f").hears("line=menu").press("c0", "1").hears("c0=jazz, line=menu");
    rig.phone_hold("line", true).phone_hold("a", false).hears("c0=a, a=c0");
    rig.after(60).hears("c0=a, a=c0, line=ended");
    rig.second_line("a", "f").press("line", "1").rings("d:0").bye("line").rings("");
    rig.phone_hold("a", false).hears("c0=a").bye("c0").exits(0, &[Exit::Answered, Exit::Abandoned]);
}

#[test]
fn a_customer_who_is_handed_over_early_takes_the_second_lines_place() {
    let mut rig = talking_with_two_queues();
    rig.op("d", "pause").second_line("a", "r").after(1).call("r").refer("a", COMPLETE);
    rig.hears("c0=sales, a=ended, line=ended").op("d", "ready").rings("d:0");
    rig.answer("d").hears("c0=d").received("d", "pause ready up/3");
    talking_with_two_queues()
        .second_line("a", "f")
        .refer("a", COMPLETE)
        .hears("c0=menu, line=ended");
}

#[test]
fn a_party_held_by_a_phone_hears_music() {
    on_second_line().phone_hold("line", true).phone_hold("a", false).hears("c0=a, b=HoldMusic");
    on_second_line().phone_hold("b", true).hears("line=HoldMusic");
    consulting().phone_hold("b", true).hears("a=HoldMusic").phone_hold("b", false).hears("a=b");
    consulting().phone_hold("a", true).hears("c0=HoldMusic, b=HoldMusic");
    consulting().phone_hold("b", true).op("a", "consultComplete").hears("c0=HoldMusic");
    consulting().op("a", "conference").phone_hold("a", true).hears("c0=b, b=c0");
    let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {}}));
    rig.keypad("a", "b").answer("b").phone_hold("a", true).hears("b=HoldMusic");
    rig.phone_hold("a", false).phone_hold("b", true).hears("a=HoldMusic");
}

#[test]
fn only_the_phone_ends_its_own_hold() {
    let mut rig = talking_with_two_queues();
    assert_eq!(rig.phone_hold("a", true).try_op("a", "retrieveCall"), Err(Refused::CallState));
    rig.hears("c0=jazz").received("a", "Hold(true)");
}

#[test]
fn a_call_that_fails_ends_with_a_tone() {
    for code in [404, 486, 503] {
        let mut rig = Rig::queue(json!({}), json!({"a": {}}));
        rig.keypad("a", CUSTOMER).reject("c0", code).after(1).hears("a=BusyTone");
        rig.after(1).ended(2).received("a", "initiated/1 failed/1:failed");
    }
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    rig.keypad("a", CUSTOMER).reject("c0", 486).bye("a").ended(2);
    talking_with_two_queues()
        .second_line("a", OUTSIDE)
        .reject("outside", 404)
        .hears("line=BusyTone");
    let mut rig = talking_with_two_queues();
    rig.op("b", "callOut userNumber=13800100001").second_line("a", "b").after(1);
    rig.hears("c0=jazz, line=BusyTone").after(1).hears("c0=jazz, line=ended");
}

#[test]
fn a_caller_hears_the_announcement_of_the_number_that_a_flow_dials() {
    let steps = json!({"start": {"transfer": {"to": {"number": OUTSIDE}}}});
    let mut rig = Rig::new(json!({"flows": {"f": {"steps": steps}}}));
    rig.call("f").hears("c0=RingbackTone").signal("outside", LegInput::EarlyAudio);
    rig.hears("c0=outside").reject("outside", 404).hears("c0=BusyTone");
}

#[test]
fn a_consulted_phone_shows_the_colleague_until_it_gets_the_customer() {
    let mut through_queue = talking_with_two_queues();
    through_queue.second_line("a", "r").answer("d");
    for (mut rig, phone) in [(on_second_line(), "b"), (consulting(), "b"), (through_queue, "d")] {
        assert_eq!(rig.phone(phone).displayed_colleague.as_deref(), Some("a"));
        assert_eq!(rig.op("a", "consultComplete").phone(phone).displayed_colleague, None);
    }
    assert_eq!(
        talking_with_two_queues().op("a", "transfer agentNo=b").phone("b").displayed_colleague,
        None
    );
}

#[test]
fn a_phone_forwards_the_calls_that_are_addressed_to_its_agent() {
    let centre = || Rig::queue(json!({}), json!({"a": {}, "b": {}}));
    centre()
        .call("a")
        .forward("a", "b")
        .answer("b")
        .hears("c0=b")
        .has_activity("a", Activity::Ready);
    centre().call("a").forward("a", "r").hears("c0=overflow");
    let (mut rig, to) = (centre(), crate::Number::parse_voice(OUTSIDE).unwrap());
    rig.call("a").forward("a", OUTSIDE);
    assert_eq!(
        rig.phone("outside").target,
        Target::Number { to, caller_id_agent: Some("a".into()) }
    );
    centre().call("a").forward("a", "b").forward("b", "a").rings("").ended(2);
    centre().call("q").forward("a", OUTSIDE).rings("b:0");
    talking_with_two_queues()
        .op("a", "transfer agentNo=b")
        .forward("b", "d")
        .answer("d")
        .hears("c0=d");
    talking_with_two_queues()
        .op("a", "transfer agentNo=b")
        .forward("b", "r")
        .hears("c0=sales, a=ended");
    talking_with_two_queues().op("a", "consult agentNo=b").forward("b", "a").hears("c0=a");
    talking_with_two_queues().second_line("a", "b").forward("b", "r").answer("d").hears("line=d");
}
