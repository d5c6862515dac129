//! Classifies the text typed into a search field.

/// Whether the text is the last digits of a number rather than a whole one.
pub fn is_suffix(text: &str) -> bool {
    (4..=9).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether the text looks like a phone number or its last digits, rather than user data.
pub fn is_phone_number(text: &str) -> bool {
    let digits: String = text.chars().filter(|c| !matches!(c, ' ' | '-' | '(' | ')')).collect();
    let is_whole = matches!(
        (digits.as_bytes(), digits.len()),
        ([b'+' | b'0', ..], 8..=17)
            | ([b'1', ..], 11)
            | ([b'8', b'6', ..], 13)
            | ([b'7', b'0', b'0', ..], 15)
            | ([b'+', b'8', b'6', b'7', b'0', b'0', ..], 18)
            | ([b'4' | b'8', b'0', b'0', ..], 10)
    );
    is_suffix(text) || is_whole && digits.bytes().skip(1).all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinguishes_phone_numbers_from_order_numbers() {
        for text in [
            "0001",
            "13800100001",
            "+86 138-0010-0001",
            "010-80001001",
            "4008001234",
            "700 1234 5678 9012",
        ] {
            assert!(is_phone_number(text), "{text}");
            assert_eq!(is_suffix(text), text == "0001", "{text}");
        }
        for text in ["order-42", "42", "20261225000042", "2026-1225", "1380010000x", "订单7", ""]
        {
            assert!(!is_phone_number(text), "{text}");
        }
    }
}
