//! Which redirects of an INVITE are followed (RFC 3261 §8.1.3.4).

use std::net::SocketAddr;

use super::inviting::Attempts;
use crate::sip::call::{Call, Message};
use crate::sip::fields::uri::user_of;
use crate::sip::fields::{self, NameAddr, UriParts};
use crate::sip::stack::Target;

const MAX_REDIRECTS: u8 = 3;

impl Call {
    /// Returns the user that a phone forwards the call to. The platform routes it, so the host is
    /// ignored.
    pub(super) fn forward_target(&self, response: &Message, status: u16) -> Option<String> {
        let contact = response.contact().filter(|_| self.invite.is_phone && status < 400)?;
        Some(user_of(contact)).filter(|user| !user.is_empty())
    }

    /// Returns the first Contact with the same number at another address of the trunk. Another
    /// number would bypass the outbound policy, and another host could challenge for the trunk's
    /// password.
    pub(super) fn redirect_target(
        &self,
        attempts: &Attempts,
        response: &Message,
        status: u16,
    ) -> Option<Target> {
        if !(300..=302).contains(&status)
            || attempts.has_rung
            || attempts.redirects == MAX_REDIRECTS
            || self.invite.is_phone
        {
            return None;
        }
        let (request_uri, number) = (UriParts::parse(&self.invite.uri)?, user_of(&self.invite.uri));
        let contacts =
            response.headers("Contact").flat_map(fields::list).filter_map(NameAddr::parse);
        contacts.filter(|contact| user_of(contact.uri) == number).find_map(|contact| {
            let uri = UriParts::parse(contact.uri)?;
            let is_same_host = uri.host.eq_ignore_ascii_case(request_uri.host);
            let ip = if is_same_host { self.trunk.address.ip() } else { uri.host.parse().ok()? };
            let address =
                SocketAddr::new(ip, uri.port.unwrap_or(self.trunk.transport.default_port()));
            let is_allowed = self.authorizer.is_server(ip)
                && address != self.trunk.address
                && uri.transport.is_none_or(|transport| transport == self.trunk.transport);
            is_allowed.then_some(Target { address, ..self.trunk })
        })
    }
}
