//! Passwords that an attacker tries first (NIST SP 800-63B §5.1.1.2).

/// Digit, alphabet and keyboard sequences.
const SEQUENCES: [&str; 6] = [
    "01234567890123456789",
    "abcdefghijklmnopqrstuvwxyz",
    "qwertyuiopasdfghjklzxcvbnm",
    "1qaz2wsx3edc4rfv5tgb",
    "1q2w3e4r5t6y7u8i9o0p",
    "q1w2e3r4t5y6u7i8o9p0",
];
/// Words that are common with a few digits or symbols around them.
const COMMON_WORDS: &str = "password passw0rd p@ssw0rd admin administrator root welcome iloveyou woaini \
                     yunling qwerty qwer qwe asdf abc abcd aa a qq";

/// Whether the password is a sequence, a repetition or a common word with digits.
pub(super) fn is_weak(password: &str) -> bool {
    let lower = password.to_lowercase();
    let chars: Vec<char> = lower.chars().collect();
    let reversed: String = chars.iter().rev().collect();
    let is_sequence = SEQUENCES.iter().any(|run| run.contains(&lower) || run.contains(&reversed));
    let repeats = (1..=4).any(|step| chars.iter().skip(step).zip(&chars).all(|(a, b)| a == b));
    let word = lower.trim_matches(|c: char| !c.is_alphabetic());
    let is_word = COMMON_WORDS.split_whitespace().any(|common| common == word)
        && chars.len() <= word.chars().count() + 8;
    is_sequence || repeats || is_word
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequences_repetitions_and_common_words_are_weak() {
        let weak = "12345678 987654321 88888888 123123123 Password1! admin@123 a1234567 1qaz2wsx";
        for password in weak.split(' ') {
            assert!(is_weak(password), "{password}");
        }
        for password in
            ["correct horse", "a long enough password", "7391-0482-5566", "云铃的口令很长很长"]
        {
            assert!(!is_weak(password), "{password}");
        }
    }
}
