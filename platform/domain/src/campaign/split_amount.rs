//! Finds a value that an unquoted thousands separator has split: `1,234.50` read as the cells `1`
//! and `234.50`. The row may still fit its header, and the callee would hear 1 yuan. But `1,502` may
//! also be a building and a room, so the headers and the other rows decide.

use std::cell::OnceCell;

use crate::csv::{Records, contains_any, fold, is_note_header, is_number, strip_decoration};

const MONEY_WORDS: [&str; 9] =
    ["额", "费", "价", "款", "amount", "balance", "price", "total", "money"];
#[rustfmt::skip]
const QUANTITY_ENDINGS: [&str; 17] = [
    "金", "息", "量", "数", "分", "面积", "应缴", "应付", "应还", "应收", "合计",
    "元", "cost", "fee", "points", "count", "quantity",
];
#[rustfmt::skip]
const PLACE_ENDINGS: [&str; 17] = [
    "楼", "楼号", "栋", "栋号", "幢", "座", "单元", "层", "室", "室号", "房号",
    "房间", "房间号", "门牌号", "building", "floor", "room",
];
const CODE_ENDINGS: [&str; 4] = ["号", "码", "code", "userdata"];
const TEXT_ENDINGS: [&str; 9] =
    ["名", "名称", "客户", "称呼", "日期", "备注", "说明", "name", "date"];
/// The characters of the units that may follow a quantity.
const UNIT_CHARS: &str = "元圆块整万美港币积分度吨件个次人股份点天平立方千米克公里斤/月年%) ";

/// What a column holds, judging by its header.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Quantity,
    /// A building or a room.
    Place,
    Code,
    Text,
    Unnamed,
    Unknown,
}

impl Kind {
    fn of(header: &str) -> Self {
        let name = strip_decoration(&header.trim().to_lowercase());
        let ends_with = |endings: &[&str]| endings.iter().any(|end| name.trim().ends_with(end));
        if header.trim().is_empty() {
            Self::Unnamed
        } else if ends_with(&PLACE_ENDINGS) {
            Self::Place
        } else if ends_with(&CODE_ENDINGS) || ["id", "no"].contains(&name.as_str()) {
            Self::Code
        } else if ends_with(&TEXT_ENDINGS) || is_note_header(&name) {
            Self::Text
        } else if ends_with(&MONEY_WORDS) || ends_with(&QUANTITY_ENDINGS) {
            Self::Quantity
        } else {
            Self::Unknown
        }
    }
}

pub(super) struct SplitAmountDetector<'a> {
    text: &'a str,
    header: &'a [String],
    kinds: Vec<Kind>,
    /// The columns that the campaign uses.
    used: Vec<usize>,
    /// Computed from the whole file, once, and only if a row is ambiguous.
    evidence: OnceCell<Vec<Evidence>>,
}

/// What the rows that are unambiguous in a column have after it.
#[derive(Default, Clone, Copy)]
struct Evidence {
    ambiguous_rows: usize,
    has_rows: bool,
    has_numbers: bool,
    has_others: bool,
    has_short_rows: bool,
    /// Some programs end every row with a comma.
    has_long_rows: bool,
    /// The column itself has an unsplit amount of 1,000 or more, so its writer splits none.
    has_thousands: bool,
}

impl<'a> SplitAmountDetector<'a> {
    /// `amounts` are the columns that are spoken as money or a number, whatever their headers say.
    pub(super) fn new(
        text: &'a str,
        header: &'a [String],
        used: Vec<usize>,
        amounts: &[usize],
    ) -> Self {
        let kind = |(column, name): (usize, &String)| match Kind::of(name) {
            Kind::Place => Kind::Place,
            _ if amounts.contains(&column) => Kind::Quantity,
            kind => kind,
        };
        let kinds = header.iter().enumerate().map(kind).collect();
        Self { text, header, kinds, used, evidence: OnceCell::new() }
    }

    /// Returns the first column that appears to be split, which shifts all later ones, and the
    /// reason to reject its row.
    pub(super) fn find(&self, fields: &[String], from: usize) -> Option<(usize, String)> {
        self.header.iter().enumerate().skip(from).find_map(|(column, name)| {
            let (first, rest) = halves(fields, column)?;
            self.is_split(fields, column, first, rest)
                .then(|| (column, describe(name, first, rest)))
        })
    }

    /// Describes an amount that [`Self::find`] accepts although both readings are plausible, as
    /// those of `1,234.50` are under `金额,余额`.
    pub(super) fn doubt(&self, fields: &[String], column: usize) -> Option<String> {
        let (first, rest) = halves(fields, column)?;
        let is_doubtful =
            matches!(self.kinds[column..], [Kind::Quantity, Kind::Quantity | Kind::Unknown, ..])
                && !self.evidence.get_or_init(|| self.read_evidence())[column].has_thousands;
        is_doubtful.then(|| describe(&self.header[column], first, rest))
    }

