//! Excel workbooks (ECMA-376, Office Open XML). The table continues on a new worksheet when one is
//! full. Text cells are never interpreted as formulas.

use std::io;

use serde::{Deserialize, Serialize};
use yunling_domain::Lang;
use yunling_domain::records::cdr::CdrObject;

use super::OutputFile;
use super::columns::{self, Layout};
use super::zip::Zip;

/// The spreadsheet limit on rows per worksheet, including the header.
const MAX_ROWS: u32 = 1_048_576;
/// A worksheet is also full at this size, because a ZIP entry is limited to 4 GiB.
const MAX_BYTES: u32 = 3 << 30;
/// The spreadsheet limit on a cell's length, in UTF-16 code units.
const MAX_CELL_CHARS: usize = 32_767;

const XML_DECLARATION: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n";
const MAIN_NS: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const RELATIONSHIPS_NS: &str =
    "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const PACKAGE_NS: &str = "http://schemas.openxmlformats.org/package/2006";

/// 1970-01-01 as a spreadsheet serial date.
const UNIX_EPOCH_DAY: f64 = 25_569.0;
/// Cell format 1 is a date and time. Excel requires the other default entries.
const STYLES: &str = "<numFmts count=\"1\">\
    <numFmt numFmtId=\"164\" formatCode=\"yyyy\\-mm\\-dd\\ hh:mm:ss\"/></numFmts>\
    <fonts count=\"1\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>\
    <fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill>\
    <fill><patternFill patternType=\"gray125\"/></fill></fills>\
    <borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
    <cellStyleXfs count=\"1\">\
    <xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/></cellStyleXfs>\
    <cellXfs count=\"2\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\"/>\
    <xf numFmtId=\"164\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" \
    applyNumberFormat=\"1\"/></cellXfs>\
    <cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/></cellStyles>";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum TimeFormat {
    /// 14 digits, as in the API.
    #[default]
    Text,
    /// Date cells.
    Dates,
}

/// The state of a workbook that is being written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::cdrs::exports) struct Workbook {
    zip: Zip,
    sheets: u32,
    /// Rows in the current worksheet, including the header.
    rows: u32,
    #[serde(default)]
    times: TimeFormat,
    #[serde(default)]
    language: Option<Lang>,
}

impl Workbook {
    pub(super) fn begin(
        out: &mut OutputFile,
        times: TimeFormat,
        language: Option<Lang>,
    ) -> io::Result<Self> {
        let mut workbook = Self { zip: Zip::default(), sheets: 0, rows: 0, times, language };
        workbook.begin_worksheet(out)?;
        Ok(workbook)
    }

    pub(super) fn write(&mut self, out: &mut OutputFile, records: &[CdrObject]) -> io::Result<()> {
        let (mut text, layout) = (String::new(), Layout::new(self.language));
        let has_dates = self.times == TimeFormat::Dates;
        for row in records.iter().flat_map(|record| layout.rows(record)) {
            let is_full = self.rows >= MAX_ROWS
                || self.zip.uncompressed_size() as usize + text.len() >= MAX_BYTES as usize;
            if is_full {
                self.zip.write(out, text.as_bytes())?;
                text.clear();
                self.end_worksheet(out)?;
                self.begin_worksheet(out)?;
            }
            push_row(&mut text, &row, |n| layout.is_number(n), |n| has_dates && layout.is_time(n));
            self.rows += 1;
        }
        if text.is_empty() { Ok(()) } else { self.zip.write(out, text.as_bytes()) }
    }

    /// Ends the current worksheet and writes the package files that list all worksheets.
    pub(super) fn finish(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.end_worksheet(out)?;
        for (name, text) in self.package_files() {
            self.zip.begin_entry(out, name)?;
            self.zip.write(out, text.as_bytes())?;
            self.zip.end_entry(out)?;
        }
        self.zip.finish(out)
    }

