//! What happened, in words for people: Chinese and English, said in one place for the terminal, the
//! timeline and the overview.

mod catalogue;
mod centre;
mod ending;
mod event;
mod rule;

pub use catalogue::translate;
pub use ending::{Failed, termination, why_failed};
pub use event::{sign, title};
pub use rule::rule;

use crate::Lang;

/// The same in both languages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Words {
    /// Chinese.
    pub zh: String,
    /// English.
    pub en: String,
}

impl Words {
    /// The two.
    pub fn new(zh: impl Into<String>, en: impl Into<String>) -> Self {
        Self { zh: zh.into(), en: en.into() }
    }

    /// An English message and its translation from the catalogue.
    pub fn of_message(message: &str) -> Self {
        Self::new(translate(message, Lang::Zh), message)
    }

    /// One of the two.
    pub fn into_lang(self, lang: Lang) -> String {
        match lang {
            Lang::Zh => self.zh,
            Lang::En => self.en,
        }
    }
}
