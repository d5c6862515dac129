pub(crate) mod session_timer;
pub(crate) mod tls;
pub(crate) mod uri;

use std::path::PathBuf;

use yunling_domain::NumberFormat;

use super::schema::document;
use super::secret_source::{SecretField, SecretSource};
use super::{
    FromDomain, Name, Positive, SessionTimerDoc, TlsDoc, TrunkTransport, TrunkUri, Within,
};
use crate::config::settings::Cidr;
use crate::config::yaml::{Parsed, Text};

document! {
    /// A SIP trunk to a carrier. Only `name` and `uri` are required.
    pub struct TrunkDoc {
        /// The name that caller IDs refer to.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The carrier's SIP URI.
        pub uri: Parsed<TrunkUri>,
        /// Maximum concurrent calls. Default: no limit.
        pub max_calls: Option<Positive>,
        /// Maximum new calls per second. Default: no limit.
        pub max_cps: Option<Positive>,
        /// The number format that the carrier expects. Default: national.
        pub number_format: Option<NumberFormat>,
        /// The form of the caller ID, with the values of `number_format`. Default: `e164` if
        /// `number_format` is, otherwise `national`.
        pub caller_format: Option<NumberFormat>,
        /// The trunk's area code, such as `010`. Mobiles from other areas are dialled with a leading 0.
        pub home_area: Option<Parsed<AreaCode>>,
        /// The digest authentication username.
        pub username: Option<Parsed<Text<128>>>,
        /// The digest authentication password, stored encrypted.
        #[serde(skip_serializing)]
        pub password: Option<SecretField>,
        /// A file that holds the password.
        #[serde(skip_serializing)]
        pub password_file: Option<PathBuf>,
        /// The environment variable that holds the password.
        #[serde(skip_serializing)]
        pub password_env: Option<String>,
        /// Whether to register with the carrier. Default: false.
        pub register: Option<bool>,
        /// The requested registration expiry, in seconds. The registrar can override it. Default: 3600.
        pub register_expires_s: Option<Within<60, 86_400>>,
        /// The user part of the registered address. Default: `username`.
        pub register_user: Option<Parsed<RegisterUser>>,
        /// The OPTIONS interval, in seconds; 0 disables it. Default: 30.
        pub probe_s: Option<Within<0, 3_600>>,
        /// Trusted certificates, for `transport=tls` only. Default: the system trust store.
        pub tls: Option<TlsDoc>,
        /// The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is
        /// never resolved: messages go to `uri`.
        pub domain: Option<Parsed<FromDomain>>,
        /// The domain of From and of the identity header. Default: `domain`, otherwise our address.
        pub from_domain: Option<Parsed<FromDomain>>,
        /// The From user, in place of the caller ID. The identity header keeps the caller ID.
        pub from_user: Option<Parsed<RegisterUser>>,
        /// Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false.
        pub user_phone: Option<bool>,
        /// Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk.
        pub media_from: Option<Vec<Parsed<Cidr>>>,
        /// Follows media whose source changes without a re-INVITE, as behind NAT. Default: false.
        pub relatch: Option<bool>,
        /// SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off.
        pub srtp: Option<SrtpName>,
        /// Session timers (RFC 4028). Default: 30 minutes, and the peer chooses the refresher.
        pub session_timer: Option<SessionTimerDoc>,
        /// Whether to use reliable provisional responses (RFC 3262). Default: when the peer requests
        /// them.
        pub reliable: Option<ReliableName>,
        /// The header that carries the caller ID in addition to From. Default: P-Asserted-Identity.
        pub identity: Option<IdentityName>,
        /// Codecs to offer, in order of preference. Default: pcma, pcmu.
        pub codecs: Option<Vec<CodecName>>,
        /// Further addresses or CIDR ranges that may send inbound calls, besides `uri`.
        pub accept_from: Option<Vec<Parsed<Cidr>>>,
        /// Hangs up as soon as a carrier announcement, such as “switched off”, is recognised.
        /// Default: false.
        pub hang_up_on_announcement: Option<bool>,
        /// Keeps calls connected after a node fails, with a re-INVITE. Turn it off for a carrier that
        /// mishandles re-INVITEs. Default: true.
        pub rescue_calls: Option<bool>,
        /// The tariff by which the carrier charges. Accounts never see it. Default: no costs are recorded.
        pub cost_tariff: Option<Parsed<Name>>,
        /// Whether calls can use the trunk. Default: true.
        pub enabled: Option<bool>,
    }
}

