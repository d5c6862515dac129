//! Converts an .xlsx workbook to CSV, one line per row, so that line numbers are row numbers.

use std::fmt::Display;
use std::io::{self, Cursor, Read};

use calamine::{DataRef, Reader, Xlsx, XlsxError};
use yunling_domain::csv::push_record;

/// The XML of a workbook may be this many times its text limit.
const UNPACKED_FACTOR: u64 = 4;
/// Excel's own limits.
const MAX_ROWS: u32 = 1 << 20;
const MAX_COLUMNS: u32 = 1 << 14;
const MAX_SHEETS: usize = 20;

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// Converts the only worksheet that has data. Choosing among several could drop numbers or call the
/// wrong ones.
pub(super) fn to_csv(file: &[u8], max_mib: usize) -> Result<String, String> {
    check_unpacked_size(file, max_mib as u64 * UNPACKED_FACTOR)?;
    let mut workbook = Workbook::new(Cursor::new(file)).map_err(unreadable)?;
    let names = workbook.sheet_names();
    if names.len() > MAX_SHEETS {
        return Err(format!("the workbook has more than {MAX_SHEETS} sheets"));
    }
    let mut data_sheet: Option<(String, String)> = None;
    for name in names {
        let text = sheet_to_csv(&mut workbook, &name, max_mib)?;
        if let (Some((first, _)), false) = (&data_sheet, text.is_empty()) {
            return Err(format!(
                "the sheets {first:?} and {name:?} both have data: upload each as its own file"
            ));
        }
        data_sheet = data_sheet.or((!text.is_empty()).then_some((name, text)));
    }
    data_sheet.map(|(_, text)| text).ok_or_else(|| "the workbook is empty".to_owned())
}

fn unreadable(error: impl Display) -> String {
    format!("not a readable .xlsx workbook ({error}): save it again as .xlsx or CSV")
}

/// Unpacks every part, because the sizes that an archive declares may be false.
fn check_unpacked_size(file: &[u8], max_mib: u64) -> Result<(), String> {
    let mut archive = zip::ZipArchive::new(Cursor::new(file)).map_err(unreadable)?;
    let mut remaining_bytes = max_mib << 20;
    for index in 0..archive.len() {
        let mut part = archive.by_index(index).map_err(unreadable)?.take(remaining_bytes + 1);
        let bytes = io::copy(&mut part, &mut io::sink()).map_err(unreadable)?;
        remaining_bytes = remaining_bytes
            .checked_sub(bytes)
            .ok_or_else(|| format!("the workbook unpacks to more than {max_mib} MiB"))?;
    }
    Ok(())
}

fn sheet_to_csv(workbook: &mut Workbook<'_>, name: &str, max_mib: usize) -> Result<String, String> {
    let mut cells = match workbook.worksheet_cells_reader(name) {
        Err(XlsxError::NotAWorksheet(_)) => return Ok(String::new()),
        cells => cells.map_err(unreadable)?,
    };
    let (mut text, mut last) = (String::new(), None);
    while let Some(cell) = cells.next_cell().map_err(unreadable)? {
        let value = cell_text(cell.get_value()).replace(['\r', '\n'], " ");
        if value.trim().is_empty() {
            continue;
        }
        let (row, column) = cell.get_position();
        if Some((row, column)) <= last || row >= MAX_ROWS || column >= MAX_COLUMNS {
            return Err(unreadable("a cell is out of order or out of range"));
        }
        let (last_row, last_column) = last.replace((row, column)).unwrap_or_default();
        let commas = if row == last_row { column - last_column } else { column };
        text += &"\n".repeat((row - last_row) as usize);
        text += &",".repeat(commas as usize);
        push_record(&mut text, [value.as_str()]);
        text.truncate(text.len() - "\r\n".len());
        if text.len() > max_mib << 20 {
            return Err(format!("the workbook has more than {max_mib} MiB of text"));
        }
    }
    Ok(text)
}

