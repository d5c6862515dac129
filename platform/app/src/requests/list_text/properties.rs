//! No row of a list disappears, and the cost of reading one is linear in its rows.

#![expect(clippy::unwrap_used, reason = "tests")]
use std::collections::HashSet;

use encoding_rs::GB18030;
use proptest::prelude::*;
use proptest::sample::select;
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, ContentTemplate, NumberList};
use yunling_domain::csv::do_not_call;

use super::ListFile;
use super::workbook::tests::workbook;

fn read_list(file: &ListFile) -> NumberList {
    let amount = ContentTemplate {
        kind: "money".to_owned(),
        content: "{金额}".to_owned(),
        lang: Lang::Zh,
        fallback: None,
    };
    let contents = CampaignContents {
        keeps_columns: false,
        contents: vec![amount],
        times: 1,
        finish_key: None,
        repeat_key: None,
        finish_voice: None,
    };
    file.number_list(&contents, |_: &str| true, 100_000).unwrap()
}

fn encode(text: &str, encoding: &str) -> ListFile {
    let with_bom = format!("\u{feff}{text}");
    let bytes: Vec<u8> = match encoding {
        "utf-8" => text.into(),
        "utf-8 with BOM" => with_bom.into(),
        "gbk" => GB18030.encode(text).0.into_owned(),
        "utf-16le" => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        "utf-16le with BOM" => with_bom.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        _ => with_bom.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    };
    bytes.into()
}

#[derive(Debug, Clone)]
struct Row {
    /// The number's last digit. For 8 and 9, the number is made invalid.
    callee: u8,
    amount: &'static str,
    /// Written as it is, stray quotes included.
    note: &'static str,
    quotes_all: bool,
    /// The line end, and any empty rows.
    end: &'static str,
}

const STRAY_QUOTES: [&str; 3] = ["\"", "\"下午再打", "\"周末\"不要打"];

fn rows() -> impl Strategy<Value = Vec<Row>> {
    let amounts = vec!["8", "¥1,234.50", "很多"];
    let mut notes = vec!["", "无", "5\"屏", "\"a,b;c\td\"", "\"两\r\n行\"", "\"说\"\"好\"\"\""];
    notes.extend(STRAY_QUOTES);
    let ends = vec!["\n", "\r\n", "\r", "\n\n", "\r\n \r\n"];
    let row = (0_u8..10, select(amounts), select(notes), any::<bool>(), select(ends)).prop_map(
        |(callee, amount, note, quotes_all, end)| Row { callee, amount, note, quotes_all, end },
    );
    // After a stray quote, the end of a multi-line cell is ambiguous.
    prop::collection::vec(row, 1..12).prop_map(|mut rows| {
        let stray = rows.iter().position(|row| STRAY_QUOTES.contains(&row.note));
        for row in rows.iter_mut().skip(stray.unwrap_or(usize::MAX)) {
            row.note = if row.note.contains('\n') { "无" } else { row.note };
        }
        rows
    })
}

fn to_text(rows: &[Row], separator: &str) -> String {
    let mut text = ["手机号", "金额", "备注\r\n"].join(separator);
    for row in rows {
        let cell = |cell: &str| match row.quotes_all || cell.contains(separator) {
            true => format!("\"{cell}\""),
            false => cell.to_owned(),
        };
        let head = if row.callee < 8 { "1380010000" } else { "138001000" };
        let number = cell(&format!("{head}{}", row.callee));
        text += &[number, cell(row.amount), row.note.to_owned()].join(separator);
        text += row.end;
    }
    text
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(2_000)
    })]

    #[test]
    fn imported_duplicate_and_rejected_add_up_to_the_rows(
        rows in rows(),
        separator in select(vec![",", "\t", ";", "|"]),
        encoding in select(vec![
            "utf-8", "utf-8 with BOM", "gbk", "utf-16le", "utf-16le with BOM", "utf-16be with BOM",
        ]),
    ) {
        let file = encode(&to_text(&rows, separator), encoding);
        let read = read_list(&file);
        let counted = read.entries.len() + read.duplicates as usize + read.rejected.len();
        prop_assert_eq!(counted, rows.len());
        let is_valid =
            |row: &&Row| row.callee < 8 && row.amount != "很多" && !STRAY_QUOTES.contains(&row.note);
        let valid: Vec<u8> = rows.iter().filter(is_valid).map(|row| row.callee).collect();
        prop_assert_eq!(read.entries.len(), valid.iter().collect::<HashSet<_>>().len());
        prop_assert_eq!(read.rejected.len(), rows.len() - valid.len());

        // A do-not-call upload lists every valid number, and reports the header too.
        let text = file.text().unwrap();
        let listed: Vec<_> = do_not_call::rows(&text).collect();
        let numbers: usize = listed.iter().map(|row| row.numbers.len()).sum();
        let reported = listed.iter().filter(|row| row.problem.is_some()).count();
        prop_assert_eq!(numbers, rows.iter().filter(|row| row.callee < 8).count());
        prop_assert_eq!(numbers + reported, rows.len() + 1);
    }
}

/// Allocations stand in for work: every record and field that is read makes one.
fn assert_linear(file_of: impl Fn(usize) -> ListFile, read: impl Fn(&ListFile) -> usize) {
    let [small, large] = [10_000, 100_000].map(|rows| {
        let (file, mut counted) = (file_of(rows), 0);
        let cost = allocation_counter::measure(|| counted = read(&file));
        assert_eq!(counted, rows);
        cost
    });
    assert!(large.count_total <= small.count_total * 11, "{small:?} {large:?}");
    // A buffer that doubles may be twice as large as what it holds.
    assert!(large.bytes_total <= small.bytes_total * 20, "{small:?} {large:?}");
    assert!(large.bytes_max <= small.bytes_max * 20, "{small:?} {large:?}");
}

/// Valid rows, a duplicate, a stray quote and a split amount in every ten.
fn untidy_list(rows: usize) -> ListFile {
    let row = |n: usize| match n % 10 {
        1 => format!("138{:08},8,甲\r\n", n - 1),
        2 => format!("138{n:08},8,\"甲\r\n"),
        3 => format!("138{n:08},1,234.50\r\n"),
        _ => format!("138{n:08},¥8.50,乙\r\n"),
    };
    encode(&format!("号码,金额,姓名\r\n{}", (0..rows).map(row).collect::<String>()), "gbk")
}

fn campaign_rows(file: &ListFile) -> usize {
    let list = read_list(file);
    list.entries.len() + list.duplicates as usize + list.rejected.len()
}

#[test]
fn campaign_list_import_cost_is_linear() {
    assert_linear(untidy_list, campaign_rows);
}

#[test]
fn do_not_call_list_import_cost_is_linear() {
    assert_linear(untidy_list, |file| {
        do_not_call::rows(&file.text().unwrap()).flat_map(|row| row.numbers).count()
    });
}

#[test]
fn workbook_import_cost_is_linear() {
    let sheet = |rows: usize| {
        let text = |text: &str| format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#);
        let row = |n: usize| format!("<row><c><v>138{n:08}</v></c><c><v>8</v></c></row>");
        let rows: String = (0..rows).map(row).collect();
        let xml = format!("<row>{}{}</row>{rows}", text("号码"), text("金额"));
        ListFile::from(workbook(&[xml.as_bytes()]))
    };
    assert_linear(sheet, campaign_rows);
}
