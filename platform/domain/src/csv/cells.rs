//! Recognises headers, phone numbers and spreadsheet text markers in cells.

use super::FORMULA_PREFIXES;
use crate::Number;
use crate::numbers::NumberError;

/// Headers of the number column. The first group takes precedence over the second.
#[rustfmt::skip]
const NUMBER_HEADERS: [&[&str]; 2] = [
    &["number", "to", "phone", "号码", "电话", "手机号"],
    &[
        "mobile", "tel", "telephone", "cellphone", "msisdn", "phonenumber", "mobilenumber",
        "mobilephone", "手机", "手机号码", "电话号码", "联系电话", "联系方式", "移动电话", "客户电话",
        "客户手机", "客户手机号", "被叫", "被叫号码", "电话号", "联系号码", "客户号码", "外呼号码", "座机",
        "座机号", "座机号码", "固话", "cell", "phoneno", "mobileno", "telno", "cellnumber",
        "contactnumber", "telephonenumber", "mobilephonenumber", "cellphonenumber",
    ],
];

/// Suffixes of other number headers, as in `家长手机号` or `Work Phone`.
const HEADER_SUFFIXES: [&str; 8] =
    ["手机", "手机号", "手机号码", "电话", "电话号码", "phone", "phonenumber", "mobile"];
const NOTE_HEADERS: [&str; 7] = ["note", "notes", "remark", "reason", "备注", "原因", "说明"];

/// Whether a column of this name holds free text.
pub(crate) fn is_note_header(name: &str) -> bool {
    NOTE_HEADERS.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// The number column, if `cells` is a header row.
pub(crate) fn number_column(cells: &[impl AsRef<str>]) -> Option<usize> {
    let name =
        |cell: &str| strip_text_marker(cell).trim().replace([' ', '_', '-'], "").to_lowercase();
    let names: Vec<String> = cells.iter().map(|cell| name(cell.as_ref())).collect();
    let find_known = |names: &[String]| {
        NUMBER_HEADERS
            .iter()
            .find_map(|known| names.iter().position(|name| known.contains(&&**name)))
    };
    find_known(&names).or_else(|| {
        let names: Vec<String> = names.iter().map(|name| strip_decoration(name)).collect();
        // A lone cell with such a suffix is more likely a title.
        let is_title = names.iter().filter(|name| !name.is_empty()).count() < 2;
        let has_suffix =
            |name: &String| HEADER_SUFFIXES.iter().any(|suffix| name.ends_with(suffix));
        // With several phone columns, the first may hold staff numbers.
        let is_only_match = names.iter().filter(|name| has_suffix(name)).count() == 1;
        find_known(&names)
            .or_else(|| names.iter().position(has_suffix).filter(|_| is_only_match && !is_title))
    })
}

/// Reduces a header such as `*手机号1（必填）` to `手机号`.
pub(super) fn strip_decoration(name: &str) -> String {
    let name = name.split(['(', '（']).next().unwrap_or(name);
    let name = name.trim_matches(['*', '.', ':', '：', '#']);
    name.strip_suffix('1').unwrap_or(name).to_owned()
}

/// Whether the cell is a mobile, landline or foreign number.
pub(crate) fn is_number(cell: &str) -> bool {
    phone_number(strip_text_marker(cell).trim_matches('"')).is_ok()
}

/// Parses a cell's number. Scripts that read the column as decimals write `13800100001.0`.
pub fn phone_number(cell: &str) -> Result<Number, NumberError> {
    Number::parse_voice(cell.strip_suffix(".0").or(cell.strip_suffix(".00")).unwrap_or(cell))
}

/// Strips the marker that makes a spreadsheet treat a cell as text: `="…"`, or an apostrophe before
/// a digit or a formula.
pub fn strip_text_marker(cell: &str) -> &str {
    let needs_marker = |text: &&str| {
        text.starts_with(|c: char| c.is_ascii_digit() || FORMULA_PREFIXES.contains(&c))
    };
    let quoted = cell.strip_prefix("=\"").and_then(|text| text.strip_suffix('"'));
    quoted.or(cell.strip_prefix('\'').filter(needs_marker)).unwrap_or(cell)
}
