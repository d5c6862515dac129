//! How a leg ended, mirroring what the call engine reports. [`crate::records::call_cause`] derives the
//! `callCause`, reason and failover from it.

use std::fmt;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::announcement::AnnouncementClass;

/// How and by whom a leg was ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Termination {
    pub kind: EndKind,
    /// The final SIP status, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sip_code: Option<u16>,
    /// The Q.850 cause from a Reason header (RFC 3326), if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q850: Option<u8>,
    /// The peer's reason text, at most 128 characters.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub announcement: Option<AnnouncementClass>,
}

/// The event that ended a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum EndKind {
    /// The peer sent a final response of 300 to 699 that was not caused by our CANCEL.
    Rejected,
    /// The INVITE got no response.
    NoReply,
    /// We cancelled the leg before it was answered.
    Cancelled,
    /// Our CANCEL crossed a 200, which was acknowledged and ended with BYE.
    CancelledAfterAnswer,
    /// We sent BYE.
    LocalBye,
    /// The peer sent BYE.
    RemoteBye,
    /// The SDP answer had no usable media, so the leg was acknowledged and ended with BYE.
    NoCommonMedia,
    /// Resolving or connecting to the trunk failed.
    Unreachable,
    /// The trunk connection broke after a response but before the answer, so the phone may be
    /// ringing.
    ConnectionLost,
    /// The session timer expired, so the peer is gone.
    SessionExpired,
    /// We refused the call before dialling, because of the outbound policy or a limit.
    Refused,
    /// The platform had no capacity, so no INVITE was sent.
    #[serde(rename = "no_room")]
    #[strum(serialize = "no_room")]
    NoCapacity,
    /// The call engine failed.
    EngineFault,
    /// An inbound caller gave up before the answer.
    RemoteCancel,
    /// A WebPhone picked up, but its audio did not connect.
    MediaFailed,
}

impl EndKind {
    /// Returns the stable name used in event logs and records.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

impl Termination {
    /// Creates a termination without a SIP status or Q.850 cause.
    pub fn new(kind: EndKind) -> Self {
        Self { kind, sip_code: None, q850: None, text: String::new(), announcement: None }
    }

    /// Creates a termination for a SIP rejection.
    pub fn rejected(sip_code: u16) -> Self {
        Self { sip_code: Some(sip_code), ..Self::new(EndKind::Rejected) }
    }

    #[must_use]
    pub fn with_q850(self, cause: u8) -> Self {
        Self { q850: Some(cause), ..self }
    }
}

impl fmt::Display for Termination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind.name())?;
        if let Some(code) = self.sip_code {
            write!(f, ", SIP {code}")?;
        }
        if let Some(cause) = self.q850 {
            write!(f, ", Q.850 {cause}")?;
        }
        if !self.text.is_empty() {
            write!(f, ", {:?}", self.text)?;
        }
        Ok(())
    }
}
