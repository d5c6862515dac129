//! Queue behaviour from the caller's side.

use super::*;

/// `c0` has requested a call-back, and `c1` waits behind it. `a` is paused.
fn rig_with_call_back() -> Rig {
    let queue = json!({
        "call_back": {"after_s": 0, "say": voice_prompt("offer"), "key": "1"},
        "announcements": [{"say": voice_prompt("{position}"), "after_s": 5, "every_s": 5}],
    });
    let mut rig = Rig::queue(queue, json!({"a": {}}));
    rig.caller = Some(CUSTOMER);
    rig.op("a", "pause").call("q").press("c0", "1").after(3).caller = None;
    rig.call("q").after(3).caller = Some(CUSTOMER);
    rig
}

#[test]
fn a_caller_who_was_promised_a_call_back_takes_its_place_and_is_not_called_again() {
    let mut rig = rig_with_call_back();
    rig.call("q").after(5).hears("c2=1").after(2).hears("c1=2");
    rig.op("a", "ready").rings("a:2").answer("a").bye("c2").bye("c1").after(600).rings("");
    assert!(rig.to_dial.is_empty());
}

#[test]
fn a_call_back_survives_a_second_call_that_is_not_answered() {
    for keys in ["", "1"] {
        let mut rig = rig_with_call_back();
        rig.call("q").press("c2", keys).bye("c2").after(3).op("a", "ready").rings("c3:3");
        // No second call-back is offered at once.
        rig.answer("c3").hears("c3=RingbackTone").answer("a").bye("c3").bye("c1");
        rig.after(600).rings("");
    }
}

#[test]
fn a_long_announcement_is_followed_by_music() {
    let announcement = json!({"say": voice_prompt("busy"), "after_s": 0, "every_s": 5});
    let mut rig = Rig::queue(json!({"announcements": [announcement]}), json!({}));
    rig.call("q").phones[0].playing.as_mut().unwrap().2 = Some(rig.now.plus_ms(8_000));
    rig.after(12).hears("c0=RingbackTone").after(1).hears("c0=busy");
}

#[test]
fn a_caller_hears_each_welcome_once() {
    let mut rig = Rig::offered(json!({"welcome": voice_prompt("hello")}));
    rig.hears("c0=hello").after(1).answer("a").op("a", "transfer queue=q");
    rig.hears("c0=RingbackTone").rings("b:0");
    let overflow = json!({"welcome": voice_prompt("hello"), "when_nobody": {"queue": "r"}});
    let queues = json!({"q": overflow, "r": {"welcome": voice_prompt("hello"), "music": "jazz"}});
    Rig::new(json!({"queues": queues})).call("q").hears("c0=hello").after(1).hears("c0=jazz");
}

#[test]
fn an_agent_who_declines_a_transfer_is_not_rung_again_for_that_customer_at_once() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {}, "d": {}}));
    rig.call("q").answer("a").op("d", "pause").op("a", "transfer agentNo=b").op("a", "pause");
    rig.bye("a").reject("b", 603).after(1).rings("").op("d", "ready").rings("d:0");
}

#[test]
fn a_customer_who_returns_to_the_queue_counts_once_and_hears_nothing_twice() {
    for is_answered_again in [true, false] {
        let mut rig =
            Rig::offered(json!({"announcements": [{"say": voice_prompt("once"), "after_s": 1}]}));
        rig.after(1).hears("c0=once").answer("a").after(2);
        rig.op("a", "transfer agentNo=s").bye("a").reject("s", 603);
        rig.after(1).hears("c0=RingbackTone");
        if is_answered_again {
            rig.answer("b").after(6);
        }
        let visit = &rig.bye("c0").exits(0, &[Exit::Answered]).calls[0].queue_visits[&0];
        let agent_times: Vec<_> =
            visit.agent_times.iter().map(|times| (&*times.agent, times.talk_ms)).collect();
        assert_eq!(agent_times, [("a", 2_000), ("b", 6_000)][..1 + usize::from(is_answered_again)]);
        assert_eq!(visit.wait_ms, 1_000);
    }
}
