//! Queue settings.

use super::*;

/// Places calls one after another, and returns the agents who answered them.
fn answering_agents(rig: &mut Rig, calls: usize) -> String {
    let take = |_| {
        let agent = rig.call("q").after(1).ringing()[0].name.clone();
        rig.answer(&agent).bye(&agent);
        agent
    };
    (0..calls).map(take).collect()
}

fn call_back() -> Value {
    json!({"call_back": {"after_s": 5, "say": voice_prompt("offer"), "key": "1"}})
}

#[test]
fn each_strategy_chooses_its_agent() {
    for (strategy, expected) in [
        ("longest_idle", "bdab"),
        ("round_robin", "abda"),
        ("fewest_calls", "bdbd"),
        ("best_skilled", "dddd"),
    ] {
        let level = |level: u32| json!({"skills": {"en": level}});
        let mut rig = Rig::queue(
            json!({"strategy": strategy, "skills": {"en": 1}}),
            json!({"a": level(1), "b": level(2), "d": level(9)}),
        );
        rig.after(1).call("a").answer("a").bye("a").call("a").answer("a").bye("a");
        assert_eq!(answering_agents(&mut rig, 4), expected, "{strategy}");
    }
}

#[test]
fn call_counts_restart_at_local_midnight() {
    let mut rig = Rig::talking(json!({}));
    rig.bye("a").set_time("2026-09-28T23:59");
    assert_eq!(rig.after(59).acd.agent("a").unwrap().calls_today, 1);
    assert_eq!(rig.after(1).acd.agent("a").unwrap().calls_today, 0);
}

#[test]
fn the_second_tier_rings_only_if_the_first_is_busy_and_has_its_own_rotation() {
    let agents = json!({"a": {}, "b": {"queues": {"q": 2}}, "d": {"queues": {"q": 2}}});
    let mut rig = Rig::queue(json!({"strategy": "round_robin"}), agents);
    assert_eq!(answering_agents(&mut rig, 2), "aa");
    for expected in ["b", "d", "b"] {
        assert_eq!(answering_agents(rig.call("q").after(1).answer("a"), 1), expected);
        rig.bye("a");
    }
}

#[test]
fn a_phone_is_not_rung_immediately_after_its_last_call() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    rig.call("q").call("q").answer("a").bye("c0").rings("").after(1).rings("a:1");
}

#[test]
fn the_queue_with_the_higher_priority_is_served_first() {
    let mut rig = Rig::queue(json!({"priority": 6}), json!({"a": {"queues": {"q": 1, "r": 1}}}));
    rig.op("a", "pause").call("r").after(9).call("q").op("a", "ready").rings("a:1");
}

#[test]
fn skills_are_required_until_any_skill_after_s() {
    let mut rig = Rig::queue(
        json!({"skills": {"en": 5}, "any_skill_after_s": 10}),
        json!({"a": {"skills": {"en": 4}}, "b": {"skills": {"en": 5}}}),
    );
    rig.call("q").call("q").after(9).rings("b:0").after(1).rings("a:1 b:0");
}

#[test]
fn the_last_agent_outranks_tiers_and_skills_only_when_free() {
    let mut rig = Rig::queue(
        json!({"skills": {"en": 5}, "same_agent_days": 7}),
        json!({"a": {"skills": {"en": 5}}, "b": {"queues": {"q": 2}}, "s": {"queues": {}}}),
    );
    rig.last_agent = Some("b");
    rig.call("q").call("q").rings("a:1 b:0");
    rig.last_agent = Some("s");
    rig.call("q").rings("a:1 b:0");
}

#[test]
fn an_agent_who_misses_calls_is_paused() {
    let mut rig = Rig::offered(json!({}));
    rig.after(19).rings("a:0").after(1).rings("b:0");
    rig.received("a", "initiated/2 failed/2:time-out pause:missed");
    rig.reject("b", 603).received("b", "initiated/2 failed/2:failed pause:missed");
    let mut rig = Rig::queue(json!({"ring_s": 5, "pause_after_missed": 2}), json!({"a": {}}));
    rig.call("q").after(5).has_activity("a", Activity::Ready);
    rig.after(5).rings("a:0").op("a", "hangup").has_activity("a", Activity::Paused);
}

#[test]
fn a_visit_counts_the_wait_from_the_welcome_to_the_bridge() {
    let mut rig = Rig::offered(json!({
        "welcome": voice_prompt("hello"), "music": "jazz", "agent_hears": voice_prompt("sales"),
        "application": "library", "service_level": {"percent": 90, "within_s": 15},
    }));
    rig.hears("c0=hello").rings("").after(3).answer("a").hears("c0=jazz, a=sales");
    rig.after(1).hears("c0=a, a=c0").after(7).op("a", "holdCall").hears("c0=jazz");
    let visit = &rig.after(2).bye("c0").exits(0, &[Exit::Answered]).calls[0].queue_visits[&0];
    assert_eq!((visit.wait_ms, visit.talk_ms, visit.hold_ms), (3_000, 7_000, 2_000));
    assert_eq!((visit.agent.as_deref(), visit.within_s), (Some("a"), 15));
    for output in &rig.calls[0].outputs {
        if let Output::Centre(effect) = output
            && let Effect::LoadPrompt(prompt) = &**effect
        {
            assert_eq!(prompt.library.as_ref().unwrap().as_str(), "library");
        }
    }
}

#[test]
fn unplayable_music_is_replaced_and_not_retried() {
    let mut rig = Rig::offered(json!({"music": "jazz"}));
    for heard in ["c0=RingbackTone", "c0="] {
        let (play, ..) = rig.phones[0].playing.take().unwrap();
        rig.signal("c0", LegInput::PlayFinished { play, end: PlayEnd::Refused }).hears(heard);
    }
}

