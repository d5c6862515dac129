#![expect(clippy::unwrap_used, reason = "tests")]

use super::*;

const REGISTERS: TrunkHealthConfig = TrunkHealthConfig { registers: true };
const NO_REGISTRATION: TrunkHealthConfig = TrunkHealthConfig { registers: false };

/// (second, the observation or `None` for a tick, expected state, expected reason)
type Step = (i64, Option<TrunkObservation>, TrunkState, Option<&'static str>);

fn at(s: i64) -> Micros {
    Micros(0).plus_ms(s * 1_000)
}

fn registered(expires_s: u32) -> Option<TrunkObservation> {
    Some(TrunkObservation::Registered { expires_s })
}

fn unregistered(sip_code: Option<u16>) -> Option<TrunkObservation> {
    Some(TrunkObservation::NotRegistered { sip_code, text: "because".to_owned() })
}

fn probe_answered() -> Option<TrunkObservation> {
    Some(TrunkObservation::ProbeAnswered { round_trip_ms: 3.0 })
}

fn probe_unanswered(count: u32, sip_code: Option<u16>) -> Option<TrunkObservation> {
    Some(TrunkObservation::ProbeFailed { sip_code, text: "no answer".to_owned(), count })
}

fn run_steps(name: &str, config: TrunkHealthConfig, steps: &[Step]) {
    let mut health = TrunkHealth::new(config, at(0));
    for (index, (s, observation, state, reason)) in steps.iter().enumerate() {
        let before = health.status().state;
        let changed = match observation {
            Some(observation) => health.observe(at(*s), observation.clone()),
            None => health.tick(at(*s)),
        };
        let status = health.status();
        let actual = (status.state, status.reason.as_ref().map(DownReason::name));
        assert_eq!(actual, (*state, *reason), "{name}: step {index} at {s} s");
        assert_eq!(changed, before != *state, "{name}: step {index} reports only state changes");
        if changed {
            assert_eq!(status.since, at(*s), "{name}: step {index} updates `since`");
        }
    }
}

#[test]
fn health_follows_registration() {
    use TrunkState::{Down, Unknown, Up};
    let down_reason = Some("not_registered");
    run_steps(
        "registration accepted, refreshed, rejected, accepted again",
        REGISTERS,
        &[
            (0, None, Unknown, None),
            (1, registered(60), Up, None),
            (50, registered(60), Up, None),
            (100, unregistered(Some(403)), Down, down_reason),
            (130, registered(60), Up, None),
        ],
    );
    run_steps(
        "a trunk with an unresponsive registrar stays up until the registration expires",
        REGISTERS,
        &[
            (0, registered(60), Up, None),
            (50, unregistered(None), Up, None),
            (55, unregistered(Some(503)), Up, None),
            (59, None, Up, None),
            (60, None, Down, down_reason),
        ],
    );
    run_steps(
        "a response does not bring an unregistered trunk up",
        REGISTERS,
        &[
            (0, unregistered(Some(401)), Down, down_reason),
            (1, probe_answered(), Down, down_reason),
            (2, Some(TrunkObservation::CallResponded), Down, down_reason),
            (3, registered(60), Up, None),
        ],
    );
    run_steps(
        "registration is ignored if the trunk does not register",
        NO_REGISTRATION,
        &[(0, unregistered(Some(403)), Unknown, None), (1, probe_answered(), Up, None)],
    );
}

#[test]
fn health_follows_options_probes() {
    use TrunkState::{Down, Unknown, Up};
    let down_reason = Some("options_silent");
    run_steps(
        "a trunk that stops answering OPTIONS is down until it answers again",
        NO_REGISTRATION,
        &[
            (0, probe_answered(), Up, None),
            (30, probe_unanswered(1, None), Up, None),
            (35, probe_unanswered(2, None), Down, down_reason),
            (1_000, probe_unanswered(9, None), Down, down_reason),
            (1_001, probe_answered(), Up, None),
        ],
    );
    run_steps(
        "calls decide the state of a trunk that has never answered OPTIONS",
        NO_REGISTRATION,
        &[
            (0, probe_unanswered(1, None), Unknown, None),
            (5, probe_unanswered(2, None), Down, down_reason),
            (30, probe_unanswered(3, None), Down, down_reason),
            (35, None, Unknown, None),
            (36, probe_unanswered(4, None), Unknown, None),
            (40, Some(TrunkObservation::CallNoResponse), Down, down_reason),
            (70, None, Unknown, None),
            (71, Some(TrunkObservation::CallResponded), Up, None),
            (75, probe_unanswered(12, None), Up, None),
        ],
    );
    run_steps(
        "a trunk that answers OPTIONS with 503 is down until a probe succeeds",
        NO_REGISTRATION,
        &[
            (0, probe_unanswered(1, Some(503)), Unknown, None),
            (5, probe_unanswered(2, Some(503)), Down, down_reason),
            (500, None, Down, down_reason),
            (501, probe_answered(), Up, None),
        ],
    );
    run_steps(
        "a call response overrides unanswered probes until a call gets no response",
        NO_REGISTRATION,
        &[
            (0, probe_answered(), Up, None),
            (30, probe_unanswered(2, None), Down, down_reason),
            (31, Some(TrunkObservation::CallResponded), Up, None),
            (40, probe_unanswered(3, None), Up, None),
            (41, Some(TrunkObservation::CallNoResponse), Down, down_reason),
        ],
    );
    run_steps(
        "registered, with unanswered probes",
        REGISTERS,
        &[
            (0, registered(600), Up, None),
            (1, probe_answered(), Up, None),
            (9, probe_unanswered(2, None), Down, down_reason),
        ],
    );
}

#[test]
fn health_follows_call_results() {
    use TrunkState::{Down, Unknown, Up};
    let (down_reason, no_response) =
        (Some("calls_silent"), || Some(TrunkObservation::CallNoResponse));
    run_steps(
        "down after five calls without a response, then one trial call is allowed",
        NO_REGISTRATION,
        &[
            (0, no_response(), Unknown, None),
            (1, no_response(), Unknown, None),
            (2, no_response(), Unknown, None),
            (3, no_response(), Unknown, None),
            (4, no_response(), Down, down_reason),
            (5, no_response(), Down, down_reason),
            (33, None, Down, down_reason),
            (34, None, Unknown, None),
            (35, no_response(), Down, down_reason),
            (65, None, Unknown, None),
            (66, Some(TrunkObservation::CallResponded), Up, None),
            (67, no_response(), Up, None),
        ],
    );
    let mut health = TrunkHealth::new(NO_REGISTRATION, at(0));
    for _ in 0..NO_RESPONSE_CALLS_THRESHOLD {
        health.observe(at(1), TrunkObservation::CallNoResponse);
    }
    assert!(
        health.observe(at(2), probe_answered().unwrap()),
        "an answered OPTIONS brings the trunk up immediately"
    );
    assert!(
        health.observe(at(3), TrunkObservation::CallNoResponse),
        "one more call without a response marks the trunk down again"
    );
}

#[test]
fn a_refusing_trunk_is_down_until_retry_after() {
    use TrunkState::{Down, Up};
    let down_reason = Some("calls_refused");
    let refused = |retry_after_s| {
        Some(TrunkObservation::CallRefused { retry_after_s, text: "Trunk Is Full".to_owned() })
    };
    run_steps(
        "down for the time the trunk requested, despite responses in the meantime",
        NO_REGISTRATION,
        &[
            (0, refused(60), Down, down_reason),
            (10, probe_answered(), Down, down_reason),
            (11, Some(TrunkObservation::CallResponded), Down, down_reason),
            (12, refused(20), Down, down_reason),
            (59, None, Down, down_reason),
            (60, None, Up, None),
            (61, refused(0), Up, None),
        ],
    );
    run_steps(
        "the requested downtime is capped at five minutes",
        NO_REGISTRATION,
        &[
            (0, refused(86_400), Down, down_reason),
            (299, None, Down, down_reason),
            (300, None, Up, None),
        ],
    );
}

#[test]
fn status_reports_the_end_of_the_down_period_if_known() {
    let calls = std::iter::repeat_n(TrunkObservation::CallNoResponse, 5).collect::<Vec<_>>();
    let refused = TrunkObservation::CallRefused { retry_after_s: 9, text: String::new() };
    let rows = [
        (calls, Some(at(30))),
        (vec![probe_unanswered(2, None).unwrap()], Some(at(30))),
        (vec![probe_answered().unwrap(), probe_unanswered(2, None).unwrap()], None),
        (vec![refused], Some(at(9))),
        (vec![probe_answered().unwrap()], None),
    ];
    for (observations, until) in rows {
        let mut health = TrunkHealth::new(NO_REGISTRATION, at(0));
        for observation in observations.clone() {
            health.observe(at(0), observation);
        }
        assert_eq!(health.status().until, until, "{observations:?}");
    }
}

#[test]
fn a_registering_trunk_takes_no_calls_until_registered() {
    let mut health = TrunkHealth::new(REGISTERS, at(0));
    assert!(!health.accepts_calls());
    assert_eq!(
        health.status().state,
        TrunkState::Unknown,
        "an unregistered trunk starts as unknown"
    );
    assert_eq!(health.registration().unwrap().state(at(0)), "pending");
    health.observe(at(1), registered(60).unwrap());
    assert!(health.accepts_calls());
    assert_eq!(health.registration().unwrap().state(at(1)), "registered");
    assert_eq!(health.registration().unwrap().expires_at, Some(at(61)));
    health.observe(at(2), unregistered(Some(403)).unwrap());
    assert!(!health.accepts_calls());
    let registration = health.registration().unwrap();
    assert_eq!((registration.state(at(2)), registration.last_code), ("not_registered", Some(403)));
    assert!(TrunkHealth::new(NO_REGISTRATION, at(0)).accepts_calls());
}

#[test]
fn call_endings_map_to_trunk_observations() {
    let observation_for = |termination: Termination| TrunkObservation::from_call_end(&termination);
    for kind in [EndKind::NoReply, EndKind::Unreachable] {
        assert_eq!(
            observation_for(Termination::new(kind)),
            Some(TrunkObservation::CallNoResponse),
            "{kind:?}"
        );
    }
    assert_eq!(observation_for(Termination::rejected(503)), Some(TrunkObservation::CallResponded));
    for kind in [EndKind::Cancelled, EndKind::LocalBye, EndKind::EngineFault] {
        assert_eq!(observation_for(Termination::new(kind)), None, "{kind:?}");
    }
}
