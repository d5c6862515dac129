//! The decoded text of an upload, which every import reads.

use std::cmp::Reverse;

use super::{ImportNotes, contains_any, quote_all};

/// A sheet with such a name may show sample rows, so any other list is preferred.
const NOTES_SHEET_WORDS: [&str; 11] = [
    "说明",
    "示例",
    "样例",
    "范例",
    "须知",
    "备注",
    "notes",
    "readme",
    "instruction",
    "example",
    "sample",
];

/// Stands for a workbook's formula that has no stored result.
pub const NO_RESULT: &str = "#NO_RESULT!";

/// A text file, or one sheet of a workbook.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Sheet {
    /// Empty for a text file.
    pub name: String,
    /// Delimited text. A workbook has one line per row.
    pub text: String,
    /// A workbook's `text` without number formats: `2027-01-05` for `1月5日`, and `3` for `3天`.
    /// Empty for a text file.
    pub plain: String,
    pub is_hidden: bool,
    /// The lines of hidden or filtered rows, from 1 and ascending.
    pub hidden_lines: Vec<u32>,
}

impl From<&str> for Sheet {
    fn from(text: &str) -> Self {
        Self { text: text.to_owned(), ..Self::default() }
    }
}

/// How much a sheet resembles the list that an import expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Resemblance {
    None,
    /// It has only a header, or a few values without one.
    Weak,
    Strong,
}

impl Sheet {
    /// Picks the list among a workbook's sheets, and warns about those that it leaves out.
    ///
    /// # Errors
    /// There is no sheet, or there are two lists: choosing one could call the wrong people.
    pub fn choose(
        mut sheets: Vec<Self>,
        resemblance: fn(&Self) -> Resemblance,
        notes: &mut ImportNotes,
    ) -> Result<Self, String> {
        if sheets.len() < 2 {
            return sheets.pop().ok_or_else(|| "the workbook is empty".to_owned());
        }
        let rank = |(sheet, found): &(Self, Resemblance)| {
            Reverse((
                !sheet.is_hidden,
                *found > Resemblance::None,
                !sheet.is_named_as_notes(),
                *found,
            ))
        };
        let resemblances: Vec<_> = sheets.iter().map(resemblance).collect();
        let mut others: Vec<_> = sheets.into_iter().zip(resemblances).collect();
        others.sort_by_key(rank);
        let is_tie = rank(&others[0]) == rank(&others[1]);
        let (chosen, found) = others.remove(0);
        let first = &chosen.name;
        if is_tie && found > Resemblance::None {
            let name = &others[0].0.name;
            return Err(format!(
                "the sheets {first:?} and {name:?} both have data: upload each as its own file"
            ));
        }
        others.retain(|(sheet, found)| !sheet.is_hidden || *found > Resemblance::None);
        if !others.is_empty() {
            let names = quote_all(others.iter().map(|(sheet, _)| sheet.name.as_str()));
            notes.warn(format!("only the sheet {first:?} is read, not {names}"));
        }
        Ok(chosen)
    }

    pub(super) fn hides(&self, line: u32) -> bool {
        self.hidden_lines.binary_search(&line).is_ok()
    }

    fn is_named_as_notes(&self) -> bool {
        contains_any(&self.name.to_lowercase(), &NOTES_SHEET_WORDS)
    }
}
