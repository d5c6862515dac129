//! The results of a campaign's calls and numbers.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::RetryOn;
use crate::{EndKind, Fault};

/// The result of one call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(i16)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CallResult {
    /// Answered, and the callee pressed the confirmation key.
    Confirmed = 0,
    Answered = 1,
    Busy = 2,
    NoAnswer = 3,
    /// The callee rejected the call.
    Declined = 4,
    NoSuchNumber = 5,
    /// The carrier or this platform could not connect the call.
    Failed = 6,
    /// The outbound policy refused the call.
    Refused = 7,
    /// Not dialled for a temporary reason, so the number is requeued.
    #[serde(rename = "put_back")]
    #[strum(serialize = "put_back")]
    Requeued = 8,
    /// Answered, then interrupted by a platform fault. Whether the callee confirmed is unknown.
    #[serde(rename = "broken_off")]
    #[strum(serialize = "broken_off")]
    Interrupted = 9,
    /// The platform failed during the call. Whether the callee answered is unknown.
    #[serde(rename = "lost")]
    #[strum(serialize = "lost")]
    OutcomeUnknown = 10,
}

/// The final state of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallDetails<'a> {
    pub answered: bool,
    /// The callee pressed the confirmation key.
    pub confirmed: bool,
    /// The result callback's reason.
    pub reason: Option<u8>,
    /// The carrier's last SIP status.
    pub sip_code: Option<u16>,
    /// ITU-T Q.850 cause.
    pub q850: Option<u8>,
    pub fault: Fault,
    /// How the last leg ended, if known.
    pub end: Option<EndKind>,
    pub dialled: bool,
    /// The rule that decided the result.
    pub rule: Option<&'a str>,
}

/// Rules that refuse a number permanently. After any other rule, the number is requeued for
/// [`decide`](super::decide).
const PERMANENT_RULES: &[&str] = &[
    "emergency",
    "caller_id_owned",
    "caller_id_for_application",
    "caller_id_default",
    "destination_class",
    "rated",
    "platform_do_not_call",
    "trunk_configured",
    "route_trunks",
    // The number cannot be parsed.
    "number_readable",
    "application_exists",
    "contents_renderable",
    // The row's own values. An unapproved message pauses the campaign instead.
    "content_approved",
    crate::contents::SPEECH_RULE,
];

impl CallResult {
    /// All results, in storage and display order.
    pub const ALL: [Self; 11] = [
        Self::Confirmed,
        Self::Answered,
        Self::Busy,
        Self::NoAnswer,
        Self::Declined,
        Self::NoSuchNumber,
        Self::Failed,
        Self::Refused,
        Self::Requeued,
        Self::Interrupted,
        Self::OutcomeUnknown,
    ];

    pub fn from_details(details: &CallDetails<'_>) -> Self {
        if !details.dialled {
            let is_permanent = details.rule.is_some_and(|rule| PERMANENT_RULES.contains(&rule));
            return if is_permanent { Self::Refused } else { Self::Requeued };
        }
        let is_platform_fault = details.fault == Fault::Platform;
        if details.answered {
            return match (details.confirmed, is_platform_fault) {
                (true, _) => Self::Confirmed,
                (false, true) => Self::Interrupted,
                (false, false) => Self::Answered,
            };
        }
        // The node may have lost the database while the callee was on the call. Only a final
        // failure response, or an INVITE that was never sent, proves that the call was not
        // answered.
        let unanswered = [EndKind::Rejected, EndKind::Cancelled, EndKind::NoCapacity];
        if is_platform_fault && !details.end.is_some_and(|end| unanswered.contains(&end)) {
            return Self::OutcomeUnknown;
        }
        match (details.reason, details.q850, details.sip_code, details.fault) {
            (Some(1), ..) => Self::NoAnswer,
            // Q.850 17: user busy; RFC 3261 §21.4.24, §21.6.1.
            (_, Some(17), ..) | (_, _, Some(486 | 600), _) => Self::Busy,
            (_, _, _, Fault::Client) => Self::NoSuchNumber,
            (_, Some(21), _, Fault::Callee) => Self::Declined,
            // Switched off or out of coverage, which a retry may overcome.
            (_, Some(20), _, Fault::Callee) | (_, _, Some(480 | 487), Fault::Callee) => {
                Self::NoAnswer
            }
            (_, _, Some(603 | 607), Fault::Callee) => Self::Declined,
            _ => Self::Failed,
        }
    }

    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Returns the result used in reports. A platform failure matters only for retries.
    pub const fn counted_as(self) -> Self {
        match self {
            Self::Interrupted => Self::Answered,
            Self::OutcomeUnknown => Self::Failed,
            Self::Confirmed
            | Self::Answered
            | Self::Busy
            | Self::NoAnswer
            | Self::Declined
            | Self::NoSuchNumber
            | Self::Failed
            | Self::Refused
            | Self::Requeued => self,
        }
    }

