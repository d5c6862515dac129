//! Runs a conversation: one task feeds the domain's state machine and executes its outputs.

pub(super) mod anchor;
pub(super) mod conversation;
pub(super) mod dial;
pub(super) mod event_log;
pub(super) mod finish;
pub(super) mod interrupted;
pub(super) mod leg;
pub(super) mod leg_writer;
pub(super) mod playback;
pub(super) mod recorder;
pub(super) mod registry;
pub(super) mod speak;
pub(super) mod status_outbox;
pub(super) mod supervision;
pub(super) mod supervisor;
pub(super) mod task;
pub(super) mod timers;

pub(super) use interrupted::interrupted;
pub(super) use registry::ConversationRegistry;
pub(super) use supervisor::{Undialled, never_dialled, supervise};
