//! Formats numbers: General, fixed, scientific and fractions.

use super::section::{Section, Token};

/// General shows this many digits of a number with decimals, which hides floating-point noise.
const GENERAL_DIGITS: i32 = 10;
const MAX_DENOMINATOR_DIGITS: usize = 5;

/// A magnitude with the 15 significant digits that Excel has. Rounding these, rather than the
/// binary value, makes 1.005 into 1.01.
#[derive(Clone, Copy)]
struct Decimal {
    digits: u64,
    /// The power of ten of the first digit.
    exponent: i32,
}

impl Decimal {
    fn new(value: f64) -> Self {
        let text = format!("{:.14e}", value.abs());
        let (mantissa, exponent) = text.split_once('e').unwrap_or_default();
        let digits = mantissa.bytes().filter(u8::is_ascii_digit);
        Self {
            digits: digits.fold(0, |sum, digit| sum * 10 + u64::from(digit - b'0')),
            exponent: exponent.parse().unwrap_or(0),
        }
    }

    fn shifted(self, powers_of_ten: i32) -> Self {
        Self { exponent: self.exponent + powers_of_ten, ..self }
    }

    /// Returns the digits before and after the point, without leading or trailing zeros.
    fn round(self, places: usize) -> (String, String) {
        let dropped = 14 - self.exponent - places as i32;
        let divisor = 10_u64.pow(dropped.clamp(0, 16) as u32);
        let zeros = "0".repeat((-dropped).max(0) as usize);
        let digits = format!("{:0places$}{zeros}", (self.digits + divisor / 2) / divisor);
        let (whole, decimals) = digits.split_at(digits.len() - places);
        (whole.trim_start_matches('0').to_owned(), decimals.trim_end_matches('0').to_owned())
    }
}

/// Unlike Excel's General, never uses an exponent or drops the cents of a large amount.
pub(super) fn general(value: f64) -> String {
    if value.fract() == 0.0 && value.abs() < 1e15 {
        return (value as i64).to_string();
    }
    let whole_digits = Decimal::new(value).exponent.max(0) + 1;
    rounded(value, (GENERAL_DIGITS - whole_digits).max(2) as usize)
}

/// Returns the bare number, rounded as displayed unless the display is in another unit.
pub(super) fn plain(section: &Section, value: f64) -> String {
    let tokens = &section.tokens;
    let is_fixed = count_digits(tokens) > 0
        && scale(tokens) == 0
        && exponent_at(tokens).or(fraction_bar_at(tokens)).is_none();
    if is_fixed { rounded(value, count_digits(split_at_point(tokens).1)) } else { general(value) }
}

fn rounded(value: f64, places: usize) -> String {
    let (whole, decimals) = Decimal::new(value).round(places);
    let sign = if value < 0.0 && whole.len() + decimals.len() > 0 { "-" } else { "" };
    let point = if decimals.is_empty() { "" } else { "." };
    format!("{sign}{whole:0>1}{point}{decimals}")
}

pub(super) fn format(section: &Section, magnitude: f64) -> String {
    let tokens = &section.tokens;
    if count_digits(tokens) == 0 {
        let number = general(magnitude * 10_f64.powi(scale(tokens)));
        let is_number = |token: &Token| matches!(token, Token::General | Token::Text);
        tokens
            .iter()
            .map(|token| if is_number(token) { &number } else { token.literal() })
            .collect()
    } else if let Some(at) = exponent_at(tokens) {
        scientific(&tokens[..at], &tokens[at..], Decimal::new(magnitude))
    } else if let Some(at) = fraction_bar_at(tokens) {
        fraction(&tokens[..at], &tokens[at + 1..], magnitude)
    } else {
        fixed(tokens, Decimal::new(magnitude).shifted(scale(tokens)))
    }
}

pub(super) fn count_digits(tokens: &[Token]) -> usize {
    tokens.iter().filter(|token| token.is_digit()).count()
}

pub(super) fn split_at_point(tokens: &[Token]) -> (&[Token], &[Token]) {
    tokens.split_at(tokens.iter().position(|token| *token == Token::Point).unwrap_or(tokens.len()))
}

fn exponent_at(tokens: &[Token]) -> Option<usize> {
    tokens.iter().position(|token| matches!(token, Token::Exponent(_)))
}

/// The slashes of `0元/月` and `0000/00/00` are literals.
fn fraction_bar_at(tokens: &[Token]) -> Option<usize> {
    let at = tokens.iter().position(|token| *token == Token::Slash)?;
    let (before, after) = (tokens[..at].last()?, tokens.get(at + 1)?);
    let has_denominator = after.is_digit() || after.literal().starts_with(char::is_numeric);
    (before.is_digit() && has_denominator && !tokens[at + 1..].contains(&Token::Slash))
        .then_some(at)
}

