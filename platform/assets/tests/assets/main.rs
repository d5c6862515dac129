//! Tests of prompt packs and audio import.

mod hostile;
mod import;
mod packs;
mod whole;
