//! Content review: the operator approves what an account may play.

mod gate;
mod queue;
#[cfg(test)]
mod tests;

pub(crate) use gate::UsedTemplates;
pub use gate::{ContentGate, check_stream};
pub use queue::{ItemFilter, ItemList, ItemView, decide, list_all, list_own, play};

pub use crate::config::snapshot::review::{ItemContent, ItemKind, Refusal};
