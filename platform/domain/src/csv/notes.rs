//! What every import reports besides its rejected rows.

use super::Sheet;

/// How many skipped rows of each kind are listed.
const MAX_LISTED_ROWS: u64 = 1_000;
/// The maximum length of a cell quoted in a message.
const MAX_QUOTED_CHARS: usize = 40;
/// How many values a message names. It counts the others.
const MAX_NAMED_VALUES: usize = 10;

/// Warnings, and rows that were left out on purpose. These are not among the rejected rows, which
/// users correct and upload again.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ImportNotes {
    /// The line and reason of the first skipped rows.
    pub skipped: Vec<(u32, String)>,
    /// Hidden rows that were skipped.
    pub hidden_skipped: u64,
    hidden_read: u64,
    conflicts: u64,
    warnings: Vec<String>,
}

impl ImportNotes {
    pub fn warn(&mut self, warning: String) {
        self.warnings.push(warning);
    }

    /// Returns whether the row is hidden, and if so notes it as skipped.
    pub fn skip_if_hidden(&mut self, sheet: &Sheet, line: u32) -> bool {
        let is_hidden = sheet.hides(line);
        self.hidden_skipped += u64::from(is_hidden);
        if is_hidden && self.hidden_skipped <= MAX_LISTED_ROWS {
            self.skipped.push((line, "the row is hidden or filtered out".to_owned()));
        }
        is_hidden
    }

    /// Notes that the sheet's hidden rows are imported, because leaving them out would do harm.
    pub fn include_hidden(&mut self, sheet: &Sheet) {
        let rows = sheet.text.lines().zip(1..).filter(|(row, _)| !row.is_empty());
        self.hidden_read = rows.filter(|(_, line)| sheet.hides(*line)).count() as u64;
    }

    /// Notes a row that has the number of the line `first`, but other values.
    pub(crate) fn skip_conflict(&mut self, line: u32, first: u32) {
        self.conflicts += 1;
        if self.conflicts <= MAX_LISTED_ROWS {
            let reason = format!("the number is already on line {first}, with different values");
            self.skipped.push((line, reason));
        }
    }

    /// All warnings, including one for each kind of row that was noted.
    pub fn warnings(&self) -> Vec<String> {
        let Self { hidden_skipped, hidden_read, conflicts, .. } = *self;
        let totals = [
            (
                hidden_skipped,
                format!("hidden or filtered rows are skipped ({hidden_skipped} in this file)"),
            ),
            (
                hidden_read,
                format!("hidden or filtered rows are imported too ({hidden_read} in this file)"),
            ),
            (
                conflicts,
                format!(
                    "each number is called once, so rows that repeat it with different values are \
                     skipped ({conflicts} in this file)"
                ),
            ),
        ];
        let totals = totals.into_iter().filter(|(count, _)| *count > 0).map(|(_, text)| text);
        self.warnings.iter().cloned().chain(totals).collect()
    }
}

/// Quotes the start of a cell for a message.
pub(crate) fn quote(cell: &str) -> String {
    format!("{:?}", cell.chars().take(MAX_QUOTED_CHARS).collect::<String>())
}

/// Quotes the first values and counts the rest: `"a", "b" (+3)`.
pub(crate) fn quote_all<'a>(mut values: impl Iterator<Item = &'a str>) -> String {
    let named = Vec::from_iter(values.by_ref().take(MAX_NAMED_VALUES).map(quote)).join(", ");
    match values.count() {
        0 => named,
        more => format!("{named} (+{more})"),
    }
}
