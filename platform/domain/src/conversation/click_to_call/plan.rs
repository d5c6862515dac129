use serde::{Deserialize, Serialize};

use crate::conversation::DialOptions;

/// The parameters of a conversation: the request's options and the settings in force when it
/// started.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub caller: DialOptions,
    pub callee: DialOptions,
    /// The prompts for the call to the callee.
    pub voices: ClickToCallPrompts,
    /// When recording starts.
    pub record: RecordMode,
    /// The maximum talk time, counted from the first bridge.
    pub max_duration_s: Option<u32>,
}

/// The prompts for the call to one party.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClickToCallPrompts {
    /// `greetVoice`: played to the calling party before dialling.
    pub greets: bool,
    /// `ringbackMode`.
    pub ringback: Ringback,
    /// `callerVoice`: played to the calling party after the answer.
    pub caller_voice: bool,
    /// `calleeVoice`: played to the called party after the answer.
    pub callee_voice: bool,
}

/// `ringbackMode`: the audio heard while a party is being called.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ringback {
    /// 0: the party's early media and announcements, or tones if there are none.
    #[default]
    PassThrough,
    /// 1: `ringbackVoice` and `failVoice`, or their defaults.
    Custom,
}

/// `record`: when recording starts. It ends with the conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RecordMode {
    /// 0: never.
    #[default]
    Off,
    /// 1: when the called party rings, or at the answer if it never rang.
    FromRinging,
    /// 2: when the called party answers.
    FromAnswer,
}

/// An addCall request: how to dial the third party, and the prompts for that call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AddCallPlan {
    /// Dial options for the third party. The request's `timeout` is the ring time.
    pub options: DialOptions,
    pub voices: ClickToCallPrompts,
    /// Starts a recording if none is running.
    pub record: RecordMode,
}
