//! Recording files: the writer thread, and repair after a crash.

mod repair;
mod wav_file;
mod writer;

pub use repair::{Repaired, repair};
pub(crate) use writer::{Recorder, RecorderCommand, RecorderSender, RecordingOwner};
