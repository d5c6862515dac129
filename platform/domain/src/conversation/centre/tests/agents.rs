//! Agent settings and status events.

use super::*;
use crate::announcement::AnnouncementClass;

#[test]
fn each_status_change_emits_one_event() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    for (op, event) in [
        ("pause pauseCause=lunch", "pause:lunch"),
        ("ready", "ready"),
        ("logout", "logout"),
        ("login workStatus=2", "login"),
    ] {
        rig.op("a", op).op("a", op).received("a", event);
    }
    rig.has_activity("a", Activity::Paused).op("a", "logout");
    for op in ["ready", "pause", "callOut userNumber=13800100001"] {
        assert_eq!(rig.try_op("a", op), Err(Refused::SignedOff));
    }
}

#[test]
fn wrap_up_ends_in_ready_or_in_an_earlier_pause() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.bye("c0").op("a", "login").after(4).received("a", "completed/2 completed:5");
    assert_eq!(rig.after(1).received("a", "autoReady").wrap_ups_ms, [5_000]);
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.op("a", "pause").bye("c0").after(5).received("a", "pause completed/2 completed:5 pause");
}

#[test]
fn wrap_up_is_extended_up_to_the_queues_limit() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5, "wrap_up_extension_s": 40}));
    assert_eq!(rig.try_op("a", "extendWrapUp"), Err(Refused::CallState));
    rig.bye("c0").after(2).op("a", "extendWrapUp").op("a", "extendWrapUp seconds=600");
    assert_eq!(rig.try_op("a", "extendWrapUp"), Err(Refused::CallState));
    rig.after(42).received("a", "completed/2 completed:5 wrapUp:33 wrapUp:43");
    assert_eq!(rig.after(1).received("a", "autoReady").wrap_ups_ms, [45_000]);
}

#[test]
fn ending_wrap_up_keeps_a_pause_and_can_be_repeated() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.op("a", "pause").bye("c0").after(2).op("a", "endWrapUp").op("a", "endWrapUp");
    assert_eq!(rig.received("a", "pause completed/2 completed:5 pause").wrap_ups_ms, [2_000]);
}

#[test]
fn a_forced_sign_out_waits_for_the_call_and_cannot_be_undone() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.op("b", "forceLogout").op("b", "forceLogout").received("b", "logout");
    rig.op("a", "forceLogout").op("a", "login").op("a", "ready").after(1).hears("c0=a, a=c0");
    rig.call("q").bye("c0").after(9).received("a", "completed/2 logout").rings("");
    rig.op("a", "login").rings("a:1");
}

#[test]
fn an_automatic_pause_ends_by_itself_three_times() {
    let mut rig = Rig::queue(json!({"resume_after_s": 10}), json!({"a": {}}));
    rig.call("q");
    for _ in 0..3 {
        // A page that reloads repeats its status.
        rig.reject("a", 603).op("a", "login workStatus=2").after(9).rings("").after(1).rings("a:0");
    }
    rig.reject("a", 603).after(15).rings("");
    rig.op("a", "ready").reject("a", 603).after(10).rings("a:0");
}

#[test]
fn no_agent_returns_from_a_chosen_pause_or_to_a_broken_phone() {
    let offered = || Rig::offered(json!({"resume_after_s": 5}));
    for op in ["pause pauseCause=meal", "pause pauseCause=missed"] {
        offered().reject("a", 603).op("a", op).after(9).has_activity("a", Activity::Paused);
    }
    let mut rig = offered();
    rig.reject("a", 603).acd.set_sip_registered("a", false);
    rig.after(9).has_activity("a", Activity::Paused).acd.set_sip_registered("a", true);
    rig.after(1).has_activity("a", Activity::Ready);

    let mut rig = Rig::queue(json!({"resume_after_s": 5}), json!({"a": {"phone": "browser"}}));
    rig.call("q").signal("a", LegInput::Ended(Termination::new(EndKind::MediaFailed)));
    rig.after(9).has_activity("a", Activity::Paused);
}

#[test]
fn a_pause_reason_can_block_every_call_but_the_agents_own() {
    let mut rig = Rig::new(json!({
        "queues": {"q": {}},
        "agents": {"a": {}, "b": {}},
        "pause_reasons": {"meal": {"blocks_calls": true}, "tickets": {}},
    }));
    rig.op("b", "pause pauseCause=meal").call("q").answer("a").call("b").rings("");
    for op in ["transfer agentNo=b", "consult agentNo=b"] {
        assert_eq!(rig.try_op("a", op), Err(Refused::TargetUnavailable));
    }
    rig.op("b", "monitor agentNo=a").answer("b").bye("b");
    rig.op("b", "pause pauseCause=tickets").op("a", "transfer agentNo=b").rings("b:0");
}

#[test]
fn the_agent_can_end_wrap_up_early() {
    for (op, events) in [
        ("ready", "ready"),
        ("pause", "pause"),
        ("logout", "logout"),
        ("callOut userNumber=13800100001", "initiated/2 autoReady"),
    ] {
        let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
        rig.bye("c0").received("a", "completed/2 completed:5").after(2).op("a", op);
        assert_eq!(rig.after(5).received("a", events).wrap_ups_ms, [2_000]);
    }
}

#[test]
fn a_direct_call_ends_wrap_up_only_if_it_is_answered() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 5}));
    rig.bye("c0").call("a").bye("c1").has_activity("a", Activity::WrapUp);
    assert_eq!(rig.after(2).call("a").answer("a").wrap_ups_ms, [2_000]);
}