/// The power of ten to multiply by: 2 for a percent sign, and -3 for each comma that ends digits.
fn scale(tokens: &[Token]) -> i32 {
    let trailing_commas = |tokens: &[Token]| {
        let end = tokens.iter().rposition(Token::is_digit).map_or(tokens.len(), |last| last + 1);
        tokens[end..].iter().take_while(|token| **token == Token::Comma).count() as i32
    };
    let (whole, decimals) = split_at_point(tokens);
    let percent = if tokens.contains(&Token::Percent) { 2 } else { 0 };
    percent - 3 * (trailing_commas(whole) + trailing_commas(decimals))
}

fn fixed(tokens: &[Token], number: Decimal) -> String {
    let (whole_tokens, decimal_tokens) = split_at_point(tokens);
    let (mut whole, decimals) = number.round(count_digits(decimal_tokens));
    let has_point = !decimals.is_empty() || decimal_tokens.contains(&Token::Digit("0"));
    // `.5` would be spoken as five.
    if whole.is_empty() && (has_point || tokens.contains(&Token::Digit(""))) {
        whole.push('0');
    }
    let (mut text, mut decimals) = (integer(whole_tokens, &whole), decimals.chars());
    for token in decimal_tokens {
        match token {
            Token::Digit(padding) => text.extend(decimals.next().or(padding.chars().next())),
            Token::Point if !has_point => {}
            Token::Comma => {}
            other => text += other.literal(),
        }
    }
    text
}

/// Fills the placeholders from the right. The first one takes all digits that have no other.
fn integer(tokens: &[Token], digits: &str) -> String {
    let is_grouped = tokens
        .windows(3)
        .any(|run| matches!(run, [Token::Digit(_), Token::Comma, Token::Digit(_)]));
    let (mut text, mut rest, mut places) = (String::new(), digits, count_digits(tokens));
    for token in tokens {
        match token {
            Token::Digit(padding) => {
                places -= 1;
                let own;
                (own, rest) = rest.split_at(rest.len().saturating_sub(places));
                let own = if own.is_empty() { padding } else { own };
                for (digit, power) in own.chars().zip((places..places + own.len()).rev()) {
                    text.push(digit);
                    if is_grouped && digit != ' ' && power > 0 && power % 3 == 0 {
                        text.push(',');
                    }
                }
            }
            Token::Comma => {}
            other => text += other.literal(),
        }
    }
    text + rest
}

fn scientific(mantissa: &[Token], exponent: &[Token], number: Decimal) -> String {
    let (whole, decimals) = split_at_point(mantissa);
    // With `##0.0E+0`, the exponent is a multiple of three.
    let step = count_digits(whole).max(1) as i32;
    let mut power = number.exponent.div_euclid(step) * step;
    if number.shifted(-power).round(count_digits(decimals)).0.len() > step as usize {
        power += step;
    }
    let sign = match exponent {
        [Token::Exponent(plus), ..] if power >= 0 => plus,
        _ => "-",
    };
    let exponent = integer(exponent, &power.abs().to_string());
    format!("{}E{sign}{exponent}", fixed(mantissa, number.shifted(-power)))
}

/// `before` and `after` are the tokens around the bar.
fn fraction(before: &[Token], after: &[Token], value: f64) -> String {
    let numerator_at = before.iter().rposition(|token| !token.is_digit()).map_or(0, |at| at + 1);
    let whole_tokens = &before[..numerator_at];
    let places = after.iter().take_while(|token| token.is_digit()).count();
    let tail: String = after[places..].iter().map(Token::literal).collect();
    let (given, suffix) = tail.split_at(tail.bytes().take_while(u8::is_ascii_digit).count());
    let denominator = match given.parse::<u32>() {
        Ok(given @ 1..) => given.into(),
        _ => best_denominator(value.fract(), places.clamp(1, MAX_DENOMINATOR_DIGITS)),
    };
    let total = (value * denominator).round();
    let is_mixed = count_digits(whole_tokens) > 0;
    let whole = if is_mixed { (total / denominator).floor() } else { 0.0 };
    let numerator = total - whole * denominator;
    if is_mixed && numerator == 0.0 {
        return integer(whole_tokens, &general(whole)) + suffix;
    }
    let whole = integer(whole_tokens, general(whole).trim_start_matches('0'));
    format!("{whole}{numerator}/{denominator}{suffix}")
}

/// Returns the denominator of the nearest fraction, by expanding the continued fraction.
fn best_denominator(value: f64, digits: usize) -> f64 {
    let max = 10_f64.powi(digits as i32) - 1.0;
    let error = |denominator: f64| ((value * denominator).round() / denominator - value).abs();
    let (mut previous, mut current, mut rest) = (0.0, 1.0, value);
    while rest > 1e-9 {
        let next = previous + current * rest.recip().floor();
        if next > max {
            let last = previous + current * ((max - previous) / current).floor();
            return if error(last) < error(current) { last } else { current };
        }
        (previous, current, rest) = (current, next, rest.recip().fract());
    }
    current
}
