//! Configuration as code. `plan` shows what applying documents would do, and `apply` does it.
//!
//! Each resource stores its owner (a named file set, or the console) and what its file set last
//! applied. Applying is therefore a three-way merge: an unchanged file does nothing, console
//! changes stay, and a field changed on both sides is a conflict. Tokens, user passwords and
//! webhook secrets are initial values only.

mod compute;
mod consistency;
mod execute;
mod merge;
mod plan;
mod print;
mod rate_changes;
mod references;
mod report;
mod retention;
mod secret_rule;
mod texts;

pub use compute::PlanOptions;
pub(crate) use compute::password_reset_step;
pub use consistency::stored_problems;
pub(crate) use consistency::{check_flow, warn_of_inconsistencies};
pub use execute::{ApplyError, apply, plan};
pub(crate) use execute::{execute_plan, plan_removal};
pub use merge::{FieldChange, FieldConflict, MergeResult, merge};
pub(crate) use plan::Write;
pub use plan::{Action, Plan, Problem, SecretChange, SecretEffect, Step};
pub(crate) use references::not_found_message;
pub use report::{ApplyReport, GeneratedSecret};
pub(crate) use secret_rule::secrets_of;
pub(crate) use texts::check_texts;
