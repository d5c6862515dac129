//! Identifiers, shortened for display.

/// Keeps the part of an identifier that varies.
///
/// A generated ID has a prefix (2), node (5), date (8), time with microseconds (12) and sequence
/// number (7). IDs created together differ only in the end of the sequence number.
pub fn short_id(id: &str) -> String {
    if id.len() <= 16 || !id.is_ascii() {
        return id.to_owned();
    }
    let (prefix, digits) = id.split_at(2);
    if id.len() == 34 && digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return format!("{prefix}…{}…{}", &id[15..27], &id[31..]);
    }
    format!("{}…{}", &id[..6], &id[id.len() - 6..])
}

#[cfg(test)]
mod tests {
    use super::short_id;

    #[test]
    fn a_generated_id_keeps_its_time_and_sequence() {
        assert_eq!(short_id("CV10001202611241400061234560000184"), "CV…140006123456…184");
    }

    #[test]
    fn other_ids_keep_both_ends() {
        assert_eq!(short_id("abcdefghijklmnopqrstuvwxyz012345"), "abcdef…012345");
        assert_eq!(short_id("carrier-a"), "carrier-a");
    }
}
