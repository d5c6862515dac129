//! Errors for values that cannot be read out.

/// A value that cannot be read out. Always a client error. The message states what was expected and
/// never repeats the value, which may be private.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SpeechError {
    /// Not a plain decimal number.
    #[error("expected a decimal number such as 112, -5 or 0.50, without an exponent")]
    NotANumber,
    /// Beyond ±10^16.
    #[error("expected a number between -10000000000000000 and 10000000000000000")]
    NumberTooLarge,
    /// Too many decimal places.
    #[error("expected at most {limit} digits after the decimal point")]
    TooManyDecimals { limit: usize },
    /// Not an amount of CNY.
    #[error("expected an amount in yuan with at most 2 decimals, such as 2.14")]
    NotMoney,
    /// Not one of the `time` formats.
    #[error("expected YYYY-MM-DD, YYYY-MM-DD HH:mm, YYYY-MM-DD HH:mm:ss or HH:mm")]
    NotATime,
    /// A well-formed date that does not exist.
    #[error("expected a valid calendar date")]
    NoSuchDate,
    /// A well-formed time that is out of range.
    #[error("expected a time of day from 00:00 to 23:59 (seconds 00 to 59)")]
    NoSuchTimeOfDay,
    /// Empty, or contains something other than digits and letters.
    #[error("expected only digits and letters (0-9, A-Z, a-z)")]
    NotDigits,
    /// A code that is too long to be read out.
    #[error("expected at most {limit} digits and letters")]
    TooManyDigits { limit: usize },
}