#[test]
fn announcements_give_the_position_and_the_expected_wait() {
    let repeated =
        json!({"say": voice_prompt("{position} {wait_min}"), "after_s": 5, "every_s": 10});
    let mut rig = Rig::queue(
        json!({"announcements": [repeated, {"say": voice_prompt("once")}]}),
        json!({"a": {}}),
    );
    rig.op("a", "pause").call("q").after(30).hears("c0=once").after(30).hears("c0=RingbackTone");
    rig.after(90).op("a", "ready").answer("a").call("q").call("q");
    rig.after(5).hears("c1=1 3, c2=2 3").bye("c1").after(10).hears("c2=1 3");
}

#[test]
fn a_full_queue_diverts_only_callers_who_would_have_to_wait() {
    for (when_full, heard) in
        [(json!({"queue": "r"}), "c2=overflow"), (Value::Null, "c2=AgentsBusy")]
    {
        let mut rig = Rig::offered(json!({"max_waiting": 1, "when_full": when_full}));
        rig.call("q").rings("a:0 b:1").call("q").hears(heard).exits(2, &[Exit::Full]);
    }
}

#[test]
fn max_wait_s_diverts_unless_an_agent_has_accepted() {
    let mut rig = Rig::offered(json!({"max_wait_s": 3, "when_late": {"queue": "r"}}));
    rig.after(3)
        .hears("c0=overflow")
        .exits(0, &[Exit::TimedOut])
        .has_activity("a", Activity::Ready);
    Rig::offered(json!({"max_wait_s": 3})).after(3).hears("c0=AgentsBusy").after(1).ended(2);
    let mut rig = Rig::offered(json!({"max_wait_s": 1, "agent_hears": voice_prompt("sales")}));
    rig.tick();
    rig.answer("a").after(3).hears("c0=a");
    let mut rig = Rig::queue(json!({"max_wait_s": 3}), json!({"a": {"auto_answer": true}}));
    rig.call("q").answer("a").after(3).exits(0, &[Exit::TimedOut]);
}

#[test]
fn when_nobody_applies_once_the_last_agent_signs_off() {
    let mut rig = Rig::queue(json!({"when_nobody": {"queue": "r"}}), json!({"a": {}}));
    rig.op("a", "pause").call("q").hears("c0=RingbackTone");
    rig.op("a", "logout").after(60).hears("c0=overflow").exits(0, &[Exit::NoAgents]);
}

#[test]
fn a_closed_queue_neither_accepts_nor_dials_calls() {
    for (when_closed, heard) in [(json!({"queue": "r"}), "c0=overflow"), (Value::Null, "c0=Closed")]
    {
        let mut rig = Rig::new(json!({
            "queues": {
                "q": {"schedule": "late", "when_closed": when_closed},
                "r": {"music": "overflow"},
            },
            "schedules": {"late": {"hours": [{"from": "10:01", "to": "18:00"}]}},
            "agents": {"a": {}},
        }));
        rig.call("q").hears(heard).exits(0, &[Exit::Closed]);
        rig.add_outbound_customer().after(59).rings("").after(1).rings("c1:1");
    }
}

#[test]
fn a_call_back_keeps_the_callers_position() {
    let mut rig = Rig::queue(call_back(), json!({"a": {}}));
    rig.op("a", "pause").call("q").press("c0", "1").after(1).call("q").after(4);
    rig.press("c0", "2").hears("c0=offer").press("c0", "1").hears("c0=CallBackPromised");
    rig.after(3).exits(0, &[Exit::CallBack]).ended(2).op("a", "ready").rings("c2:2");
    rig.answer("c2")
        .answer("a")
        .hears("c2=a")
        .bye("c2")
        .received("a", "pause ready up/2 completed/2");
}

#[test]
fn a_call_back_needs_a_number_and_must_be_stored() {
    let mut rig = Rig::offered(call_back());
    rig.is_store_down = true;
    rig.after(6).press("c0", "1").hears("c0=RingbackTone").exits(0, &[]);
    (rig.is_store_down, rig.caller) = (false, Some(""));
    rig.call("q").after(5).press("c1", "1").hears("c1=RingbackTone");
}

#[test]
fn an_outbound_customer_yields_to_callers_until_they_answer() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    rig.op("a", "pause")
        .add_outbound_customer()
        .add_outbound_customer()
        .after(60)
        .call("q")
        .op("a", "ready")
        .rings("a:0");
    rig.bye("c0").rings("c1:1").reject("c1", 486).rings("c2:2");
    rig.call("q").op("a", "pause").answer("c2").after(1).op("a", "ready").rings("a:2");
    assert_eq!(rig.acd.queues(rig.now)[0].longest_wait_ms, 1_000);
}

#[test]
fn recording_starts_at_the_bridge_unless_it_is_off() {
    assert!(!Rig::offered(json!({})).calls[0].is_recording);
    assert!(Rig::talking(json!({})).calls[0].is_recording);
    assert!(!Rig::talking(json!({"record": false})).calls[0].is_recording);
}

#[test]
fn a_new_configuration_keeps_calls_and_closes_deleted_queues() {
    let mut rig = Rig::talking(json!({}));
    rig.op("b", "pause").call("q").call("r");
    rig.configure(json!({"queues": {"q": {}}, "agents": {"a": {}, "s": {}}}));
    rig.has_activity("a", Activity::Talking).rings("s:1").hears("c0=a, c2=Closed");
}
