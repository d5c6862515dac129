//! Explains errors caused by characters that look like YAML syntax and are not. The parser reports
//! these on another line, or as a field or value that looks right.

use super::FileError;

const TAB: &str = "found a tab: indent with spaces instead";
const MISSING_SPACE: &str = "expected a space after the colon";

/// Where parsing failed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Syntax,
    Fields,
}

/// A byte offset in a line, and what is wrong there.
type Typo = (usize, String);

/// Points `error` at the typing mistake that probably caused it, if there is one.
pub(super) fn add_hint(text: &str, stage: Stage, error: FileError) -> FileError {
    let error_line = error.line.unwrap_or(0);
    let is_misread = stage == Stage::Syntax || error.problem.starts_with("invalid type: string");
    let found = structural_lines(text).find_map(|(line, number)| {
        let column = error.column.filter(|_| number == error_line);
        let is_near = number == error_line || number + 1 == error_line;
        // A wrong field or value has an exact position, and other lines may be Chinese text.
        let is_suspect =
            is_misread || number == error_line || error.problem.starts_with("missing field");
        let (at, cause) = around_key(line)
            .filter(|_| is_suspect)
            .or_else(|| at_error(line, column?, stage))
            .or_else(|| missing_space(line).filter(|_| is_misread && is_near))?;
        Some((number, line[..at].chars().count() + 1, cause))
    });
    let Some((line, column, cause)) = found else {
        // Inside braces the character becomes part of a key.
        let is_unknown_field = error.problem.starts_with("unknown field");
        return match error.problem.chars().find_map(describe).filter(|_| is_unknown_field) {
            Some(cause) => FileError { problem: format!("{cause}; {}", error.problem), ..error },
            None => error,
        };
    };
    let original_line = error.line.map(|line| format!("line {line}: ")).unwrap_or_default();
    let problem =
        if cause == TAB { cause } else { format!("{cause}; {original_line}{}", error.problem) };
    FileError { line: Some(line), column: Some(column), problem, ..error }
}

/// Returns the lines with their numbers, except for the free text after `|` or `>`.
fn structural_lines(text: &str) -> impl Iterator<Item = (&str, usize)> {
    let mut block_indent = None;
    text.lines().zip(1..).filter(move |(line, _)| {
        let indent = line.len() - line.trim_start_matches([' ', '-']).len();
        if block_indent.is_some_and(|key| indent > key || indent == line.len()) {
            return false;
        }
        let before_comment =
            line.split(" #").next().filter(|_| !line.starts_with('#')).unwrap_or("");
        block_indent = before_comment
            .trim_end_matches([' ', '-', '+'])
            .ends_with(['|', '>'])
            .then_some(indent);
        true
    })
}

/// Returns what follows a line's indentation and key.
fn after_key(line: &str) -> &str {
    let is_key_char = |c: char| c.is_ascii_alphanumeric() || "_-\"'".contains(c);
    line.trim_start_matches([' ', '-']).trim_start_matches(is_key_char).trim_start_matches(' ')
}

/// Finds a lookalike before the line's value.
fn around_key(line: &str) -> Option<Typo> {
    let rest = after_key(line);
    let rest = rest.strip_prefix(':').unwrap_or(rest);
    Some((line.len() - rest.len(), describe(rest.chars().next()?)?))
}

/// Finds `name:value`, but not a time, URL or address.
fn missing_space(line: &str) -> Option<Typo> {
    let value = after_key(line).strip_prefix(':')?;
    let at = line.len() - value.len();
    let is_key = line[..at - 1].ends_with(|c: char| c.is_ascii_lowercase());
    let is_joined = !value.is_empty() && !value.starts_with([' ', '\t', '/']);
    let is_address = line.trim_start().starts_with('-') && value.contains(':');
    (is_key && is_joined && !is_address).then(|| (at, MISSING_SPACE.to_owned()))
}

/// Finds a tab, code fence or asterisk at the error, or a lookalike in the unquoted text around it.
fn at_error(line: &str, column: usize, stage: Stage) -> Option<Typo> {
    const DELIMITERS: [char; 8] = [',', '[', ']', '{', '}', '"', '\'', '#'];
    let (at, character) = line.char_indices().nth(column.checked_sub(1)?)?;
    if character == '\t' {
        return Some((at, TAB.to_owned()));
    }
    if line[at..].starts_with("```") {
        return Some((at, "found a Markdown code fence: delete this line".to_owned()));
    }
    if stage == Stage::Syntax && line[..at].ends_with('*') {
        return Some((at - 1, "found a bare asterisk: put it in quotes".to_owned()));
    }
    let before = line[..at].rsplit(DELIMITERS).next()?.rsplit(": ").next()?;
    let after = line[at..].split(DELIMITERS).next()?.split(": ").next()?;
    let start = at - before.len();
    let word = &line[start..at + after.len()];
    // Chinese punctuation belongs in Chinese text.
    if stage == Stage::Fields && word.contains(|c| matches!(c, '\u{4e00}'..='\u{9fff}')) {
        return None;
    }
    word.char_indices().find_map(|(offset, c)| Some((start + offset, describe(c)?)))
}

fn describe(character: char) -> Option<String> {
    let code = u32::from(character);
    let (name, replacement) = match character {
        '：' => ("full-width colon", "an ASCII colon and a space"),
        '，' | '、' => ("full-width comma", "an ASCII comma"),
        '\u{a0}' | '\u{202f}' => ("no-break space", "an ordinary space"),
        '\u{3000}' => ("full-width space", "ordinary spaces"),
        '\u{2000}'..='\u{200a}' => ("typographic space", "an ordinary space"),
        '\u{2010}'..='\u{2015}' | '\u{2212}' | '－' | '•' => {
            ("dash or bullet", "an ASCII hyphen")
        }
        '“' | '”' | '‘' | '’' => ("curly quote", "an ASCII quote"),
        '\u{ff01}'..='\u{ff5e}' | '【' | '】' | '。' => {
            ("full-width character", "its ASCII form")
        }
        '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}' => {
            return Some(format!("found an invisible character (U+{code:04X}): delete it"));
        }
        _ => return None,
    };
    Some(format!("found a {name} (U+{code:04X}): replace it with {replacement}"))
}
