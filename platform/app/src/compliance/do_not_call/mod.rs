//! An account's do-not-call list. Its notices, batches and campaigns skip listed numbers.

pub mod add;
pub mod list;
pub mod remove;
pub mod upload;

use crate::AppError;
use crate::requests::fields::parse_dialable_number;

const MAX_NOTE_CHARS: usize = 200;

/// Parses a number into its stored form.
///
/// # Errors
/// `BAD_NUMBER`.
fn parse_number(field: &str, text: &str) -> Result<String, AppError> {
    Ok(parse_dialable_number(field, text)?.stored())
}

/// Trims and truncates a note, and removes NUL characters.
fn clean_note(text: &str) -> String {
    text.trim().chars().filter(|c| *c != '\0').take(MAX_NOTE_CHARS).collect()
}

#[cfg(test)]
mod tests;
