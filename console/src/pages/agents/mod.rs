//! The agent list, imports, logins and queue membership. An agent's form is a resource page.

mod bulk_edit;
mod import;
mod list;
mod login;
mod members;
mod roster;

pub use import::AgentImport;
pub use list::AgentsPage;
pub use login::{AgentLogin, IssuePasswords};
pub use members::QueueMembers;
