//! The XML of a workbook (ECMA-376, Office Open XML), shared with the resumable CDR export.

use chrono::NaiveDateTime;

/// The spreadsheet limit on rows per worksheet, including the header.
pub(crate) const MAX_ROWS: u32 = 1_048_576;
/// The spreadsheet limit on a cell's length, in UTF-16 code units.
const MAX_CELL_CHARS: usize = 32_767;

const XML_DECLARATION: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n";
const MAIN_NS: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const RELATIONSHIPS_NS: &str =
    "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const PACKAGE_NS: &str = "http://schemas.openxmlformats.org/package/2006";

/// 1970-01-01 as a spreadsheet serial date.
const UNIX_EPOCH_DAY: f64 = 25_569.0;

/// The cell formats of [`Style`]. Excel requires the other default entries.
fn styles(set: StyleSet) -> String {
    let (formats, cells, money_format, money_cell) = match set {
        StyleSet::Basic => (4, 7, "", ""),
        StyleSet::WithMoney => (
            5,
            8,
            "<numFmt numFmtId=\"168\" formatCode=\"0.00####\"/>",
            "<xf numFmtId=\"168\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" \
             applyNumberFormat=\"1\"/>",
        ),
    };
    format!(
        "{XML_DECLARATION}<styleSheet xmlns=\"{MAIN_NS}\"><numFmts count=\"{formats}\">\
         <numFmt numFmtId=\"164\" formatCode=\"yyyy\\-mm\\-dd\\ hh:mm:ss\"/>\
         <numFmt numFmtId=\"165\" formatCode=\"yyyy\\-mm\\-dd\"/>\
         <numFmt numFmtId=\"166\" formatCode=\"0.0%\"/>\
         <numFmt numFmtId=\"167\" formatCode=\"[h]:mm:ss\"/>{money_format}</numFmts>\
         <fonts count=\"2\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font>\
         <font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>\
         <fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill>\
         <fill><patternFill patternType=\"gray125\"/></fill></fills>\
         <borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
         <cellStyleXfs count=\"1\">\
         <xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/></cellStyleXfs>\
         <cellXfs count=\"{cells}\">\
         <xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\"/>\
         <xf numFmtId=\"164\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\"/>\
         <xf numFmtId=\"165\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\"/>\
         <xf numFmtId=\"166\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\"/>\
         <xf numFmtId=\"167\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\"/>\
         <xf numFmtId=\"49\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\"/>\
         <xf numFmtId=\"0\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyFont=\"1\"/>\
    {money_cell}</cellXfs>\
         <cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/></cellStyles>\
         </styleSheet>"
    )
}

/// A cell format, in the order of `cellXfs`.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Style {
    General,
    Time,
    Date,
    Percent,
    Duration,
    Text,
    Header,
    Money,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum StyleSet {
    /// Without [`Style::Money`], so that CDR exports are identical across releases.
    Basic,
    WithMoney,
}

pub(crate) fn worksheet_start() -> String {
    format!("{XML_DECLARATION}<worksheet xmlns=\"{MAIN_NS}\">")
}

