//! An account's substitutions for words that a text-to-speech engine misreads.

use std::collections::HashMap;

/// Substitutions, keyed by the first character of the text that they replace.
#[derive(Debug, Clone, Default)]
pub struct Pronunciations(HashMap<char, Vec<(String, String)>>);

impl Pronunciations {
    /// Adds a rule to read `text` as `say_as`.
    pub fn add(&mut self, text: &str, say_as: &str) {
        if let Some(first) = text.chars().next() {
            self.0.entry(first).or_default().push((text.to_owned(), say_as.to_owned()));
        }
    }

    /// Returns each text and what is read instead, in no particular order.
    pub fn rules(&self) -> impl Iterator<Item = &(String, String)> {
        self.0.values().flatten()
    }

    /// Replaces the longest match at each position, in one pass. A match never starts or ends
    /// inside a Latin word or a number.
    pub fn apply(&self, text: &str) -> String {
        let splits_word = |at: usize| {
            let is_word = |c: char| c.is_ascii_alphanumeric();
            text[..at].ends_with(is_word) && text[at..].starts_with(is_word)
        };
        let (mut output, mut at) = (String::with_capacity(text.len()), 0);
        while let Some(first) = text[at..].chars().next() {
            let matches = self.0.get(&first).into_iter().flatten().filter(|(from, _)| {
                text[at..].starts_with(from.as_str())
                    && !splits_word(at)
                    && !splits_word(at + from.len())
            });
            if let Some((from, say_as)) = matches.max_by_key(|(from, _)| from.len()) {
                output.push_str(say_as);
                at += from.len();
            } else {
                output.push(first);
                at += first.len_utf8();
            }
        }
        output
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_whole_match_is_replaced_once() {
        let mut list = Pronunciations::default();
        for (text, say_as) in
            [("单", "善"), ("单号", "单号"), ("善", "扇"), ("110", "幺幺零"), ("SQL", "sequel")]
        {
            list.add(text, say_as);
        }
        for (text, expected) in [
            ("单先生的单号", "善先生的单号"),
            ("拨打110，余额21100", "拨打幺幺零，余额21100"),
            ("SQL, MySQL, SQLite", "sequel, MySQL, SQLite"),
        ] {
            assert_eq!(list.apply(text), expected);
        }
    }
}
