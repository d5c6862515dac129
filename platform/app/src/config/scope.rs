//! The scopes that a credential can carry.

use std::fmt;
use std::str::FromStr;

/// A scope as a type.
pub trait ScopeKind {
    const SCOPE: Scope;
}

macro_rules! scopes {
    ($($(#[$doc:meta])* $name:ident $text:literal;)+) => {
        /// A permission of an API key. The account's token has all of them.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Scope {
            $($(#[$doc])* $name,)+
        }

        impl Scope {
            pub const ALL: &[Self] = &[$(Self::$name),+];

            /// Returns the scope's name, in the form `area:verb`.
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$name => $text,)+ }
            }
        }

        $(
            $(#[$doc])*
            #[derive(Debug, Clone, Copy)]
            pub enum $name {}

            impl ScopeKind for $name {
                const SCOPE: Scope = Scope::$name;
            }
        )+
    };
}

scopes! {
    /// Send notices and captchas.
    SendNotices "notices:send";
    /// Make and control click-to-call calls, and issue browser tokens that may do the same.
    Dial "calls:dial";
    /// Read requests and call records.
    ReadCalls "calls:read";
    /// See the full numbers of calls that were made with number masking.
    ReadNumbers "numbers:read";
    /// Read recordings of calls and listen to them.
    ReadRecordings "recordings:read";
    /// Read callbacks and their delivery status.
    ReadDeliveries "deliveries:read";
    /// Send callbacks again.
    ResendDeliveries "deliveries:resend";
    /// Read media libraries and listen to them.
    ReadMedia "media:read";
    /// Add recordings to media libraries and remove them.
    WriteMedia "media:write";
    /// Create and revoke API keys.
    ManageKeys "keys:manage";
    /// Read applications, caller IDs, agents, queues, routing and limits.
    ReadSettings "settings:read";
    /// Change applications, caller IDs, agents, queues, routing and limits.
    WriteSettings "settings:write";
    /// Invite users, change their permissions, and remove them.
    ManageUsers "users:manage";
    /// Read the audit log and the account's API requests.
    ReadAudit "audit:read";
    /// Create and change sub-accounts, and act in them.
    ManageAccounts "accounts:manage";
    /// Read the balance, the ledger and statements.
    ReadBilling "billing:read";
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// An unknown scope name; a client error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown scope {found:?}: expected one of {}", Scope::ALL.iter().map(|scope| scope.as_str()).collect::<Vec<_>>().join(", "))]
pub struct UnknownScope {
    pub found: String,
}

impl FromStr for Scope {
    type Err = UnknownScope;

    fn from_str(text: &str) -> Result<Self, UnknownScope> {
        let scope = Self::ALL.iter().copied().find(|scope| scope.as_str() == text);
        scope.ok_or_else(|| UnknownScope { found: text.chars().take(64).collect() })
    }
}

impl serde::Serialize for Scope {
    fn serialize<S: serde::Serializer>(&self, writer: S) -> Result<S::Ok, S::Error> {
        writer.serialize_str(self.as_str())
    }
}

impl<'de> serde::Deserialize<'de> for Scope {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        crate::config::yaml::Parsed::deserialize(deserializer).map(|parsed| parsed.0)
    }
}
