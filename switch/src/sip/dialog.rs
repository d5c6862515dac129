//! An early or confirmed dialog (RFC 3261 §12): its state, and the requests that we send within it.

use bytes::Bytes;
use yunling_switch_contract::{DialogState, Transport};

use super::call::Hop;
use super::compose::Composer;
use super::fields::{self, NameAddr, UriParts, param};
use super::ids::CallIds;
use super::invite::{Invite, LocalEndpoint};
use super::stack::{Message, Method, Target};

/// The amount added to a restored dialog's CSeq. The stored value dates from the answer, and the
/// call may have been refreshed ten thousand times since.
pub(crate) const RESTORED_CSEQ_GAP: u32 = 20_000;
/// The gap grows by one for each of these periods in the stored state's age.
const GAP_PERIOD_MS: i64 = 100;
/// Keeps a wrong clock from exhausting the 31 bits of a CSeq. It is reached after 11 days.
const MAX_GAP: u32 = 10_000_000;

/// Returns how many CSeqs and SDP versions to skip in a stored dialog at a Unix time.
///
/// The gap grows with time, so it also passes the numbers of a process that resumed the same stored
/// state and died before it could store its own.
pub(crate) fn restored_gap(state: &DialogState, now_ms: u64) -> u32 {
    let reported_at_ms = state.session.as_ref().map_or(now_ms, |session| session.reported_at_ms);
    // Negative if our clock is behind that of the node that stored it.
    let age_ms = now_ms.wrapping_sub(reported_at_ms).cast_signed();
    let gap = i64::from(RESTORED_CSEQ_GAP) + age_ms / GAP_PERIOD_MS;
    gap.clamp((RESTORED_CSEQ_GAP / 2).into(), MAX_GAP.into()) as u32
}

/// A dialog created by a 2xx, or by a provisional response with a To tag.
#[derive(Debug, Clone)]
pub(crate) struct Dialog {
    state: DialogState,
    ids: CallIds,
    local: LocalEndpoint,
    trunk: Target,
    /// The trunk's SIP domain, which must not be resolved.
    domain: Option<String>,
}

/// Returns the state of the dialog that accepting a request creates (§12.1.1).
pub(crate) fn state_from_request(
    request: &Message,
    local_tag: String,
    reply_to: Target,
) -> DialogState {
    DialogState {
        call_id: request.call_id().to_owned(),
        local_tag,
        remote_tag: request.from_tag().unwrap_or_default().to_owned(),
        local_uri: request.uri_of("To").unwrap_or_default().to_owned(),
        remote_uri: request.uri_of("From").unwrap_or_default().to_owned(),
        remote_target: request
            .contact()
            .map_or_else(|| format!("sip:{}", reply_to.address), str::to_owned),
        routes: request.headers("Record-Route").flat_map(fields::list).map(str::to_owned).collect(),
        local_cseq: 0,
        origin: None,
        session: None,
    }
}

/// Returns the URI of the first route, or else the remote target.
pub(crate) fn next_hop(state: &DialogState) -> &str {
    let route = state.routes.first().and_then(|route| NameAddr::parse(route));
    route.map_or(state.remote_target.as_str(), |route| route.uri)
}

impl Dialog {
    pub(crate) fn new(
        state: DialogState,
        ids: CallIds,
        local: LocalEndpoint,
        trunk: Target,
    ) -> Self {
        Self { state, ids, local, trunk, domain: None }
    }

    /// Creates the dialog from a response to our INVITE (§12.1.2). Without a Contact, the remote
    /// target is the INVITE's Request-URI. A peer without a To tag is treated as one that predates
    /// tags.
    pub(crate) fn from_response(invite: &Invite, response: &Message, trunk: Target) -> Self {
        let mut routes: Vec<String> =
            response.headers("Record-Route").flat_map(fields::list).map(str::to_owned).collect();
        routes.reverse();
        let state = DialogState {
            call_id: invite.ids.call_id.clone(),
            local_tag: invite.ids.tag.clone(),
            remote_tag: response.to_tag().unwrap_or_default().to_owned(),
            local_uri: invite.from_uri.clone(),
            remote_uri: invite.to_uri.clone(),
            remote_target: response.contact().unwrap_or(&invite.uri).to_owned(),
            routes,
            local_cseq: response.cseq(),
            origin: None,
            session: None,
        };
        Self {
            state,
            ids: invite.ids.clone(),
            local: invite.local.clone(),
            trunk,
            domain: invite.domain.clone(),
        }
    }

    /// Creates the dialog of an inbound call (§12.1.1) or a resumed one.
    pub(crate) fn inbound(mut state: DialogState, invite: &Invite, trunk: Target) -> Self {
        // This state is reported with the answer, when the INVITE has its final response.
        if let Some(origin) = &mut state.origin {
            origin.invite = None;
        }
        Self {
            state,
            ids: invite.ids.clone(),
            local: invite.local.clone(),
            trunk,
            domain: invite.domain.clone(),
        }
    }

    /// Restores a dialog that an earlier process stored, so that this one can end it.
    pub(crate) fn restored(
        state: DialogState,
        ids: CallIds,
        local: LocalEndpoint,
        trunk: Target,
        now_ms: u64,
    ) -> Self {
        let mut dialog = Self::new(state, ids, local, trunk);
        dialog.skip_cseqs(restored_gap(&dialog.state, now_ms));
        dialog
    }

    /// Skips CSeqs that another process may have used.
    pub(crate) fn skip_cseqs(&mut self, count: u32) {
        self.state.local_cseq = self.state.local_cseq.saturating_add(count);
    }