#[test]
fn wrap_up_without_a_queue_is_the_agents_longest() {
    let mut rig = Rig::queue(json!({"wrap_up_s": 7}), json!({"a": {"queues": {"q": 1, "r": 1}}}));
    rig.call("r").answer("a").bye("a").received("a", "up/2 completed/2");
    rig.call("a").answer("a").bye("a").received("a", "up/2 completed/2 completed:7");
}

#[test]
fn an_agent_serves_only_their_applications() {
    let agents = json!({"a": {"applications": ["other"]}, "b": {"applications": ["app"]}});
    let mut rig = Rig::queue(json!({}), agents);
    rig.call("q").call("q").rings("b:0").answer("b");
    assert_eq!(rig.try_op("b", "transfer agentNo=a"), Err(Refused::TargetUnavailable));
}

#[test]
fn the_sign_in_chooses_the_phone() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {"pstn_number": null}}));
    assert_eq!(rig.try_op("b", "login phoneType=2"), Err(Refused::NoPhone));
    rig.op("a", "login phoneType=2").call("a").call("b");
    let to = crate::Number::parse_voice("13900100001").unwrap();
    assert_eq!(rig.phone("a").target, Target::Number { to, caller_id_agent: None });
    assert_eq!(rig.phone("b").target, Target::Phone { auto_answer: false, colleague: None });
}

#[test]
fn an_off_duty_agent_is_busy_in_any_call_and_skipped_for_60_s_after_a_miss() {
    let mut rig = Rig::queue(json!({}), json!({"a": {"reached_off_duty": true}}));
    let click_to_call = ConversationId::new("ctc");
    rig.op("a", "logout");
    rig.acd.request(&click_to_call, AcdRequest::Occupy("a".into()), rig.now);
    rig.call("q").rings("");
    rig.acd.request(&click_to_call, AcdRequest::Ended, rig.now);
    assert!(matches!(rig.after(1).phone("a").target, Target::Number { .. }));
    rig.reject("a", 603).after(59).has_activity("a", Activity::Ready).after(1).rings("a:0");
}

#[test]
fn a_web_phone_without_a_page_is_skipped_and_then_paused() {
    let mut rig = Rig::queue(json!({}), json!({"a": {"phone": "browser"}}));
    rig.acd.set_page_attached("a", false, rig.now);
    rig.call("q").after(9).received("a", "").after(1).received("a", "pause:unreachable");
    assert_eq!(rig.try_op("a", "login"), Err(Refused::NoPhone));
}

#[test]
fn a_sip_phone_with_auto_answer_waits_for_bridge() {
    let mut rig = Rig::queue(json!({"ring_s": 5}), json!({"a": {"auto_answer": true}}));
    rig.call("q").answer("a").hears("a=Beep").after(2).hears("c0=RingbackTone, a=");
    rig.op("a", "bridge")
        .after(9)
        .hears("c0=a")
        .bye("c0")
        .received("a", "up/2° answered/2 completed/2");
    rig.after(1)
        .call("q")
        .answer("a")
        .after(5)
        .received("a", "up/2° failed/2:time-out pause:missed");
}

#[test]
fn a_web_phone_with_auto_answer_connects_after_a_tone() {
    let mut rig = Rig::queue(json!({}), json!({"a": {"auto_answer": true, "phone": "browser"}}));
    assert_eq!(
        rig.call("q").phone("a").target,
        Target::Phone { auto_answer: true, colleague: None }
    );
    rig.answer("a").hears("a=Beep").after(1).hears("a=c0").received("a", "up/2");
}

#[test]
fn a_colleague_cannot_open_a_web_phone_without_a_tone() {
    use crate::conversation::{Output, PromptKind};
    for (op, heard) in [("consult agentNo=b", "b=a"), ("transfer agentNo=b", "b=c0")] {
        let b = json!({"auto_answer": true, "phone": "browser", "queues": {}});
        let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": b}));
        rig.call("q").answer("a").op("a", op).answer("b").hears(heard);
        let tone = Output::Announce { party: rig.phone("b").party, kind: PromptKind::Beep };
        assert!(rig.calls[0].outputs.contains(&tone), "{op}");
    }
}

#[test]
fn without_a_free_channel_pstn_agents_wait_and_others_do_not() {
    let full = crate::Termination {
        text: "account".to_owned(),
        ..crate::Termination::new(crate::EndKind::Refused)
    };
    let mut rig =
        Rig::queue(json!({}), json!({"a": {"phone": "pstn"}, "b": {"phone": "pstn"}, "d": {}}));
    rig.call("q").rings("a:0").signal("a", crate::conversation::LegInput::Ended(full)).rings("d:0");
    rig.call("q").rings("d:0").after(6).rings("a:1 d:0");
}

#[test]
fn a_phone_that_is_announced_as_busy_has_not_missed_the_call() {
    for (class, activity) in [
        (AnnouncementClass::Busy, Activity::Ready),
        (AnnouncementClass::SwitchedOff, Activity::Paused),
    ] {
        let announced = |hangs_up| {
            let mut rig = Rig::offered(json!({}));
            rig.signal("a", LegInput::Ringing { code: 183, early_media: true });
            rig.signal("a", LegInput::Announcement { class, hangs_up });
            rig
        };
        announced(true).rings("b:0").has_activity("a", activity);
        announced(false).reject("a", 480).rings("b:0").has_activity("a", activity);
        announced(false).after(20).rings("b:0").has_activity("a", activity);
    }
}