    pub fn from_stored(stored: i16) -> Option<Self> {
        Self::ALL.into_iter().find(|result| *result as i16 == stored)
    }

    pub const fn was_dialled(self) -> bool {
        !matches!(self, Self::Refused | Self::Requeued)
    }

    pub const fn is_answered(self) -> bool {
        matches!(self, Self::Confirmed | Self::Answered | Self::Interrupted)
    }

    /// Returns the retry condition that this result meets. An unknown outcome is never retried,
    /// because the callee may have answered.
    pub(super) const fn retried_on(self, has_confirmation_key: bool) -> Option<RetryOn> {
        match self {
            Self::Busy => Some(RetryOn::Busy),
            Self::NoAnswer => Some(RetryOn::NoAnswer),
            Self::Failed => Some(RetryOn::Failed),
            Self::Answered if has_confirmation_key => Some(RetryOn::Unconfirmed),
            Self::Confirmed
            | Self::Answered
            | Self::Declined
            | Self::NoSuchNumber
            | Self::Refused
            | Self::Requeued
            | Self::Interrupted
            | Self::OutcomeUnknown => None,
        }
    }
}

/// The final result for a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(i16)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum NumberResult {
    /// Answered, and the callee pressed the confirmation key.
    Confirmed = 0,
    Answered = 1,
    /// The callee was busy on the last call.
    Busy = 2,
    /// The last call was not answered.
    NoAnswer = 3,
    /// The callee rejected the last call.
    Declined = 4,
    NoSuchNumber = 5,
    /// The last call could not be connected.
    Failed = 6,
    /// A rule refused the call.
    Refused = 7,
    /// The campaign was cancelled first.
    Cancelled = 8,
}

impl NumberResult {
    /// All results, in storage and display order.
    pub const ALL: [Self; 9] = [
        Self::Confirmed,
        Self::Answered,
        Self::Busy,
        Self::NoAnswer,
        Self::Declined,
        Self::NoSuchNumber,
        Self::Failed,
        Self::Refused,
        Self::Cancelled,
    ];