fn cell_text(value: &DataRef<'_>) -> String {
    match value {
        DataRef::Empty => String::new(),
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            text.clone()
        }
        DataRef::Int(number) => number.to_string(),
        // Excel shows 15 significant digits: a sum of 0.1 and 0.2 is 0.3.
        DataRef::Float(number) => format!("{number:.14e}").parse().unwrap_or(*number).to_string(),
        DataRef::Bool(flag) => flag.to_string(),
        DataRef::Error(error) => error.to_string(),
        DataRef::DateTime(at) => {
            let (year, month, day, hour, minute, second, _) = at.to_ymd_hms_milli();
            let date = format!("{year:04}-{month:02}-{day:02}");
            let seconds = if second == 0 { String::new() } else { format!(":{second:02}") };
            let time = format!("{hour:02}:{minute:02}{seconds}");
            match at.as_f64() {
                days if days < 1.0 => time,
                days if days.fract() == 0.0 => date,
                _ => format!("{date} {time}"),
            }
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::io::Write;

    use yunling_fuzz::{Limits, Target};

    use super::*;

    fn to_csv(file: &[u8]) -> Result<String, String> {
        super::to_csv(file, crate::requests::list_text::MAX_TEXT_MIB)
    }

    pub(in crate::requests::list_text) fn workbook(sheets: &[&[u8]]) -> Vec<u8> {
        let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let mut part = |name: &str, bytes: &[u8]| {
            let fast = zip::write::SimpleFileOptions::default().compression_level(Some(1));
            zip.start_file(name, fast).unwrap();
            zip.write_all(bytes).unwrap();
        };
        let relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        let (mut names, mut links) = (String::new(), String::new());
        for (n, rows) in sheets.iter().enumerate() {
            names += &format!(r#"<sheet name="S{n}" r:id="r{n}"/>"#);
            links += &format!(
                r#"<Relationship Id="r{n}" Type="{relations}/worksheet" Target="worksheets/{n}.xml"/>"#
            );
            let xml = [b"<worksheet><sheetData>", *rows, b"</sheetData></worksheet>"].concat();
            part(&format!("xl/worksheets/{n}.xml"), &xml);
        }
        let root = format!(
            r#"<Relationship Id="r" Type="{relations}/officeDocument" Target="xl/workbook.xml"/>"#
        );
        for (name, links) in [("_rels/.rels", root), ("xl/_rels/workbook.xml.rels", links)] {
            part(name, format!("<Relationships>{links}</Relationships>").as_bytes());
        }
        part(
            "xl/workbook.xml",
            format!("<workbook><sheets>{names}</sheets></workbook>").as_bytes(),
        );
        zip.finish().unwrap().into_inner()
    }

    const ROWS: &[u8] = br#"<row r="2"><c r="A2"><v>1.3800100001E10</v></c><c r="C2"><v>0.30000000000000004</v></c></row>
        <row r="3"><c r="B3" t="inlineStr"><is><t>a,b</t></is></c></row>"#;

    #[test]
    fn cells_preserve_their_position_and_displayed_value() {
        assert_eq!(to_csv(&workbook(&[b"", ROWS, b""])).unwrap(), "\n13800100001,,0.3\n,\"a,b\"");
        let text = to_csv(include_bytes!("../../../fixtures/list-workbook.xlsx")).unwrap();
        assert!(text.contains(",1234.5,2026-01-05\n") && text.ends_with(",8,2026-11-30"), "{text}");
    }

    #[test]
    fn a_workbook_that_cannot_be_read_whole_is_refused() {
        let wide = (1..3_000).map(|n| format!(r#"<row><c r="XFD{n}"><v>1</v></c></row>"#));
        let cases = [
            (workbook(&[ROWS, ROWS]), "\"S0\" and \"S1\" both have data"),
            (workbook(&[&vec![b' '; 128 << 20]]), "more than 128 MiB"),
            (workbook(&[wide.collect::<String>().as_bytes()]), "more than 32 MiB"),
            (workbook(&[ROWS])[..100].to_vec(), "not a readable .xlsx"),
        ];
        for (file, cause) in cases {
            let problem = to_csv(&file).unwrap_err();
            assert!(problem.contains(cause), "{problem}");
        }
    }

    #[test]
    fn any_sheet_is_read_or_refused() {
        let target = Target {
            name: "workbooks",
            cargo_args: "xtask test unit --filter any_sheet",
            seeds: vec![ROWS.into()],
            dictionary: &[
                "<row>", "</row>", "<c>", " t=\"s\"", " t=\"d\"", " s=\"9\"", "XFD", "1048576",
            ],
            max_len: 1_024,
            limits: Limits { cpu_ms: 2_000, fixed_bytes: 16 << 20, bytes_per_byte: 1_024 },
        };
        target.run(|rows| {
            to_csv(&workbook(&[rows])).map_or((false, 0), |text| (true, text.len().min(64)))
        });
    }
}
