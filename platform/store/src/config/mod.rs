//! Configuration documents and audio files.

pub mod announcement_samples;
pub mod content_decisions;
pub mod media_blobs;
pub mod reference_tables;
pub mod resources;
