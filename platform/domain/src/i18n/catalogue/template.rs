//! One catalogue entry with placeholders.

use super::count_letters;

/// A part of the Chinese text.
#[derive(Debug, Clone, Copy)]
pub(super) enum Piece {
    Text(&'static str),
    /// `$1`: a placeholder's text, unchanged.
    Value(usize),
    /// `@1`: a placeholder's text, translated.
    Message(usize),
}

#[derive(Debug)]
pub(super) struct Template {
    /// The English text before, between and after the placeholders.
    pub(super) literals: Vec<String>,
    /// The number of letters in `literals`.
    pub(super) letter_count: usize,
    pub(super) chinese: Vec<Piece>,
}

impl Template {
    /// `english` is a Rust format string.
    pub(super) fn parse(english: &str, chinese: &'static str) -> Self {
        let literals = split_literals(english);
        let letter_count = literals.iter().map(|literal| count_letters(literal)).sum();
        Self { chinese: parse_pieces(chinese, literals.len() - 1), literals, letter_count }
    }

    /// The text of each placeholder, if `message` matches.
    pub(super) fn values<'a>(&self, message: &'a str) -> Option<Vec<&'a str>> {
        let (first, others) = self.literals.split_first()?;
        let mut rest = message.strip_prefix(first.as_str())?;
        let Some((last, between)) = others.split_last() else {
            return rest.is_empty().then(Vec::new);
        };
        rest = rest.strip_suffix(last.as_str())?;
        let mut values = Vec::new();
        for literal in between {
            let end = if literal.is_empty() {
                quoted_len(rest).unwrap_or(rest.len())
            } else {
                find_unquoted(rest, literal)?
            };
            values.push(&rest[..end]);
            rest = &rest[end + literal.len()..];
        }
        values.push(rest);
        Some(values)
    }
}

fn split_literals(english: &str) -> Vec<String> {
    let (mut literals, mut current) = (Vec::new(), String::new());
    let mut chars = english.chars().peekable();
    while let Some(c) = chars.next() {
        let is_escaped = matches!(c, '{' | '}') && chars.next_if_eq(&c).is_some();
        if c == '{' && !is_escaped {
            while chars.next().is_some_and(|c| c != '}') {}
            literals.push(std::mem::take(&mut current));
        } else {
            current.push(c);
        }
    }
    literals.push(current);
    literals
}

/// Splits the Chinese text into pieces. A reference to a missing placeholder stays literal text.
fn parse_pieces(chinese: &'static str, placeholders: usize) -> Vec<Piece> {
    let (mut pieces, mut start) = (Vec::new(), 0);
    for (at, pair) in chinese.as_bytes().windows(2).enumerate() {
        let &[sign @ (b'$' | b'@'), digit @ b'1'..=b'9'] = pair else { continue };
        let index = usize::from(digit - b'1');
        if index < placeholders {
            pieces.push(Piece::Text(&chinese[start..at]));
            pieces.push(if sign == b'$' { Piece::Value(index) } else { Piece::Message(index) });
            start = at + 2;
        }
    }
    pieces.push(Piece::Text(&chinese[start..]));
    pieces
}

/// Finds `literal` outside quoted text, so that a user's value is never mistaken for part of a
/// template.
fn find_unquoted(text: &str, literal: &str) -> Option<usize> {
    let mut at = 0;
    while !text[at..].starts_with(literal) {
        let rest = &text[at..];
        let first = rest.chars().next()?;
        at += match quoted_len(rest) {
            Some(len) => len,
            None if is_quote(first) => return rest.find(literal).map(|found| at + found),
            None => first.len_utf8(),
        };
    }
    Some(at)
}

/// The length in bytes of the complete quotation that `text` starts with.
fn quoted_len(text: &str) -> Option<usize> {
    let mut chars = text.char_indices();
    let (_, quote) = chars.next().filter(|(_, c)| is_quote(*c))?;
    while let Some((at, c)) = chars.next() {
        if c == quote {
            return Some(at + 1);
        }
        if c == '\\' && quote == '"' {
            chars.next();
        }
    }
    None
}

const fn is_quote(c: char) -> bool {
    matches!(c, '"' | '`')
}
