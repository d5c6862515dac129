//! Finds an amount that an unquoted thousands separator has split: `1,234.50` read as the cells `1`
//! and `234.50`. The row may still fit its header, and the callee would hear 1 yuan.

use std::cell::OnceCell;

use crate::csv::{Records, is_note_header, is_number};

/// Keywords that identify the header of an amount column.
const AMOUNT_KEYWORDS: [&str; 8] = ["额", "费", "价", "款", "amount", "balance", "price", "total"];

/// Whether a column's header names an amount, as `金额(元)` does.
pub(super) fn is_amount_header(header: &str) -> bool {
    let header = header.to_lowercase();
    AMOUNT_KEYWORDS.iter().chain(&["money"]).any(|keyword| header.contains(keyword))
}

/// Detects split amounts in one column.
pub(super) struct SplitAmountDetector<'a> {
    text: &'a str,
    header: &'a [String],
    column: usize,
    /// Whether the next column is used by the campaign.
    is_next_used: bool,
    /// Computed from the whole file, once, and only if a row is ambiguous.
    next: OnceCell<NextColumn>,
}

/// The kinds of value that unambiguous rows have in the next column.
#[derive(Default)]
struct NextColumn {
    has_numbers: bool,
    has_others: bool,
}

impl<'a> SplitAmountDetector<'a> {
    pub(super) fn new(text: &'a str, header: &'a [String], column: usize, used: &[usize]) -> Self {
        let is_next_used = used.contains(&(column + 1));
        Self { text, header, column, is_next_used, next: OnceCell::new() }
    }

    /// Returns the reason to reject a row, if its amount appears to be split.
    pub(super) fn problem(&self, fields: &[String]) -> Option<String> {
        let (first, rest) = self.halves(fields)?;
        let is_split = fields.len() > self.header.len() || !self.belongs_to_next_column(rest);
        is_split.then(|| {
            let name = self.header[self.column].trim();
            format!(
                "{name}: the comma in {first},{rest} is ambiguous: write the amount without commas \
                 or in quotes, or write {first}.00 if {rest} belongs to the next column"
            )
        })
    }

    /// Returns the cell and the next one, if joining them with a comma would form an amount.
    fn halves<'f>(&self, fields: &'f [String]) -> Option<(&'f str, &'f str)> {
        let (first, rest) =
            (fields.get(self.column)?.trim(), fields.get(self.column + 1)?.trim_end());
        let thousands = first.trim_start_matches(|c: char| !c.is_ascii_digit());
        let units = rest.trim_end_matches(['元', ' ']);
        let (units, decimals) = units.split_once('.').unwrap_or((units, ""));
        let fits =
            matches!(thousands.len(), 1..=3) && !thousands.starts_with('0') && units.len() == 3;
        (fits && [thousands, units, decimals].into_iter().all(is_digits)).then_some((first, rest))
    }

    /// Whether `rest` is plausible as the next column's value, such as a room number.
    fn belongs_to_next_column(&self, rest: &str) -> bool {
        let name = self.header.get(self.column + 1).map_or("", |name| name.trim()).to_lowercase();
        if name.is_empty() || (is_note_header(&name) && !self.is_next_used) {
            return false;
        }
        if self.is_next_used || AMOUNT_KEYWORDS.iter().any(|keyword| name.ends_with(keyword)) {
            return true;
        }
        let next = self.next.get_or_init(|| self.read_next());
        next.has_numbers || (!next.has_others && is_digits(rest) && rest != "000")
    }

    fn read_next(&self) -> NextColumn {
        let mut next = NextColumn::default();
        for record in Records::new(self.text).flatten() {
            let fields = record.fields;
            if self.halves(&fields).is_none() && fields.iter().any(|field| is_number(field)) {
                let cell = fields.get(self.column + 1);
                let is_numeric = cell.is_some_and(|cell| cell.trim().parse::<f64>().is_ok());
                next.has_numbers |= is_numeric;
                // An empty cell is no evidence, but a row that omits the column is.
                next.has_others |= !is_numeric && cell.is_none_or(|cell| !cell.trim().is_empty());
            }
        }
        next
    }
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
