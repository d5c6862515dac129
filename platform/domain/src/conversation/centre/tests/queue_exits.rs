//! Leaving a queue by a key, and the wait that a caller takes to the next queue.

use super::*;

fn centre(first: Value, second: Value) -> Rig {
    Rig::new(json!({
        "queues": {"q": first, "r": second},
        "flows": {
            "f": {"steps": {
                "start": {"queue": {"queue": "q", "otherwise": "bye"}},
                "bye": {"hang_up": {"say": voice_prompt("bye")}},
            }},
            "g": {"steps": {"start": {"hang_up": {"say": voice_prompt("hours")}}}},
        },
        "agents": {"a": {}, "b": {"queues": {"r": 1}}},
    }))
}

fn with_keys() -> Rig {
    let keys = json!({"1": {"queue": "r"}, "2": {"agent": "b"}, "*": {"number": OUTSIDE}, "#": {"flow": "g"}});
    centre(json!({"welcome": voice_prompt("hello"), "exit_keys": keys}), json!({}))
}

fn listens_to_customer(rig: &Rig) -> bool {
    let last = rig.calls[0].outputs.iter().rev().find_map(|output| match output {
        Output::AwaitDtmf { party: Party::FIRST, on } => Some(*on),
        _ => None,
    });
    last == Some(true)
}

fn waits_ms(rig: &Rig) -> Vec<i64> {
    rig.calls[0].queue_visits.values().map(|visit| visit.wait_ms).collect()
}

#[test]
fn a_key_leaves_the_queue_for_any_destination() {
    for (key, ringing, audio) in [
        ("1", "b:0", "c0=RingbackTone"),
        ("2", "b:0", "c0=RingbackTone"),
        ("*", "outside:0", "c0=RingbackTone"),
        ("#", "", "c0=hours"),
    ] {
        for entry in ["q", "f"] {
            let mut rig = with_keys();
            assert!(listens_to_customer(rig.call(entry).after(4).press("c0", "9").rings("a:0")));
            rig.press("c0", key).rings(ringing).hears(audio).exits(0, &[Exit::Key]);
            assert_eq!(waits_ms(rig.has_activity("a", Activity::Ready))[0], 3_000);

            let mut rig = with_keys();
            assert!(listens_to_customer(rig.call(entry).hears("c0=hello")));
            rig.press("c0", key).hears(audio).after(2).rings(ringing).exits(0, &[]);
        }
    }
}

#[test]
fn keys_work_after_a_desk_phones_transfer_but_not_once_connected() {
    let mut rig = with_keys();
    rig.call("b").answer("b").second_line("b", "q").after(2);
    assert!(listens_to_customer(rig.refer("b", Some(CallControl::ConsultComplete))));
    rig.press("c0", "#").hears("c0=hours");
    with_keys().call("q").after(2).answer("a").press("c0", "1").hears("c0=a");
}

#[test]
fn an_overflowed_caller_goes_ahead_of_later_callers() {
    let mut rig =
        centre(json!({"max_wait_s": 30, "when_late": {"queue": "r"}}), json!({"max_wait_s": 20}));
    rig.op("a", "pause").op("b", "pause").call("q").after(25).call("r").after(10);
    let view = &rig.acd.queues(rig.now)[1];
    assert_eq!((view.longest_wait_ms, view.callers[0].earlier_wait_ms), (10_000, 30_000));
    rig.op("b", "ready").rings("b:0");
    assert_eq!(rig.last_events["b"].1.waited_ms, Some(35_000));
    assert_eq!(waits_ms(rig.answer("b")), [30_000, 5_000]);
}

#[test]
fn a_transferred_caller_is_credited_with_their_wait_but_not_their_talk_time() {
    let mut rig = centre(json!({}), json!({}));
    rig.op("b", "pause").call("q").after(10).answer("a");
    rig.call("r").after(60).call("r").after(5).op("a", "transfer queue=r");
    rig.op("b", "ready").rings("b:1").bye("c1").after(1).rings("b:0").answer("b");
    assert_eq!(rig.last_events["b"].1.waited_ms, Some(11_000));
    assert_eq!(rig.call("a").last_events["a"].1.waited_ms, None);
}

#[test]
fn an_earlier_wait_does_not_waive_the_next_queues_skills() {
    let mut rig = centre(
        json!({"max_wait_s": 15, "when_late": {"queue": "r"}}),
        json!({"skills": {"law": 1}, "any_skill_after_s": 10}),
    );
    rig.call("q").after(24).rings("").after(1).rings("b:0");
}
