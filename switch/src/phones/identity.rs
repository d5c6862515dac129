//! Recognises a phone by its address: `1001@<account sid>` or `1001.<account sid>@<any domain>`.

use yunling_switch_contract::PhoneId;

use crate::sip::fields::UriParts;
use crate::sip::fields::uri::{clean_host, user_of};

/// The phone that a request claims to come from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Identity {
    pub phone: PhoneId,
    pub realm: String,
    /// The account is in the domain part, so the URI could also be a caller's number at a carrier's
    /// host.
    pub is_ambiguous: bool,
}

impl Identity {
    pub(crate) fn parse(uri: &str) -> Option<Self> {
        let uri = uri.replacen("sips:", "sip:", 1);
        let (user, host) = (user_of(&uri), UriParts::parse(&uri)?.host);
        let (number, account) = user.split_once('.').unwrap_or((&user, host));
        let is_number =
            (2..=12).contains(&number.len()) && number.bytes().all(|c| c.is_ascii_digit());
        let is_sid = (1..=64).contains(&account.len())
            && account.bytes().all(|c| c.is_ascii_alphanumeric() || b"_-".contains(&c));
        (is_number && is_sid && host.len() <= 255).then(|| Self {
            phone: PhoneId { account: account.into(), user: number.into() },
            realm: clean_host(host),
            is_ambiguous: !user.contains('.'),
        })
    }

    /// Whether a digest username belongs to this phone.
    pub(super) fn matches_username(&self, username: &str) -> bool {
        let PhoneId { account, user } = &self.phone;
        username.split_once(['.', '@']).unwrap_or((username, account)) == (user, account)
    }
}
