//! Session descriptions (RFC 8866) and their negotiation (RFC 3264). Pure.

mod negotiate;
mod parse;
mod sdes;
mod session;
mod stored;
mod webrtc;

pub(crate) use negotiate::{NegotiatedMedia, SdpError, accept_answer, answer_offer};
pub(crate) use sdes::{MasterKey, SrtpKeys, Suite};
pub(crate) use session::{Session, TELEPHONE_EVENT};
pub(crate) use webrtc::{LocalWebRtc, RemoteWebRtc, WebRtcKeys};

/// The direction of audio, from the viewpoint of the side that wrote the attribute (RFC 8866 §6.7).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    SendReceive,
    SendOnly,
    ReceiveOnly,
    Inactive,
}

impl Direction {
    const ALL: [Self; 4] = [Self::SendReceive, Self::SendOnly, Self::ReceiveOnly, Self::Inactive];

    const fn name(self) -> &'static str {
        match self {
            Self::SendReceive => "sendrecv",
            Self::SendOnly => "sendonly",
            Self::ReceiveOnly => "recvonly",
            Self::Inactive => "inactive",
        }
    }

    const fn new(send: bool, receive: bool) -> Self {
        match (send, receive) {
            (true, true) => Self::SendReceive,
            (true, false) => Self::SendOnly,
            (false, true) => Self::ReceiveOnly,
            (false, false) => Self::Inactive,
        }
    }

    const fn sends(self) -> bool {
        matches!(self, Self::SendReceive | Self::SendOnly)
    }

    const fn receives(self) -> bool {
        matches!(self, Self::SendReceive | Self::ReceiveOnly)
    }
}
