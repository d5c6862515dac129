//! Recognises headers, phone numbers and spreadsheet text markers in cells.

use super::FORMULA_PREFIXES;
use super::delimiter::DELIMITERS;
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
        "號碼", "電話", "電話號碼", "手機", "手機號", "手機號碼", "聯絡電話", "聯繫電話",
    ],
];

/// Suffixes of other number headers, as in `家长手机号` or `Work Phone`.
const HEADER_SUFFIXES: [&str; 8] =
    ["手机", "手机号", "手机号码", "电话", "电话号码", "phone", "phonenumber", "mobile"];
/// Headers of the number column, if no other header decides it.
const PRIVACY_HEADERS: [&str; 4] = ["隐私号", "隐私号码", "虚拟号", "虚拟号码"];
const NOTE_HEADERS: [&str; 7] = ["note", "notes", "remark", "reason", "备注", "原因", "说明"];
/// The labels of a report's author, in its title or footer.
const AUTHOR_LABELS: [&str; 7] =
    ["制表人", "制表：", "填表人", "填报人", "编制人", "Prepared by", "Prepared By"];

pub(crate) fn contains_any(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.contains(word))
}

/// Whether the cell introduces the report's author, as `制表人电话` and `电话：` do.
pub(crate) fn is_author_label(cell: &str) -> bool {
    AUTHOR_LABELS.iter().any(|label| cell.trim_start().starts_with(label))
        || (cell.trim_end().ends_with([':', '：']) && is_phone_header(cell))
}

/// Whether the header names a column of phone numbers, as `备用电话2` does and `电话次数` does not.
pub(crate) fn is_phone_header(cell: &str) -> bool {
    let name = strip_decoration(&normalise_header(cell));
    let name = name.trim_end_matches(|c: char| c.is_numeric() || "一二三".contains(c));
    NUMBER_HEADERS.iter().any(|known| known.contains(&name)) || has_phone_suffix(name)
}

fn has_phone_suffix(name: &str) -> bool {
    HEADER_SUFFIXES.iter().any(|suffix| name.ends_with(suffix))
        && !name.contains(DELIMITERS)
        && !name.starts_with("是否")
}

pub(super) fn normalise_header(cell: &str) -> String {
    let is_filler = |c: char| c.is_whitespace() && c != '\t' || matches!(c, '_' | '-');
    super::fold(strip_text_marker(cell).trim()).replace(is_filler, "").to_lowercase()
}

/// Whether a column of this name holds free text.
pub(crate) fn is_note_header(name: &str) -> bool {
    NOTE_HEADERS.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// The number column, if `cells` is a header row.
pub(crate) fn number_column(cells: &[impl AsRef<str>]) -> Option<usize> {
    let names: Vec<String> = cells.iter().map(|cell| normalise_header(cell.as_ref())).collect();
    let find_known = |names: &[String]| {
        NUMBER_HEADERS
            .iter()
            .find_map(|known| names.iter().position(|name| known.contains(&&**name)))
    };
    find_known(&names).or_else(|| {
        let names: Vec<String> = names.iter().map(|name| strip_decoration(name)).collect();
        // A lone cell with such a suffix is more likely a title.
        let is_title = names.iter().filter(|name| !name.is_empty()).count() < 2;
        let has_suffix = |name: &String| has_phone_suffix(name);
        // With several phone columns, the first may hold staff numbers.
        let is_only_match = names.iter().filter(|name| has_suffix(name)).count() == 1;
        find_known(&names)
            .or_else(|| names.iter().position(has_suffix).filter(|_| is_only_match && !is_title))
            .or_else(|| names.iter().position(|name| PRIVACY_HEADERS.contains(&name.as_str())))
    })
}

/// Reduces a header such as `*手机号1（必填）` to `手机号`.
pub(crate) fn strip_decoration(name: &str) -> String {
    // A delimiter after the brackets shows that this is a whole row.
    if name.split_once([')', '）']).is_some_and(|(_, rest)| rest.contains(DELIMITERS)) {
        return name.to_owned();
    }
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
