//! A position in the text, with a view of what surrounds it.

use std::ops::RangeInclusive;

use super::Class;
use super::vocabulary::{Translations, Words, strip_first, strip_last};
use crate::speech::{Kind, Lang, Settings, say, tokens_to_text};

/// How far a class sees in each direction. It keeps the time linear in the text's length.
const VIEW_BYTES: usize = 120;
const CLAUSE_ENDS: [char; 9] = ['，', '。', '；', '！', '？', ',', ';', '!', '?'];
/// What may stand between a label and its value: 验证码是：【7305】.
const LINKING_WORDS: Words = "是 为 is are was : ： 【 [ ( （ 「 “ \" ' 《 #";

/// The latest value that was read.
#[derive(Clone, Copy)]
pub(super) struct Previous<'a> {
    pub(super) class: Class,
    pub(super) written: &'a str,
    /// The text between it and the cursor, such as its unit.
    pub(super) gap: &'a str,
}

#[derive(Clone, Copy)]
pub(super) struct Cursor<'a> {
    text: &'a str,
    at: usize,
    /// The class, start and end of the latest value.
    previous: Option<(Class, usize, usize)>,
    pub(super) lang: Lang,
    pub(super) settings: Settings,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(text: &'a str, lang: Lang, settings: Settings) -> Self {
        Self { text, at: 0, previous: None, lang, settings }
    }

    pub(super) fn before(&self) -> &'a str {
        &self.text[self.text.ceil_char_boundary(self.at.saturating_sub(VIEW_BYTES))..self.at]
    }

    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.at..self.text.floor_char_boundary(self.at + VIEW_BYTES)]
    }

    /// The current clause, up to the cursor.
    pub(super) fn clause(&self) -> &'a str {
        let clause = self.before().rsplit(CLAUSE_ENDS).next();
        clause.and_then(|clause| clause.rsplit(". ").next()).unwrap_or_default()
    }

    pub(super) fn rest_of_clause(&self) -> &'a str {
        self.rest().split(CLAUSE_ENDS).next().unwrap_or_default()
    }

    pub(super) fn since(&self, start: Self) -> &'a str {
        &self.text[start.at..self.at]
    }

    pub(super) fn remember(&mut self, class: Class, start: Self) {
        self.previous = Some((class, start.at, self.at));
    }

    pub(super) fn previous(&self) -> Option<Previous<'a>> {
        let (class, start, end) = self.previous.filter(|(.., end)| self.at - end < VIEW_BYTES)?;
        Some(Previous {
            class,
            written: &self.text[start..end],
            gap: self.text[end..self.at].trim(),
        })
    }

    /// Whether a value of this class ends here.
    pub(super) fn is_just_after(&self, class: Class) -> bool {
        self.previous().is_some_and(|previous| previous.class == class && previous.gap.is_empty())
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    pub(super) fn is_at_digit(&self) -> bool {
        self.peek().is_some_and(|c| c.is_ascii_digit())
    }

    pub(super) fn is_after_digit(&self) -> bool {
        self.before().ends_with(|c: char| c.is_ascii_digit())
    }

    /// Whether one of `separators` and a digit come next.
    pub(super) fn continues_with(mut self, separators: &str) -> bool {
        self.take_one_of(separators).is_some() && self.is_at_digit()
    }

    /// Whether one of `words` comes next.
    pub(super) fn precedes(&self, words: Words) -> bool {
        strip_first(self.rest(), words).is_some()
    }

    /// Whether one of `words` comes just before.
    pub(super) fn follows(&self, words: Words) -> bool {
        strip_last(self.before(), words).is_some()
    }

    /// As [`Self::follows`], but looks past 是, colons and opening brackets.
    pub(super) fn has_label(&self, words: Words) -> bool {
        let shorter = |text: &&'a str| strip_last(text, LINKING_WORDS);
        let texts = std::iter::successors(Some(self.before()), shorter);
        texts.take(4).any(|text| strip_last(text, words).is_some())
    }

    /// Runs `read`, and moves only if it succeeds.
    pub(super) fn attempt<T>(&mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        let mut ahead = *self;
        read(&mut ahead).inspect(|_| *self = ahead)
    }

    /// Whether `read` would succeed after any spaces.
    pub(super) fn sees<T>(mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> bool {
        read(self.skip_spaces()).is_some()
    }

    pub(super) fn take_bytes(&mut self, length: usize) -> &'a str {
        self.at += length;
        &self.text[self.at - length..self.at]
    }

    pub(super) fn take_while(&mut self, fits: impl Fn(char) -> bool) -> &'a str {
        self.take_bytes(self.rest().find(|c| !fits(c)).unwrap_or(self.rest().len()))
    }

    pub(super) fn skip_spaces(&mut self) -> &mut Self {
        self.take_while(|c| c == ' ');
        self
    }

    /// Takes a Latin word, or else one character.
    pub(super) fn take_word(&mut self) -> &'a str {
        match self.take_while(|c| c.is_ascii_alphabetic()) {
            "" => self.take_bytes(self.peek().map_or(0, char::len_utf8)),
            word => word,
        }
    }

    pub(super) fn take_one_of(&mut self, characters: &str) -> Option<&'a str> {
        let next = self.peek().filter(|c| characters.contains(*c))?;
        Some(self.take_bytes(next.len_utf8()))
    }

    /// Takes the first of `words` that comes next, after any spaces.
    pub(super) fn take(&mut self, words: Words) -> Option<&'a str> {
        let after = strip_first(self.rest(), words)?;
        Some(self.take_bytes(self.rest().len() - after.len()).trim_start())
    }

    /// Takes the first entry of `table` that comes next, and returns its reading.
    pub(super) fn take_translated(&mut self, table: Translations) -> Option<&'static str> {
        table.iter().find_map(|(written, zh, en)| self.take(written).map(|_| self.localise(zh, en)))
    }

    /// Takes a whole run of digits, if its length is one of `lengths`.
    pub(super) fn take_digits(&mut self, lengths: RangeInclusive<usize>) -> Option<&'a str> {
        self.attempt(|cursor| {
            Some(cursor.take_while(|c| c.is_ascii_digit()))
                .filter(|run| lengths.contains(&run.len()))
        })
    }

    /// Takes one or two digits, if their value is one of `values`.
    pub(super) fn take_field(&mut self, values: RangeInclusive<u32>) -> Option<u32> {
        self.attempt(|cursor| {
            cursor.take_digits(1..=2)?.parse().ok().filter(|n| values.contains(n))
        })
    }

    pub(super) fn is_chinese(&self) -> bool {
        self.lang == Lang::Zh
    }

    pub(super) fn localise<'w>(&self, zh: &'w str, en: &'w str) -> &'w str {
        if self.is_chinese() { zh } else { en }
    }

    pub(super) fn pause(&self) -> &'static str {
        self.localise("，", ",")
    }

    /// Joins words as the language does, leaving out empty ones.
    pub(super) fn join(&self, words: &[&str]) -> String {
        let words: Vec<&str> = words.iter().copied().filter(|word| !word.is_empty()).collect();
        words.join(self.localise("", " ")).replace(" ,", ",")
    }

    /// Reads a value with the grammar of the other content types.
    pub(super) fn say(&self, kind: Kind, value: &str) -> Option<String> {
        Some(tokens_to_text(&say(kind, value, self.lang, &self.settings).ok()?, self.lang))
    }

    pub(super) fn cardinal(&self, number: u32) -> String {
        self.say(Kind::Number, &number.to_string()).unwrap_or_default()
    }

    /// Reads digits one by one.
    pub(super) fn spell(&self, digits: &str) -> String {
        let words = digits.matches(|_| true).filter_map(|digit| self.say(Kind::Digits, digit));
        words.collect::<Vec<_>>().join(self.localise("", " "))
    }
}
