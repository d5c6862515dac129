//! Runs a conversation: one task feeds the domain's state machine and executes its outputs.

pub(super) mod answer_spool;
mod call_logic;
mod centre;
pub(super) mod clock;
mod dial;
mod early_media;
pub(super) mod event_log;
mod finish;
mod funds;
mod invitation;
mod leg;
mod leg_writer;
mod music;
mod pending_prompts;
mod playback;
mod recorder;
mod recovery;
mod registry;
mod status_outbox;
mod streams;
mod supervisor;
mod task;
mod timers;

pub(super) use centre::{CentreCall, Invite};
pub(super) use early_media::MatcherPool;
pub(super) use finish::UndialledReason;
pub(super) use leg_writer::insert_with_retries;
pub(super) use playback::to_play_item;
pub(super) use recovery::held::HeldCaller;
pub(super) use recovery::interrupted::finish_unsent;
pub(super) use recovery::{Interrupted, recover_all};
pub(super) use registry::ConversationRegistry;
pub(super) use supervisor::{Launch, finish_undialled, supervise};
