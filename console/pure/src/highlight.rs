//! A tokenizer for syntax highlighting of JSON and YAML.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenKind {
    Plain,
    Key,
    Text,
    Number,
    Comment,
}

/// Splits a document into tokens that concatenate to the original.
pub fn tokenize(text: &str) -> Vec<(TokenKind, &str)> {
    let mut tokens: Vec<(TokenKind, &str)> = Vec::new();
    let mut rest = text;
    let mut previous = '\n';
    while !rest.is_empty() {
        let (kind, length) = next_token(rest, previous);
        let (token, remainder) = rest.split_at(length);
        previous = token.chars().next_back().unwrap_or(previous);
        match tokens.last_mut() {
            // Merge adjacent plain tokens.
            Some((TokenKind::Plain, last)) if kind == TokenKind::Plain => {
                let start = text.len() - rest.len() - last.len();
                *last = &text[start..text.len() - remainder.len()];
            }
            _ => tokens.push((kind, token)),
        }
        rest = remainder;
    }
    tokens
}

/// Returns the kind and byte length of the first token.
fn next_token(rest: &str, previous: char) -> (TokenKind, usize) {
    let ch = rest.chars().next().unwrap_or_default();
    let is_key = |end: usize| rest[end..].starts_with(':');
    if ch == '"' {
        let end = quoted_len(rest);
        return (if is_key(end) { TokenKind::Key } else { TokenKind::Text }, end);
    }
    if ch == '#' && previous.is_whitespace() {
        return (TokenKind::Comment, rest.find('\n').unwrap_or(rest.len()));
    }
    if previous.is_alphanumeric() || "_-.".contains(previous) {
        return (TokenKind::Plain, ch.len_utf8());
    }
    let word_len =
        rest.find(|ch: char| !ch.is_alphanumeric() && !"_-.".contains(ch)).unwrap_or(rest.len());
    let word = &rest[..word_len];
    // A YAML key is unquoted, and its colon is followed by whitespace or the end of the text.
    let is_yaml_key =
        is_key(word_len) && rest[word_len + 1..].chars().next().is_none_or(char::is_whitespace);
    if word_len > 0 && is_yaml_key {
        (TokenKind::Key, word_len)
    } else if word.parse::<f64>().is_ok() {
        (TokenKind::Number, word_len)
    } else {
        (TokenKind::Plain, word_len.max(ch.len_utf8()))
    }
}

/// Returns the byte length of a quoted string, including the closing quote.
fn quoted_len(rest: &str) -> usize {
    let mut is_escaped = false;
    for (at, ch) in rest.char_indices().skip(1) {
        match ch {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '"' => return at + 1,
            _ => {}
        }
    }
    rest.len()
}

#[cfg(test)]
mod tests {
    use super::TokenKind::{Comment, Key, Number, Plain, Text};
    use super::tokenize;

    #[test]
    fn recognises_keys_strings_and_numbers() {
        for (document, expected) in [
            (
                r#"{"a\"": "b", "n": 12.5}"#,
                vec![
                    (Plain, "{"),
                    (Key, r#""a\"""#),
                    (Plain, ": "),
                    (Text, "\"b\""),
                    (Plain, ", "),
                    (Key, "\"n\""),
                    (Plain, ": "),
                    (Number, "12.5"),
                    (Plain, "}"),
                ],
            ),
            (
                "# 注释\nname: 演示 2b\nmax_calls: 50 # 路",
                vec![
                    (Comment, "# 注释"),
                    (Plain, "\n"),
                    (Key, "name"),
                    (Plain, ": 演示 2b\n"),
                    (Key, "max_calls"),
                    (Plain, ": "),
                    (Number, "50"),
                    (Plain, " "),
                    (Comment, "# 路"),
                ],
            ),
            ("https://a/1", vec![(Plain, "https://a/"), (Number, "1")]),
            ("\"open", vec![(Text, "\"open")]),
        ] {
            assert_eq!(tokenize(document), expected, "{document}");
            assert_eq!(
                tokenize(document).iter().map(|(_, text)| *text).collect::<String>(),
                document
            );
        }
    }
}
