//! Flow steps, schedules, webhook routing and the hop limit.

use super::*;
use crate::conversation::CallStatus;
use crate::event::EventBody;

/// Adds the steps `yes`, `no`, `holiday` and `echo`, which speak and hang up.
fn rig_with_flow(mut steps: Value) -> Rig {
    for (name, text) in [("yes", "yes"), ("no", "no"), ("holiday", "holiday"), ("echo", "{id}")] {
        steps[name] = json!({"hang_up": {"say": voice_prompt(text)}});
    }
    Rig::new(json!({
        "flows": {"f": {"steps": steps}},
        "queues": {"q": {"max_wait_s": 10, "when_late": {"agent": "b"}}},
        "agents": {"a": {}, "b": {"skills": {"en": 5}}},
        "schedules": {
            "office": {
                "hours": [{"days": ["mon", "thu", "fri"], "from": "09:00", "to": "18:00"}],
                "special_days": [
                    {"from": "2026-10-03", "hours": [{"from": "10:00", "to": "12:00"}]},
                    {"from": "2026-10-01", "to": "2026-10-07"},
                    {"from": "2026-10-10", "hours": [{"from": "09:00", "to": "24:00"}]},
                ],
            },
            "utc": {"zone": "UTC", "hours": [{"from": "09:00", "to": "10:00"}]},
        },
    }))
}

fn call_flow(start: Value) -> Rig {
    let mut rig = rig_with_flow(json!({"start": start, "menu": menu(), "ask": ask()}));
    rig.call("f");
    rig
}

fn menu() -> Value {
    json!({"menu": {
        "say": voice_prompt("menu"), "wrong_key": voice_prompt("wrong"), "keys": {"1": "yes", "9": "start"},
        "otherwise": "no",
    }})
}

fn collect(next: &str) -> Value {
    json!({"collect": {
        "say": voice_prompt("enter"), "keep_as": "id", "min_digits": 2, "max_digits": 4, "wait_s": 3,
        "next": next, "otherwise": "no",
    }})
}

fn ask() -> Value {
    json!({"ask": {"url": "https://crm.test", "next": ["menu", "echo"], "otherwise": "no"}})
}

#[test]
fn play_continues_and_hang_up_ends_after_speaking() {
    let mut rig = call_flow(json!({"play": {"say": voice_prompt("{caller}"), "next": "yes"}}));
    rig.hears("c0=13800100001").after(1).hears("c0=yes").after(1).ended(2);
    call_flow(json!({"hang_up": {}})).ended(2);
}

#[test]
fn a_prompt_item_with_an_unset_variable_is_skipped() {
    call_flow(json!({"hang_up": {"say": [voice_prompt("{id}")[0], voice_prompt("bye")[0]]}}))
        .hears("c0=bye");
}

#[test]
fn menu_takes_a_key_while_speaking_and_repeats_after_silence_or_a_wrong_key() {
    call_flow(menu()).press("c0", "1").hears("c0=yes");
    call_flow(menu()).after(5).hears("c0=").after(1).hears("c0=menu").after(6).hears("c0=no");
    let mut rig = call_flow(menu());
    rig.press("c0", "7").hears("c0=wrong menu");
    rig.press("c0", "7").hears("c0=wrong").after(1).hears("c0=no");
}

#[test]
fn collect_ends_on_the_end_key_the_last_digit_or_silence() {
    call_flow(collect("echo")).press("c0", "12#").hears("c0=12");
    call_flow(collect("echo")).press("c0", "1234").hears("c0=1234");
    call_flow(collect("echo")).press("c0", "123").after(2).hears("c0=").after(1).hears("c0=123");
    call_flow(collect("echo")).press("c0", "1#").hears("c0=enter").press("c0", "2#").hears("c0=no");
    let mut step = collect("echo");
    step["collect"]["end_key"] = json!("*");
    call_flow(step).press("c0", "12*").hears("c0=12");
}

#[test]
fn an_end_key_after_the_last_digit_is_not_a_menu_choice() {
    call_flow(collect("menu")).press("c0", "1234#").hears("c0=menu");
    call_flow(collect("ask")).press("c0", "1234").reply("").press("c0", "#").hears("c0=menu");
}

#[test]
fn type_ahead_passes_through_steps_until_a_wrong_key() {
    for (keys, heard) in [("12#1", "c0=yes"), ("12#71", "c0=wrong menu")] {
        let start = json!({"play": {"say": voice_prompt("hello"), "next": "id"}});
        let mut rig = rig_with_flow(json!({"start": start, "id": collect("menu"), "menu": menu()}));
        rig.call("f").press("c0", keys).hears("c0=hello").after(1).hears(heard);
    }
    call_flow(ask()).press("c0", "1").reply("{}").hears("c0=yes");
}

#[test]
fn hours_follow_the_week_holidays_and_make_up_workdays() {
    for (schedule, time, heard) in [
        ("office", "09-28T08:59", "no"),
        ("office", "09-28T09:00", "yes"),
        ("office", "09-28T18:00", "no"),
        ("office", "09-26T10:00", "no"),
        ("office", "10-01T10:00", "holiday"),
        ("office", "10-07T23:59", "holiday"),
        ("office", "10-03T11:00", "yes"),
        ("office", "10-03T13:00", "no"),
        ("office", "10-08T10:00", "yes"),
        ("office", "10-10T23:59", "yes"),
        ("utc", "09-28T09:30", "no"),
        ("utc", "09-28T17:30", "yes"),
    ] {
        let step =
            json!({"schedule": schedule, "open": "yes", "closed": "no", "holiday": "holiday"});
        let mut rig = rig_with_flow(json!({"start": {"hours": step}}));
        rig.set_time(&format!("2026-{time}")).call("f").hears(&format!("c0={heard}"));
    }
    let step = json!({"hours": {"schedule": "office", "open": "yes", "closed": "no"}});
    rig_with_flow(json!({"start": step})).set_time("2026-10-01T10:00").call("f").hears("c0=no");
}

