//! The operator's rules for every account. Each is off unless it is set.

use serde::{Deserialize, Serialize};

use crate::config::yaml::FieldPath;

/// Bounds the history that a check reads for one number.
const MAX_CALLS: u32 = 1_000;
const MAX_KEEP_DAYS: u32 = 36_500;
const MAX_PRODUCER_CHARS: usize = 100;

/// `safeguards:`
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Safeguards {
    pub number_limits: NumberLimits,
    /// No CDR or recording is deleted before it is this old.
    pub min_keep_days: Option<u32>,
    pub speech_label: Option<SpeechLabel>,
}

/// `safeguards.number_limits:` — calls to one number from all accounts, in rolling windows.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NumberLimits {
    pub per_minute: Option<u32>,
    pub per_hour: Option<u32>,
    pub per_day: Option<u32>,
    pub calls: LimitedCalls,
}

impl NumberLimits {
    pub(crate) fn is_on(&self) -> bool {
        self.per_minute.or(self.per_hour).or(self.per_day).is_some()
    }
}

/// `safeguards.number_limits.calls`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum LimitedCalls {
    #[default]
    Automated,
    /// Also the callees of click-to-call and of agents' calls.
    All,
}

/// `safeguards.speech_label:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SpeechLabel {
    /// The operator's name or code, for the metadata of audio files.
    pub producer: String,
    #[serde(default)]
    pub style: LabelStyle,
    /// Whether the prompt packs count as synthetic speech, as the built-in ones are.
    #[serde(default = "super::default_true")]
    pub prompt_packs: bool,
}

/// `safeguards.speech_label.style`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum LabelStyle {
    #[default]
    Spoken,
    /// Tones: short-long, short-short.
    Rhythm,
}

impl Safeguards {
    /// Raises a retention period to the minimum.
    pub fn effective_keep_days(&self, days: u32) -> u32 {
        days.max(self.min_keep_days.unwrap_or(0))
    }

    pub(super) fn first_problem(&self) -> Option<(FieldPath, String)> {
        let section = FieldPath::root().key("safeguards");
        let limit = |key, value| (section.key("number_limits").key(key), value, MAX_CALLS);
        let min = 1;
        for (field, value, max) in [
            limit("per_minute", self.number_limits.per_minute),
            limit("per_hour", self.number_limits.per_hour),
            limit("per_day", self.number_limits.per_day),
            (section.key("min_keep_days"), self.min_keep_days, MAX_KEEP_DAYS),
        ] {
            if let Some(value) = value.filter(|value| !(min..=max).contains(value)) {
                return Some((field, format!("expected {min} to {max}, found {value}")));
            }
        }
        let length = self.speech_label.as_ref()?.producer.trim().chars().count();
        (!(1..=MAX_PRODUCER_CHARS).contains(&length)).then(|| {
            let problem = format!("expected 1 to {MAX_PRODUCER_CHARS} characters");
            (section.key("speech_label").key("producer"), problem)
        })
    }
}
