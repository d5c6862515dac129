use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::sync::Arc;

use yunling_domain::admission::Limits;
use yunling_domain::billing::Tariff;
use yunling_domain::campaign::{CallerIdRules, Caps, ContentTemplate};
use yunling_domain::policy::CallerIdDetails;
use yunling_domain::speech::Pronunciations;
use yunling_domain::{AccountId, ApplicationId, NumberClass, NumberFormat};

use super::{AgentPhones, AllowedAddresses, Billing};
use crate::config::documents::{
    CodecName, IdentityName, ReliableName, Role, SessionTimerDoc, SrtpName, TlsDoc, TrunkTransport,
};
use crate::config::scope::Scope;
use crate::config::settings::Cidr;
use crate::secrets::{PasswordHash, PlainSecret, WebhookSecret};

/// A tenant.
#[derive(Debug)]
pub struct Account {
    /// The AccountSid.
    pub id: AccountId,
    /// The display name; defaults to the sid.
    pub name: String,
    /// The time zone of the account's timestamps.
    pub zone: chrono_tz::Tz,
    /// Whether all requests are refused. Suspending an account also suspends its sub-accounts.
    pub suspended: bool,
    /// The parent, if this is a sub-account.
    pub parent: Option<AccountId>,
    /// Limits on concurrent calls and call rate.
    pub limits: Limits,
    /// The maximum number of calls waiting for a channel.
    pub queue_max_len: u32,
    /// Limits on unsolicited calls to one callee.
    pub callee_caps: Caps,
    /// By name.
    pub caller_id_pools: BTreeMap<String, CallerIdRules>,
    /// The text-to-speech limit, per node.
    pub speech_chars_per_min: u32,
    /// Text-to-speech substitutions.
    pub pronunciations: Pronunciations,
    /// By name.
    pub message_templates: BTreeMap<String, ContentTemplate>,
    /// The agents' PSTN numbers.
    pub agent_phones: AgentPhones,
    /// CDR retention; `None` means for ever.
    pub cdr_keep_days: Option<u32>,
    /// `None` if calls are not charged. A sub-account without its own has its parent's.
    pub billing: Option<Arc<Billing>>,
    /// Whether content needs the operator's approval.
    pub content_review: bool,
    pub applications: HashMap<ApplicationId, Arc<Application>>,
    /// Flows, queues, agents and schedules.
    pub routing: Arc<yunling_domain::centre::Routing>,
    /// The agents' passwords, by agent number.
    pub agent_secrets: HashMap<String, super::AgentSecrets>,
}

impl Account {
    /// Applies the parent's suspension, limits and content review to a sub-account, regardless of
    /// the sub-account's own document.
    pub(super) fn with_parent_limits(self, parent: &Self) -> Self {
        let stricter =
            |own: Option<u32>, inherited: Option<u32>| own.into_iter().chain(inherited).min();
        Self {
            suspended: self.suspended || parent.suspended,
            limits: Limits {
                max_calls: stricter(self.limits.max_calls, parent.limits.max_calls),
                max_cps: stricter(self.limits.max_cps, parent.limits.max_cps),
            },
            queue_max_len: self.queue_max_len.min(parent.queue_max_len),
            speech_chars_per_min: self.speech_chars_per_min.min(parent.speech_chars_per_min),
            callee_caps: self.callee_caps.stricter(parent.callee_caps),
            billing: self.billing.or_else(|| parent.billing.clone()),
            content_review: self.content_review || parent.content_review,
            ..self
        }
    }
}

#[derive(Debug)]
pub struct Application {
    /// The appid.
    pub id: ApplicationId,
    pub account: AccountId,
    /// The display name; defaults to the appid.
    pub name: String,
    /// Receives the result callbacks of notices and captchas.
    pub notice_url: Option<Arc<str>>,
    /// The default URL for click-to-call status callbacks.
    pub status_url: Option<Arc<str>>,
    /// The default URL for click-to-call CDRs.
    pub cdr_url: Option<Arc<str>>,
    /// How long a CDR may wait for its batch. `None` sends each at once.
    pub cdr_batch_s: Option<u32>,
    /// Receives a callback when a recording is available.
    pub recording_url: Option<Arc<str>>,
    /// Recording retention; `None` uses the node's setting.
    pub recording_keep_days: Option<u32>,
    /// The lifetime of a recording link; `None` uses the node's setting.
    pub recording_link_s: Option<u32>,
    /// Origins of the web pages that may dial with browser tokens.
    pub origins: BTreeSet<String>,
    /// Whether failures get their own HTTP status.
    pub semantic_status: bool,
    /// Whether result callbacks carry `answerime` too.
    pub answerime: bool,
    /// The classes of numbers that it may call.
    pub allowed_classes: BTreeSet<NumberClass>,
    /// The account's caller IDs in order, with this application's permission to use each.
    pub caller_ids: Vec<CallerIdDetails>,
    /// The secrets that sign callbacks, newest first: one, or two during rotation. Empty only if a
    /// secret could not be unsealed.
    pub webhook_secrets: Vec<WebhookSecret>,
    /// The media library, by name.
    pub media: BTreeMap<String, MediaRef>,
    /// Routes calls to inbound numbers that have no destination.
    pub inbound_url: Option<Arc<str>>,
    /// Receives agent events.
    pub agent_url: Option<Arc<str>>,
    pub note_url: Option<Arc<str>>,
    pub balance_url: Option<Arc<str>>,
    /// For calls outside queues, and for queues that have none.
    pub dispositions: Vec<String>,
    /// Whether to record contact-centre calls outside queues.
    pub record_agent_calls: bool,
}