/// Every file of a workbook except its worksheets, by path.
pub(crate) fn package_files(
    sheets: &[String],
    style_set: Option<StyleSet>,
) -> Vec<(&'static str, String)> {
    let per_worksheet =
        |render: fn(usize) -> String| (1..=sheets.len()).map(render).collect::<String>();
    let mut names = String::new();
    for (n, name) in (1..).zip(sheets) {
        names.push_str("<sheet name=\"");
        push_text(&mut names, name);
        names.push_str(&format!("\" sheetId=\"{n}\" r:id=\"rId{n}\"/>"));
    }
    let mut parts = per_worksheet(|n| {
        format!(
            "<Override PartName=\"/xl/worksheets/sheet{n}.xml\" ContentType=\"application/vnd.\
             openxmlformats-officedocument.spreadsheetml.worksheet+xml\"/>"
        )
    });
    let mut relations = per_worksheet(|n| {
        format!(
            "<Relationship Id=\"rId{n}\" Type=\"{RELATIONSHIPS_NS}/worksheet\" \
             Target=\"worksheets/sheet{n}.xml\"/>"
        )
    });
    let mut files = Vec::new();
    if let Some(set) = style_set {
        parts.push_str(
            "<Override PartName=\"/xl/styles.xml\" ContentType=\"application/vnd.\
             openxmlformats-officedocument.spreadsheetml.styles+xml\"/>",
        );
        relations.push_str(&format!(
            "<Relationship Id=\"styles\" Type=\"{RELATIONSHIPS_NS}/styles\" Target=\"styles.xml\"/>"
        ));
        files.push(("xl/styles.xml", styles(set)));
    }
    files.extend([
        (
            "xl/workbook.xml",
            format!(
                "{XML_DECLARATION}<workbook xmlns=\"{MAIN_NS}\" xmlns:r=\"{RELATIONSHIPS_NS}\">\
                 <sheets>{names}</sheets></workbook>"
            ),
        ),
        (
            "xl/_rels/workbook.xml.rels",
            format!(
                "{XML_DECLARATION}<Relationships xmlns=\"{PACKAGE_NS}/relationships\">\
                 {relations}</Relationships>"
            ),
        ),
        (
            "_rels/.rels",
            format!(
                "{XML_DECLARATION}<Relationships xmlns=\"{PACKAGE_NS}/relationships\"><Relationship \
                 Id=\"rId1\" Type=\"{RELATIONSHIPS_NS}/officeDocument\" Target=\"xl/workbook.xml\"/>\
                 </Relationships>"
            ),
        ),
        (
            "[Content_Types].xml",
            format!(
                "{XML_DECLARATION}<Types xmlns=\"{PACKAGE_NS}/content-types\">\
                 <Default Extension=\"rels\" ContentType=\"application/vnd.openxmlformats-\
                 package.relationships+xml\"/>\
                 <Override PartName=\"/xl/workbook.xml\" ContentType=\"application/vnd.\
                 openxmlformats-officedocument.spreadsheetml.sheet.main+xml\"/>{parts}</Types>"
            ),
        ),
    ]);
    files
}

/// Converts a local time to a spreadsheet serial date, in days.
pub(crate) fn serial_date(time: NaiveDateTime) -> f64 {
    UNIX_EPOCH_DAY + time.and_utc().timestamp() as f64 / 86_400.0
}

/// Appends a number cell.
pub(crate) fn push_number(to: &mut String, style: Style, value: impl std::fmt::Display) {
    to.push_str(&format!("<c s=\"{}\"><v>{value}</v></c>", style as u8));
}

/// Appends text, escaping characters that XML cannot hold (ECMA-376 part 1, 22.9.2.19 ST_Xstring).
pub(crate) fn push_text(to: &mut String, text: &str) {
    let mut remaining = MAX_CELL_CHARS;
    for (at, ch) in text.char_indices() {
        let Some(rest) = remaining.checked_sub(ch.len_utf16()) else { return };
        remaining = rest;
        match ch {
            '&' => to.push_str("&amp;"),
            '<' => to.push_str("&lt;"),
            '>' => to.push_str("&gt;"),
            _ if needs_escape(ch) || looks_escaped(&text[at..]) => {
                to.push_str(&format!("_x{:04X}_", u32::from(ch)));
            }
            _ => to.push(ch),
        }
    }
}

fn needs_escape(ch: char) -> bool {
    matches!(ch, '\0'..='\x08' | '\x0b'..='\x1f' | '\u{fffe}' | '\u{ffff}')
}

/// Whether the text, once written, would start with `_xHHHH_`.
fn looks_escaped(text: &str) -> bool {
    let Some((digits, rest)) = text.strip_prefix("_x").and_then(|rest| rest.split_at_checked(4))
    else {
        return false;
    };
    digits.bytes().all(|byte| byte.is_ascii_hexdigit())
        && rest.starts_with(|next: char| next == '_' || needs_escape(next))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped_and_truncated() {
        let cases = [
            ("=1+1", "=1+1"),
            ("a<b>&c", "a&lt;b&gt;&amp;c"),
            ("订单\u{1}", "订单_x0001_"),
            ("sku_x0041_b", "sku_x005F_x0041_b"),
            ("_x0041_x0042\u{1}", "_x005F_x0041_x005F_x0042_x0001_"),
            ("a_x41_b_x0041", "a_x41_b_x0041"),
            ("\r\n", "_x000D_\n"),
        ];
        for (text, expected) in cases {
            let mut to = String::new();
            push_text(&mut to, text);
            assert_eq!(to, expected);
        }
        let mut to = String::new();
        push_text(&mut to, &"𝄞".repeat(MAX_CELL_CHARS));
        assert_eq!(to.chars().count(), MAX_CELL_CHARS / 2);
    }
}
