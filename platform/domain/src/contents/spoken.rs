use serde::{Deserialize, Serialize};

use super::normalise::normalise;
use crate::Lang;
use crate::numbers::is_invisible;
use crate::speech::{self, Kind, SpeechError};

/// The maximum length of an audio file name.
const MAX_NAME_CHARS: usize = 255;
/// The maximum length of a `text` item.
pub const MAX_TEXT_CHARS: usize = 500;
/// The maximum total length of a message's `text` items. A waiting call holds their audio.
const MAX_MESSAGE_CHARS: usize = 1_000;

/// One validated item of `contents`.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Content {
    /// A file in the application's media library.
    Voice { name: String },
    /// Free text, for the text-to-speech provider.
    Text {
        /// A single line.
        text: String,
        /// The audio file that a flow or queue plays if the text is not synthesised in time.
        fallback: Option<String>,
    },
    /// A date, a date with a time of day, or a time of day.
    Time(String),
    /// An amount of CNY.
    Money(String),
    /// A cardinal number.
    Number(String),
    /// Digits and letters, read one by one.
    Digits(String),
    /// A phrase of the prompt pack. Only flows and queues play these.
    Phrase(String),
}

impl Content {
    /// Validates a request item's `type` and `content`. Does not check that an audio file exists.
    ///
    /// # Errors
    /// [`ContentError`], a client error.
    pub fn parse(kind: &str, content: &str, lang: Lang) -> Result<Self, ContentError> {
        match kind {
            "voice" => voice_name(content).map(|name| Self::Voice { name }),
            "text" => free_text(content).map(|text| Self::Text { text, fallback: None }),
            "time" => speakable(Kind::Time, content, lang).map(Self::Time),
            "money" => speakable(Kind::Money, content, lang).map(Self::Money),
            "number" => speakable(Kind::Number, content, lang).map(Self::Number),
            "digits" => speakable(Kind::Digits, content, lang).map(Self::Digits),
            other => Err(ContentError::UnknownType(other.chars().take(32).collect())),
        }
    }

    /// Returns the item's `type` in the public API.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Voice { .. } => "voice",
            Self::Text { .. } => "text",
            Self::Time(_) => "time",
            Self::Money(_) => "money",
            Self::Number(_) => "number",
            Self::Digits(_) => "digits",
            Self::Phrase(_) => "phrase",
        }
    }

    /// Returns the item's `content` in the public API.
    pub fn text(&self) -> &str {
        match self {
            Self::Voice { name } | Self::Phrase(name) => name,
            Self::Text { text, .. } => text,
            Self::Time(text) | Self::Money(text) | Self::Number(text) | Self::Digits(text) => text,
        }
    }

    /// Returns the input for the speech grammar, or `None` for a recording or free text.
    pub fn grammar_input(&self) -> Option<(Kind, &str)> {
        match self {
            Self::Voice { .. } | Self::Text { .. } | Self::Phrase(_) => None,
            Self::Time(text) => Some((Kind::Time, text)),
            Self::Money(text) => Some((Kind::Money, text)),
            Self::Number(text) => Some((Kind::Number, text)),
            Self::Digits(text) => Some((Kind::Digits, text)),
        }
    }
}

fn voice_name(content: &str) -> Result<String, ContentError> {
    let name = content.trim();
    let is_forbidden = |c: char| c.is_control() || matches!(c, '/' | '\\');
    if name.is_empty() || name.chars().count() > MAX_NAME_CHARS || name.chars().any(is_forbidden) {
        return Err(ContentError::BadVoiceName);
    }
    Ok(name.to_owned())
}