#[test]
fn choose_takes_the_longest_match() {
    for (cases, heard) in [
        (json!({"1*": "no", "138*": "yes"}), "c0=yes"),
        (json!({"138*": "no", CUSTOMER: "yes"}), "c0=yes"),
        (json!({"138": "yes"}), "c0=no"),
    ] {
        call_flow(json!({"choose": {"by": "caller", "cases": cases, "otherwise": "no"}}))
            .hears(heard);
    }
}

#[test]
fn ask_follows_only_a_listed_step_and_cannot_replace_the_caller() {
    let mut rig = call_flow(ask());
    let (url, step) = (Some("https://crm.test".into()), Some(("f".into(), "start".into())));
    rig.emitted(Effect::CallWebhook { url, step, wait_s: 5 });
    rig.reply(r#"{"next": "echo", "keep": {"id": 7, "caller": "1"}}"#).hears("c0=7");
    assert_eq!(rig.calls[0].machine.variables().unwrap()["caller"], CUSTOMER);
    call_flow(ask()).reply(r#"{"next": "yes"}"#).hears("c0=no");
    call_flow(ask()).reply("<html>").hears("c0=no");
}

#[test]
fn a_queue_step_adds_skills_and_overrides_the_overflow() {
    let mut rig =
        call_flow(json!({"queue": {"queue": "q", "skills": {"en": 5}, "otherwise": "menu"}}));
    rig.rings("b:0").after(10).rings("").hears("c0=menu").press("c0", "1").hears("c0=yes");
    call_flow(json!({"queue": {"queue": "q"}})).rings("a:0").after(10).rings("b:0");
}

#[test]
fn transfer_connects_or_falls_back() {
    let step = || json!({"transfer": {"to": {"number": OUTSIDE}, "ring_s": 5, "otherwise": "no"}});
    call_flow(step()).hears("c0=RingbackTone").answer("outside").hears("c0=outside, outside=c0");
    call_flow(step()).after(4).rings("outside:0").after(1).hears("c0=no");
    let mut rig = call_flow(json!({"transfer": {"to": {"agent": "a"}}}));
    rig.reject("a", 486).hears("c0=BusyTone").after(5).ended(2);
}

#[test]
fn voicemail_records_from_the_tone_to_the_key_the_limit_or_the_hang_up() {
    let ends: [fn(&mut Rig) -> &mut Rig; 3] = [
        |rig| rig.press("c0", "#").hears("c0=yes"),
        |rig| rig.after(5).hears("c0=yes"),
        |rig| rig.bye("c0").ended(1),
    ];
    for end in ends {
        let mut rig = call_flow(
            json!({"voicemail": {"say": voice_prompt("speak"), "max_s": 5, "next": "yes"}}),
        );
        assert!(!rig.hears("c0=speak").after(1).hears("c0=Beep").calls[0].is_recording);
        rig.after(1).emitted(Effect::MarkVoicemail("f".into(), "start".into()));
        assert!(rig.press("c0", "1").calls[0].is_recording);
        assert!(!end(&mut rig).calls[0].is_recording);
    }
}

#[test]
fn a_webhook_routed_call_is_answered_only_with_a_valid_destination() {
    let mut rig = rig_with_flow(json!({"start": {"hang_up": {"say": voice_prompt("{id}")}}}));
    rig.call("").emitted(Effect::CallWebhook { url: None, step: None, wait_s: 5 });
    assert_eq!(rig.phone("c0").status, CallStatus::Initiated);
    rig.reply(r#"{"to": {"flow": "f"}, "keep": {"id": "7"}}"#).hears("c0=7");
    for body in ["{}", "<html>", r#"{"to": {"queue": "missing"}}"#] {
        let mut rig = rig_with_flow(json!({}));
        rig.call("").reply(body).ended(2);
        assert_eq!(rig.calls[0].machine.leg_outcome(Party::FIRST).unwrap().answered_at, None);
    }
}

#[test]
fn a_loop_ends_after_20_hops() {
    let mut rig = call_flow(json!({"transfer": {"to": {"flow": "f"}}}));
    let outputs = &rig.ended(2).calls[0].outputs;
    let is_step = |output: &&Output| matches!(output, Output::Event(_, EventBody::FlowStep { .. }));
    assert_eq!(outputs.iter().filter(is_step).count(), 20);
    assert!(outputs.contains(&Output::Event(None, EventBody::RoutingStopped)));
    let queues =
        json!({"q": {"when_nobody": {"queue": "r"}}, "r": {"when_nobody": {"queue": "q"}}});
    Rig::new(json!({"queues": queues})).call("q").exits(0, &[Exit::NoAgents; 20]).ended(2);
}

#[test]
fn a_key_or_a_wait_resets_the_hop_count() {
    let mut rig = call_flow(json!({"transfer": {"to": {"agent": "missing"}, "otherwise": "menu"}}));
    rig.press("c0", &"9".repeat(25)).hears("c0=menu");
    let step = json!({"transfer": {"to": {"agent": "a"}, "ring_s": 5, "otherwise": "start"}});
    call_flow(step).after(126).rings("a:0");
    call_flow(json!({"queue": {"queue": "q", "otherwise": "start"}}))
        .after(251)
        .hears("c0=RingbackTone");
}
