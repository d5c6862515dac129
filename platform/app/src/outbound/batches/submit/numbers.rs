//! Parses a batch's `to`: splits it at commas, semicolons or line ends, trims and deduplicates.

use std::collections::HashSet;

use yunling_domain::Number;
use yunling_domain::error_code::{BAD_NUMBER, BAD_PARAMETER};
use yunling_store::batches::BatchNumber;

use crate::AppError;
use crate::requests::fields::parse_voice_number;

const SEPARATORS: [char; 7] = [',', '，', '、', ';', '；', '\r', '\n'];

/// The entries of a batch.
#[derive(Debug, Default)]
pub(super) struct Numbers {
    /// In input order, without duplicates. `to_number` is empty for an invalid entry.
    pub(super) entries: Vec<BatchNumber>,
    /// The count of entries dropped as duplicates.
    pub(super) duplicates: u32,
}

impl Numbers {
    pub(super) fn total(&self) -> u32 {
        u32::try_from(self.entries.len()).unwrap_or(u32::MAX)
    }
}

/// Parses the list and passes each distinct valid number to `on_number`. Skips empty entries.
/// Different notations of one number are duplicates.
///
/// # Errors
/// `-4` if there is no valid number, or there are more than `limit` entries.
pub(super) fn parse(
    to: &str,
    limit: u32,
    mut on_number: impl FnMut(&Number),
) -> Result<Numbers, AppError> {
    let mut numbers = Numbers::default();
    let mut seen = HashSet::new();
    let mut any_number = false;
    let mut first_problem = None;
    // Text read from a file may begin with a byte order mark.
    let entries = to.trim_start_matches('\u{feff}').split(SEPARATORS);
    for entry in entries.map(str::trim).filter(|entry| !entry.is_empty()) {
        let (to_number, number_as_entered) = match parse_voice_number("to", entry) {
            Ok(number) => {
                any_number = true;
                let stored = number.stored();
                if !seen.insert(stored.clone()) {
                    numbers.duplicates += 1;
                    continue;
                }
                on_number(&number);
                (stored, number.national().to_owned())
            }
            Err(error) => {
                // An invalid entry differs from every stored number in its characters or length.
                if !seen.insert(entry.to_owned()) {
                    numbers.duplicates += 1;
                    continue;
                }
                first_problem.get_or_insert(error);
                (String::new(), entry.to_owned())
            }
        };
        let n = numbers.total();
        if n >= limit {
            let detail = format!("expected at most {limit} numbers");
            return Err(AppError::field(BAD_PARAMETER, "to", detail));
        }
        numbers.entries.push(BatchNumber { n, to_number, to_as_entered: number_as_entered });
    }
    if any_number {
        return Ok(numbers);
    }
    let detail = match first_problem {
        Some(problem) => {
            format!("no valid number; the first error: {}", problem.detail)
        }
        None => "expected comma-separated numbers".to_owned(),
    };
    Err(AppError::field(BAD_NUMBER, "to", detail))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn parse_all(to: &str) -> (Vec<(String, String)>, u32, usize) {
        let mut reported = 0;
        let numbers = parse(to, 5, |_| reported += 1).unwrap();
        let entries = numbers
            .entries
            .iter()
            .map(|entry| (entry.to_number.clone(), entry.to_as_entered.clone()));
        (entries.collect(), numbers.duplicates, reported)
    }

    #[test]
    fn numbers_are_split_trimmed_and_deduplicated() {
        // docs/spec/RESOLUTIONS.md, batch `to`: (to, entries in stored and display form,
        // duplicates)
        type Case = (&'static str, &'static [(&'static str, &'static str)], u32);
        let cases: [Case; 6] = [
            (
                "13800100001,13800100002",
                &[("+8613800100001", "13800100001"), ("+8613800100002", "13800100002")],
                0,
            ),
            (
                " 13800100001 ,\t010-80001001\n,",
                &[("+8613800100001", "13800100001"), ("+861080001001", "01080001001")],
                0,
            ),
            (
                "13800100001,+8613800100001,138 0010 0001,13800100002",
                &[("+8613800100001", "13800100001"), ("+8613800100002", "13800100002")],
                2,
            ),
            // An invalid entry keeps its position, and is also deduplicated.
            (
                "abc,13800100001,abc, 95588",
                &[("", "abc"), ("+8613800100001", "13800100001"), ("", "95588")],
                1,
            ),
            (
                "13800100001，13800100002、13800100001;13800100002；13800100001\r\n13800100002",
                &[("+8613800100001", "13800100001"), ("+8613800100002", "13800100002")],
                4,
            ),
            // An emergency number parses, so that the outbound policy can reject it specifically.
            ("110,13800100001", &[("110", "110"), ("+8613800100001", "13800100001")], 0),
        ];
        for (to, expected, duplicates) in cases {
            let (entries, found, reported) = parse_all(to);
            let expected: Vec<(String, String)> =
                expected.iter().map(|(a, b)| ((*a).to_owned(), (*b).to_owned())).collect();
            assert_eq!((&entries, found), (&expected, duplicates), "{to:?}");
            assert_eq!(reported, entries.iter().filter(|(number, _)| !number.is_empty()).count());
        }
    }

    #[test]
    fn pasted_lists_give_every_number() {
        for (name, count) in [("bom-first", 3), ("fullwidth-commas", 3), ("newlines", 4)] {
            let path = format!("{}/fixtures/batch-{name}.json", env!("CARGO_MANIFEST_DIR"));
            let body: serde_json::Value =
                serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
            let (entries, _, valid) = parse_all(body["to"].as_str().unwrap());
            assert_eq!((entries.len(), valid), (count, count), "{name}");
        }
    }

    #[test]
    fn rejects_no_valid_number_or_too_many() {
        let rejection = |to: &str| {
            let error = parse(to, 2, |_| ()).unwrap_err();
            (error.code.name, error.detail.clone())
        };
        assert_eq!(rejection("abc,1380010000").0, "bad_number");
        assert!(rejection("abc").1.contains("the first"));
        assert_eq!(rejection(" , ,").0, "bad_number");
        assert_eq!(rejection("13800100001,13800100002,abc").0, "bad_parameter");
        assert!(
            parse("13800100001,13800100002,13800100002", 2, |_| ()).is_ok(),
            "duplicates do not count towards the limit"
        );
    }
}
