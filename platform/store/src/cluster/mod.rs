//! State that nodes share.

pub mod cluster_state;
pub mod lease;
pub(crate) mod node_notifier;
pub mod trunk_states;