    fn begin_worksheet(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.sheets += 1;
        self.rows = 1;
        self.zip.begin_entry(out, &format!("xl/worksheets/sheet{}.xml", self.sheets))?;
        let mut text = format!("{XML_DECLARATION}<worksheet xmlns=\"{MAIN_NS}\">");
        let layout = Layout::new(self.language);
        if self.times == TimeFormat::Dates {
            // A date in a column of the default width is shown as ####.
            text.push_str("<cols>");
            let is_wide = |n: &usize| self.language.is_some() || layout.is_time(n - 1);
            for n in (1..=layout.headers.len()).filter(is_wide) {
                text.push_str(&format!(
                    "<col min=\"{n}\" max=\"{n}\" width=\"20\" customWidth=\"1\"/>"
                ));
            }
            text.push_str("</cols>");
        }
        text.push_str("<sheetData>");
        push_row(&mut text, &layout.headers, |_| false, |_| false);
        self.zip.write(out, text.as_bytes())
    }

    fn end_worksheet(&mut self, out: &mut OutputFile) -> io::Result<()> {
        self.zip.write(out, b"</sheetData></worksheet>")?;
        self.zip.end_entry(out)
    }

    fn package_files(&self) -> Vec<(&'static str, String)> {
        let per_worksheet =
            |render: fn(u32) -> String| (1..=self.sheets).map(render).collect::<String>();
        let names =
            per_worksheet(|n| format!("<sheet name=\"CDR {n}\" sheetId=\"{n}\" r:id=\"rId{n}\"/>"));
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
        if self.times == TimeFormat::Dates {
            parts.push_str(
                "<Override PartName=\"/xl/styles.xml\" ContentType=\"application/vnd.\
                 openxmlformats-officedocument.spreadsheetml.styles+xml\"/>",
            );
            relations.push_str(&format!(
                "<Relationship Id=\"styles\" Type=\"{RELATIONSHIPS_NS}/styles\" Target=\"styles.xml\"/>"
            ));
            let styles =
                format!("{XML_DECLARATION}<styleSheet xmlns=\"{MAIN_NS}\">{STYLES}</styleSheet>");
            files.push(("xl/styles.xml", styles));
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
}

fn push_row(
    to: &mut String,
    fields: &[&str],
    is_number: impl Fn(usize) -> bool,
    is_date: impl Fn(usize) -> bool,
) {
    to.push_str("<row>");
    for (column, field) in fields.iter().enumerate() {
        if field.is_empty() {
            to.push_str("<c/>");
        } else if is_date(column)
            && let Some(days) = serial_date(field)
        {
            to.push_str(&format!("<c s=\"1\"><v>{days}</v></c>"));
        } else if is_number(column) && field.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'))
        {
            to.push_str("<c><v>");
            to.push_str(field);
            to.push_str("</v></c>");
        } else {
            to.push_str("<c t=\"inlineStr\"><is><t xml:space=\"preserve\">");
            push_text(to, field);
            to.push_str("</t></is></c>");
        }
    }
    to.push_str("</row>");
}

/// Converts a 14-digit local time to a spreadsheet serial date, in days.
fn serial_date(stamp: &str) -> Option<f64> {
    let time = columns::parse_time(stamp)?;
    Some(UNIX_EPOCH_DAY + time.and_utc().timestamp() as f64 / 86_400.0)
}

/// Appends text, escaping characters that XML cannot hold (ECMA-376 part 1, 22.9.2.19 ST_Xstring).
fn push_text(to: &mut String, text: &str) {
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

    #[test]
    fn only_digits_are_numbers() {
        let mut to = String::new();
        push_row(&mut to, &["7", "x", ""], |_| true, |_| false);
        let text = "<c t=\"inlineStr\"><is><t xml:space=\"preserve\">x</t></is></c>";
        assert_eq!(to, format!("<row><c><v>7</v></c>{text}<c/></row>"));
    }
}
