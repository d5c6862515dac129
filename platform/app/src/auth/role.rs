//! What each role of a console user may do in its account.

use super::{Scope, Scopes};
use crate::config::documents::Role;

/// Everything that can be looked at, but numbers that were called masked.
const LOOK: [Scope; 5] = [
    Scope::ReadCalls,
    Scope::ReadRecordings,
    Scope::ReadDeliveries,
    Scope::ReadMedia,
    Scope::ReadSettings,
];

impl Role {
    /// The scopes of a session of a user with this role.
    pub fn scopes(self) -> Scopes {
        match self {
            Self::Operator | Self::Owner => Scopes::All,
            Self::Admin => {
                let all = Scope::ALL.iter().copied();
                Scopes::Only(all.filter(|scope| *scope != Scope::ManageAccounts).collect())
            }
            Self::Analyst => Scopes::Only(LOOK.into()),
            Self::Supervisor => {
                Scopes::Only(LOOK.into_iter().chain([Scope::Dial, Scope::ReadNumbers]).collect())
            }
            Self::Agent => Scopes::Only([Scope::Dial].into()),
        }
    }

    /// Whether it may monitor, whisper and barge.
    pub fn supervises(self) -> bool {
        matches!(self, Self::Supervisor | Self::Admin | Self::Owner | Self::Operator)
    }
}
