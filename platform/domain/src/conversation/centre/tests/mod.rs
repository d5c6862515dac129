//! Contact-centre calls against a real ACD, on simulated time. `rig.rs` explains the notation of
//! the assertions.
#![expect(clippy::unwrap_used, reason = "tests")]

mod agents;
mod caller_lists;
mod callers;
mod calls;
mod confirm_key;
mod desk_phones;
mod flows;
mod invariants;
mod known_failures;
mod pickup;
mod properties;
mod queue_exits;
mod queues;
pub(in crate::conversation) mod rescue;
mod rig;
mod runtime;
mod streams;
mod surveys;
mod swap;
mod unanswered;
mod web_phones;

use serde_json::{Value, json};

use self::rig::{CUSTOMER, OUTSIDE, Rig, destination_named, voice_prompt};
use super::{Command, Effect, Message, Origin, Target};
use crate::centre::acd::{AcdRequest, Activity, DialConditions, Exit, QueueTicket};
use crate::centre::operation::{CallControl, Refused};
use crate::conversation::{HangUpReason, Input, LegInput, Output, Party, PlayEnd};
use crate::{ConversationId, EndKind, Micros, Termination};
