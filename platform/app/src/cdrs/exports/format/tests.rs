#![expect(clippy::unwrap_used, reason = "tests")]
use std::io::Read as _;
use std::path::Path;

use yunling_domain::Micros;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::billing::{Charge, Money, Rate};
use yunling_domain::records::cdr::{CdrInput, CdrLegInput, CdrSummary};

use super::*;

const FORMATS: [ExportFormat; 6] = [
    ExportFormat::Csv,
    ExportFormat::CsvEn,
    ExportFormat::Lines,
    ExportFormat::Workbook,
    ExportFormat::DatedWorkbook,
    ExportFormat::WorkbookZh,
];

fn record(n: u32) -> CdrObject {
    charged_record(n, None)
}

fn charged_record(n: u32, charge: Option<Charge>) -> CdrObject {
    let (conversation, call) = (format!("CV{n}"), format!("CA{n}"));
    let at = Micros(1_795_500_000_000_000).plus_ms(i64::from(n) * 1_000);
    CdrObject::new(&CdrInput {
        account: "acc",
        application: "app",
        conversation: &conversation,
        request: "RQ1",
        kind: "notice",
        recording_url: None,
        recording_duration_s: None,
        user_data: Some("=\"订单\", <b>"),
        ending: None,
        result: 0,
        reason: None,
        input_key: Some("1"),
        legs: vec![CdrLegInput {
            seq: 0,
            call: &call,
            from: "01080001001",
            to: "13800138000",
            started_at: at,
            ring_at: None,
            answered_at: Some(at),
            ended_at: at.plus_ms(9_000),
            cause: "completed",
            hangup_reason: "",
            sip_code: Some(200),
            agent: None,
            queue: None,
            no_media: false,
            announcement: Some(AnnouncementClass::SwitchedOff),
            mos: Some(yunling_domain::records::call_quality::Mos(438)),
            disposition: None,
            note: None,
            charge,
        }],
        zone: chrono_tz::Asia::Shanghai,
    })
}

fn open(path: &Path, size: u64) -> OutputFile {
    OutputFile::open(path, size).unwrap().unwrap()
}

fn append(writer: &mut FormatWriter, out: &mut OutputFile, records: &[CdrObject]) {
    writer.write(out, writer.encode(records.iter().cloned())).unwrap();
}

/// Writes ten records in chunks of two. After `crash_after` chunks, simulates a crash: writes past
/// the checkpoint, then resumes from the stored state.
fn write_file(format: ExportFormat, crash_after: Option<usize>) -> Vec<u8> {
    write_charged_file(format, crash_after, None)
}

/// Every record but the first has `charge`.
fn write_charged_file(
    format: ExportFormat,
    crash_after: Option<usize>,
    charge: Option<Charge>,
) -> Vec<u8> {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("export");
    let records: Vec<CdrObject> =
        (0..10).map(|n| charged_record(n, charge.filter(|_| n > 0))).collect();
    let mut out = open(&path, 0);
    let mut writer = FormatWriter::begin(format, charge.is_some(), &mut out).unwrap().unwrap();
    for (n, chunk) in records.chunks(2).enumerate() {
        if Some(n) == crash_after {
            let (stored, size) = (serde_json::to_value(&writer).unwrap(), out.size());
            append(&mut writer, &mut out, &records);
            writer.finish(&mut out).unwrap();
            drop(out);
            out = open(&path, size);
            writer = serde_json::from_value(stored).unwrap();
        }
        append(&mut writer, &mut out, chunk);
    }
    writer.finish(&mut out).unwrap();
    assert_eq!(out.size(), std::fs::metadata(&path).unwrap().len());
    std::fs::read(&path).unwrap()
}

#[test]
fn resuming_after_a_crash_produces_the_same_file() {
    for format in FORMATS {
        let uninterrupted = write_file(format, None);
        for crash_after in 0..5 {
            assert_eq!(
                write_file(format, Some(crash_after)),
                uninterrupted,
                "{format:?} {crash_after}"
            );
        }
    }
}

#[test]
fn file_shorter_than_its_checkpoint_is_not_resumed() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("export");
    std::fs::write(&path, "0123456789").unwrap();
    assert!(OutputFile::open(&path, 11).unwrap().is_none());
    assert_eq!(OutputFile::open(&path, 4).unwrap().unwrap().size(), 4);
    assert_eq!(std::fs::read(&path).unwrap(), b"0123");
}

