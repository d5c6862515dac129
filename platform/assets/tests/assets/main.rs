//! Tests of prompt packs and audio import.

mod fuzzing;
mod import;
mod packs;
mod real_files;
