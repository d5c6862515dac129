//! The tokens of a reading: named recordings and the pauses between them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::Lang;
use super::lexicon::lexicon;

/// The pause between a token and the next. A pack defines the length of each kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Gap {
    /// A minimal pause, inside a number or word group.
    Word,
    /// Between the phrases of a value: after 万, 元 or a month.
    Phrase,
    /// Between characters read one by one, long enough to write them down.
    Digit,
}

/// One recording to be played, and the pause after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Token {
    name: &'static str,
    gap: Gap,
}

impl Token {
    pub(super) fn new(name: &'static str, gap: Gap) -> Self {
        Token { name, gap }
    }

    pub(super) fn word(name: &'static str) -> Self {
        Token::new(name, Gap::Word)
    }

    pub(super) fn phrase_end(name: &'static str) -> Self {
        Token::new(name, Gap::Phrase)
    }

    pub(super) fn digit(name: &'static str) -> Self {
        Token::new(name, Gap::Digit)
    }

    pub(super) fn followed_by(self, gap: Gap) -> Self {
        Token { gap, ..self }
    }

    /// The name in packs and file names: `n12`, `wan`, `letter-a`.
    pub fn name(self) -> &'static str {
        self.name
    }

    /// The pause before the next token. Ignored on the last token.
    pub fn gap(self) -> Gap {
        self.gap
    }
}

static TEXTS: LazyLock<BTreeMap<(Lang, &str), String>> = LazyLock::new(|| {
    let words = |lang| lexicon(lang).into_iter().map(move |word| ((lang, word.token), word.text));
    Lang::ALL.into_iter().flat_map(words).collect()
});

/// Renders tokens as text for previews and logs: 两元一角四分, "two yuan and fourteen fen".
pub fn tokens_to_text(tokens: &[Token], lang: Lang) -> String {
    let texts = tokens.iter().filter_map(|token| TEXTS.get(&(lang, token.name)));
    let texts: Vec<&str> = texts.map(String::as_str).collect();
    match lang {
        Lang::Zh => texts.concat(),
        Lang::En => texts.join(" "),
    }
}
