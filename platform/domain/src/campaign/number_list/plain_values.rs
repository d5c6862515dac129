//! A workbook's cell is used as displayed, unless the message needs the value behind its format: a
//! `time` item cannot read `5-Jan`, nor a `number` item `3天`.

use std::iter::{Flatten, Peekable};

use crate::Lang;
use crate::campaign::{CampaignContents, ContentTemplate};
use crate::contents::Content;
use crate::csv::{Record, Records, Sheet, strip_text_marker};
use crate::numbers::is_scientific;

const TYPED_KINDS: [&str; 4] = ["money", "number", "time", "digits"];
/// A flow may speak any column as an amount or a date.
const FLOW_KINDS: [&str; 2] = ["money", "time"];
/// Excel replaces further digits with zeros.
const MAX_EXACT_DIGITS: usize = 15;
/// Below this, an `f64` holds an amount with four decimals.
const MAX_EXACT_AMOUNT: f64 = 1e11;
/// The largest error that is put down to binary arithmetic.
const MAX_NOISE: f64 = 5e-9;

enum Usage {
    /// With the typed items that read the column.
    Message(Vec<&'static str>),
    Flow,
}

impl Usage {
    fn needs_plain(&self, displayed: &str, plain: &str) -> bool {
        let accepts = |kind, text| Content::parse(kind, text, Lang::Zh).is_ok();
        let needs = |kind: &&'static str| !accepts(*kind, displayed) && accepts(*kind, plain);
        match self {
            Self::Message(_) if is_scientific(displayed) => plain.len() <= MAX_EXACT_DIGITS,
            Self::Message(kinds) => kinds.iter().any(needs),
            // 1,217.00 is the same number as 1217, which a `digits` item can read too.
            Self::Flow if accepts("number", displayed) && needs(&"digits") => true,
            Self::Flow => is_scientific(displayed) || FLOW_KINDS.iter().any(needs),
        }
    }
}

pub(super) struct PlainValues<'a> {
    rows: Peekable<Flatten<Records<'a>>>,
    columns: Vec<(usize, Usage)>,
}

impl<'a> PlainValues<'a> {
    /// `placeholders` and `flow_variables` are names with their columns.
    pub(super) fn new(
        sheet: &'a Sheet,
        contents: &CampaignContents,
        placeholders: &[(String, usize)],
        flow_variables: &[(String, usize)],
    ) -> Self {
        let usage = |name: &str| {
            let reads =
                |item: &ContentTemplate| item.placeholders().is_some_and(|all| all.contains(name));
            let is_used = |kind: &&str| {
                contents.contents.iter().any(|item| item.kind == *kind && reads(item))
            };
            Usage::Message(TYPED_KINDS.into_iter().filter(is_used).collect())
        };
        let spoken = placeholders.iter().map(|(name, column)| (*column, usage(name)));
        let passed_on = flow_variables.iter().map(|(_, column)| (*column, Usage::Flow));
        let columns: Vec<_> = spoken.chain(passed_on).collect();
        let plain = if columns.is_empty() || sheet.plain == sheet.text { "" } else { &sheet.plain };
        Self { rows: Records::new(plain).flatten().peekable(), columns }
    }

    /// Replaces the cells that cannot be used as displayed. Records must come in order.
    pub(super) fn apply(&mut self, mut record: Record) -> Record {
        while self.rows.next_if(|row| row.line < record.line).is_some() {}
        let Some(row) = self.rows.next_if(|row| row.line == record.line) else { return record };
        for (column, usage) in &self.columns {
            if let Some((cell, plain)) = record.fields.get_mut(*column).zip(row.fields.get(*column))
                && cell != plain
                && usage.needs_plain(strip_text_marker(cell), plain)
            {
                cell.clone_from(plain);
            }
        }
        record
    }
}

/// Removes the surplus decimals with which programs export amounts: `12.5000` and `0E-8` from a
/// decimal type, and `91.57999999999998` from a binary one. A real fraction of a cent stays.
pub(super) fn trim_amounts(mut record: Record, amounts: &[usize]) -> Record {
    for column in amounts {
        let Some(cell) = record.fields.get_mut(*column) else { continue };
        let text = strip_text_marker(cell).trim();
        // Three decimals may be a European thousand.
        let is_long = text.split_once('.').is_some_and(|(_, decimals)| decimals.len() > 3);
        if ((is_long && !is_scientific(text)) || text.starts_with("0E-"))
            && let Ok(value) = text.parse::<f64>()
            && value.abs() < MAX_EXACT_AMOUNT
        {
            let rounded = (value * 100.0).round() / 100.0;
            if (value - rounded).abs() < MAX_NOISE {
                *cell = format!("{rounded:.2}");
            }
        }
    }
    record
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::campaign::read_number_list;
    use crate::csv::ImportNotes;

    #[test]
    fn a_cell_is_used_as_displayed_unless_its_item_needs_the_value() {
        let (damaged, digits) = ("1.10101199003071E+17", "110101199003071000");
        for (kind, displayed, plain, expected) in [
            ("text", "5-Jan", "2027-01-05", Some("5-Jan")),
            ("time", "5-Jan", "2027-01-05", Some("2027-01-05")),
            ("flow", "5-Jan", "2027-01-05", Some("2027-01-05")),
            ("money", "¥8.50", "8.5", Some("¥8.50")),
            ("money", "12.3万", "123456", Some("123456")),
            ("number", "3天", "3", Some("3")),
            ("digits", "0217", "217", Some("0217")),
            ("flow", "0217", "217", Some("0217")),
            ("digits", "217.00", "217", Some("217")),
            ("flow", "217.00", "217", Some("217")),
            ("flow", "3.50", "3.5", Some("3.50")),
            ("text", "1.23E+05", "123456", Some("123456")),
            ("digits", damaged, digits, None),
            ("flow", damaged, digits, Some(digits)),
        ] {
            let content = "{a}".to_owned();
            let item =
                ContentTemplate { kind: kind.into(), content, lang: Lang::Zh, fallback: None };
            let contents = CampaignContents {
                keeps_columns: kind == "flow",
                contents: Vec::from_iter((kind != "flow").then_some(item)),
                times: 1,
                finish_key: None,
                repeat_key: None,
                finish_voice: None,
            };
            let [text, plain] = [displayed, plain]
                .map(|cell| format!("号码,a\n\n13800100001,1\n13800100002,{cell}"));
            let sheet = Sheet { text, plain, hidden_lines: vec![3], ..Sheet::default() };
            let list =
                read_number_list(&sheet, ImportNotes::default(), &contents, |_: &str| true, 9)
                    .unwrap();
            let value = list.entries.first().map(|entry| entry.variables["a"].as_str());
            assert_eq!(value, expected, "{displayed} in {kind}");
        }
    }
}
