//! The reasons that an agent is paused or cannot be called.

use serde::Deserialize;

use super::acd::{Activity, AgentView, SignIn};
use super::config::or;
use super::{Name, Routing};

/// The most pause reasons that agents are offered.
const MAX_OFFERED_REASONS: usize = 50;

/// A pause reason that the account has defined. Its name is the `pauseCause`.
#[derive(Debug, Clone, Deserialize)]
pub struct PauseReason {
    pub name: Name,
    pub title: String,
    #[serde(default = "or::<50>")]
    pub position: u32,
    /// Whether the pause also stops direct calls, transfers and consultations.
    #[serde(default)]
    pub blocks_calls: bool,
}

impl Routing {
    /// Returns the reasons that agents choose from, in order.
    pub fn offered_pause_reasons(&self) -> Vec<&PauseReason> {
        let mut reasons: Vec<_> = self.pause_reasons.values().collect();
        reasons.sort_by_key(|reason| reason.position);
        reasons.truncate(MAX_OFFERED_REASONS);
        reasons
    }

    pub fn pause_title(&self, cause: &str) -> Option<&str> {
        self.pause_reasons.get(cause).map(|reason| reason.title.as_str())
    }

    pub(super) fn pause_blocks_calls(&self, sign_in: Option<&SignIn>) -> bool {
        let reason = sign_in.and_then(|sign_in| self.pause_reasons.get(sign_in.pause.as_deref()?));
        reason.is_some_and(|reason| reason.blocks_calls)
    }
}

/// Why the target of an operation is unavailable.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unavailable {
    Unknown,
    SignedOut,
    Paused,
    Busy,
    Unreachable,
    /// The agent has no call to supervise.
    NoCall,
}

impl Unavailable {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::SignedOut => "signed_out",
            Self::Paused => "paused",
            Self::Busy => "busy",
            Self::Unreachable => "unreachable",
            Self::NoCall => "no_call",
        }
    }
}

impl AgentView {
    pub fn pause_cause(&self) -> Option<&str> {
        self.sign_in.as_ref()?.pause.as_deref()
    }

    /// Returns why a colleague should not ring this agent now. A registered SIP phone is available
    /// even while its agent is signed out.
    pub fn unavailable(&self) -> Option<Unavailable> {
        match (self.activity, self.phone) {
            (Activity::Ringing | Activity::Talking, _) => Some(Unavailable::Busy),
            (Activity::SignedOff, None) => Some(Unavailable::SignedOut),
            (_, None) => Some(Unavailable::Unreachable),
            _ => self.pause_cause().map(|_| Unavailable::Paused),
        }
    }
}