/// A file in a media library.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MediaRef {
    /// The key under which the audio is stored.
    pub sha256: Arc<str>,
}

/// A user who can sign in.
#[derive(Debug)]
pub struct User {
    /// Empty for platform operators.
    pub account: AccountId,
    /// The sign-in name.
    pub email: Arc<str>,
    /// The display name.
    pub name: Option<String>,
    pub role: Role,
    /// Whether sign-in is blocked.
    pub disabled: bool,
    /// `None` until the user has chosen a password.
    pub password: Option<PasswordHash>,
}

/// A token or an API key.
#[derive(Debug, Clone)]
pub struct Credential {
    /// The name used in audit rows.
    pub id: Arc<str>,
    pub account: AccountId,
    pub kind: CredentialKind,
    pub allowed_addresses: AllowedAddresses,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CredentialKind {
    /// The account's token, which has full access to the account.
    Token,
    /// An API key, limited to its scopes.
    ApiKey(BTreeSet<Scope>),
}

/// A carrier peer.
#[derive(Debug, Clone)]
pub struct Trunk {
    pub name: Arc<str>,
    pub title: Option<String>,
    /// Host name or address, IPv6 without brackets.
    pub host: String,
    /// `None` uses the host's SRV records.
    pub port: Option<u16>,
    pub transport: TrunkTransport,
    /// Whether calls may use the trunk.
    pub enabled: bool,
    /// Limits on concurrent calls and call rate.
    pub limits: Limits,
    /// The format of called numbers.
    pub number_format: NumberFormat,
    /// The format of the caller ID.
    pub caller_format: NumberFormat,
    /// The local area code. Mobile numbers outside it are dialled with a leading 0.
    pub home_area: Option<String>,
    /// The credentials for digest challenges.
    pub login: Option<TrunkLogin>,
    /// `None` if the node does not register with the trunk.
    pub register: Option<RegisterAs>,
    /// The keep-alive probe interval; `None` disables probing.
    pub probe_s: Option<u32>,
    /// The certificates to trust over TLS; `None` uses the system's trust store.
    pub tls: Option<TlsDoc>,
    /// The SIP domain of requests; `None` uses `host`.
    pub domain: Option<String>,
    /// The From user; `None` uses the caller ID.
    pub from_user: Option<String>,
    /// Whether URIs carry `;user=phone`.
    pub user_phone: bool,
    /// Additional accepted media sources.
    pub media_from: Vec<Cidr>,
    /// Whether media re-latches when its source address changes.
    pub relatch: bool,
    /// Whether a call ends as soon as a carrier announcement is recognised.
    pub hang_up_on_announcement: bool,
    /// Whether a dead node's calls are resumed with a re-INVITE instead of being ended.
    pub rescue_calls: bool,
    /// Whether media is encrypted.
    pub srtp: SrtpName,
    /// The From domain; `None` uses this node's address.
    pub from_domain: Option<String>,
    /// `None` uses the default session timers.
    pub session_timer: Option<SessionTimerDoc>,
    /// Whether provisional responses are acknowledged.
    pub reliable: ReliableName,
    /// The header that carries the caller's number besides From.
    pub identity: IdentityName,
    /// Codecs to offer, best first.
    pub codecs: Vec<CodecName>,
    /// Additional accepted sources of inbound calls.
    pub accept_from: Vec<Cidr>,
    /// What the carrier charges.
    pub cost_tariff: Option<Arc<Tariff>>,
}

impl Trunk {
    /// Whether `other`'s health also applies to this trunk, because both reach the same address as
    /// the same user.
    pub(crate) fn has_same_connection(&self, other: &Self) -> bool {
        let endpoint = |trunk: &Self| (trunk.host.clone(), trunk.port, trunk.transport);
        endpoint(self) == endpoint(other)
            && self.register == other.register
            && self.login == other.login
            && self.probe_s.is_some() == other.probe_s.is_some()
    }
}

/// A trunk's registration settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegisterAs {
    /// The user part of the registered address.
    pub user: String,
    /// The requested registration lifetime.
    pub expires_s: u32,
}

/// A trunk's digest credentials.
#[derive(Clone, PartialEq, Eq)]
pub struct TrunkLogin {
    pub username: String,
    pub password: PlainSecret,
}

impl fmt::Debug for TrunkLogin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TrunkLogin({}, …)", self.username)
    }
}
