//! Writes the numbers and signs of free text as words, so that every TTS engine reads them alike.
//!
//! At each position, the first of [`READERS`] that recognises the text reads it. A class claims
//! only what its shape or the words around it make clear. The rest falls through to readings that
//! lose nothing: a plain number, and the name of a sign.

mod abbreviation;
mod amount;
mod code;
mod cursor;
mod date;
mod fold;
mod fraction;
mod link;
mod measure;
mod number;
mod phone;
mod range;
mod sign;
#[cfg(test)]
mod tests;
mod time;
mod vocabulary;

use self::cursor::Cursor;
use super::{Lang, Settings};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Class {
    Link,
    Phone,
    Code,
    Date,
    Time,
    Amount,
    Range,
    Measure,
    Fraction,
    Number,
    Sign,
}

/// Returns the words for the text at the cursor, and moves past that text. After `None`, the cursor
/// may be anywhere: see [`Cursor::attempt`].
type Reader = fn(&mut Cursor) -> Option<String>;

const READERS: [(Class, Reader); 12] = [
    (Class::Link, link::read),
    (Class::Phone, phone::read),
    (Class::Code, code::read_labelled),
    (Class::Date, date::read),
    (Class::Time, time::read),
    (Class::Amount, amount::read),
    (Class::Range, range::read),
    (Class::Measure, measure::read),
    (Class::Fraction, fraction::read),
    (Class::Code, code::read_unlabelled),
    (Class::Number, number::read),
    (Class::Sign, sign::read),
];

/// Spells out the amounts, dates, times, codes, other numbers and signs in a text.
pub fn expand(text: &str, lang: Lang, settings: &Settings) -> String {
    let text = fold::fold(text);
    let (mut cursor, mut output) = (Cursor::new(&text, lang, *settings), String::new());
    while let Some(next) = cursor.peek() {
        let is_prose =
            next == ' ' || (vocabulary::is_chinese(next) && !time::is_at_half_day(&cursor));
        match if is_prose { None } else { read(&mut cursor) } {
            Some(words) => push(&mut output, &words, cursor.peek()),
            None => output.push_str(cursor.take_word()),
        }
    }
    output
}

fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    READERS.into_iter().find_map(|(class, reader)| {
        let words = cursor.attempt(reader)?;
        if class != Class::Sign {
            cursor.remember(class, start);
        }
        Some(words)
    })
}

/// Appends a reading, with spaces where it would otherwise run into an English word.
fn push(output: &mut String, words: &str, next: Option<char>) {
    let is_word = |c: char| c.is_ascii_alphanumeric();
    let ends_word = |c: char| is_word(c) || ",.".contains(c);
    if words.starts_with([',', '，']) && output.ends_with(' ') {
        output.pop();
    }
    if output.ends_with(ends_word) && words.starts_with(is_word) {
        output.push(' ');
    }
    // "p.m." at the end of a sentence.
    output.push_str(if next == Some('.') { words.trim_end_matches('.') } else { words });
    if words.ends_with(ends_word) && next.is_some_and(is_word) {
        output.push(' ');
    }
}
