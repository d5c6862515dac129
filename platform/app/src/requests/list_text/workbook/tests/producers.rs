//! Programs write one workbook in many ways. calamine, an independent reader, confirms the values.

use std::io::Cursor;

use calamine::{Reader, Xlsx};

use super::{Files, RELATIONS};

const ROW: &[u8] = br#"<row r="1"><c r="A1" t="s"><v>1</v></c><c r="B1"><v>8.5</v></c></row>"#;
const TEXT: &str = "<t>甲&amp;乙</t>";

fn read_with_calamine(files: &Files) -> Option<String> {
    let cells = Xlsx::new(Cursor::new(files.zip())).ok()?.worksheet_range("S0").ok()?;
    Some(Vec::from_iter(cells.used_cells().map(|(_, _, cell)| cell.to_string())).join(","))
}

#[test]
fn every_spelling_of_a_workbook_gives_the_same_cells() {
    let base = Files::new(&[ROW]).with_strings(&format!("<si><t>a</t></si><si>{TEXT}</si>"));
    let strict = "http://purl.oclc.org/ooxml/officeDocument/relationships";
    let shared = r#""s"><v>1</v>"#;
    for (name, files) in [
        ("prefixes", base.replace("<", "<x:").replace("<x:/", "</x:")),
        ("mixed prefixes", base.replace("<si><t>a</t></si>", "<x:si><t>x:si </t></x:si>")),
        ("another prefix for IDs", base.replace("r:id", "d3p1:id")),
        ("no references", base.replace(" r=", " unknown=")),
        ("lower-case references", base.replace("B1", "b1")),
        ("single quotes", base.replace("\"", "'")),
        ("indentation", base.replace("><", ">\r\n  <")),
        ("a prologue", base.edit(|xml| format!("\u{feff}<?xml version='1.0'?>\n<!-- a -->{xml}"))),
        ("rich text", base.replace(TEXT, "<r><rPr><b/></rPr><t>甲</t></r><r><t>&amp;乙</t></r>")),
        ("a phonetic guide", base.replace(TEXT, &format!("{TEXT}<rPh><t>jia</t></rPh>"))),
        ("escapes", base.replace(TEXT, "<t>&#30002;_x0026_&#x4E59;</t>")),
        ("CDATA", base.replace(TEXT, "<t><![CDATA[甲&乙]]></t>")),
        ("tags in text", base.replace("<t>a</t>", "<t><![CDATA[<si>]]></t><!-- <si> -->")),
        ("an empty string", base.replace("<t>a</t>", "<t/>")),
        ("inline text", base.replace(shared, &format!("'inlineStr'><is>{TEXT}</is>"))),
        ("text as a value", base.replace(shared, "'str'><v>甲&amp;乙</v>")),
        ("empty cells", base.replace("</row>", "<c t='s'/><c><v/></c></row><row/>")),
        ("absolute targets", base.replace("\"xl/", "\"/xl/").replace("\"works", "\"/xl/works")),
        ("another folder", base.replace("xl/", "a/").rename(|path| path.replace("xl/", "a/"))),
        ("strict OOXML", base.replace(RELATIONS, strict)),
        ("upper-case paths", base.rename(str::to_uppercase)),
        ("backslashes", base.rename(|path| path.replace('/', "\\"))),
    ] {
        assert!(files != base, "{name}");
        assert_eq!(files.only_sheet().text, "甲&乙,8.5", "{name}");
        assert_eq!(read_with_calamine(&files).as_deref(), Some("甲&乙,8.5"), "{name}");
    }
}

#[test]
fn a_line_break_in_a_cell_adds_no_line() {
    let files = Files::new(&[ROW]).with_strings("<si/><si><t>a_x000D_\nb_x005F_x000D_</t></si>");
    assert_eq!(files.only_sheet().text, "a  b_x000D_,8.5");
}
