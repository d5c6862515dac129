//! Parses a format code into its sections, which semicolons separate.

use super::built_in::{LONG_DATE, LONG_TIME};
use super::numerals::Numerals;

/// Excel's own limits.
const MAX_CODE_CHARS: usize = 255;
const MAX_SECTIONS: usize = 4;
/// Bounds the work for one cell.
const MAX_TOKENS: usize = 64;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Unit {
    Year,
    Month,
    Day,
    Weekday,
    ChineseWeekday,
    Hour,
    Minute,
    Second,
}

#[derive(Clone, PartialEq)]
pub(super) enum Token {
    Literal(String),
    /// `0`, `?` or `#`, with what it shows in place of a missing digit.
    Digit(&'static str),
    Point,
    Comma,
    Percent,
    Slash,
    /// With the sign of a positive exponent.
    Exponent(&'static str),
    General,
    /// `@`.
    Text,
    /// With the number of letters.
    Date(Unit, usize),
    /// `[h]`, `[mm]` and the like.
    Elapsed(Unit, usize),
    /// The words for before and after noon.
    HalfDay([&'static str; 2]),
}

pub(super) const CHINESE_HALF_DAYS: [&str; 2] = ["上午", "下午"];
const KEYWORDS: [(&str, Token); 15] = [
    ("General", Token::General),
    ("G/通用格式", Token::General),
    ("AM/PM", Token::HalfDay(["AM", "PM"])),
    ("A/P", Token::HalfDay(["A", "P"])),
    ("上午/下午", Token::HalfDay(CHINESE_HALF_DAYS)),
    ("E+", Token::Exponent("+")),
    ("E-", Token::Exponent("")),
    ("0", Token::Digit("0")),
    ("?", Token::Digit(" ")),
    ("#", Token::Digit("")),
    (".", Token::Point),
    (",", Token::Comma),
    ("%", Token::Percent),
    ("/", Token::Slash),
    ("@", Token::Text),
];

impl Token {
    /// What the token shows where it has no special meaning.
    pub(super) fn literal(&self) -> &str {
        match self {
            Self::Literal(text) => text,
            Self::Digit(padding) => padding,
            Self::Point => ".",
            Self::Comma => ",",
            Self::Percent => "%",
            Self::Slash => "/",
            _ => "",
        }
    }

    pub(super) fn is_digit(&self) -> bool {
        matches!(self, Self::Digit(_))
    }

    pub(super) fn unit(&self) -> Option<Unit> {
        match self {
            Self::Date(unit, _) | Self::Elapsed(unit, _) => Some(*unit),
            _ => None,
        }
    }
}

/// Such as `[>=10000]`.
pub(super) struct Condition {
    operator: String,
    operand: f64,
}

impl Condition {
    pub(super) fn holds(&self, value: f64) -> bool {
        self.operator.chars().any(|operator| match operator {
            '<' => value < self.operand,
            '>' => value > self.operand,
            _ => value == self.operand,
        })
    }
}

#[derive(Default)]
pub(super) struct Section {
    pub(super) tokens: Vec<Token>,
    pub(super) condition: Option<Condition>,
    pub(super) numerals: Option<&'static Numerals>,
    /// Whether a locale tag asks for Chinese names of months and days.
    pub(super) is_chinese: bool,
    /// Whether a locale tag asks for the lunar or another calendar.
    pub(super) has_other_calendar: bool,
    /// The code that replaces this one, if a locale tag asks for the system's date or time.
    system_code: Option<&'static str>,
}

/// Returns `None` for an invalid or oversized code.
pub(super) fn parse(code: &str) -> Option<Vec<Section>> {
    if code.is_empty() || code.chars().count() > MAX_CODE_CHARS {
        return None;
    }
    let code = code.replace(['\r', '\n'], " ");
    let (mut sections, mut rest) = (Vec::new(), code.as_str());
    while sections.len() < MAX_SECTIONS {
        let mut section = Section::default();
        while !rest.is_empty() && !rest.starts_with(';') {
            rest = section.read_token(rest).filter(|_| section.tokens.len() <= MAX_TOKENS)?;
        }
        section.resolve_minutes();
        if let Some(code) = section.system_code {
            section.tokens = parse(code)?.pop()?.tokens;
        }
        sections.push(section);
        match rest.strip_prefix(';') {
            Some(next) => rest = next,
            None => return Some(sections),
        }
    }
    None
}

impl Section {
    pub(super) fn has(&self, token: &Token) -> bool {
        self.tokens.contains(token)
    }

    pub(super) fn shows(&self, unit: Unit) -> bool {
        self.tokens.iter().any(|token| token.unit() == Some(unit))
    }

    pub(super) fn is_date(&self) -> bool {
        self.tokens.iter().any(|token| token.unit().is_some() || matches!(token, Token::HalfDay(_)))
    }

    pub(super) fn letters(&self) -> impl Iterator<Item = char> {
        self.tokens.iter().flat_map(|token| token.literal().chars()).filter(|c| c.is_alphabetic())
    }

    /// Reads the start of `code`, and returns the rest.
    fn read_token<'a>(&mut self, code: &'a str) -> Option<&'a str> {
        if let Some((token, length)) = self.keyword(code) {
            self.tokens.push(token);
            return Some(&code[length..]);
        }
        let (first, rest) = split_first(code);
        let (literal, rest) = match first {
            "[" => {
                let (tag, rest) = rest.split_once(']')?;
                return self.read_tag(tag).map(|()| rest);
            }
            "\"" => rest.split_once('"')?,
            "\\" => split_first(rest),
            // Chinese Excel shows its escape as `!`, and programs copy `0!.0,万` from there.
            "!" if rest.starts_with('.') => split_first(rest),
            "_" => (" ", split_first(rest).1),
            "*" => ("", split_first(rest).1),
            // Programs leave units such as RMB unquoted.
            _ if first.starts_with(|c: char| c.is_ascii_alphabetic()) && !self.is_date() => {
                code.split_at(code.bytes().take_while(u8::is_ascii_alphabetic).count())
            }
            _ => (first, rest),
        };
        self.push_literal(literal);
        Some(rest)
    }

    /// Returns the token at the start of `code` and its length, unless it is a literal.
    fn keyword(&self, code: &str) -> Option<(Token, usize)> {
        let is_number = self.tokens.iter().any(Token::is_digit) || self.has(&Token::General);
        if let Some((unit, length)) = date_letters(code).filter(|_| !is_number || self.is_date()) {
            let width = if code.starts_with('e') { 4 } else { length };
            return Some((Token::Date(unit, width), length));
        }
        let starts_with =
            |word: &str| code.get(..word.len()).is_some_and(|code| code.eq_ignore_ascii_case(word));
        let (word, token) = KEYWORDS.into_iter().find(|(word, _)| starts_with(word))?;
        Some((token, word.len()))
    }

    fn push_literal(&mut self, text: &str) {
        match self.tokens.last_mut() {
            Some(Token::Literal(literal)) => *literal += text,
            _ if text.is_empty() => {}
            _ => self.tokens.push(Token::Literal(text.to_owned())),
        }
    }

    /// Reads the text between square brackets. Colours are ignored.
    fn read_tag(&mut self, tag: &str) -> Option<()> {
        if let Some(tag) = tag.strip_prefix('$') {
            let (currency, locale) = tag.split_once('-').unwrap_or((tag, ""));
            self.push_literal(currency);
            self.set_locale(&locale.to_ascii_lowercase());
        } else if tag.starts_with(['<', '=', '>']) {
            let (operator, operand) = tag.split_at(tag.find(|c| !matches!(c, '<' | '=' | '>'))?);
            let operand = operand.trim().parse().ok()?;
            self.condition = Some(Condition { operator: operator.to_owned(), operand });
        } else if let Some(numerals) = Numerals::from_tag(tag) {
            self.numerals = Some(numerals);
        } else if let Some((unit, length)) = date_letters(tag).filter(|(_, n)| *n == tag.len()) {
            let unit = if unit == Unit::Month { Unit::Minute } else { unit };
            self.tokens.push(Token::Elapsed(unit, length));
        }
        Some(())
    }

    /// `locale` is a name, or a hexadecimal number that includes a calendar and a language.
    fn set_locale(&mut self, locale: &str) {
        const CHINESE: u8 = 4;
        const LAST_GREGORIAN: u8 = 2;
        let [_, calendar, _, language] = u32::from_str_radix(locale, 16).unwrap_or(0).to_be_bytes();
        self.is_chinese = language == CHINESE || locale.starts_with("zh");
        self.has_other_calendar = calendar > LAST_GREGORIAN || locale.contains(',');
        self.system_code = match locale {
            "f800" | "x-sysdate" => Some(LONG_DATE),
            "f400" | "x-systime" => Some(LONG_TIME),
            _ => None,
        };
    }

    /// `m` means minutes after hours or before seconds.
    fn resolve_minutes(&mut self) {
        for index in 0..self.tokens.len() {
            let before = self.tokens[..index].iter().rev().find_map(Token::unit);
            let after = self.tokens[index + 1..].iter().find_map(Token::unit);
            if let Token::Date(unit @ Unit::Month, 1 | 2) = &mut self.tokens[index]
                && (before == Some(Unit::Hour) || after == Some(Unit::Second))
            {
                *unit = Unit::Minute;
            }
        }
    }
}

fn split_first(text: &str) -> (&str, &str) {
    text.split_at(text.chars().next().map_or(0, char::len_utf8))
}

/// Recognises a run of one letter, such as `yyyy`.
fn date_letters(code: &str) -> Option<(Unit, usize)> {
    let letter = code.bytes().next()?;
    let length = code.bytes().take_while(|byte| byte.eq_ignore_ascii_case(&letter)).count();
    let unit = match (letter, length) {
        (b'y' | b'Y' | b'e', _) => Unit::Year,
        (b'm' | b'M', _) => Unit::Month,
        (b'd' | b'D', 1 | 2) => Unit::Day,
        (b'd' | b'D', _) => Unit::Weekday,
        (b'a' | b'A', 3..) => Unit::ChineseWeekday,
        (b'h' | b'H', _) => Unit::Hour,
        (b's' | b'S', _) => Unit::Second,
        _ => return None,
    };
    Some((unit, length))
}
