use yunling_domain::contents::review::{MAX_VALUE_CHARS, MAX_VALUE_HANZI, MAX_VALUE_WORDS};
use yunling_domain::error_code::CONTENT_NOT_APPROVED;

use super::ItemKind;
use crate::AppError;

/// The reason why an account under review may not play something.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("{0} is waiting for review")]
    Pending(String),
    #[error("{0} was rejected in review: {1:?}")]
    Rejected(String, String),
    #[error("the text is not an approved message template with short values")]
    UnknownText,
    #[error("under content review, a message may fill in each template only once")]
    RepeatedTemplate,
    #[error(
        "under content review, the value of {0:?} may have at most {MAX_VALUE_CHARS} characters, including {MAX_VALUE_HANZI} Chinese characters or {MAX_VALUE_WORDS} words, and no sentence punctuation"
    )]
    Value(String),
    #[error("under content review, media streams can only listen")]
    TwoWayStream,
}

impl Refusal {
    pub(crate) fn for_field(self, field: impl Into<String>) -> AppError {
        AppError::field(CONTENT_NOT_APPROVED, field, self.to_string())
    }
}

impl From<Refusal> for AppError {
    fn from(refusal: Refusal) -> Self {
        Self::new(CONTENT_NOT_APPROVED).with_detail(refusal.to_string())
    }
}

/// Names an item in a refusal.
pub(super) fn describe(kind: ItemKind, name: &str) -> String {
    match kind {
        ItemKind::Audio => format!("the audio file {name:?}"),
        ItemKind::Template => format!("the message template {name:?}"),
        ItemKind::Flow => format!("a text of the flow {name:?}"),
        ItemKind::Queue => format!("a text of the queue {name:?}"),
        ItemKind::Pronunciation => format!("the pronunciation of {name:?}"),
    }
}
