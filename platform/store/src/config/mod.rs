//! Configuration documents and audio files.

pub mod media_blobs;
pub mod reference_tables;
pub mod resources;