#[test]
fn previous_owner_cannot_write_to_a_restarted_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("export");
    let mut old = open(&path, 0);
    old.append(b"before").unwrap();
    let mut new = open(&path, 0);
    new.append(b"rewritten").unwrap();
    old.append(b" stale write").unwrap();
    assert_eq!(std::fs::read(&path).unwrap(), b"rewritten");
}

#[test]
fn csv_round_trips() {
    let text = String::from_utf8(write_file(ExportFormat::Csv, None)).unwrap();
    assert!(text.starts_with("\u{feff}conversationSid,"), "the CSV starts with a UTF-8 BOM");
    let rows: Vec<csv::Record> = csv::Records::new(&text).map(Result::unwrap).collect();
    assert_eq!(rows.len(), 11);
    assert_eq!(rows[0].fields, columns::NAMES);
    assert_eq!(rows[1].fields[..3], ["CV0", "CA0", "0"]);
    assert_eq!(rows[1].fields[27], "switched_off");
    // A value that looks like a formula is marked as text.
    assert_eq!(rows[1].fields[22], "'=\"订单\", <b>");
}

#[test]
fn json_lines_hold_the_published_cdr_object() {
    let text = String::from_utf8(write_file(ExportFormat::Lines, None)).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines.len(), 10);
    assert_eq!(lines[3], record(3).to_json());
}

/// Returns the name and contents of each entry in the archive's central directory.
fn entries(archive: &[u8]) -> Vec<(String, String)> {
    let u16_at = |at: usize| usize::from(u16::from_le_bytes([archive[at], archive[at + 1]]));
    let u32_at = |at: usize| {
        u32::from_le_bytes([archive[at], archive[at + 1], archive[at + 2], archive[at + 3]])
            as usize
    };
    let end = archive.len() - 22;
    assert_eq!(&archive[end..end + 4], b"PK\x05\x06");
    let (count, mut at) = (u16_at(end + 10), u32_at(end + 16));
    let mut found = Vec::new();
    for _ in 0..count {
        assert_eq!(&archive[at..at + 4], b"PK\x01\x02");
        let (crc, compressed_size, uncompressed_size, name_len) =
            (u32_at(at + 16), u32_at(at + 20), u32_at(at + 24), u16_at(at + 28));
        let local_header = u32_at(at + 42);
        // The local header must match the central directory.
        assert_eq!(&archive[local_header..local_header + 4], b"PK\x03\x04");
        assert_eq!(archive[local_header + 14..local_header + 26], archive[at + 16..at + 28]);
        let data_start = local_header + 30 + u16_at(local_header + 26) + u16_at(local_header + 28);
        let mut text = String::new();
        let mut decoder =
            flate2::read::DeflateDecoder::new(&archive[data_start..data_start + compressed_size]);
        decoder.read_to_string(&mut text).unwrap();
        assert_eq!(
            (text.len(), crc32fast::hash(text.as_bytes()) as usize),
            (uncompressed_size, crc)
        );
        found.push((
            String::from_utf8(archive[at + 46..at + 46 + name_len].to_vec()).unwrap(),
            text,
        ));
        at += 46 + name_len + u16_at(at + 30) + u16_at(at + 32);
    }
    assert_eq!(at, end);
    found
}

#[test]
fn a_workbook_is_an_archive_of_its_parts() {
    let parts = entries(&write_file(ExportFormat::Workbook, Some(2)));
    let names: Vec<&str> = parts.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(
        names,
        [
            "xl/worksheets/sheet1.xml",
            "xl/workbook.xml",
            "xl/_rels/workbook.xml.rels",
            "_rels/.rels",
            "[Content_Types].xml"
        ]
    );
    let sheet = &parts[0].1;
    assert_eq!(sheet.matches("<row>").count(), 11);
    assert!(sheet.ends_with("</row></sheetData></worksheet>"));
    assert!(sheet.contains(">=\"订单\", &lt;b&gt;</t>"), "written as text, not as a formula");
    assert_eq!(sheet.matches("<c><v>9</v></c>").count(), 10, "durations are numbers");
}

