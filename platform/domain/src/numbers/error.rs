/// The reason that a number is not accepted. Always a client error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NumberError {
    #[error("the number is empty: expected a mobile number, or a landline with its area code")]
    Empty,
    /// Longer than any spelling of a number.
    #[error("the number is too long: expected at most {limit} characters")]
    TooLong {
        /// In characters.
        limit: usize,
    },
    /// An extension, which cannot be dialled as part of the number.
    #[error(
        "extensions (转, ext, an extra group of digits) are not accepted: expected a number that can be dialled directly"
    )]
    Extension,
    /// A character that cannot appear in a number.
    #[error(
        "unexpected character {found:?}: expected digits, spaces, hyphens, parentheses or a leading +"
    )]
    Character {
        /// The first such character.
        found: char,
    },
    /// Parentheses around anything but a prefix or area code.
    #[error("unexpected parentheses: expected them around the area code only, as in (010)80001001")]
    Parentheses,
    /// `1.38E+10`, as a spreadsheet shows a long number.
    #[error(
        "scientific notation has lost digits: expected the full number; format the column as text"
    )]
    Scientific,
    /// A landline whose 0 a spreadsheet may have removed.
    #[error("the leading zero is missing: expected a landline's area code to begin with 0")]
    MissingZero,
    #[error("expected 15 digits in a privacy number that starts with 700")]
    PrivacyLength,
    /// Digits that match no rule.
    #[error(
        "not a telephone number: expected a mobile number (1[3-9] and 9 digits) or a landline with its area code"
    )]
    Unknown,
    /// 110, 119, 120 or 122.
    #[error("emergency numbers cannot be called: expected another number")]
    Emergency,
    /// A 400, 800, 95, 96, 10 or 12 number where only mobiles and landlines are accepted.
    #[error(
        "service numbers are not allowed here: expected a mobile number, or a landline with its area code"
    )]
    ServiceNumber,
}
