//! Explains errors caused by characters that look like YAML syntax and are not.

use super::FileError;

/// Points `error` at the first full-width colon after a key, or unusual space in an indentation.
/// The parser reports these on another line, or as an unknown field that looks right.
pub(super) fn add_hint(text: &str, error: FileError) -> FileError {
    let found = text.lines().zip(1..).find_map(|(line, number)| {
        let (at, cause) = find_in_line(line)?;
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
    let problem = format!("{cause}; {original_line}{}", error.problem);
    FileError { line: Some(line), column: Some(column), problem, ..error }
}

/// The byte offset and description of such a character before the line's value.
fn find_in_line(line: &str) -> Option<(usize, String)> {
    let is_key_char = |c: char| c.is_ascii_alphanumeric() || "_-\"'".contains(c);
    let rest = line.trim_start_matches([' ', '-']).trim_start_matches(is_key_char);
    let rest = rest.trim_start_matches(' ');
    let rest = rest.strip_prefix(':').unwrap_or(rest);
    Some((line.len() - rest.len(), describe(rest.chars().next()?)?))
}

fn describe(character: char) -> Option<String> {
    let (name, replacement) = match character {
        '：' => ("full-width colon", "an ASCII colon and a space"),
        '，' => ("full-width comma", "an ASCII comma"),
        '\u{a0}' | '\u{202f}' => ("no-break space", "an ordinary space"),
        '\u{3000}' => ("full-width space", "ordinary spaces"),
        _ => return None,
    };
    Some(format!("found a {name} (U+{:04X}): replace it with {replacement}", u32::from(character)))
}
