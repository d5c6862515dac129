#![expect(clippy::unwrap_used, reason = "tests")]

mod formats;
mod producers;

use std::collections::BTreeMap;
use std::io::{Cursor, Write};

use yunling_domain::csv::{NO_RESULT, Sheet};
use yunling_fuzz::{Limits, Target};

const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

fn read(file: &[u8]) -> Result<Vec<Sheet>, String> {
    super::read(file, crate::requests::list_text::MAX_TEXT_MIB, super::Precision::Displayed)
}

/// The files of a workbook, by path.
#[derive(Clone, PartialEq)]
struct Files(BTreeMap<String, Vec<u8>>);

impl Files {
    /// Each sheet is given as its `<row>` elements.
    fn new(sheets: &[&[u8]]) -> Self {
        let link = |id: &str, kind: &str, target: &str| {
            format!(r#"<Relationship Id="{id}" Type="{RELATIONS}/{kind}" Target="{target}"/>"#)
        };
        let (mut files, mut names, mut links) = (BTreeMap::new(), String::new(), String::new());
        for (n, rows) in sheets.iter().enumerate() {
            names += &format!(r#"<sheet name="S{n}" r:id="r{n}"/>"#);
            links += &link(&format!("r{n}"), "worksheet", &format!("worksheets/{n}.xml"));
            let xml = [b"<worksheet><sheetData>", *rows, b"</sheetData></worksheet>"].concat();
            files.insert(format!("xl/worksheets/{n}.xml"), xml);
        }
        Self(files)
            .with("_rels/.rels", "Relationships", &link("r", "officeDocument", "xl/workbook.xml"))
            .with("xl/_rels/workbook.xml.rels", "Relationships", &links)
            .with("xl/workbook.xml", "workbook", &format!("<sheets>{names}</sheets>"))
    }

    fn with(mut self, path: &str, root: &str, xml: &str) -> Self {
        self.0.insert(path.to_owned(), format!("<{root}>{xml}</{root}>").into());
        self
    }

    fn with_strings(self, xml: &str) -> Self {
        self.with("xl/sharedStrings.xml", "sst", xml)
    }

    fn with_styles(self, xml: &str) -> Self {
        self.with("xl/styles.xml", "styleSheet", &format!("<cellXfs>{xml}</cellXfs>"))
    }

    fn edit(&self, edit: impl Fn(&str) -> String) -> Self {
        let mut files = self.clone();
        files.0.values_mut().for_each(|xml| *xml = edit(str::from_utf8(xml).unwrap()).into());
        files
    }

    fn replace(&self, old: &str, new: &str) -> Self {
        self.edit(|xml| xml.replace(old, new))
    }

    fn rename(&self, rename: impl Fn(&str) -> String) -> Self {
        Self(self.0.iter().map(|(path, xml)| (rename(path), xml.clone())).collect())
    }

    fn zip(&self) -> Vec<u8> {
        let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
        for (path, xml) in &self.0 {
            let fast = zip::write::SimpleFileOptions::default().compression_level(Some(1));
            zip.start_file(path, fast).unwrap();
            zip.write_all(xml).unwrap();
        }
        zip.finish().unwrap().into_inner()
    }

    fn only_sheet(&self) -> Sheet {
        let [sheet] = read(&self.zip()).unwrap().try_into().unwrap();
        sheet
    }
}

pub(in crate::requests::list_text) fn workbook(sheets: &[&[u8]]) -> Vec<u8> {
    Files::new(sheets).zip()
}

const ROWS: &[u8] = br#"<row r="2"><c r="A2"><v>1.3800100001E10</v></c><c r="C2"><v>0.30000000000000004</v></c></row>
    <row r="3"><c r="B3" t="inlineStr"><is><t>a,b</t></is></c></row>"#;

#[test]
fn cells_preserve_their_position_and_displayed_value() {
    assert_eq!(Files::new(&[b"", ROWS, b""]).only_sheet().text, "\n13800100001,,0.3\n,\"a,b\"");
    let sheets = read(include_bytes!("../../../../../fixtures/list-workbook.xlsx")).unwrap();
    let text = &sheets[0].plain;
    assert!(text.contains(",1234.5,2026-01-05\n") && text.ends_with(",8,2026-11-30"), "{text}");
}

#[test]
fn stored_precision_restores_what_a_format_hides() {
    use super::number_format::{Epoch, NumberFormat};
    for (code, value, expected) in [
        ("0.00", 0.085, "0.085"),
        ("0.00", 0.1 + 0.2, "0.3"),
        ("$0.00", 0.085, "$0.085"),
        ("0.0元/分钟", 0.004, "0.004元/分钟"),
        ("0.00;(0.00)", -0.004, "-0.004"),
        ("0%", 0.085, "9%"),
        ("000", 10.0, "010"),
        ("+0", 852.0, "+852"),
        ("#,##0", 86_139.0, "86139"),
        ("0.00E+00", 0.085, "0.085"),
        ("m月d日", 46_388.0, "2027-01-01"),
        ("yyyy年m月", 46_389.0, "2027-01-02"),
    ] {
        let text = NumberFormat::parse(code).unrounded(value, Epoch::Year1900).displayed;
        assert_eq!(text, expected, "{code}");
    }
}

#[test]
fn hidden_rows_and_sheets_are_read_and_marked() {
    let rows = ["", "hidden='1'", "hidden='false'", "hidden='true'", "ht='0'", "ht='9'"]
        .map(|attribute| format!("<row {attribute}><c><v>1</v></c><c><v>2</v></c></row>"));
    let files = Files::new(&[(rows.concat() + "<row hidden='1'/>").as_bytes(), ROWS, ROWS])
        .replace("<sheetData>", "<cols><col min='1' max='1' hidden='1'/></cols><sheetData>")
        .replace(r#""S1""#, "'S1' state='hidden'")
        .replace(r#""S2""#, "'S2' state='veryHidden'");
    let sheets = read(&files.zip()).unwrap();
    assert_eq!(sheets[0].text, ["1,2"; 6].join("\n"));
    assert_eq!(sheets[0].hidden_lines, [2, 4, 5]);
    let states = Vec::from_iter(sheets.iter().map(|sheet| (&*sheet.name, sheet.is_hidden)));
    assert_eq!(states, [("S0", false), ("S1", true), ("S2", true)]);
}

#[test]
fn formulas_give_their_stored_result() {
    let zero = "<c><f>A1</f><v>0</v></c>";
    for (recalculates, cells, expected) in [
        (false, "<c t='e'><f>A1</f><v>#N/A</v></c>", ",#N/A"),
        (false, "<c t='b'><f>A1</f><v>1</v></c>", ",TRUE"),
        (false, "<c t='str'><f>A1</f><v/></c>", ""),
        (false, "<c t='str'><f>A1</f></c>", ",?"),
        (false, "<c><f>A1</f><v></v></c><c><f t='shared' si='0'/></c>", ",?,?"),
        (false, zero, ",0"),
        (true, zero, ",?"),
        (true, &format!("{zero}<c><f>A1</f><v>5</v></c>"), ",0,5"),
    ] {
        let files = Files::new(&[format!("<row><c><v>0</v></c>{cells}</row>").as_bytes()])
            .replace("</sheets>", &format!("</sheets><calcPr fullCalcOnLoad='{recalculates}'/>"));
        assert_eq!(files.only_sheet().text[1..], expected.replace('?', NO_RESULT), "{cells}");
    }
}

#[test]
fn iso_dates_are_formatted() {
    let row = b"<row><c t='d'><v>2027-01-05</v></c><c t='d' s='1'><v>2027-01-05T09:30:00Z</v></c>\
                <c t='d' s='1'><v>14:05:00</v></c></row>";
    let files = Files::new(&[row]).with_styles("<xf numFmtId='31'/><xf numFmtId='20'/>");
    assert_eq!(files.only_sheet().text, "2027年1月5日,9:30,14:05");
}

/// Allocations stand in for work: parsing a string or a style makes one.
#[test]
fn unused_strings_and_styles_are_not_parsed() {
    let (strings, styles) = ("<si><t>a</t></si>".repeat(50_000), "<xf/>".repeat(50_000));
    let file = Files::new(&[b"<row><c t='s'><v>50000</v></c><c s='50000'><v>1</v></c></row>"])
        .with_strings(&format!("{strings}<si><t>b</t></si>{strings}"))
        .with_styles(&format!("{styles}<xf numFmtId='9'/>{styles}"))
        .zip();
    let cost = allocation_counter::measure(|| assert_eq!(read(&file).unwrap()[0].text, "b,100%"));
    assert!(cost.count_total < 1_000, "{cost:?}");
}

#[test]
fn a_workbook_that_cannot_be_read_whole_is_refused() {
    let wide = (1..1_500).map(|n| format!(r#"<row><c r="XFD{n}"><v>1</v></c></row>"#));
    let files = Files::new(&[ROWS]);
    let cases = [
        (workbook(&[ROWS; 21]), "more than 20 sheets"),
        (workbook(&[&vec![b' '; 128 << 20]]), "more than 128 MiB"),
        (workbook(&[wide.collect::<String>().as_bytes(); 2]), "more than 32 MiB"),
        (files.zip()[..100].to_vec(), "not a readable .xlsx"),
        (files.replace("B3", "B1").zip(), "out of order"),
        (files.replace("0.xml", "1.xml").zip(), "missing"),
        (files.replace("</sheetData></worksheet>", "").zip(), "incomplete"),
        (workbook(&[b"<row><c t='s'><v>0</v></c></row>"]), "incomplete"),
    ];
    for (file, cause) in cases {
        let problem = read(&file).unwrap_err();
        assert!(problem.contains(cause), "{problem}");
    }
}

#[test]
fn the_formats_in_use_are_limited() {
    let rows = Vec::from_iter((0..=1_000).map(|n| format!("<row><c s='{n}'><v>1</v></c></row>")));
    let styles = Vec::from_iter((0..=1_000).map(|n| format!("<xf numFmtId='{n}'/>"))).concat();
    let file = |rows: &[String]| Files::new(&[rows.concat().as_bytes()]).with_styles(&styles).zip();
    assert_eq!(read(&file(&rows[1..])).unwrap().len(), 1);
    assert!(read(&file(&rows)).unwrap_err().contains("too many cell formats"));
}

#[test]
fn any_sheet_is_read_or_refused() {
    let target = Target {
        name: "workbooks",
        cargo_args: "xtask test unit --filter any_sheet",
        seeds: vec![ROWS.into(), b"<si><t>a</t></si><row><c t='s'><v>0</v></c></row>".into()],
        dictionary: &[
            "<row>",
            "</row>",
            "<c>",
            " t=\"s\"",
            " t=\"d\"",
            " s=\"9\"",
            "XFD",
            "1048576",
            "<f/>",
            "<!--",
            "<![CDATA[",
            "_x000D_",
        ],
        max_len: 1_024,
        limits: Limits { cpu_ms: 2_000, fixed_bytes: 16 << 20, bytes_per_byte: 1_024 },
    };
    target.run(|rows| {
        let file = Files::new(&[rows]).with_strings(&String::from_utf8_lossy(rows)).zip();
        read(&file).ok().map(|sheets| sheets.first().map(|sheet| sheet.text.len().min(64)))
    });
}