    /// Returns the state that a restarted engine needs.
    pub(crate) fn state(&self) -> &DialogState {
        &self.state
    }

    /// Whether a request from the peer belongs to this dialog (§12.2.2).
    pub(crate) fn owns(&self, request: &Message) -> bool {
        request.from_tag().unwrap_or_default() == self.state.remote_tag
            && request.to_tag() == Some(self.state.local_tag.as_str())
    }

    /// Whether a response matches our in-dialog request with this method and the response's CSeq.
    /// The branch cannot be guessed. If the dialog has no remote tag, any To tag matches.
    pub(crate) fn matches_response(&self, response: &Message, method: Method) -> bool {
        let branch = self.branch(method, response.cseq());
        response.branch() == Some(branch.as_str())
            && response.from_tag() == Some(self.state.local_tag.as_str())
            && (self.state.remote_tag.is_empty()
                || response.to_tag() == Some(self.state.remote_tag.as_str()))
    }

    pub(crate) fn remote_tag(&self) -> &str {
        &self.state.remote_tag
    }

    /// Continues the CSeq of the same branch's early dialog.
    pub(crate) fn continue_from(&mut self, early: &Self) {
        self.state.local_cseq = self.state.local_cseq.max(early.state.local_cseq);
    }

    /// Applies the Contact of a target refresh (§12.2).
    pub(crate) fn refresh_target(&mut self, message: &Message) {
        if let Some(contact) = message.contact() {
            contact.clone_into(&mut self.state.remote_target);
        }
    }

    /// Returns the next hop for requests: the first route, or else the remote target. The trunk is
    /// the fallback if that cannot be resolved.
    pub(crate) fn hop(&self) -> Hop {
        let next = UriParts::parse(next_hop(&self.state));
        let is_domain = next
            .as_ref()
            .zip(self.domain.as_deref())
            .is_some_and(|(uri, domain)| uri.host.eq_ignore_ascii_case(domain));
        // A re-INVITE may carry an SRTP key, which must not travel in the clear.
        let leaves_tls = self.local.transport == Transport::Tls
            && next.and_then(|uri| uri.transport).is_some_and(|named| named != Transport::Tls);
        if is_domain || leaves_tls {
            return Hop::Known(self.trunk);
        }
        Hop::Uri {
            uri: next_hop(&self.state).to_owned(),
            default_transport: self.local.transport,
            fallback: self.trunk,
        }
    }

    /// Returns the Request-URI of in-dialog requests.
    pub(crate) fn request_uri(&self) -> &str {
        if self.first_route_is_strict() { next_hop(&self.state) } else { &self.state.remote_target }
    }

    /// Builds the ACK for a 2xx to an INVITE (§13.2.2.4), with the INVITE's credentials.
    pub(crate) fn ack(&self, cseq: u32, authorization: &[(&'static str, String)]) -> Bytes {
        let branch = self.branch(Method::Ack, cseq);
        self.request(Method::Ack, cseq, &branch, authorization).finish()
    }

    /// Builds the ACK for a 3xx–6xx response to a re-INVITE (§17.1.1.3).
    pub(crate) fn failure_ack(&self, cseq: u32) -> Bytes {
        let branch = self.branch(Method::Invite, cseq);
        self.request(Method::Ack, cseq, &branch, &[]).finish()
    }

    /// Builds a BYE with the next CSeq.
    pub(crate) fn bye(
        &mut self,
        authorization: &[(&'static str, String)],
        reason: Option<&str>,
    ) -> Bytes {
        self.next_request(Method::Bye, authorization).optional_header("Reason", reason).finish()
    }

    /// Starts a request with the next CSeq.
    pub(crate) fn next_request(
        &mut self,
        method: Method,
        authorization: &[(&'static str, String)],
    ) -> Composer {
        self.state.local_cseq += 1;
        let cseq = self.state.local_cseq;
        self.request(method, cseq, &self.branch(method, cseq), authorization)
    }

    fn branch(&self, method: Method, cseq: u32) -> String {
        self.ids.branch_in_dialog(method.as_str(), cseq, &self.state.remote_tag)
    }

    fn request(
        &self,
        method: Method,
        cseq: u32,
        branch: &str,
        authorization: &[(&'static str, String)],
    ) -> Composer {
        let state = &self.state;
        let mut request = Composer::request(method, self.request_uri())
            .header("Via", self.local.via(branch))
            .header("Max-Forwards", 70);
        if self.first_route_is_strict() {
            // §12.2.1.1: a strict router expects its own URI in the request line and the remote
            // target as the last Route.
            request = request
                .routes(&state.routes[1..])
                .header("Route", format_args!("<{}>", state.remote_target));
        } else {
            request = request.routes(&state.routes);
        }
        request =
            request.header("From", format_args!("<{}>;tag={}", state.local_uri, state.local_tag));
        request = if state.remote_tag.is_empty() {
            request.header("To", format_args!("<{}>", state.remote_uri))
        } else {
            request.header("To", format_args!("<{}>;tag={}", state.remote_uri, state.remote_tag))
        };
        request = request
            .header("Call-ID", &state.call_id)
            .header("CSeq", format_args!("{cseq} {}", method.as_str()))
            .header("User-Agent", &self.local.user_agent);
        for (name, value) in authorization {
            request = request.header(name, value);
        }
        request
    }

    fn first_route_is_strict(&self) -> bool {
        let first = self.state.routes.first().and_then(|route| NameAddr::parse(route));
        first.is_some_and(|route| {
            let params = route.uri.find(';').map_or("", |at| &route.uri[at..]);
            param(params, "lr").is_none()
        })
    }
}