impl TrunkDoc {
    pub(super) fn password(&self) -> SecretSource<'_> {
        SecretSource {
            field: "password",
            inline: self.password.as_ref(),
            in_file: self.password_file.as_ref(),
            in_env: self.password_env.as_ref(),
        }
    }

    /// Returns the first inconsistency, as field and message.
    pub(super) fn inconsistency(&self, has_password: bool) -> Option<(&'static str, &'static str)> {
        match (&self.username, has_password, self.register) {
            (None, true, _) => Some(("password", "a password requires a username")),
            (None, _, Some(true)) if self.register_user.is_none() => {
                Some(("register", "registration requires a username or a register_user"))
            }
            _ if self.register != Some(true) && self.register_user.is_some() => {
                Some(("register_user", "requires register: true"))
            }
            _ if self.register != Some(true) && self.register_expires_s.is_some() => {
                Some(("register_expires_s", "requires register: true"))
            }
            _ if self.tls.is_some() && self.uri.transport != TrunkTransport::Tls => {
                Some(("tls", "requires a uri with transport=tls or sips:"))
            }
            _ if let Some(problem) = self.tls.as_ref().and_then(TlsDoc::inconsistency) => {
                Some(("tls", problem))
            }
            _ if self.codecs.as_ref().is_some_and(Vec::is_empty) => {
                Some(("codecs", "expected at least one of pcma and pcmu"))
            }
            _ => None,
        }
    }
}

document! {
    /// A header that carries the caller's number.
    pub enum IdentityName {
        /// From alone.
        None,
        /// `P-Asserted-Identity` (RFC 3325).
        PAssertedIdentity,
        /// `Remote-Party-ID`.
        RemotePartyId,
    }
}

document! {
    /// Whether provisional responses are acknowledged.
    pub enum ReliableName {
        /// Not offered.
        Off,
        /// Offered; the peer may request it.
        Supported,
        /// Required of the peer.
        Required,
    }
}

document! {
    /// Whether media is encrypted.
    pub enum SrtpName {
        /// Plain RTP.
        Off,
        /// Offered, and used if the peer sends a key.
        Optional,
        /// Calls without a key fail.
        Required,
    }
}

/// The user part of a SIP address: letters, digits and `-_.!~*'()&=+$,;?/` (RFC 3261 §25.1).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegisterUser(String);

impl RegisterUser {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Display for RegisterUser {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::str::FromStr for RegisterUser {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let allowed =
            |byte: u8| byte.is_ascii_alphanumeric() || b"-_.!~*'()&=+$,;?/".contains(&byte);
        if !text.is_empty() && text.len() <= 128 && text.bytes().all(allowed) {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!(
                "expected the user part of a SIP address, such as 01080001000, without @ and spaces, found {text:?}"
            ))
        }
    }
}

document! {
    /// A G.711 codec.
    pub enum CodecName {
        /// A-law.
        Pcma,
        /// µ-law.
        Pcmu,
    }
}

/// A mainland area code with its leading 0, such as `010` or `0571`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AreaCode(String);

impl AreaCode {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Display for AreaCode {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::str::FromStr for AreaCode {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_all_digits = text.bytes().all(|byte| byte.is_ascii_digit());
        let is_valid = match text.as_bytes() {
            [b'0', b'1' | b'2', _] => is_all_digits,
            [b'0', b'3'..=b'9', _, _] => is_all_digits,
            _ => false,
        };
        if is_valid {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!("expected an area code such as 010 or 0571, found {text:?}"))
        }
    }
}
