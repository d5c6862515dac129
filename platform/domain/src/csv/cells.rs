//! What the cells of a list hold: headers, phone numbers and spreadsheet text markers.

use super::FORMULA;
use crate::Number;

/// Headers of the number column. One of the first group wins over one of the second.
#[rustfmt::skip]
const NUMBER_HEADERS: [&[&str]; 2] = [
    &["number", "to", "phone", "号码", "电话", "手机号"],
    &[
        "mobile", "tel", "telephone", "cellphone", "msisdn", "phonenumber", "mobilenumber",
        "mobilephone", "手机", "手机号码", "电话号码", "联系电话", "联系方式", "移动电话", "客户电话",
        "客户手机", "客户手机号", "被叫", "被叫号码",
    ],
];

/// The number column, if `cells` is a header row.
pub(crate) fn number_column(cells: &[impl AsRef<str>]) -> Option<usize> {
    let name = |cell: &str| unmarked(cell).trim().replace([' ', '_', '-'], "").to_lowercase();
    let names: Vec<String> = cells.iter().map(|cell| name(cell.as_ref())).collect();
    NUMBER_HEADERS.iter().find_map(|known| names.iter().position(|name| known.contains(&&**name)))
}

/// Whether the cell is a mobile, landline or foreign number.
pub(super) fn is_number(cell: &str) -> bool {
    Number::parse_voice(unmarked(cell).trim_matches('"')).is_ok()
}

/// A cell without the marker that makes a spreadsheet treat it as text: `="…"`, or an apostrophe
/// before a digit or a formula.
pub fn unmarked(cell: &str) -> &str {
    let needs_marker =
        |text: &&str| text.starts_with(|c: char| c.is_ascii_digit() || FORMULA.contains(&c));
    let quoted = cell.strip_prefix("=\"").and_then(|text| text.strip_suffix('"'));
    quoted.or(cell.strip_prefix('\'').filter(needs_marker)).unwrap_or(cell)
}
