//! The specification's "Known failures of similar products", except the browser cases.

use super::*;

fn rig_with_agent_in_both_queues(queue: Value) -> Rig {
    Rig::queue(queue, json!({"a": {"queues": {"q": 1, "r": 1}}}))
}

#[test]
fn wrap_up_holds_in_all_queues_and_after_a_transfer() {
    for op in ["hangup", "transfer queue=r"] {
        let mut rig = rig_with_agent_in_both_queues(json!({"wrap_up_s": 5}));
        rig.call("q").answer("a").call("r").op("a", op).after(4).rings("").after(1).rings("a:1");
    }
}

#[test]
fn the_longest_wait_wins_among_queues_of_equal_priority() {
    let mut rig = rig_with_agent_in_both_queues(json!({}));
    rig.op("a", "pause").call("r").after(1).call("q").op("a", "ready").rings("a:0");
}

#[test]
fn an_unservable_caller_does_not_block_others() {
    rig_with_agent_in_both_queues(json!({"skills": {"en": 1}}))
        .call("q")
        .after(1)
        .call("r")
        .rings("a:1");
    let flow = json!({"steps": {"start": {"queue": {"queue": "q", "skills": {"en": 1}}}}});
    let mut rig = Rig::new(json!({"flows": {"f": flow}, "queues": {"q": {}}, "agents": {"a": {}}}));
    rig.call("f").after(1).call("q").rings("a:1");
}

#[test]
fn ring_all_bridges_only_one_of_two_simultaneous_answers() {
    let mut rig = Rig::offered(json!({"strategy": "ring_all", "wrap_up_s": 5}));
    rig.is_lagging = true;
    rig.answer("b").answer("a").hears("c0=b, b=c0, a=ended").has_activity("a", Activity::Ready);
}

#[test]
fn ring_all_answered_elsewhere_is_no_miss_and_leaves_no_reservation() {
    let mut rig = Rig::offered(json!({"strategy": "ring_all"}));
    rig.rings("a:0 b:0").answer("b").received("a", "initiated/2 failed/2:canceled");
    assert_eq!(rig.phone("a").hung_up, Some(HangUpReason::AnsweredElsewhere));
    rig.call("q").after(1).rings("a:1");
}

#[test]
fn a_caller_who_leaves_as_an_agent_is_dialled_causes_no_miss_or_wrap_up() {
    let mut rig = Rig::offered(json!({"wrap_up_s": 5}));
    rig.bye("c0")
        .rings("")
        .received("a", "initiated/2 failed/2:canceled")
        .exits(0, &[Exit::Abandoned]);
    // This time the offer is still in flight.
    rig.call("q")
        .has_activity("a", Activity::Ringing)
        .bye("c1")
        .after(1)
        .received("a", "")
        .has_activity("a", Activity::Ready);
}

#[test]
fn the_caller_keeps_their_position_if_the_agent_drops_before_the_bridge() {
    let mut rig = Rig::offered(json!({"agent_hears": voice_prompt("sales"), "wrap_up_s": 5}));
    rig.op("b", "pause").call("q").answer("a").bye("a").exits(0, &[]);
    rig.received("a", "initiated/2 ringing/2 failed/2:failed").op("b", "ready").rings("b:0");
}

#[test]
fn a_busy_or_unregistered_agent_is_passed_over_at_once() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {}, "d": {}}));
    rig.acd.set_sip_registered("b", false);
    rig.call("q").reject("a", 486).rings("d:0").has_activity("a", Activity::Ready);
}

#[test]
fn an_agent_who_frees_up_during_an_announcement_is_rung_at_once() {
    let mut rig = rig_with_agent_in_both_queues(
        json!({"announcements": [{"say": voice_prompt("busy"), "every_s": 10}]}),
    );
    rig.op("a", "pause").call("q").after(30).op("a", "ready").hears("c0=busy");
    rig.answer("a").hears("c0=a").after(10).hears("c0=a");
}

#[test]
fn time_in_a_menu_does_not_count_in_the_queue() {
    let menu = json!({"say": voice_prompt("menu"), "keys": {"1": "wait"}, "otherwise": "wait"});
    let flow = json!({"steps": {"start": {"menu": menu}, "wait": {"queue": {"queue": "q"}}}});
    let mut rig = Rig::new(json!({"flows": {"f": flow}, "queues": {"q": {}}, "agents": {"a": {}}}));
    rig.op("a", "pause").call("f").after(9).call("q").after(1).press("c0", "1");
    rig.op("a", "ready").rings("a:1").bye("c1").after(1).rings("a:0");
}

#[test]
fn an_agent_on_a_direct_call_gets_no_offer() {
    let mut rig = rig_with_agent_in_both_queues(json!({}));
    rig.call("a").call("q").answer("a").after(5).rings("").bye("a").after(1).rings("a:1");
}

#[test]
fn a_failed_transfer_returns_the_customer_to_the_agent_or_the_queue() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "transfer agentNo=s").hears("c0=HoldMusic").after(30).hears("c0=a, a=c0");
    rig.received("a", "initiated/3 failed/3:time-out");
    rig.op("a", "pause").op("b", "pause").call("q").op("a", "transfer agentNo=s").bye("a");
    rig.after(1).reject("s", 486).op("b", "ready").rings("b:0");
}

#[test]
fn an_attended_transfer_leaves_the_agent_signed_in_and_the_others_connected() {
    for op in ["consultComplete", "hangup"] {
        let mut rig = Rig::talking(json!({}));
        rig.op("a", "consult agentNo=b").answer("b").op("a", op).hears("c0=b, b=c0");
        rig.received("a", "up/5 completed/5 completed/2").has_activity("a", Activity::Ready);
        rig.bye("c0").received("b", "up/4 answered/3 completed/3");
    }
}

#[test]
fn a_late_answer_and_a_long_hold_leave_audio_both_ways() {
    let mut rig = Rig::offered(json!({"ring_s": 60}));
    rig.after(40).answer("a").hears("c0=a, a=c0");
    rig.op("a", "holdCall").after(600).op("a", "retrieveCall").hears("c0=a, a=c0");
}
