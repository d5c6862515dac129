//! Embedded prompt packs, and audio file import.
//!
//! A *pack* holds one language's recordings: a unit for every token of the speech grammar
//! (`yunling_domain::speech`), and phrases. The default packs are embedded; an operator can replace
//! one with a folder of studio recordings ([`PromptPacks::load`]). [`speak`] converts tokens to pieces to
//! play, and [`import`] converts a tenant's own audio file.

pub mod area;
mod audio_error;
mod decode;
mod encoded;
mod frames;
mod g711;
mod import;
mod level;
mod loudness;
mod manifest;
mod mixdown;
mod mp4;
mod ogg_end;
mod pack;
mod packs;
pub mod phrase;
mod preview;
mod resample;
mod sniff;
mod source;
mod speak;
pub mod tones;
mod unit;
mod wav;

pub use audio_error::{ACCEPTED_FORMATS, AudioError};
pub use encoded::{AudioOrigin, EncodedAudio, TELEPHONE_RATE_HZ};
pub use g711::{decode_alaw, decode_ulaw, encode_alaw};
pub use import::{
    DEFAULT_MAX_LENGTH_S, ImportOptions, ImportWarning, ImportedAudio, LevelMode, import,
};
pub use loudness::Loudness;
pub use manifest::Gaps;
pub use pack::{Pack, UnitPosition};
pub use packs::{PackError, PromptPacks};
pub use preview::{append_wav_chunk, preview_wav};
pub use sniff::AudioFormat;
pub use speak::{Piece, UnknownToken, speak};
