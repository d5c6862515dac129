//! Refer-To (RFC 3515 §2.1) and its Replaces (RFC 3891).

use super::uri::{unescape, user_of};
use super::{NameAddr, param};

/// The destination of a transfer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReferTo {
    pub user: String,
    /// The Call-ID and our tag of the dialog to replace.
    pub replaces: Option<(String, String)>,
}

impl ReferTo {
    /// Returns `None` if it names neither a user nor a complete dialog.
    pub(crate) fn parse(value: &str) -> Option<Self> {
        let uri = NameAddr::parse(value)?.uri;
        let (uri, headers) = uri.split_once('?').unwrap_or((uri, ""));
        let mut headers = headers.split('&').filter_map(|header| header.split_once('='));
        let replaces = match headers.find(|(name, _)| name.eq_ignore_ascii_case("Replaces")) {
            Some((_, value)) => {
                let value = unescape(value);
                let (call_id, params) = value.split_once(';')?;
                Some((call_id.trim().to_owned(), param(params, "to-tag")?.to_owned()))
            }
            None => None,
        };
        let user = user_of(uri);
        (!user.is_empty() || replaces.is_some()).then_some(Self { user, replaces })
    }
}
