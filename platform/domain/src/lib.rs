//! Yunling's business logic as pure code: no clock, randomness, I/O or runtime.
//!
//! Time is an argument ([`Micros`]), and state machines take events and return effects, so every
//! rule of the public API can be tested with a table or a script. `docs/spec/RESOLUTIONS.md` (cited
//! as docs/spec/RESOLUTIONS.md) settles what the API's specification leaves open.

pub mod admission;
pub mod announcement;
pub mod batch;
pub mod billing;
pub mod callback;
pub mod campaign;
pub mod centre;
pub mod contents;
pub mod conversation;
pub mod csv;
pub mod error_code;
pub mod event;
pub mod i18n;
pub mod ids;
pub mod numbers;
pub mod policy;
pub mod records;
pub mod requests;
pub mod sip_trace;
pub mod speech;
pub mod stream;
pub mod time;
pub mod trunk_health;

pub use error_code::{ErrorCode, Fault};
pub use i18n::lang::Lang;
pub use ids::{
    AccountId, ApplicationId, CallId, ConversationId, IdKind, NodeNumber, RecordingId, RequestId,
};
pub use numbers::{Number, NumberClass, NumberFormat};
pub use records::termination::{EndKind, Termination};
pub use time::Micros;
