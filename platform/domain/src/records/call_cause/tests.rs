use strum::VariantNames as _;

use super::*;

const fn leg(saw_18x: bool, answered: bool, hang_up_reason: Option<HangUpReason>) -> LegDetails {
    LegDetails { saw_18x, answered, hang_up_reason }
}

/// docs/spec/RESOLUTIONS.md, "Why a leg failed", row by row and in its order.
#[test]
fn causes_follow_the_order_of_precedence() {
    use CallCause::{Completed, Failed, NoAnswer, TimeOut};
    let rejected = Termination::rejected;
    let ended = Termination::new;
    let cases = [
        // our own ring timer overrides the network's status
        (
            ended(EndKind::Cancelled),
            leg(true, false, Some(HangUpReason::RingTimeout)),
            TimeOut,
            Fault::Callee,
        ),
        (rejected(486), leg(true, false, Some(HangUpReason::RingTimeout)), TimeOut, Fault::Callee),
        (
            rejected(486).with_q850(18),
            leg(true, false, Some(HangUpReason::RingTimeout)),
            TimeOut,
            Fault::Callee,
        ),
        (
            ended(EndKind::CancelledAfterAnswer),
            leg(true, false, Some(HangUpReason::RingTimeout)),
            TimeOut,
            Fault::Callee,
        ),
        // our own CANCEL
        (
            ended(EndKind::Cancelled),
            leg(true, false, Some(HangUpReason::Requested)),
            Failed,
            Fault::Client,
        ),
        (
            rejected(487).with_q850(19),
            leg(true, false, Some(HangUpReason::Requested)),
            Failed,
            Fault::Client,
        ),
        (
            ended(EndKind::CancelledAfterAnswer),
            leg(true, false, Some(HangUpReason::Requested)),
            Failed,
            Fault::Client,
        ),
        (
            ended(EndKind::Cancelled),
            leg(true, false, Some(HangUpReason::PlatformFault)),
            Failed,
            Fault::Platform,
        ),
        (
            ended(EndKind::NoReply),
            leg(false, false, Some(HangUpReason::NoReply)),
            Failed,
            Fault::Trunk,
        ),
        // Q.850 before the status
        (rejected(486).with_q850(18), leg(false, false, None), NoAnswer, Fault::Callee),
        (rejected(503).with_q850(19), leg(false, false, None), NoAnswer, Fault::Callee),
        (rejected(480).with_q850(17), leg(true, false, None), Failed, Fault::Callee),
        (rejected(480).with_q850(20), leg(true, false, None), Failed, Fault::Callee),
        (rejected(480).with_q850(21), leg(true, false, None), Failed, Fault::Callee),
        (rejected(480).with_q850(16), leg(true, false, None), NoAnswer, Fault::Callee),
        // 480, 408 or 487 without our CANCEL, after an 18x
        (rejected(480), leg(true, false, None), NoAnswer, Fault::Callee),
        (rejected(408), leg(true, false, None), NoAnswer, Fault::Callee),
        (rejected(487), leg(true, false, None), NoAnswer, Fault::Callee),
        (rejected(480), leg(false, false, None), Failed, Fault::Callee),
        (rejected(408), leg(false, false, None), Failed, Fault::Trunk),
        (rejected(487), leg(false, false, None), Failed, Fault::Callee),
        // no reply at all, busy, rejected, anything else
        (ended(EndKind::NoReply), leg(false, false, None), Failed, Fault::Trunk),
        (ended(EndKind::Unreachable), leg(false, false, None), Failed, Fault::Trunk),
        (rejected(486), leg(true, false, None), Failed, Fault::Callee),
        (rejected(603), leg(true, false, None), Failed, Fault::Callee),
        (rejected(404), leg(false, false, None), Failed, Fault::Client),
        (rejected(403), leg(false, false, None), Failed, Fault::Trunk),
        (rejected(503), leg(true, false, None), Failed, Fault::Trunk),
        (ended(EndKind::NoCommonMedia), leg(true, false, None), Failed, Fault::Trunk),
        (ended(EndKind::NoCapacity), leg(false, false, None), Failed, Fault::Platform),
        (ended(EndKind::EngineFault), leg(false, false, None), Failed, Fault::Platform),
        // answered
        (
            ended(EndKind::LocalBye),
            leg(true, true, Some(HangUpReason::Normal)),
            Completed,
            Fault::None,
        ),
        (ended(EndKind::RemoteBye), leg(true, true, None), Completed, Fault::None),
        (
            ended(EndKind::LocalBye),
            leg(true, true, Some(HangUpReason::MaxDuration)),
            Completed,
            Fault::None,
        ),
        (
            ended(EndKind::LocalBye),
            leg(true, true, Some(HangUpReason::PlatformFault)),
            Completed,
            Fault::Platform,
        ),
        (
            ended(EndKind::RemoteBye),
            leg(true, true, Some(HangUpReason::PlatformFault)),
            Completed,
            Fault::None,
        ),
        (ended(EndKind::EngineFault), leg(true, true, None), Completed, Fault::Platform),
        (ended(EndKind::SessionExpired), leg(true, true, None), Completed, Fault::Trunk),
        (ended(EndKind::ConnectionLost), leg(false, false, None), Failed, Fault::Trunk),
    ];
    for (termination, leg, call_cause, fault) in cases {
        let classification = classify(&termination, &leg);
        assert_eq!(classification, Classification { call_cause, fault }, "{termination} {leg:?}");
    }
    // These names are stored.
    insta::assert_snapshot!(EndKind::VARIANTS.join(" "), @"rejected no_reply cancelled cancelled_after_answer local_bye remote_bye no_common_media unreachable connection_lost session_expired refused no_room engine_fault remote_cancel media_failed");
    insta::assert_snapshot!(HangUpReason::VARIANTS.join(" "), @"normal ring_timeout no_reply max_duration requested other_party_left media_lost platform_fault answered_elsewhere announcement blocked out_of_funds");
}

