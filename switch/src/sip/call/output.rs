//! What the call machine asks its task to do.

use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{DialogState, Termination, Transport};

use crate::sdp::Agreement;
use crate::sip::fields::ReferTo;
use crate::sip::stack::Target;

/// Where something goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Hop {
    /// There.
    Known(Target),
    /// Back to where a request came from: a response, for which no connection is ever made.
    Back(Target),
    /// To the host of a URI that the peer gave us.
    Uri {
        uri: String,
        /// By this transport unless the URI names another. A peer that was called by TCP and
        /// forgets to say so in its Contact is not fallen upon with datagrams.
        usual: Transport,
        /// To there if the URI leads nowhere: the trunk, which called itself the next hop to
        /// whatever name its own network knows.
        otherwise: Target,
    },
}

/// What is being sent, for the case that it cannot be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Invite,
    Cancel,
    Bye,
    /// A re-INVITE or UPDATE of ours.
    Refresh,
    /// An ACK, a PRACK or a response: the peer asks again if it is lost.
    Reply,
}

/// Bytes on their way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Sending {
    pub bytes: Bytes,
    pub hop: Hop,
    pub purpose: Purpose,
}

/// What the shell carries out.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Output {
    Send(Sending),
    /// The INVITE now goes to another address of the trunk.
    Redirected(Target),
    /// The first 1xx, and it is not an 18x.
    Trying,
    /// An 18x.
    Ringing {
        code: u16,
        early_media: bool,
    },
    /// A branch of the call described its media before the answer: it may be heard.
    Early(Agreement),
    /// A 2xx; audio may flow. It is acknowledged, or its ACK waits ([`Call::acknowledge`]).
    Answered {
        dialog: Box<DialogState>,
        agreement: Agreement,
    },
    /// The peer changed the session.
    Changed(Agreement),
    /// A key by INFO.
    Key(char),
    /// A phone's REFER was accepted.
    Transfer(ReferTo),
    /// A phone redirected the call to this user. [`Output::Ended`] comes next.
    Forwarded(String),
    /// A probe found that the peer has gone. The call stays up until it is hung up.
    Gone {
        probed_at: Instant,
    },
    /// Somebody who is not the trunk asked for its password: to be counted.
    ForeignChallenge(SocketAddr),
    /// Audio ends now, the leg a little later.
    StopMedia,
    /// The leg is over. Once.
    Ended(Termination),
}
