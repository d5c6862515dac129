//! Config as code. `plan` shows what applying documents would do, `apply` does it. Every resource
//! remembers who owns it (a named file set, or the console) and what its file set applied last, so
//! that applying is a three-way merge: an unchanged file does nothing, what the console changed
//! stays, a field changed on both sides is a conflict. Tokens, users' passwords and webhook secrets
//! are initial values only.

mod compute;
mod consistency;
mod execute;
mod merge;
mod plan;
mod print;
mod references;
mod report;
mod secret_rule;
mod texts;

pub use compute::Options;
pub(crate) use consistency::{check_flow, warn_of_inconsistencies};
pub use execute::{ApplyError, apply, plan};
pub(crate) use execute::{carry_out, plan_removal};
pub use merge::{FieldChange, FieldConflict, Merged, merge};
pub(crate) use plan::Write;
pub use plan::{Action, Plan, Problem, SecretChange, SecretEffect, Step};
pub use report::{Minted, Report};
pub(crate) use texts::check_texts;
