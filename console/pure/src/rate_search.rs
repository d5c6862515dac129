//! Finds a tariff's rates by a prefix or a whole number.

/// Whether a rate's prefix starts with the query, or applies to the number in it.
pub fn matches_rate(prefix: &str, query: &str) -> bool {
    let query = query.replace([' ', '-'], "");
    let e164 = match query.strip_prefix("00") {
        Some(international) => format!("+{international}"),
        None => format!("+86{}", query.trim_start_matches('0')),
    };
    // Service numbers, such as 400, have no E.164 form.
    prefix == "*"
        || [query, e164].iter().any(|form| prefix.starts_with(form) || form.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::matches_rate;

    #[test]
    fn queries_may_be_national_or_international() {
        let all = ["*", "+8610", "+86139", "+861390", "+852", "400"];
        for (query, expected) in [
            ("", &all[..]),
            ("*", &["*"]),
            ("139", &["*", "+86139", "+861390"]),
            ("139 1234 5678", &["*", "+86139"]),
            ("010-8000", &["*", "+8610"]),
            ("00852", &["*", "+852"]),
            ("4001234567", &["*", "400"]),
            ("+85", &["*", "+852"]),
        ] {
            let found: Vec<_> = all.into_iter().filter(|rate| matches_rate(rate, query)).collect();
            assert_eq!(found, expected, "{query}");
        }
    }
}
