//! Normalises human-written numbers to bare digits.

use super::{NumberClass, NumberError, grammar};

/// Longer than any number with its country code and punctuation.
const MAX_CHARS: usize = 40;
/// The minimum number of digits after a closing parenthesis. Fewer would indicate an extension.
const MIN_DIGITS_AFTER_PARENTHESES: usize = 7;

/// A number without punctuation.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Digits {
    /// Whether the number started with a +.
    pub(super) has_plus: bool,
    /// ASCII digits only, at least one.
    pub(super) digits: String,
}

/// Drops spaces, hyphens and parentheses, and folds full-width forms. Rejects anything that could
/// hide an extension, instead of dropping it silently (docs/spec/RESOLUTIONS.md, Numbers).
pub(super) fn normalise(text: &str) -> Result<Digits, NumberError> {
    // Fast path: stored numbers are already bare, and an export reads millions.
    let without_plus = text.strip_prefix('+').unwrap_or(text);
    if text.len() <= MAX_CHARS
        && !without_plus.is_empty()
        && without_plus.bytes().all(|byte| byte.is_ascii_digit())
    {
        return Ok(Digits {
            has_plus: without_plus.len() < text.len(),
            digits: without_plus.to_owned(),
        });
    }
    let text = text.replace(is_invisible, "");
    let text = text.trim();
    if text.chars().count() > MAX_CHARS {
        return Err(NumberError::TooLong { limit: MAX_CHARS });
    }
    let folded: String = text.chars().map(fold_to_ascii).collect();
    let lower = folded.to_lowercase();
    if lower.contains('转') || lower.contains('轉') || lower.contains("ext") || lower.contains('x')
    {
        return Err(NumberError::Extension);
    }
    if is_scientific(&folded) {
        return Err(NumberError::Scientific);
    }
    let folded = folded.strip_prefix("(+").map(|rest| format!("+({rest}")).unwrap_or(folded);
    let (has_plus, body) = match folded.strip_prefix('+') {
        Some(body) => (true, body),
        None => (false, folded.as_str()),
    };
    if let Some(found) = body.chars().find(|c| !matches!(c, '0'..='9' | ' ' | '-' | '(' | ')')) {
        return Err(NumberError::Character { found });
    }
    check_parentheses(body)?;
    let digits: String = body.chars().filter(char::is_ascii_digit).collect();
    if digits.is_empty() {
        return Err(NumberError::Empty);
    }
    let number = Digits { has_plus, digits };
    if has_extension(body, &number) {
        return Err(NumberError::Extension);
    }
    Ok(number)
}

/// Whether the text is a number such as `1.38E+10`.
pub(crate) fn is_scientific(text: &str) -> bool {
    text.contains(['E', 'e']) && text.contains(['.', '+']) && text.parse::<f64>().is_ok()
}

/// Direction marks, zero-width characters and the like, which come with numbers copied from a phone.
/// U+202E is excluded: it displays the digits in reverse order.
pub(crate) fn is_invisible(c: char) -> bool {
    matches!(c, '\u{AD}' | '\u{61C}' | '\u{180E}' | '\u{200B}'..='\u{200F}' | '\u{202A}'..='\u{202D}' | '\u{2060}'..='\u{206F}' | '\u{FEFF}')
}

/// Converts full-width and typographic forms to ASCII.
pub(crate) fn fold_to_ascii(c: char) -> char {
    match c {
        // the full-width forms of ASCII: １, ＋, －, （, ｘ
        '\u{FF01}'..='\u{FF5E}' => char::from_u32(c as u32 - 0xFEE0).unwrap_or(c),
        // typographic hyphens and dashes
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        // ideographic, no-break and narrow no-break space
        '\u{3000}' | '\u{00A0}' | '\u{202F}' | '\t' => ' ',
        other => other,
    }
}

fn check_parentheses(body: &str) -> Result<(), NumberError> {
    let mut rest = body;
    while let Some(open) = rest.find(['(', ')']) {
        let (_, from_open) = rest.split_at(open);
        let inside = from_open.strip_prefix('(').ok_or(NumberError::Parentheses)?;
        let (content, after) = inside.split_once(')').ok_or(NumberError::Parentheses)?;
        let digits_after = after.bytes().filter(u8::is_ascii_digit).count();
        if content.contains('(') || digits_after < MIN_DIGITS_AFTER_PARENTHESES {
            return Err(NumberError::Parentheses);
        }
        rest = after;
    }
    Ok(())
}

/// Whether the digit groups of a mainland number may hide an extension. Foreign and privacy
/// numbers may use any grouping.
fn has_extension(body: &str, number: &Digits) -> bool {
    if grammar::parse(number).is_ok_and(|found| found.class() == NumberClass::Privacy) {
        return false;
    }
    let Digits { has_plus, digits } = number;
    let country_code = match digits.as_bytes() {
        [b'8', b'6', ..] => 2,
        [b'0', b'0', b'8', b'6', ..] if !has_plus => 4,
        [b'0', b'0', ..] => return false,
        _ if *has_plus => return false,
        _ => 0,
    };
    let count = |group: &str| group.bytes().filter(u8::is_ascii_digit).count();
    let mut lengths: Vec<usize> = body.split('-').map(count).collect();
    lengths[0] = lengths[0].saturating_sub(country_code);
    lengths.retain(|length| *length > 0);
    let is_standard = match lengths[..] {
        [] | [_] | [_, _] | [2..=4, 3 | 4, 4] => true,
        [3, 4, 3] => ["400", "800"].iter().any(|prefix| digits[country_code..].starts_with(prefix)),
        _ => false,
    };
    let last = body.rsplit([' ', '-']).map(count).find(|length| *length > 0).unwrap_or(0);
    !is_standard || is_complete_before(number, digits.len() - last)
}

/// Whether the digits before `end` form a complete number.
fn is_complete_before(number: &Digits, end: usize) -> bool {
    let class = |number: &Digits| grammar::parse(number).map(|found| found.class());
    match class(&Digits { has_plus: number.has_plus, digits: number.digits[..end].to_owned() }) {
        Err(_) | Ok(NumberClass::Emergency | NumberClass::Foreign) => false,
        // `+86 951 123 4567` is a landline, although `+86 951 123` is a service number.
        Ok(NumberClass::Short) => class(number) != Ok(NumberClass::Landline),
        Ok(
            NumberClass::Mobile
            | NumberClass::Landline
            | NumberClass::Privacy
            | NumberClass::TollFree400
            | NumberClass::TollFree800,
        ) => true,
    }
}
