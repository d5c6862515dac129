//! The life cycle of call recordings.
//!
//! [`begin`] names a file and stores its row, and the engine writes it. [`publish`] marks it
//! complete, after which it is served from the node's disk. If an object store is configured, the
//! file is uploaded afterwards ([`upload_recording`]), so an outage there delays no CDR.
//!
//! [`recover_after_crash`] publishes recordings left by a crash, and [`recover_unpublished`] those
//! whose end was not stored. [`expire`] deletes those past retention. Each node maintains its own
//! disk ([`run_maintenance`]).

mod begin;
mod context;
mod expire;
pub mod get;
mod link;
pub mod list;
mod maintenance;
mod open;
mod publish;
pub(crate) mod range;
mod recovery;
mod upload;
pub(crate) mod voicemail_callback;

pub use begin::{BeginRecordingError, RecordingTarget, begin, discard};
pub(crate) use context::RecordingContext;
pub(crate) use expire::delete;
pub use expire::expire;
pub use get::get;
pub use link::{check as check_link, signed_url};
pub use list::list;
pub use maintenance::run_maintenance;
pub use open::{RecordingDownload, open};
pub use publish::{
    RecordingOutcome, RecordingSummary, publish, summarise, summary_for_conversation,
};
pub use recovery::{RepairedFile, recover_after_crash, recover_unpublished};
pub use upload::{upload_pending, upload_recording};

#[cfg(test)]
mod tests;
