use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr};

use super::Fields;
use crate::secrets::PlainSecret;

/// The kind of a resource. Kinds are applied in declaration order, so referenced kinds come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(Display, EnumString, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ResourceKind {
    /// A price list, owned by the platform.
    Tariff,
    /// A carrier peer, owned by the platform.
    Trunk,
    /// A platform-wide mapping from a number prefix to trunks. Its key is the prefix.
    Route,
    /// A tenant.
    Account,
    /// A console user of a tenant.
    User,
    /// An application of a tenant.
    Application,
    /// A tenant's caller ID.
    CallerId,
    /// A group of caller IDs with a selection rule.
    CallerIdPool,
    /// A text-to-speech substitution. Its key is the word.
    Pronunciation,
    MessageTemplate,
    /// Business hours.
    Schedule,
    /// A skill's display name.
    Skill,
    PauseReason,
    /// A contact centre queue.
    Queue,
    /// A contact centre agent.
    Agent,
    /// An IVR flow.
    Flow,
    /// A tenant's inbound number (DID).
    InboundNumber,
    /// A file in an application's media library. Its key is `appid/name`.
    Media,
}

impl ResourceKind {
    /// Returns the name used in the database and in plans.
    pub const fn as_str(self) -> &'static str {
        self.into_str()
    }

    /// Returns the name of this kind's list in a file.
    pub const fn list_name(self) -> &'static str {
        match self {
            Self::Tariff => "tariffs",
            Self::Trunk => "trunks",
            Self::Route => "routes",
            Self::Account => "accounts",
            Self::User => "users",
            Self::Application => "applications",
            Self::CallerId => "caller_ids",
            Self::CallerIdPool => "caller_id_pools",
            Self::Pronunciation => "pronunciations",
            Self::MessageTemplate => "message_templates",
            Self::Schedule => "schedules",
            Self::Skill => "skills",
            Self::PauseReason => "pause_reasons",
            Self::Queue => "queues",
            Self::Agent => "agents",
            Self::Flow => "flows",
            Self::InboundNumber => "inbound_numbers",
            Self::Media => "media",
        }
    }

    /// Whether resources of this kind belong to no account.
    pub(crate) const fn is_platform_wide(self) -> bool {
        matches!(self, Self::Tariff | Self::Trunk | Self::Route)
    }

    /// Parses the kind of a stored row.
    pub fn from_stored(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

/// Identifies one of a resource's secrets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SecretName {
    /// A trunk's, a user's or an agent's password.
    Password,
    /// The registration password of an agent's SIP phone.
    SipPassword,
    /// An account's token.
    Token,
    /// The secret that signs an application's callbacks.
    WebhookSecret,
}

impl SecretName {
    /// Returns the field name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Password => "password",
            Self::SipPassword => "sip_password",
            Self::Token => "token",
            Self::WebhookSecret => "webhook_secret",
        }
    }
}

/// A resource's source location, for messages.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Origin {
    pub file: String,
    /// 1-based; `None` if the document was not parsed from text.
    pub line: Option<usize>,
    /// 1-based.
    pub column: Option<usize>,
    /// For example, `accounts[0].caller_ids[0]`.
    pub path: String,
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.file)?;
        if let (Some(line), Some(column)) = (self.line, self.column) {
            write!(f, ":{line}:{column}")?;
        }
        write!(f, " {}", self.path)
    }
}

/// One validated resource from a document, without its children.
#[derive(Debug, Clone)]
pub struct Resource {
    pub kind: ResourceKind,
    /// The owning account; empty for platform resources.
    pub account: String,
    /// Unique among the account's resources of this kind.
    pub key: String,
    /// The fields that were set, without secrets.
    pub doc: Fields,
    /// The secrets supplied by the document.
    pub secrets: Vec<(SecretName, PlainSecret)>,
    /// The secrets given in redacted form, whose stored values are retained.
    pub unchanged_secrets: Vec<SecretName>,
    /// The bytes of a media file.
    pub blob: Option<Arc<[u8]>>,
    pub origin: Origin,
}

/// A resource's identity: kind, account, key.
pub(super) type ResourceId = (ResourceKind, String, String);

impl Resource {
    pub fn id(&self) -> ResourceId {
        (self.kind, self.account.clone(), self.key.clone())
    }
}