    fn is_split(&self, fields: &[String], column: usize, first: &str, rest: &str) -> bool {
        let is_amount = match self.kinds[column] {
            Kind::Place | Kind::Code => return false,
            Kind::Quantity => true,
            _ => contains_any(&self.header[column].to_lowercase(), &MONEY_WORDS),
        };
        let is_whole = is_digits(rest) && rest != "000";
        // A label such as `客户12` or `A3` before a room.
        if !is_amount && is_whole && first.starts_with(char::is_alphabetic) {
            return false;
        }
        let seen = self.evidence.get_or_init(|| self.read_evidence())[column];
        let is_too_long = fields.len() > self.header.len() && (is_amount || !seen.has_long_rows);
        if is_too_long || (seen.has_short_rows && self.ends_with_shifted_number(fields, column)) {
            return true;
        }
        let is_next_used = self.used.contains(&(column + 1));
        // Nothing shows that the column after this amount ever holds a number.
        let is_unsupported = is_amount && !is_next_used && !seen.has_numbers;
        match self.kinds.get(column + 1).unwrap_or(&Kind::Unnamed) {
            Kind::Unnamed => true,
            Kind::Text => !seen.has_numbers || (is_amount && !is_next_used),
            Kind::Quantity => rest.starts_with('0') || (is_unsupported && seen.has_rows),
            Kind::Place => !is_whole,
            Kind::Code if !is_whole => true,
            _ if seen.has_numbers => false,
            // A split would leave the row without a value that it needs.
            _ if is_whole && self.used.contains(&(fields.len() - 1)) => false,
            // Several rows that all fill the column, as 50,302 and 80,415 do under 金额,宿舍.
            Kind::Unknown if is_whole && !seen.has_rows && seen.ambiguous_rows > 1 => false,
            Kind::Unknown if is_unsupported => true,
            _ => seen.has_others || !(is_whole || (is_next_used && !is_amount)),
        }
    }

    /// Whether a number was pushed into a last column of text, which other rows omit.
    fn ends_with_shifted_number(&self, fields: &[String], column: usize) -> bool {
        let last = fields.len() - 1;
        last > column + 1 && self.kinds.get(last) == Some(&Kind::Text) && is_numeric(&fields[last])
    }

    fn read_evidence(&self) -> Vec<Evidence> {
        let mut evidence = vec![Evidence::default(); self.header.len()];
        let rows = Records::new(self.text).flatten().map(|record| record.fields);
        for fields in rows.filter(|fields| fields.iter().any(|field| is_number(field))) {
            for (column, seen) in evidence.iter_mut().enumerate().take(fields.len()) {
                if halves(&fields, column).is_some() {
                    seen.ambiguous_rows += 1;
                    continue;
                }
                let next = fields.get(column + 1);
                let is_numeric = next.is_some_and(|cell| is_numeric(cell));
                seen.has_rows = true;
                seen.has_thousands |= magnitude(&fields[column]).is_some_and(|value| value >= 1e3);
                seen.has_numbers |= is_numeric;
                // An empty cell is no evidence, but a row that omits the column is.
                seen.has_others |= !is_numeric && next.is_none_or(|cell| !cell.trim().is_empty());
                seen.has_short_rows |= fields.len() < self.header.len();
                seen.has_long_rows |= fields.len() > self.header.len();
            }
        }
        evidence
    }
}

fn describe(name: &str, first: &str, rest: &str) -> String {
    format!(
        "{name}: the comma in {first},{rest} is ambiguous: write the amount without commas \
         or in quotes, or write {first}.00 if {rest} belongs to the next column"
    )
}

/// Returns the cell and the next one, if joining them with a comma would form a quantity.
fn halves(fields: &[String], column: usize) -> Option<(&str, &str)> {
    let (first, rest) = (fields.get(column)?.trim(), fields.get(column + 1)?.trim_end());
    let thousands = first.trim_start_matches(|c: char| !c.is_numeric());
    if !matches!(thousands.chars().count(), 1..=3) || !rest.starts_with(char::is_numeric) {
        return None;
    }
    let (thousands, folded) = (fold(thousands), fold(rest));
    // A sentence may go on after the amount, if it started before it.
    let is_sentence = first.starts_with(char::is_alphabetic);
    let units =
        folded.split_once('元').filter(|_| is_sentence).map_or(&*folded, |(units, _)| units);
    let units = strip_unit(units);
    let (units, decimals) = units.split_once('.').unwrap_or((units, ""));
    let fits = !thousands.starts_with('0') && units.len() == 3;
    (fits && [&thousands, units, decimals].into_iter().all(is_digits)).then_some((first, rest))
}

fn strip_unit(text: &str) -> &str {
    let bare = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    // One letter is more likely part of a code, such as the room 301A.
    let text = if text.len() - bare.len() > 1 { bare } else { text };
    text.trim_end_matches(|c| UNIT_CHARS.contains(c))
}

/// Whether the cell is a quantity, unlike an order number or a date.
fn is_numeric(cell: &str) -> bool {
    magnitude(cell).is_some_and(|value| value < 1e7)
}

fn magnitude(cell: &str) -> Option<f64> {
    strip_unit(cell.trim()).replace(',', "").parse().ok().map(f64::abs)
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
