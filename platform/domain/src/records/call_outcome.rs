//! The outcome of a conversation, as the console and localised exports show it.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CallOutcome {
    Answered,
    NoAnswer,
    Busy,
    /// The callee declined the call.
    Declined,
    /// The number does not exist.
    NoSuchNumber,
    /// Any other failure of a dialled call.
    Failed,
    /// The call was never dialled.
    NotDialled,
    /// One party was on the line and was never connected to the other.
    NotConnected,
}

/// The last leg of a conversation whose callee did not answer.
#[derive(Debug, Clone, Copy)]
pub struct LastLeg<'a> {
    /// The leg was answered, is inbound or is an agent's.
    pub had_party_on_line: bool,
    /// The leg reached a trunk or a phone.
    pub was_dialled: bool,
    /// The published cause.
    pub cause: &'a str,
    /// The final SIP status.
    pub sip_code: Option<u16>,
    /// The Q.850 cause.
    pub q850: Option<u8>,
}

impl CallOutcome {
    /// The published causes that mean [`Self::NoAnswer`], whatever the network signalled.
    pub const UNANSWERED_CAUSES: [&str; 2] = ["no-answer", "time-out"];

    /// Outcomes with their SIP statuses and Q.850 causes. The first match applies.
    pub const SIGNALS: [(Self, &[u16], &[u8]); 4] = [
        (Self::Busy, &[486, 600], &[17]),
        (Self::NoSuchNumber, &[404, 410, 484, 604], &[1]),
        (Self::Declined, &[603, 607], &[21]),
        (Self::NoAnswer, &[408, 480, 487], &[18, 19, 20]),
    ];

    /// Classifies a conversation whose callee did not answer.
    pub fn from_unanswered(leg: &LastLeg<'_>) -> Self {
        if leg.had_party_on_line {
            return Self::NotConnected;
        }
        if !leg.was_dialled {
            return Self::NotDialled;
        }
        if Self::UNANSWERED_CAUSES.contains(&leg.cause) {
            return Self::NoAnswer;
        }
        let signalled = Self::SIGNALS.into_iter().find(|(_, statuses, causes)| {
            leg.sip_code.is_some_and(|status| statuses.contains(&status))
                || leg.q850.is_some_and(|cause| causes.contains(&cause))
        });
        signalled.map_or(Self::Failed, |(outcome, ..)| outcome)
    }

    /// Returns the name used in the API.
    pub const fn as_str(self) -> &'static str {
        self.into_str()
    }
}

#[cfg(test)]
mod tests {
    use strum::VariantNames as _;

    use super::*;

    #[test]
    fn the_last_leg_decides() {
        let failed = |sip_code, q850| LastLeg {
            had_party_on_line: false,
            was_dialled: true,
            cause: "failed",
            sip_code,
            q850,
        };
        for (leg, outcome) in [
            (failed(Some(486), None), CallOutcome::Busy),
            (failed(Some(480), Some(17)), CallOutcome::Busy),
            (failed(Some(603), None), CallOutcome::Declined),
            (failed(Some(404), None), CallOutcome::NoSuchNumber),
            (failed(Some(480), None), CallOutcome::NoAnswer),
            (failed(Some(503), Some(34)), CallOutcome::Failed),
            (failed(None, None), CallOutcome::Failed),
            (LastLeg { cause: "time-out", ..failed(None, None) }, CallOutcome::NoAnswer),
            (LastLeg { was_dialled: false, ..failed(None, None) }, CallOutcome::NotDialled),
            (
                LastLeg { had_party_on_line: true, ..failed(Some(486), None) },
                CallOutcome::NotConnected,
            ),
        ] {
            assert_eq!(CallOutcome::from_unanswered(&leg), outcome, "{leg:?}");
        }
        insta::assert_snapshot!(CallOutcome::VARIANTS.join(" "), @"answered no_answer busy declined no_such_number failed not_dialled not_connected");
    }
}