    /// Maps the last call's result. Returns `None` if the number was requeued.
    pub const fn from_last_call(result: CallResult) -> Option<Self> {
        match result {
            CallResult::Confirmed => Some(Self::Confirmed),
            CallResult::Answered | CallResult::Interrupted => Some(Self::Answered),
            CallResult::Busy => Some(Self::Busy),
            CallResult::NoAnswer => Some(Self::NoAnswer),
            CallResult::Declined => Some(Self::Declined),
            CallResult::NoSuchNumber => Some(Self::NoSuchNumber),
            CallResult::Failed | CallResult::OutcomeUnknown => Some(Self::Failed),
            CallResult::Refused => Some(Self::Refused),
            CallResult::Requeued => None,
        }
    }

    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub fn from_stored(stored: i16) -> Option<Self> {
        Self::ALL.into_iter().find(|result| *result as i16 == stored)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy;

    #[test]
    fn classifies_calls_by_network_cause() {
        let failed = CallDetails {
            answered: false,
            confirmed: false,
            reason: Some(2),
            sip_code: Some(503),
            q850: None,
            fault: Fault::Trunk,
            end: Some(EndKind::Rejected),
            dialled: true,
            rule: Some("passed"),
        };
        let platform_fault =
            |end| CallDetails { fault: Fault::Platform, sip_code: None, end, ..failed };
        let callee =
            |code, q850| CallDetails { sip_code: Some(code), q850, fault: Fault::Callee, ..failed };
        let not_dialled = CallDetails { dialled: false, sip_code: None, ..failed };
        let cases = [
            (CallDetails { answered: true, reason: None, ..failed }, CallResult::Answered),
            (
                CallDetails { answered: true, confirmed: true, reason: None, ..failed },
                CallResult::Confirmed,
            ),
            (CallDetails { reason: Some(1), ..failed }, CallResult::NoAnswer),
            (CallDetails { sip_code: Some(486), fault: Fault::Callee, ..failed }, CallResult::Busy),
            (CallDetails { q850: Some(17), fault: Fault::Callee, ..failed }, CallResult::Busy),
            (
                CallDetails { sip_code: Some(603), fault: Fault::Callee, ..failed },
                CallResult::Declined,
            ),
            (
                CallDetails { sip_code: Some(404), fault: Fault::Client, ..failed },
                CallResult::NoSuchNumber,
            ),
            (callee(480, None), CallResult::NoAnswer),
            (callee(500, Some(20)), CallResult::NoAnswer),
            (callee(480, Some(21)), CallResult::Declined),
            (failed, CallResult::Failed),
            // A 503 after an announcement.
            (callee(503, None), CallResult::Failed),
            (platform_fault(Some(EndKind::Rejected)), CallResult::Failed),
            (platform_fault(Some(EndKind::Cancelled)), CallResult::Failed),
            (platform_fault(Some(EndKind::NoCapacity)), CallResult::Failed),
            (platform_fault(Some(EndKind::CancelledAfterAnswer)), CallResult::OutcomeUnknown),
            (platform_fault(Some(EndKind::NoReply)), CallResult::OutcomeUnknown),
            (platform_fault(None), CallResult::OutcomeUnknown),
            (CallDetails { answered: true, ..platform_fault(None) }, CallResult::Interrupted),
            (
                CallDetails { answered: true, confirmed: true, ..platform_fault(None) },
                CallResult::Confirmed,
            ),
            (CallDetails { rule: Some("destination_class"), ..not_dialled }, CallResult::Refused),
            (CallDetails { rule: Some("queue_max_wait"), ..not_dialled }, CallResult::Requeued),
            (CallDetails { rule: Some("campaign_paused"), ..not_dialled }, CallResult::Requeued),
            (CallDetails { rule: Some("trunks_down"), ..not_dialled }, CallResult::Requeued),
        ];
        for (details, expected) in cases {
            assert_eq!(CallResult::from_details(&details), expected, "{details:?}");
        }
    }

    #[test]
    fn every_policy_rule_is_classified() {
        for &rule in policy::Rule::ALL {
            // The campaign's own rules check the do-not-call list, caps and limits again, and it
            // waits for funds.
            let is_temporary = matches!(
                rule,
                policy::Rule::TrunksDown
                    | policy::Rule::Passed
                    | policy::Rule::DoNotCall
                    | policy::Rule::CalleeCap
                    | policy::Rule::NumberLimit
                    | policy::Rule::Funds
                    | policy::Rule::DailySpend
                    | policy::Rule::MonthlySpend
            );
            assert_eq!(PERMANENT_RULES.contains(&rule.name()), !is_temporary, "{rule:?}");
        }
    }

    #[test]
    fn results_are_stored_by_number() {
        for result in CallResult::ALL {
            assert_eq!(CallResult::from_stored(result as i16), Some(result));
        }
        for result in NumberResult::ALL {
            assert_eq!(NumberResult::from_stored(result as i16), Some(result));
        }
        assert_eq!(CallResult::from_stored(11), None);
        insta::assert_snapshot!(CallResult::ALL.map(CallResult::name).join(" "), @"confirmed answered busy no_answer declined no_such_number failed refused put_back broken_off lost");
        insta::assert_snapshot!(NumberResult::ALL.map(NumberResult::name).join(" "), @"confirmed answered busy no_answer declined no_such_number failed refused cancelled");
    }
}
