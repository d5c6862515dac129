//! The extension that a voice notification (notice) dials as DTMF after the answer.

use crate::requests::parameter::ParameterError;

/// The switch sends at most 32 digits at once.
const MAX_CHARS: usize = 32;
/// A comma's pause. One also precedes the first digit, so that the far end is listening.
const PAUSE_MS: u32 = 1_000;
/// The switch takes 14 packets for a digit and its gap: 280 ms, or 420 ms with 30 ms packets.
const DIGIT_MS: u32 = 420;

/// One step of dialling an extension: digits to send, then a wait.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DialStep {
    pub(crate) digits: String,
    pub(crate) wait_ms: u32,
}

/// Validates a notice's `extension`.
///
/// # Errors
/// [`ParameterError`], `-4`.
pub fn extension(text: &str) -> Result<&str, ParameterError> {
    let text = text.trim();
    let is_valid = text.len() <= MAX_CHARS
        && text.contains(|c| c != ',')
        && text.chars().all(|c| matches!(c, '0'..='9' | '*' | '#' | ','));
    let expected = "1 to 32 of 0-9, * and #, with a comma for each second of pause";
    if is_valid { Ok(text) } else { Err(ParameterError::bad("extension", expected)) }
}

/// Returns the step at `index`, or `None` after the last.
pub(crate) fn dial_step(extension: &str, index: usize) -> Option<DialStep> {
    let digits = std::iter::once("").chain(extension.split(',')).nth(index)?;
    let wait_ms = PAUSE_MS + DIGIT_MS * u32::try_from(digits.len()).ok()?;
    Some(DialStep { digits: digits.to_owned(), wait_ms })
}