/// Joins lines, because some engines write one WAV file for each.
pub(super) fn single_line(content: &str) -> String {
    let visible: String = content.chars().filter(|c| !is_invisible(*c)).collect();
    let words = visible.split(|c: char| c.is_whitespace() || c.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

fn free_text(content: &str) -> Result<String, ContentError> {
    let text = single_line(content);
    match text.chars().count() {
        found if found > MAX_TEXT_CHARS => Err(ContentError::TextTooLong { found }),
        _ if !text.chars().any(char::is_alphanumeric) => Err(ContentError::NoWords),
        _ => Ok(text),
    }
}

/// Checks the total length of a message's `text` items.
///
/// # Errors
/// The index of the first item beyond the limit, and the reason.
pub fn check_text_total(contents: &[(Content, Lang)]) -> Result<(), (usize, ContentError)> {
    let mut total = 0;
    for (index, (content, _)) in contents.iter().enumerate() {
        if let Content::Text { text, .. } = content {
            total += text.chars().count();
        }
        if total > MAX_MESSAGE_CHARS {
            return Err((index, ContentError::MessageTooLong));
        }
    }
    Ok(())
}

fn speakable(kind: Kind, content: &str, lang: Lang) -> Result<String, ContentError> {
    let content = normalise(kind, content);
    speech::say(kind, &content, lang, &speech::Settings::default())?;
    Ok(content)
}

/// An invalid item of `contents` (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ContentError {
    #[error("unknown type {0:?}: expected voice, text, time, money, number or digits")]
    UnknownType(String),
    #[error("expected an audio file name: 1 to {MAX_NAME_CHARS} characters without / or \\")]
    BadVoiceName,
    /// A text of only spaces and punctuation.
    #[error("expected text with at least one word or number")]
    NoWords,
    #[error("expected at most {MAX_TEXT_CHARS} characters of text, found {found}")]
    TextTooLong { found: usize },
    /// The message's texts are too long in total.
    #[error("expected at most {MAX_MESSAGE_CHARS} characters of text in one message")]
    MessageTooLong,
    /// The content does not match its type.
    #[error(transparent)]
    Unspeakable(#[from] SpeechError),
}

/// The stored form of an item and its language. It is validated again when read.
#[derive(Serialize, Deserialize)]
pub(super) struct StoredItem {
    #[serde(rename = "type")]
    kind: String,
    content: String,
    #[serde(default)]
    lang: Lang,
}

impl StoredItem {
    pub(super) fn new(content: &Content, lang: Lang) -> Self {
        Self { kind: content.kind().to_owned(), content: content.text().to_owned(), lang }
    }

    pub(super) fn parse(&self) -> Result<(Content, Lang), ContentError> {
        Content::parse(&self.kind, &self.content, self.lang).map(|content| (content, self.lang))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_request_items() {
        // docs/spec/RESOLUTIONS.md, contents: (type, content, normalised content)
        let accepted = [
            ("voice", "prompt1.wav", "prompt1.wav"),
            ("voice", " 欢迎.wav ", "欢迎.wav"),
            ("text", " 您好，\r\n张三\u{200b}\0", "您好， 张三"),
            ("time", "2013-07-30", "2013-07-30"),
            ("time", "2013-07-30 08:05", "2013-07-30 08:05"),
            ("time", "08:05", "08:05"),
            ("money", "2.14", "2.14"),
            ("number", "112", "112"),
            ("number", "10000000000000000", "10000000000000000"),
            ("digits", "112aZ", "112aZ"),
        ];
        for (kind, content, as_text) in accepted {
            for lang in Lang::ALL {
                let parsed = Content::parse(kind, content, lang).expect("the content is valid");
                assert_eq!((parsed.kind(), parsed.text()), (kind, as_text));
                assert_eq!(parsed.grammar_input().is_none(), matches!(kind, "voice" | "text"));
            }
        }
        let refused = [
            ("", "x", "unknown type"),
            ("Voice", "x.wav", "unknown type"),
            ("song", "hello", "unknown type"),
            ("text", " ，。", "at least one word"),
            ("text", &"长".repeat(501), "at most 500 characters"),
            ("voice", "", "audio file"),
            ("voice", "../secret.wav", "audio file"),
            ("voice", "a\\b.wav", "audio file"),
            ("time", "2013-02-30", "valid calendar date"),
            ("time", "24:00", "time of day"),
            ("time", "30.07.2013", "YYYY-MM-DD"),
            ("money", "2.145", "2 decimals"),
            ("number", "10000000000000001", "between"),
            ("number", "1e3", "decimal number"),
            ("digits", "1-2", "digits and letters"),
            ("digits", "", "digits and letters"),
        ];
        for (kind, content, expected) in refused {
            let error =
                Content::parse(kind, content, Lang::Zh).expect_err("the content is invalid");
            assert!(error.to_string().contains(expected), "{kind} {content:?}: {error}");
        }
    }
}
