use std::collections::BTreeSet;
use std::fs;

use yunling_domain::csv::{Records, strip_text_marker};
use yunling_fuzz::{Limits, Target};

use super::super::number_format::{Epoch, NumberFormat};
use super::read;

/// `record.py` in this folder generates the workbooks and records LibreOffice's display.
const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/fixtures/number-formats");

/// Returns each case's name and text, without padding.
fn cases(csv: &str) -> Vec<[String; 2]> {
    let unpadded =
        |cell: &str| Vec::from_iter(strip_text_marker(cell).split_whitespace()).join(" ");
    let rows = Records::new(csv).map(|record| record.unwrap().fields);
    rows.map(|fields| [unpadded(&fields[0]), unpadded(&fields[1])]).collect()
}

#[test]
fn cells_are_read_as_libreoffice_displays_them() {
    let mut found = BTreeSet::new();
    for epoch in [1900, 1904] {
        let sheets = read(&fs::read(format!("{FIXTURES}/{epoch}.xlsx")).unwrap()).unwrap();
        let imported = cases(&sheets[0].text);
        let recorded = cases(&fs::read_to_string(format!("{FIXTURES}/{epoch}.csv")).unwrap());
        assert_eq!(imported.len(), recorded.len());
        for ([_, text], [name, displayed]) in imported.into_iter().zip(recorded) {
            found.extend((text != displayed).then(|| format!("{name} | {displayed} | {text}")));
        }
    }
    let listed = fs::read_to_string(format!("{FIXTURES}/differences.txt")).unwrap();
    let listed = listed.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let listed: BTreeSet<String> = listed.map(str::to_owned).collect();
    let unexpected = Vec::from_iter(found.symmetric_difference(&listed));
    assert!(unexpected.is_empty(), "not listed, or listed and not found: {unexpected:#?}");
}

#[test]
fn the_plain_value_has_the_displayed_precision() {
    for (code, value, displayed, plain) in [
        ("0.00元/月", 333.333, "333.33元/月", "333.33"),
        ("0.000", 8.5, "8.500", "8.5"),
        ("0 days", 3.0, "3 days", "3"),
        ("RMB #,##0.00", 1_234.5, "RMB 1,234.50", "1234.5"),
        ("0\\.0,万", 123_456.0, "12.3万", "123456"),
        ("余0.00;欠0.00", -35.5, "欠35.50", "-35.5"),
        ("0.00元;[Red]0.00元", -35.5, "-35.50元", "-35.5"),
        ("0.00;0.00美元", -35.5, "-35.50美元", "-35.5"),
        ("0;[Red]0\"kg\"", -35.0, "-35kg", "-35"),
        ("0.00借;0.00贷", -35.5, "35.50贷", "-35.5"),
        ("0.00;0.00\" CR\"", -35.5, "35.50 CR", "-35.5"),
        ("[>=100]0箱;0个", -200.0, "-200个", "-200"),
        ("0.00%", 0.0385, "3.85%", "3.85%"),
        ("¥#,##0.00", 13_900_100_001.0, "13900100001", "13900100001"),
        ("0", 1.101_011_990_030_71e17, "1.10101199003071E+17", "110101199003071000"),
        ("m月d日", 46_392.6, "1月5日", "2027-01-05"),
        ("d-mmm h:mm AM/PM", 46_392.604_3, "5-Jan 2:30 PM", "2027-01-05 14:30"),
        ("yyyy年m月", 46_392.0, "2027年1月", "2027年1月"),
        ("yyyy/m/d h:mm:ss", 46_392.999_999, "2027/1/6 0:00:00", "2027-01-06"),
        ("[$-130000]m月d日", 46_392.0, "2027-01-05", "2027-01-05"),
        ("m.d", 46_392.0, "2027-01-05", "2027-01-05"),
        ("mm/yy", 46_392.0, "2027-01", "2027-01"),
        ("yyyy\\.m", 46_392.0, "2027-01", "2027-01"),
        ("[h]:mm", 1.5, "36:00", "36:00"),
        ("0.0\"unclosed", 1.25, "1.25", "1.25"),
    ] {
        let text = NumberFormat::parse(code).number(value, Epoch::Year1900);
        assert_eq!((&*text.displayed, &*text.plain), (displayed, plain), "{code}");
    }
}

#[test]
fn any_format_gives_one_short_line() {
    let seeds = ["#,##0.00_);[Red](0%)", "yyyy/m/d h:mm:ss.00", "# ??/??;##0.0E+0;General;@"];
    let target = Target {
        name: "number_formats",
        cargo_args: "xtask test unit --filter any_format",
        seeds: seeds.map(Vec::from).into(),
        dictionary: &["[DBNum2]", "[$-F800]", "[h]", "[<0]", "上午/下午", "aaa", "/8", ",,", "万"],
        max_len: 300,
        limits: Limits { cpu_ms: 2_000, fixed_bytes: 1 << 20, bytes_per_byte: 1_024 },
    };
    target.run(|code| {
        let format = NumberFormat::parse(&String::from_utf8_lossy(code));
        let values = [0.0, -0.999_999, 46_392.6, 13_900_100_001.0, 9e14, f64::MIN, 5e-324];
        values.map(|value| {
            let text = format.number(value, Epoch::Year1900).displayed;
            assert!(text.len() < 1 << 16 && !text.contains(['\r', '\n']), "{text}");
            text.len().min(4)
        })
    });
}
