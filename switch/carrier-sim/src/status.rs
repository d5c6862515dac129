//! The reply to a `dial` or `status` command.

use serde::{Deserialize, Serialize};

/// A snapshot of one call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallStatus {
    /// The SIP Call-ID.
    pub call: String,
    pub state: CallState,
    /// The final response to the INVITE, once there is one.
    pub code: Option<u16>,
    /// The `by` of the `ended` event, such as `callee`, `handset`, `refused` or `cancel`.
    pub ended_by: Option<String>,
    /// Milliseconds of sound heard since the answer or the handset's last key; 0 after the end.
    pub speech_ms: u64,
    /// Milliseconds since the last sound; 0 after the end.
    pub silence_ms: u64,
}

/// How far a call has progressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CallState {
    /// Neither ringing nor answered yet.
    Calling,
    /// After 180 or 183.
    Ringing,
    /// Connected.
    Answered,
    /// Refused, cancelled or hung up.
    Ended,
}
