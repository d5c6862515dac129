use crate::contents::{KeyRule, NoticeSpec};

/// The parameters of one call: the request's options and the settings in force when it started.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// The number of trunks that may be tried, in order. At least 1.
    pub trunks: usize,
    /// The number of times to play the contents, 1 to 3, excluding replays.
    pub times: u8,
    /// The DTMF key that confirms. It wins if `repeat_key` also matches.
    pub finish_key: Option<KeyRule>,
    /// The DTMF key that requests a replay.
    pub repeat_key: Option<KeyRule>,
    /// Whether a prompt follows the confirming key.
    pub has_finish_voice: bool,
    /// Sent as DTMF after the answer, before the first play.
    pub extension: Option<String>,
    /// The ring timeout, counted from dialling.
    pub ring_ms: u32,
    /// How long to wait for a trunk's response before trying the next trunk.
    pub no_reply_ms: u32,
    /// The maximum call duration, counted from the answer.
    pub max_duration_ms: u32,
    /// How long DTMF keys are still accepted after the last content.
    pub key_window_ms: u32,
    /// The maximum number of plays, including replays.
    pub max_plays: u8,
}

impl Plan {
    /// Default of `key_window_ms` (docs/spec/RESOLUTIONS.md, keys).
    pub const KEY_WINDOW_MS: u32 = 5_000;
    /// Default of `no_reply_ms` (RESOLUTIONS, failover).
    pub const NO_REPLY_MS: u32 = 4_000;
    /// Default of `ring_ms`.
    pub const RING_MS: u32 = 60_000;
    /// Default of `max_duration_ms`: longer than any notice of 50 contents needs.
    pub const MAX_DURATION_MS: u32 = 600_000;
    /// Default of `max_plays` (RESOLUTIONS, times).
    pub const MAX_PLAYS: u8 = 10;

    /// Creates the plan for a request, with every setting at its default.
    pub fn new(spec: &NoticeSpec, trunks: usize) -> Self {
        Self {
            trunks,
            times: spec.times,
            finish_key: spec.finish_key,
            repeat_key: spec.repeat_key,
            has_finish_voice: spec.finish_voice.is_some(),
            extension: spec.extension.clone(),
            ring_ms: Self::RING_MS,
            no_reply_ms: Self::NO_REPLY_MS,
            max_duration_ms: Self::MAX_DURATION_MS,
            key_window_ms: Self::KEY_WINDOW_MS,
            max_plays: Self::MAX_PLAYS,
        }
    }

    /// Whether a finish or repeat key is set.
    pub(super) const fn expects_dtmf(&self) -> bool {
        self.finish_key.is_some() || self.repeat_key.is_some()
    }
}
