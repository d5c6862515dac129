//! Chinese and English text for events and errors, shared by the terminal, the timeline and the
//! overview.

mod call_type;
mod catalogue;
mod centre;
mod ending;
mod event;
pub mod lang;
mod rule;

pub use call_type::call_type_label;
pub use catalogue::translate;
pub use ending::{FailedCall, describe_failure, describe_termination};
pub use event::{event_symbol, event_title};
pub use rule::describe_rule;

use crate::Lang;

/// A text in both Chinese and English.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocalisedText {
    pub zh: String,
    pub en: String,
}

impl LocalisedText {
    pub fn new(zh: impl Into<String>, en: impl Into<String>) -> Self {
        Self { zh: zh.into(), en: en.into() }
    }

    /// Pairs an English message with its translation from the catalogue.
    pub fn from_message(message: &str) -> Self {
        Self::new(translate(message, Lang::Zh), message)
    }

    pub fn into_lang(self, lang: Lang) -> String {
        match lang {
            Lang::Zh => self.zh,
            Lang::En => self.en,
        }
    }
}
