use proptest::prelude::*;

use super::*;

#[test]
fn a_row_yields_its_numbers_and_reports_problems() {
    // (file, then its last row's numbers, note, and a substring of the problem)
    let cases = [
        ("10001,13800100001,投诉", "13800100001", "投诉", None),
        ("95588,bank", "95588", "bank", None),
        ("13800100001，投诉", "13800100001", "投诉", None),
        ("客户甲 138 0010 0001", "13800100001", "客户甲", None),
        ("13800100001 13800100002、010-80001001", "13800100001 13800100002 01080001001", "", None),
        ("=\"13800100001\",'13800100002", "13800100001 13800100002", "", None),
        ("退订手机名单,\n,\n备注,手机,备用手机\na,13800100001,无", "13800100001", "a", None),
        ("13800100001,2026-01-05 09:30", "13800100001", "2026-01-05 09:30", None),
        ("13800100001,家人13800100002", "13800100001", "家人13800100002", Some("13800100002")),
        ("经办人,手机号\n13800100002,13800100001", "13800100001", "", Some("13800100002")),
        ("13800100001,1380010000", "13800100001", "1380010000", Some("1380010000")),
        ("13800100001,75580001022", "13800100001", "75580001022", Some("75580001022")),
        ("客户编号,手机号\n1000100001,13800100001", "13800100001", "", None),
        ("(+86)13800100001", "13800100001", "", None),
        ("138-0100-0021", "13801000021", "", None),
        ("03156223600-8", "", "", Some("extensions")),
        ("10001,1.38E+10", "", "", Some("scientific notation")),
        ("010-80001001转12", "", "", Some("extensions")),
    ];
    for (file, numbers, note, problem) in cases {
        let row = rows(file).last().expect("a row");
        let found: Vec<&str> = row.numbers.iter().map(Number::national).collect();
        assert_eq!((found.join(" ").as_str(), row.note.as_str()), (numbers, note), "{file}");
        assert_eq!(row.problem.is_some(), problem.is_some(), "{file}: {row:?}");
        assert!(row.problem.unwrap_or_default().contains(problem.unwrap_or_default()), "{file}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(2_000)
    })]

    #[test]
    fn every_number_is_listed_or_its_row_is_reported(
        header in prop::sample::select(&["", "手机号,备注\n", "姓名\t电话\n"][..]),
        gaps in prop::collection::vec("[,,\t;，\" \r\n\na号]{1,3}", 1..8),
    ) {
        let (mut file, mut written) = (header.to_owned(), Vec::new());
        for (index, gap) in gaps.iter().enumerate() {
            let number = format!("1380010000{index}");
            let line = file.replace("\r\n", "\n").matches(['\r', '\n']).count() + 1;
            file += &format!("{number}{gap}");
            written.push((number, line));
        }
        let rows: Vec<Row> = rows(&file).collect();
        for (number, line) in written {
            let row = rows.iter().rfind(|row| row.line as usize <= line).expect("a row");
            let is_listed = row.numbers.iter().any(|found| found.national() == number);
            prop_assert!(is_listed || row.problem.is_some(), "{number} in {file:?}");
        }
    }
}

/// Returns all numbers, and all problems but the header's.
fn read(file: &str) -> (String, String) {
    let data: Vec<Row> = rows(file).filter(|row| row.columns.is_empty()).collect();
    let numbers = Vec::from_iter(data.iter().flat_map(|row| &row.numbers).map(Number::national));
    (numbers.join(" "), data.iter().filter_map(|row| row.problem.as_deref()).collect())
}

#[test]
fn shorthand_for_further_numbers_is_reported() {
    #[rustfmt::skip]
    let shorthand = [
        "/22", "/2/3", "／1022", "、22", "\\22", "~25", "至25", "或22", " 22", "，22", ",22", "(22)", "-25",
        "/22前台", " 80001022", ",80001022", " 传真80001022", "～01080001025", " - 01080001025",
    ];
    for rest in shorthand {
        for header in ["", "电话\n"] {
            assert_ne!(read(&format!("{header}01080001021{rest}")).1, "", "{header}{rest}");
        }
    }
    let other = [".0", " 投诉3次", "，3次", " 2026-01-05 09:30", ",20260105", ",3", "/01080001025"];
    for rest in other {
        assert_eq!(read(&format!("01080001021{rest}")).1, "", "{rest}");
    }
}

#[test]
fn a_reason_names_or_counts_every_missed_number() {
    let (_, problem) = read("13800100001,本人13800100002,1380010000,家属13800100003或1390010000");
    for missed in ["\"13800100002", "\"13800100003", "\"1380010000\"", "\"1390010000"] {
        assert!(problem.contains(missed), "{problem}");
    }
    let many: String = (10..35).map(|n| format!("家属138001000{n}")).collect();
    assert!(read(&format!("13800100001,{many}")).1.ends_with("\"13800100019\" (+15)"));
    assert!(read(&"1380010000,".repeat(8)).1.ends_with("in this row: 3"));
    assert_eq!(read("13800100001,本人13800100001").1, "");
}

#[test]
fn a_column_about_phones_is_not_listed() {
    for name in
        ["电话次数", "手机尾号", "电话费(元)", "Phone calls", "电话(次)", "已打电话", "手机积分"]
    {
        assert_eq!(read(&format!("手机号,{name}\n13800100001,120")).0, "13800100001", "{name}");
    }
    assert_eq!(read("手机号,手机积分\n13800100001,10086").0, "13800100001");
    assert_eq!(read("缴费手机,备用电话2\n13800100001,95588").0, "13800100001 95588");
    assert_eq!(read("姓名,手机/微信\n甲,13800100001").0, "13800100001");
    assert!(read("手机号,电话备注\n13800100001,13800100002").1.contains("13800100002"));
}

#[test]
fn a_lost_value_and_the_number_in_a_title_are_reported() {
    for (file, cause) in [
        ("手机,备用手机\n13800100001,#N/A", "spreadsheet error"),
        ("手机,备用手机\n13800100001,########", "widen"),
        ("13800100001,#NO_RESULT!", "no stored result"),
        ("退订名单\n手机号\n13800100001", "title row"),
        ("制表人电话,01080001099\n姓名,手机号\n甲,13800100001", "01080001099"),
    ] {
        let (numbers, problem) = read(file);
        assert!(numbers == "13800100001" && problem.contains(cause), "{file}: {problem}");
    }
    assert_eq!(read("13800100001\n手机号\n13800100002").0, "13800100001 13800100002");
}
