//! Words for people.

use poem_openapi::Object;
use yunling_domain::words::Words;

/// A text in Chinese and English.
#[derive(Debug, Object)]
pub(super) struct Bilingual {
    zh: String,
    en: String,
}

impl From<Words> for Bilingual {
    fn from(words: Words) -> Self {
        Self { zh: words.zh, en: words.en }
    }
}
