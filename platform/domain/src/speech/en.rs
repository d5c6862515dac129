//! English readings: CLDR's `%spellout-cardinal-verbose` and `%spellout-numbering-year`.

use super::names::{DAYS, LETTERS, MONTHS, NUMBERS};
use super::token::{Gap, Token};
use super::value::{Amount, CodeChar, Date, Decimal, Time, TimeOfDay};

const SCALES: [(u64, &str); 5] = [
    (1_000_000_000_000_000, "quadrillion"),
    (1_000_000_000_000, "trillion"),
    (1_000_000_000, "billion"),
    (1_000_000, "million"),
    (1000, "thousand"),
];

pub(super) fn number(number: &Decimal) -> Vec<Token> {
    let mut tokens = Vec::new();
    if number.negative {
        tokens.push(Token::word("minus"));
    }
    push_cardinal(&mut tokens, number.integer);
    if !number.decimals.is_empty() {
        tokens.push(Token::word("point"));
        tokens.extend(number.decimals.iter().map(|&d| Token::word(NUMBERS[usize::from(d)])));
    }
    tokens
}

pub(super) fn money(amount: &Amount) -> Vec<Token> {
    let mut tokens = Vec::new();
    if amount.negative {
        tokens.push(Token::word("minus"));
    }
    let has_yuan = amount.yuan > 0 || amount.fen == 0;
    if has_yuan {
        push_cardinal(&mut tokens, amount.yuan);
        push_unit(&mut tokens, Token::phrase_end("yuan"));
    }
    if amount.fen > 0 {
        if has_yuan {
            tokens.push(Token::word("and"));
        }
        push_cardinal(&mut tokens, amount.fen);
        tokens.push(Token::word("fen"));
    }
    tokens
}

pub(super) fn time(time: &Time) -> Vec<Token> {
    let mut tokens = Vec::new();
    if let Some(date) = &time.date {
        push_date(&mut tokens, date);
    }
    if let Some(time_of_day) = &time.time_of_day {
        push_time_of_day(&mut tokens, time_of_day);
    }
    tokens
}

pub(super) fn digits(code: Vec<CodeChar>) -> Vec<Token> {
    let name = |symbol| match symbol {
        CodeChar::Digit(digit) => NUMBERS[digit],
        CodeChar::Letter(letter) => LETTERS[letter],
    };
    code.into_iter().map(|symbol| Token::digit(name(symbol))).collect()
}

/// Appends a date, such as "July thirtieth twenty thirteen".
fn push_date(tokens: &mut Vec<Token>, date: &Date) {
    tokens.push(Token::word(MONTHS[date.month as usize - 1]));
    tokens.push(Token::phrase_end(DAYS[date.day as usize - 1]));
    push_year(tokens, date.year);
    end_phrase(tokens);
}

/// Appends a year as two halves (twenty thirteen, nineteen oh five, nineteen hundred). Years below
/// 1000 and the first ten of a millennium are plain numbers (two thousand and five).
pub(super) fn push_year(tokens: &mut Vec<Token>, year: u32) {
    let (high, low) = (year / 100, year % 100);
    if year < 1000 || year % 1000 < 10 {
        return push_cardinal(tokens, year.into());
    }
    tokens.push(Token::word(NUMBERS[high as usize]));
    match low {
        0 => tokens.push(Token::word("hundred")),
        _ => push_two_digits(tokens, low),
    }
}

/// Appends a 12-hour time: noon, two p.m., two thirty p.m., twelve oh five a.m., two o'clock and
/// nine seconds p.m.
fn push_time_of_day(tokens: &mut Vec<Token>, time_of_day: &TimeOfDay) {
    match (time_of_day.hour, time_of_day.minute, time_of_day.second) {
        (0, 0, 0) => return tokens.push(Token::word("midnight")),
        (12, 0, 0) => return tokens.push(Token::word("noon")),
        _ => {}
    }
    let hour = match time_of_day.hour % 12 {
        0 => 12,
        hour => hour,
    };
    tokens.push(Token::word(NUMBERS[hour as usize]));
    match (time_of_day.minute, time_of_day.second) {
        (0, 0) => {}
        (0, _) => tokens.push(Token::phrase_end("oclock")),
        (minute, _) => push_two_digits(tokens, minute),
    }
    if time_of_day.second > 0 {
        end_phrase(tokens);
        tokens.push(Token::word("and"));
        tokens.push(Token::word(NUMBERS[time_of_day.second as usize]));
        tokens.push(Token::word(match time_of_day.second {
            1 => "second",
            _ => "seconds",
        }));
    }
    tokens.push(Token::word(if time_of_day.hour < 12 { "am" } else { "pm" }));
}

/// Appends minutes or the second half of a year. 5 is read "oh five".
fn push_two_digits(tokens: &mut Vec<Token>, number: u32) {
    if number < 10 {
        tokens.push(Token::word("oh"));
    }
    tokens.push(Token::word(NUMBERS[number as usize]));
}

/// Appends a whole number of at most 10^16.
fn push_cardinal(tokens: &mut Vec<Token>, number: u64) {
    match number {
        0..100 => tokens.push(Token::word(NUMBERS[number as usize])),
        100..1000 => {
            tokens.push(Token::word(NUMBERS[(number / 100) as usize]));
            tokens.push(Token::word("hundred"));
            if !number.is_multiple_of(100) {
                tokens.push(Token::word("and"));
                push_cardinal(tokens, number % 100);
            }
        }
        _ => push_scales(tokens, number),
    }
}

/// Appends a number of 1000 or more: up to three digits per scale word, with "and" before a last
/// group below 100.
fn push_scales(tokens: &mut Vec<Token>, number: u64) {
    let mut rest = number;
    for (scale, word) in SCALES {
        if rest >= scale {
            push_cardinal(tokens, rest / scale);
            push_unit(tokens, Token::phrase_end(word));
            rest %= scale;
        }
    }
    if rest > 0 {
        if rest < 100 {
            tokens.push(Token::word("and"));
        }
        push_cardinal(tokens, rest);
    }
}

/// Appends a unit word (thousand, yuan), joined closely to the preceding token.
fn push_unit(tokens: &mut Vec<Token>, word: Token) {
    set_last_gap(tokens, Gap::Word);
    tokens.push(word);
}

fn end_phrase(tokens: &mut [Token]) {
    set_last_gap(tokens, Gap::Phrase);
}

fn set_last_gap(tokens: &mut [Token], gap: Gap) {
    if let Some(last) = tokens.last_mut() {
        *last = last.followed_by(gap);
    }
}
