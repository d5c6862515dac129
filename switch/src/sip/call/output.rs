//! The outputs of the call state machine.

use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{DialogState, Termination, Transport};

use crate::sdp::NegotiatedMedia;
use crate::sip::fields::ReferTo;
use crate::sip::stack::Target;

/// The destination of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Hop {
    /// A resolved target.
    Known(Target),
    /// The source of a request, for its response. Never opens a connection.
    ReplyTo(Target),
    /// The host of a URI supplied by the peer.
    Uri {
        uri: String,
        /// Used unless the URI names a transport. A peer that was called over TCP and omits that
        /// from its Contact must not get UDP.
        default_transport: Transport,
        /// Used if the URI cannot be resolved. This is the trunk, which can route names that only
        /// its own network knows.
        fallback: Target,
    },
}

/// The kind of an outgoing message, for handling a failure to send it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Invite,
    Cancel,
    Bye,
    /// Our re-INVITE or UPDATE.
    Refresh,
    /// An ACK, a PRACK, a response, a probe or a background request. A failure to send it is
    /// ignored, because a retransmission, ours or the peer's, covers the loss.
    BestEffort,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OutgoingMessage {
    pub bytes: Bytes,
    pub hop: Hop,
    pub purpose: Purpose,
}

/// An action or event for the call's task.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Output {
    Send(OutgoingMessage),
    /// The INVITE now goes to another address of the trunk.
    Redirected(Target),
    /// The first 1xx, if it is not an 18x.
    Trying,
    /// An 18x.
    Ringing {
        code: u16,
        early_media: bool,
    },
    /// A branch sent SDP before the answer, so its early media may be played.
    EarlyMedia(NegotiatedMedia),
    /// The call is answered and audio may flow. The ACK is sent or held ([`Call::acknowledge`]).
    Answered {
        dialog: Box<DialogState>,
        negotiated: NegotiatedMedia,
    },
    /// The peer changed the session.
    MediaChanged(NegotiatedMedia),
    /// A DTMF digit received by INFO.
    Dtmf(char),
    /// A phone's REFER was accepted.
    Transfer(ReferTo),
    /// A phone redirected the call to this user. [`Output::Ended`] comes next.
    Forwarded(String),
    /// A probe found that the peer has gone. The call stays up until it is hung up.
    PeerGone {
        probed_at: Instant,
    },
    /// A host other than the trunk sent a challenge. Reported for metrics.
    ChallengeFromUnknownHost(SocketAddr),
    /// Audio stops now. The leg ends shortly afterwards.
    StopMedia,
    /// The leg has ended. Emitted exactly once.
    Ended(Termination),
}
