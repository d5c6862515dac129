//! Yunling's business logic as pure code: no clock, randomness, I/O or runtime.
//!
//! Time is an argument ([`Micros`]), and state machines take events and return effects, so every
//! rule of the published interface can be tested with a table or a script.
//! `docs/spec/RESOLUTIONS.md` (cited as RESOLUTIONS) settles what the interface leaves open.

pub mod admission;
pub mod batch;
pub mod calendar;
pub mod call_cause;
pub mod call_outcome;
pub mod call_quality;
pub mod callback;
pub mod campaign;
pub mod cdr;
pub mod centre;
pub mod click_parameter;
pub mod contents;
pub mod conversation;
pub mod cron;
pub mod csv;
pub mod error_code;
pub mod event;
pub mod i18n;
pub mod ids;
pub mod lang;
pub mod numbers;
pub mod parameter;
pub mod policy;
pub mod redact;
pub mod retry_after;
pub mod sip_trace;
pub mod speech;
pub mod stream;
pub mod termination;
pub mod time;
pub mod trunk_health;

pub use error_code::{ErrorCode, Fault};
pub use ids::{
    AccountId, ApplicationId, CallId, ConversationId, IdKind, NodeNumber, RecordingId, RequestId,
};
pub use lang::Lang;
pub use numbers::{Number, NumberClass, NumberFormat};
pub use termination::{EndKind, Termination};
pub use time::Micros;
