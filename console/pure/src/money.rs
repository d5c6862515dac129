//! Formats the API's decimal amounts as text, because a float would round them.

/// Formats `-1234.50` as `-¥1,234.50`, with every decimal.
pub fn yuan(amount: &str) -> String {
    let (sign, digits) = amount.strip_prefix('-').map_or(("", amount), |digits| ("-", digits));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let mut grouped = String::new();
    for (index, digit) in whole.char_indices() {
        if index > 0 && (whole.len() - index).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    format!("{sign}¥{grouped}.{fraction:0<2}")
}

pub fn is_zero(amount: &str) -> bool {
    amount.bytes().all(|byte| matches!(byte, b'0' | b'.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_keep_every_digit() {
        for (amount, text) in [
            ("0", "¥0.00"),
            ("0.000001", "¥0.000001"),
            ("-123.50", "-¥123.50"),
            ("1000.00", "¥1,000.00"),
            ("9007199254740.993001", "¥9,007,199,254,740.993001"),
        ] {
            assert_eq!(yuan(amount), text);
            assert_eq!(is_zero(amount), amount == "0");
        }
    }
}
