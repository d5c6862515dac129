//! Test sounds and audio analysis.

pub(crate) mod audio_receiver;
pub(crate) mod jitter_probe;
pub(crate) mod media;
pub(crate) mod received_audio;
pub(crate) mod sound;
pub(crate) mod speech;
pub(crate) mod stereo;
pub(crate) mod tone_prompts;
