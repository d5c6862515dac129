//! The list's own columns, such as the customer's name, which are stored to be shown with results.

use crate::csv::Damage;

/// How many columns of a list are stored.
pub(super) const MAX_STORED_COLUMNS: usize = 20;
/// A longer cell is truncated. Rejecting its row would drop a call for a value that is only shown.
const MAX_CELL_CHARS: usize = 200;
/// Ends a cell that may not hold the whole value, and so must never be spoken.
pub(super) const INCOMPLETE: char = '…';

/// The stored cells of a row or of the header. Each ends with a tab, so that SQL can search them as
/// one text.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Cells(String);

impl Cells {
    pub fn from_stored(stored: Option<String>) -> Self {
        Self(stored.unwrap_or_default())
    }

    pub fn to_stored(&self) -> Option<String> {
        (!self.0.is_empty()).then(|| self.0.clone())
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.split_terminator('\t')
    }

    /// Returns one value per column of `header`. A row has no cells for columns added after it.
    pub fn values<'a>(&'a self, header: &Self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.iter().chain(std::iter::repeat("")).take(header.iter().count())
    }

    /// Finds a column of this header as a placeholder does.
    pub fn position(&self, name: &str) -> Option<usize> {
        super::header::find_column(&Vec::from_iter(self.iter()), name)
    }

    /// Returns a cell's value, or `None` if it may be incomplete or is damaged.
    pub fn complete_value(&self, column: usize) -> Option<&str> {
        Some(self.iter().nth(column).unwrap_or_default())
            .filter(|cell| !cell.ends_with(INCOMPLETE) && Damage::of(cell).is_none())
    }
}

impl<S: AsRef<str>> FromIterator<S> for Cells {
    fn from_iter<I: IntoIterator<Item = S>>(cells: I) -> Self {
        let mut text = String::new();
        for cell in cells.into_iter().take(MAX_STORED_COLUMNS) {
            let mut chars = cell.as_ref().chars().map(|c| if c.is_control() { ' ' } else { c });
            text.extend(chars.by_ref().take(MAX_CELL_CHARS));
            text.extend(chars.next().map(|_| INCOMPLETE));
            text.push('\t');
        }
        Self(text)
    }
}