#[test]
fn times_are_date_cells_only_on_request() {
    use calamine::{Data, Reader, Xlsx};

    let start_time = |format| {
        let mut workbook = Xlsx::new(std::io::Cursor::new(write_file(format, Some(2)))).unwrap();
        workbook.worksheet_range("CDR 1").unwrap().get_value((1, 8)).unwrap().clone()
    };
    assert_eq!(start_time(ExportFormat::Workbook), Data::String("20261124140000".to_owned()));
    let Data::DateTime(date) = start_time(ExportFormat::DatedWorkbook) else {
        panic!("expected a date cell");
    };
    assert!((date.as_f64() - (46_350.0 + 14.0 / 24.0)).abs() < 1e-6, "{date:?}");
}

#[test]
fn a_localised_workbook_has_headers_dates_and_names() {
    use calamine::{Data, Reader, Xlsx};

    let file = std::io::Cursor::new(write_file(ExportFormat::WorkbookZh, Some(2)));
    let sheet = Xlsx::new(file).unwrap().worksheet_range("CDR 1").unwrap();
    let cell = |row, column| sheet.get_value((row, column)).unwrap().clone();
    assert!(matches!(cell(10, 0), Data::DateTime(_)), "{:?}", cell(10, 0));
    assert_eq!(cell(10, 5), Data::Float(9.0));
    assert_eq!(cell(10, 23), Data::Float(4.38));
    assert_eq!(cell(10, 25), Data::String("关机".to_owned()));
    for (row, column, text) in
        [(0, 0, "开始时间"), (10, 1, "语音通知"), (10, 2, "01080001001"), (10, 7, "=\"订单\", <b>")]
    {
        assert_eq!(cell(row, column), Data::String(text.to_owned()));
    }
}

#[test]
fn a_conversation_row_has_only_the_customers_announcement() {
    let layout = Layout::new(Some(Lang::Zh), true);
    for (customer, expected) in [("13800138000", "关机"), ("13900139000", "")] {
        let summary = CdrSummary { customer: customer.to_owned(), ..CdrSummary::default() };
        let record =
            CdrObject { result: "1".to_owned(), summary: Some(Box::new(summary)), ..record(0) };
        let column = layout.headers.iter().position(|header| *header == "运营商提示").unwrap();
        assert_eq!(layout.rows(&record).next().unwrap()[column], expected);
    }
}

#[test]
fn a_conversation_row_has_the_rating_or_why_there_is_none() {
    let layout = Layout::new(Some(Lang::Zh), true);
    let column = layout.headers.iter().position(|header| *header == "满意度评分").unwrap();
    for (survey, expected) in
        [(["rated", "4", "满意"], ["4", "满意"]), (["no_input", "", ""], ["", "未评价"])]
    {
        let [survey_status, survey_score, survey_label] = survey.map(str::to_owned);
        let summary =
            CdrSummary { survey_status, survey_score, survey_label, ..CdrSummary::default() };
        let record = CdrObject { summary: Some(Box::new(summary)), ..record(0) };
        assert_eq!(layout.rows(&record).next().unwrap()[column..column + 2], expected);
    }
}

#[test]
fn a_billed_accounts_tables_end_with_the_charge_also_after_a_crash() {
    use calamine::{Data, Reader as _, Xlsx};

    let (price, connection_fee) = (Money(120_000), Money(5_000));
    let rate = Rate { price, connection_fee, first_block_s: 6, increment_s: 4 };
    let charge = Charge { amount: Money(25_000), billed_s: 10, rate };
    let billed = |format| write_charged_file(format, Some(2), Some(charge));
    for (format, header) in [(ExportFormat::Csv, ",charge,"), (ExportFormat::CsvZh, ",费用（元）,")]
    {
        let [before, after] =
            [write_file(format, None), billed(format)].map(|file| String::from_utf8(file).unwrap());
        let lines = before.lines().zip(after.lines());
        let added: Vec<_> = lines.map(|(old, new)| new.strip_prefix(old).unwrap()).collect();
        assert!(added[0].starts_with(header), "{added:?}");
        assert_eq!([added[1], added[10]], [",,,,,,", ",0.025,10,0.12,0.005,6,4"]);
    }
    let numbers = [0.025, 10.0, 0.12, 0.005, 6.0, 4.0].map(Data::Float);
    for (format, count) in
        [(ExportFormat::Workbook, 6), (ExportFormat::WorkbookEn, 6), (ExportFormat::SummaryZh, 1)]
    {
        let mut book = Xlsx::new(std::io::Cursor::new(billed(format))).unwrap();
        let sheet = book.worksheet_range("CDR 1").unwrap();
        assert!(sheet.rows().nth(10).unwrap().ends_with(&numbers[..count]), "{format:?}");
    }
}
