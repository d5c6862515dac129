use std::fmt;

/// The network's fact about how a leg ended. What it means (`callCause`, `reason`, failover) is the
/// platform's to decide.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Termination {
    /// What ended it.
    pub kind: TerminationKind,
    /// The final SIP status, where there was one.
    pub sip_code: Option<u16>,
    /// The Q.850 cause of a Reason header (RFC 3326), where there was one.
    pub q850: Option<u8>,
    /// The peer's own words (reason phrase or Reason text), at most 128 characters.
    pub text: String,
    /// For how long the trunk takes no other call, seconds, as its 503 says (RFC 3261 §21.5.4). Absent
    /// also where another of its servers may take them.
    pub retry_after_s: Option<u32>,
}

/// What ended a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum TerminationKind {
    /// A final answer of 300 to 699 that we did not ask for.
    Rejected,
    /// Not a single reply to the INVITE before the platform gave up, or before timer B.
    NoReply,
    /// We cancelled it before an answer.
    Cancelled,
    /// Our CANCEL crossed a 200: acknowledged and ended with BYE (RFC 3261 §9.1, §15).
    CancelledAfterAnswer,
    /// We sent BYE.
    LocalBye,
    /// The peer sent BYE.
    RemoteBye,
    /// The answer's media cannot be used; acknowledged and ended with BYE.
    NoCommonMedia,
    /// The trunk's address cannot be resolved or its connection not made.
    Unreachable,
    /// The connection to the trunk broke after it had replied to the INVITE and before an answer:
    /// whether a phone rings is not known, so nobody else may be tried.
    ConnectionLost,
    /// A session timer ran out without a refresh, or the peer no longer knew the call when it was
    /// refreshed (RFC 4028 §10).
    SessionExpired,
    /// No media port or no place in the engine's queue was left: no INVITE has left either.
    NoRoom,
    /// A fault of the engine's.
    EngineFault,
    /// The caller of an inbound leg gave up before the answer.
    RemoteCancel,
    /// A WebPhone sent 200, but its ICE and DTLS did not connect. The leg was never `Answered`.
    MediaFailed,
}

impl Termination {
    /// A termination with no status of the network.
    pub fn new(kind: TerminationKind) -> Self {
        Self { kind, sip_code: None, q850: None, text: String::new(), retry_after_s: None }
    }
}

impl fmt::Display for Termination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.kind)?;
        if let Some(code) = self.sip_code {
            write!(f, " {code}")?;
        }
        if let Some(cause) = self.q850 {
            write!(f, " Q.850 {cause}")?;
        }
        if let Some(seconds) = self.retry_after_s {
            write!(f, " Retry-After {seconds}")?;
        }
        if !self.text.is_empty() {
            write!(f, " {:?}", self.text)?;
        }
        Ok(())
    }
}
