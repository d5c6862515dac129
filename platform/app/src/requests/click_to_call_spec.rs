//! The stored parameters of a click-to-call request.

use serde::{Deserialize, Serialize};
use yunling_domain::conversation::{RecordMode, Ringback};

use super::policy_check::PartySpec;

/// A click2call request as stored, with all defaults resolved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClickToCallSpec {
    /// `caller`: dialled first.
    pub caller: PartySpec,
    /// `callee`: dialled on the caller's behalf.
    pub callee: PartySpec,
    /// The prompts for the callee's call.
    pub voices: PromptNames,
    /// `ringbackMode`.
    pub ringback: Ringback,
    /// `record`.
    pub record: RecordMode,
    /// `maxDuration`, counted from the first bridge; `None` means no limit.
    pub max_duration_s: Option<u32>,
    /// `lastMinVoice`, by its name in the application's media library.
    pub last_minute_voice: Option<String>,
    /// `maskedCallee`, an extension to the published interface: masks the called parties' numbers
    /// wherever they are shown.
    #[serde(default)]
    pub masked: bool,
    /// The subject of the browser token that made the request, who may read and cancel it. `None`
    /// for other credentials.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The e-mail address of the console user who requested it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created_by: Option<String>,
}

impl ClickToCallSpec {
    /// Returns the names of the audio files that the request uses.
    pub(crate) fn prompts(&self) -> impl Iterator<Item = &str> {
        let PromptNames { greet, ringback, fail, caller, callee } = &self.voices;
        let names = [greet, ringback, fail, caller, callee, &self.last_minute_voice];
        names.into_iter().filter_map(Option::as_deref)
    }
}

/// Prompts, by name in the application's media library. `None` selects the default, if there is
/// one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PromptNames {
    /// `greetVoice`: before the party is dialled.
    pub greet: Option<String>,
    /// `ringbackVoice`.
    pub ringback: Option<String>,
    /// `failVoice`.
    pub fail: Option<String>,
    /// `callerVoice`.
    pub caller: Option<String>,
    /// `calleeVoice`.
    pub callee: Option<String>,
}

/// The parameters of an addCall request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddCallSpec {
    /// The third party.
    pub callee: PartySpec,
    /// The prompts for the third party's call.
    pub voices: PromptNames,
    /// `ringbackMode`.
    pub ringback: Ringback,
    /// `record`: when to start recording, if none is running.
    pub record: RecordMode,
    /// `timeout`: the maximum ring time.
    pub timeout_s: u32,
}
