//! Checks a new INVITE and reads the caller's identity (RFC 3261 §8.2).

use std::net::SocketAddr;
use std::time::Instant;

use yunling_switch_contract::{
    Codec, Incoming, IncomingId, MAX_FORWARDS, SessionTimer, Source, SrtpMode,
};

use super::transaction::InviteServer;
use crate::sdp::{SdpError, Session, answer_offer};
use crate::sip::call::established::requests::SUPPORTED_OPTIONS;
use crate::sip::call::established::session_timer::{self, SessionTimerParams, TimerDecision};
use crate::sip::fields::uri::user_of;
use crate::sip::fields::{NameAddr, options};
use crate::sip::stack::Message;

/// The status and extra headers of a final response, independent of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Status {
    pub code: u16,
    pub headers: Vec<(&'static str, String)>,
}

impl Status {
    pub(crate) fn new(code: u16) -> Self {
        Self { code, headers: Vec::new() }
    }

    #[must_use]
    pub(crate) fn with_header(mut self, name: &'static str, value: impl ToString) -> Self {
        self.headers.push((name, value.to_string()));
        self
    }

    /// Adds a Warning that names the cause.
    #[must_use]
    pub(crate) fn with_warning(self, cause: impl std::fmt::Display) -> Self {
        self.with_header("Warning", format_args!("399 yunling \"{cause}\""))
    }
}

impl From<SdpError> for Status {
    fn from(error: SdpError) -> Self {
        Self::new(488).with_warning(error)
    }
}

/// Rejects an INVITE that no leg could accept, before the platform sees it.
pub(crate) fn validate_invite(
    invite: &Message,
    timer: SessionTimer,
    srtp: SrtpMode,
    extra_options: &[&str],
) -> Result<(), Status> {
    if invite.header("Max-Forwards").is_some_and(|hops| hops.parse() == Ok(0u32)) {
        return Err(Status::new(483));
    }
    let supported = [&SUPPORTED_OPTIONS, extra_options].concat();
    if let Some(unsupported) = options::unsupported(invite.headers("Require"), &supported) {
        return Err(Status::new(420).with_header("Unsupported", unsupported));
    }
    match invite.sdp() {
        Some(offer) => {
            let unbound = SocketAddr::from(([0; 4], 0));
            let session = Session::new(0, unbound, vec![Codec::Pcma, Codec::Pcmu]);
            answer_offer(offer, &mut session.with_srtp(srtp))?;
        }
        None if invite.body().is_empty() => {}
        None => return Err(Status::new(415).with_header("Accept", "application/sdp")),
    }
    match session_timer::negotiate(SessionTimerParams::from_setting(timer).as_ref(), None, invite) {
        TimerDecision::Accept { .. } => Ok(()),
        TimerDecision::TooSmall(min_s) => Err(Status::new(422).with_header("Min-SE", min_s)),
        TimerDecision::Unsupported => {
            Err(Status::new(420).with_header("Unsupported", options::TIMER))
        }
    }
}

impl InviteServer {
    /// Describes the INVITE for the platform.
    pub(crate) fn to_incoming(&self, id: IncomingId, source: Source, at: Instant) -> Incoming {
        let invite = self.request();
        let user = |header| invite.uri_of(header).map(user_of).filter(|user| !user.is_empty());
        let from_user = user("From").unwrap_or_default();
        let requests_privacy = |value: &str| {
            ["id", "user", "header", "full", "uri"]
                .iter()
                .any(|kind| value.trim().eq_ignore_ascii_case(kind))
        };
        let party = invite.header("Remote-Party-ID").and_then(NameAddr::parse);
        let mut privacy =
            invite.headers("Privacy").chain(party.and_then(|party| party.param("privacy")));
        let is_private = from_user.eq_ignore_ascii_case("anonymous")
            || privacy.any(|value| value.split([';', ',']).any(requests_privacy));
        Incoming {
            id,
            at,
            source,
            request_user: user_of(&invite.request_uri()),
            to_user: user("To").unwrap_or_default(),
            from_user,
            asserted_user: user("P-Asserted-Identity"),
            remote_party_user: user("Remote-Party-ID"),
            is_private,
            max_forwards: invite
                .header("Max-Forwards")
                .and_then(|hops| hops.parse::<u8>().ok())
                .map_or(MAX_FORWARDS, |hops| hops.min(MAX_FORWARDS)),
            dialog: self.dialog(),
        }
    }
}
