use std::fmt;

/// How a leg ended at the network level. The platform interprets it (`callCause`, `reason`,
/// failover).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Termination {
    pub kind: TerminationKind,
    /// The final SIP status, if any.
    pub sip_code: Option<u16>,
    /// The Q.850 cause from a Reason header (RFC 3326), if any.
    pub q850: Option<u8>,
    /// The peer's reason phrase or Reason text, at most 128 characters.
    pub text: String,
    /// How long the trunk refuses calls, from its 503 (RFC 3261 §21.5.4). Also `None` if another of
    /// its servers may accept them.
    pub retry_after_s: Option<u32>,
}

/// The cause of a leg's end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum TerminationKind {
    /// A final response from 300 to 699 that our own CANCEL did not cause.
    Rejected,
    /// The INVITE got no response before the platform gave up or timer B fired.
    NoReply,
    /// We cancelled the call before an answer.
    Cancelled,
    /// Our CANCEL crossed a 200, which was acknowledged and ended with BYE (RFC 3261 §9.1, §15).
    CancelledAfterAnswer,
    /// We sent BYE.
    LocalBye,
    /// The peer sent BYE.
    RemoteBye,
    /// The answer's media was unusable. The call was acknowledged and ended with BYE.
    NoCommonMedia,
    /// Resolving or connecting to the trunk's address failed.
    Unreachable,
    /// The connection broke after the trunk responded to the INVITE, but before an answer. A phone
    /// may be ringing, so no other trunk may be tried.
    ConnectionLost,
    /// A session timer expired, or the peer did not recognise the call on a refresh (RFC 4028 §10).
    SessionExpired,
    /// No media port was free, or the engine's queue was full. No INVITE was sent.
    NoCapacity,
    /// An internal engine fault.
    EngineFault,
    /// The caller of an inbound leg gave up before the answer.
    RemoteCancel,
    /// A WebPhone sent 200, but its ICE and DTLS did not connect. The leg was never `Answered`.
    MediaFailed,
}

impl Termination {
    /// Creates a termination without a SIP status or cause.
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