#[test]
fn maps_causes_to_result_callback_reasons() {
    // RESOLUTIONS, result callback: 1 our ring timer or no-answer, 2 all else, none when answered
    for (cause, reason, text) in [
        (CallCause::TimeOut, Some(1), "time-out"),
        (CallCause::NoAnswer, Some(1), "no-answer"),
        (CallCause::Failed, Some(2), "failed"),
        (CallCause::Completed, None, "completed"),
    ] {
        assert_eq!(cause.reason(), reason);
        assert_eq!(cause.as_str(), text);
        assert_eq!(serde_json::to_value(cause).ok(), Some(text.into()));
    }
}

/// RESOLUTIONS, failover: the callee is never rung twice.
#[test]
fn fails_over_only_before_ringing() {
    let before_ringing = leg(false, false, None);
    for code in 300..700 {
        let expected = code == 408 || (500..600).contains(&code);
        assert_eq!(
            may_fail_over(&Termination::rejected(code), &before_ringing),
            expected,
            "{code}"
        );
        for after_ringing in [leg(true, false, None), leg(true, true, None), leg(false, true, None)]
        {
            assert!(!may_fail_over(&Termination::rejected(code), &after_ringing), "{code}");
        }
    }
    let gave_up = leg(false, false, Some(HangUpReason::NoReply));
    for (kind, without_hang_up, after_timeout) in [
        (EndKind::NoReply, true, true),
        (EndKind::Unreachable, true, true),
        (EndKind::Cancelled, false, false),
        (EndKind::CancelledAfterAnswer, false, false),
        (EndKind::LocalBye, false, false),
        (EndKind::RemoteBye, false, false),
        (EndKind::NoCommonMedia, false, false),
        (EndKind::ConnectionLost, false, false),
        (EndKind::SessionExpired, false, false),
        (EndKind::NoCapacity, false, false),
        (EndKind::EngineFault, false, false),
    ] {
        let termination = Termination::new(kind);
        assert_eq!(may_fail_over(&termination, &before_ringing), without_hang_up, "{kind:?}");
        assert_eq!(may_fail_over(&termination, &gave_up), after_timeout, "{kind:?}");
        for reason in
            [HangUpReason::Requested, HangUpReason::RingTimeout, HangUpReason::PlatformFault]
        {
            assert!(!may_fail_over(&termination, &leg(false, false, Some(reason))), "{kind:?}");
        }
    }
}

/// The trunk replied while we were cancelling. Its final status decides, and ringing rules out
/// failover.
#[test]
fn cancelled_leg_fails_over_only_after_confirmation() {
    for code in 300..700 {
        let termination =
            Termination { sip_code: Some(code), ..Termination::new(EndKind::Cancelled) };
        let expected = matches!(code, 408 | 487) || (500..600).contains(&code);
        for (rang, reason, expected) in [
            (false, HangUpReason::NoReply, expected),
            (true, HangUpReason::NoReply, false),
            (false, HangUpReason::Requested, false),
        ] {
            let leg = leg(rang, false, Some(reason));
            assert_eq!(may_fail_over(&termination, &leg), expected, "{code} {leg:?}");
        }
    }
}
