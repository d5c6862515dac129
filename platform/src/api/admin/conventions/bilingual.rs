//! Human-readable text in both languages.

use poem_openapi::Object;
use yunling_domain::i18n::LocalisedText;

/// A text in Chinese and English.
#[derive(Debug, Object)]
pub(crate) struct Bilingual {
    zh: String,
    en: String,
}

impl From<LocalisedText> for Bilingual {
    fn from(text: LocalisedText) -> Self {
        Self { zh: text.zh, en: text.en }
    }
}
