//! Changes many agents in one transaction: imports, bulk edits and logins.

mod cells;
mod change;
mod files;
mod import;
mod logins;
mod roster;

pub use change::{AgentChange, change};
pub use files::{password_file, template};
pub use import::{ImportMode, ImportReport, ImportedAgent, RowAction, import};
pub use logins::{AgentPassword, create_logins};

/// The most agents in one request. Each new password takes tens of milliseconds to hash.
const MAX_AGENTS: usize = 500;
