//! The scopes of each console user role.

use super::{Scope, Scopes};
use crate::config::documents::Role;

/// Read access, except to masked numbers.
const READ_SCOPES: [Scope; 5] = [
    Scope::ReadCalls,
    Scope::ReadRecordings,
    Scope::ReadDeliveries,
    Scope::ReadMedia,
    Scope::ReadSettings,
];

impl Role {
    pub fn scopes(self) -> Scopes {
        match self {
            Self::Operator | Self::Owner => Scopes::All,
            Self::Admin => {
                let all = Scope::ALL.iter().copied();
                Scopes::Only(all.filter(|scope| *scope != Scope::ManageAccounts).collect())
            }
            Self::Analyst => Scopes::Only(READ_SCOPES.into()),
            Self::Supervisor => Scopes::Only(
                READ_SCOPES.into_iter().chain([Scope::Dial, Scope::ReadNumbers]).collect(),
            ),
            Self::Agent => Scopes::Only([Scope::Dial].into()),
        }
    }

    /// Whether the role may monitor, whisper and barge.
    pub fn supervises(self) -> bool {
        matches!(self, Self::Supervisor | Self::Admin | Self::Owner | Self::Operator)
    }
}
