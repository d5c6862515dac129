//! The reasons for failed calls, and the destination of an agent's unanswered direct calls.

use super::*;
use crate::announcement::AnnouncementClass;
use crate::centre::fail_reason::FailReason;
use crate::policy::Rule;

type Step = fn(&mut Rig) -> &mut Rig;

fn reason(rig: &Rig, agent: &str) -> Option<FailReason> {
    rig.last_events[agent].1.fail_reason
}

fn sign_out(rig: &mut Rig) -> &mut Rig {
    rig.op("b", "logout").acd.set_sip_registered("b", false);
    rig
}

/// The ways in which `b` fails to take a call: what happens before it, and once it is placed.
const FAILURES: [(Step, Step, FailReason); 7] = [
    (|rig| rig, |rig| rig.signal("b", rig::RINGING).after(20), FailReason::NoAnswer),
    (|rig| rig, |rig| rig.reject("b", 486), FailReason::Busy),
    (|rig| rig, |rig| rig.signal("b", rig::RINGING).reject("b", 486), FailReason::Declined),
    (|rig| rig, |rig| rig.op("b", "hangup"), FailReason::Declined),
    (|rig| rig, |rig| rig.reject("b", 503), FailReason::Unreachable),
    (|rig| rig.keypad("b", CUSTOMER).answer("c0"), |rig| rig, FailReason::Busy),
    (sign_out, |rig| rig, FailReason::SignedOut),
];

#[test]
fn calls_consultations_and_transfers_to_a_number_report_why_they_failed() {
    let refused =
        |text: &str| Termination { text: text.into(), ..Termination::new(EndKind::Refused) };
    for (termination, expected) in [
        (Termination::rejected(486), FailReason::Busy),
        (Termination::rejected(404), FailReason::Unallocated),
        (Termination::rejected(603), FailReason::Declined),
        (Termination::rejected(480), FailReason::Unreachable),
        (Termination::rejected(503), FailReason::NoRoute),
        (Termination { q850: Some(1), ..Termination::rejected(480) }, FailReason::Unallocated),
        (Termination { q850: Some(16), ..Termination::rejected(486) }, FailReason::Busy),
        (refused(Rule::TrunksDown.name()), FailReason::NoRoute),
        (refused(Rule::DoNotCall.name()), FailReason::Blocked),
        (refused("account.max_channels"), FailReason::NoChannel),
    ] {
        let (mut rig, end) = (Rig::talking(json!({})), LegInput::Ended(termination));
        for op in ["consult", "transfer"] {
            rig.op("a", &format!("{op} number={OUTSIDE}")).signal("outside", end.clone());
            assert_eq!(reason(&rig, "a"), Some(expected), "{op}");
        }
        assert_eq!(
            reason(rig.keypad("b", OUTSIDE).signal("c1", end).after(2), "b"),
            Some(expected)
        );
        assert_eq!(reason(rig.bye("c0"), "a"), None);
    }
}

#[test]
fn an_announcement_outranks_the_status_and_giving_up_is_no_refusal() {
    let mut rig = Rig::talking(json!({}));
    let announcement =
        LegInput::Announcement { class: AnnouncementClass::SwitchedOff, hangs_up: false };
    rig.keypad("b", OUTSIDE)
        .signal("c1", rig::RINGING)
        .signal("c1", announcement)
        .reject("c1", 486);
    assert_eq!(reason(rig.after(2), "b"), Some(FailReason::SwitchedOff));
    assert_eq!(
        reason(rig.keypad("b", OUTSIDE).op("b", "hangup"), "b"),
        Some(FailReason::Cancelled)
    );
    rig.op("a", "transfer agentNo=b").op("a", "transferCancel");
    assert_eq!(reason(&rig, "a"), Some(FailReason::Cancelled));
    rig.op("a", "transfer agentNo=b").op("b", "hangup");
    assert_eq!(reason(&rig, "a"), Some(FailReason::Declined));
}

#[test]
fn a_call_to_a_colleague_reports_why_it_failed() {
    for (before, after, expected) in FAILURES {
        let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {"direct_ring_s": 20}}));
        after(before(&mut rig).keypad("a", "b")).after(2);
        assert_eq!(reason(&rig, "a"), Some(expected));
    }
}

#[test]
fn an_unanswered_direct_call_goes_to_the_agents_destination() {
    for (to, phone) in [
        (json!({"queue": "q"}), "a"),
        (json!({"agent": "a"}), "a"),
        (json!({"flow": "f"}), "a"),
        (json!({"number": OUTSIDE}), "outside"),
    ] {
        for (before, after, _) in FAILURES {
            let mut rig = Rig::new(json!({
                "queues": {"q": {}},
                "flows": {"f": {"steps": {"start": {"queue": {"queue": "q"}}}}},
                "agents": {"a": {}, "b": {"queues": {}, "when_unanswered": to}},
            }));
            after(before(&mut rig).call("b")).answer(phone);
            rig.hears(&format!("c{}={phone}", rig.calls.len() - 1));
        }
    }
}

#[test]
fn destinations_that_lead_back_do_not_loop() {
    let agents =
        json!({"a": {"when_unanswered": {"agent": "b"}}, "b": {"when_unanswered": {"agent": "a"}}});
    let mut rig = Rig::queue(json!({}), agents);
    rig.call("a").after(20).rings("b:0").after(20).rings("").ended(2);
    rig.keypad("a", "b").reject("b", 603).hears("a=AgentsBusy").after(1);
    assert_eq!(reason(&rig, "a"), Some(FailReason::Declined));

    let agents = json!({"a": {"queues": {}, "when_unanswered": {"queue": "q"}}});
    let mut rig = Rig::queue(json!({"when_nobody": {"agent": "a"}}), agents);
    rig.call("a").after(40).hears("c0=AgentsBusy").after(1).ended(2);
}

#[test]
fn queues_transfers_and_a_flows_otherwise_ignore_the_agents_destination() {
    let mut rig = Rig::new(json!({
        "queues": {"q": {}},
        "flows": {"f": {"steps": {
            "start": {"transfer": {"to": {"agent": "a"}, "otherwise": "wait"}},
            "wait": {"queue": {"queue": "q"}},
        }}},
        "agents": {"a": {"when_unanswered": {"number": OUTSIDE}}, "b": {}},
    }));
    rig.call("q").reject("a", 486).rings("b:0").answer("b");
    rig.op("b", "transfer agentNo=a").reject("a", 486).rings("").hears("c0=b");
    rig.call("f").reject("a", 486).rings("");
    assert!(rig.calls[1].is_queued);
}
