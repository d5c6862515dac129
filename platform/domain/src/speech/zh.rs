//! Chinese readings, by the standard rule: sections of four digits, with one 零 for each inner run
//! of zeros.

use super::names::{DAYS, FEN, HUNDREDS, INNER_TEENS, JIAO, LETTERS, MONTHS, NUMBERS, THOUSANDS};
use super::token::{Gap, Token};
use super::value::{Amount, CodeChar, Date, Decimal, Time, TimeOfDay};

const WAN: u64 = 10_000;
const YI: u64 = 100_000_000;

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
    if amount.yuan > 0 || amount.fen == 0 {
        match amount.yuan {
            2 => tokens.push(Token::word("liang")),
            yuan => push_cardinal(&mut tokens, yuan),
        }
        push_unit(&mut tokens, Token::phrase_end("yuan"));
    }
    let (jiao, fen) = (digit_at(amount.fen, 10), digit_at(amount.fen, 1));
    if jiao > 0 {
        tokens.push(Token::word(JIAO[jiao - 1]));
    } else if fen > 0 && amount.yuan > 0 {
        tokens.push(Token::word(NUMBERS[0]));
    }
    if fen > 0 {
        tokens.push(Token::word(FEN[fen - 1]));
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

pub(super) fn digits(code: Vec<CodeChar>, yao_for_one: bool) -> Vec<Token> {
    let mut tokens = Vec::new();
    for symbol in code {
        match symbol {
            CodeChar::Digit(1) if yao_for_one => tokens.push(Token::digit("yao")),
            CodeChar::Digit(digit) => tokens.push(Token::digit(NUMBERS[digit])),
            CodeChar::Letter(letter) => {
                tokens.push(Token::word("letter"));
                tokens.push(Token::digit(LETTERS[letter]));
            }
        }
    }
    tokens
}

/// Years are read digit by digit: 二零一三年.
fn push_date(tokens: &mut Vec<Token>, date: &Date) {
    for power in [1000, 100, 10, 1] {
        tokens.push(Token::word(NUMBERS[digit_at(date.year.into(), power)]));
    }
    tokens.push(Token::phrase_end("year"));
    tokens.push(Token::phrase_end(MONTHS[date.month as usize - 1]));
    tokens.push(Token::phrase_end(DAYS[date.day as usize - 1]));
}

/// Appends a time of day: 两点整, 八点零五分, 十四点三十分零九秒.
fn push_time_of_day(tokens: &mut Vec<Token>, time_of_day: &TimeOfDay) {
    tokens.push(Token::word(match time_of_day.hour {
        2 => "liang",
        hour => NUMBERS[hour as usize],
    }));
    if time_of_day.minute == 0 && time_of_day.second == 0 {
        tokens.push(Token::word("hour"));
        tokens.push(Token::word("sharp"));
        return;
    }
    tokens.push(Token::phrase_end("hour"));
    push_two_digits(tokens, time_of_day.minute);
    tokens.push(Token::phrase_end("minute"));
    if time_of_day.second > 0 {
        push_two_digits(tokens, time_of_day.second);
        tokens.push(Token::word("second"));
    }
}

/// Appends minutes or seconds. 5 is read 零五, and 0 is read 零.
fn push_two_digits(tokens: &mut Vec<Token>, number: u32) {
    if (1..10).contains(&number) {
        tokens.push(Token::word(NUMBERS[0]));
    }
    tokens.push(Token::word(NUMBERS[number as usize]));
}

/// Appends a whole number of at most 10^16.
fn push_cardinal(tokens: &mut Vec<Token>, number: u64) {
    if number == 0 {
        tokens.push(Token::word(NUMBERS[0]));
    } else {
        push_with_yi(tokens, number);
    }
}

fn push_with_yi(tokens: &mut Vec<Token>, number: u64) {
    if number < YI {
        return push_below_yi(tokens, number, true);
    }
    // 10^16 is 一亿亿, hence the recursion.
    push_with_yi(tokens, number / YI);
    push_unit(tokens, Token::phrase_end("yi"));
    if !number.is_multiple_of(YI) {
        push_below_yi(tokens, number % YI, false);
    }
}

fn push_below_yi(tokens: &mut Vec<Token>, number: u64, is_leading: bool) {
    let (high, low) = (number / WAN, number % WAN);
    if high > 0 {
        push_section(tokens, high, is_leading);
        push_unit(tokens, Token::phrase_end("wan"));
    } else if !is_leading && low >= 1000 {
        // An empty 万 section is read as 零. A low section below 1000 adds that 零 itself.
        tokens.push(Token::word(NUMBERS[0]));
    }
    if low > 0 {
        push_section(tokens, low, is_leading && high == 0);
    }
}

/// Appends a section, 1 to 9999. If `is_leading`, nothing precedes it, so 12 is 十二 and there is
/// no leading 零.
fn push_section(tokens: &mut Vec<Token>, number: u64, is_leading: bool) {
    let mut has_started = !is_leading;
    let mut has_zeros = false;
    for (power, row) in [(1000, &THOUSANDS), (100, &HUNDREDS)] {
        match digit_at(number, power) {
            0 => has_zeros = true,
            digit => {
                if has_started && has_zeros {
                    tokens.push(Token::word(NUMBERS[0]));
                }
                tokens.push(Token::word(row[digit - 1]));
                has_started = true;
                has_zeros = false;
            }
        }
    }
    let rest = below_hundred(number);
    if rest == 0 {
        return;
    }
    if has_started && (has_zeros || rest < 10) {
        tokens.push(Token::word(NUMBERS[0]));
    }
    tokens.push(Token::word(match rest {
        10..20 if has_started => INNER_TEENS[rest - 10],
        _ => NUMBERS[rest],
    }));
}

/// Appends a unit word (亿, 元), joined closely to the preceding token.
fn push_unit(tokens: &mut Vec<Token>, word: Token) {
    if let Some(last) = tokens.last_mut() {
        *last = last.followed_by(Gap::Word);
    }
    tokens.push(word);
}

/// The decimal digit at a power of ten.
fn digit_at(number: u64, power: u64) -> usize {
    (number / power % 10) as usize
}

fn below_hundred(number: u64) -> usize {
    (number % 100) as usize
}
