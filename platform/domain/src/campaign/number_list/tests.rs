#![expect(clippy::unwrap_used, reason = "tests")]
use super::*;
use crate::Lang;
use crate::campaign::ContentTemplate;

fn contents() -> CampaignContents {
    let item = |kind: &str, content: &str| ContentTemplate {
        kind: kind.to_owned(),
        content: content.to_owned(),
        lang: Lang::Zh,
        fallback: None,
    };
    CampaignContents {
        keeps_columns: false,
        contents: vec![item("voice", "{greeting}.wav"), item("money", "{金额}")],
        times: 1,
        finish_key: None,
        repeat_key: None,
        finish_voice: None,
    }
}

fn read(
    text: &str,
    contents: &CampaignContents,
    has_media: fn(&str) -> bool,
    limit: usize,
) -> Result<NumberList, NumberListError> {
    super::read(&text.into(), ImportNotes::default(), contents, has_media, limit)
}

fn read_list(text: &str) -> Result<NumberList, NumberListError> {
    read(text, &contents(), |name| name == "hello.wav", 20)
}

#[test]
fn every_row_is_accepted_or_rejected_with_a_reason() {
    let text = "\u{feff}姓名,手机号,greeting,金额,userdata,area\r\n\
        甲,138 0010 0001,hello,12.50,order-1,021\r\n\
        乙,+8613800100001,hello,1,,\r\n\
        丙,13800100002,hello,1\r\n\
        丁,95588,hello,1,,\r\n\
        戊,13800100003,goodbye,1,,\r\n\
        己,13800100004,hello,much,,\r\n\
        庚,13800100005,hello,,,\r\n\
        辛,13800100006,hello,1,,21\r\n\
        壬,13800100007,hello,1,,,more\r\n\
        癸,110,hello,1,,\r\n\
        \"子\"x,13800100008,hello,1,,\r\n";
    let list = read_list(text).unwrap();
    let accepted: Vec<&str> = list.entries.iter().map(|entry| entry.number.national()).collect();
    assert_eq!(accepted, ["13800100001", "13800100002"]);
    assert_eq!(list.duplicates, 1);
    let first = &list.entries[0];
    assert_eq!(first.variables["金额"], "12.50");
    assert_eq!((first.userdata.as_deref(), first.area.as_deref()), (Some("order-1"), Some("021")));
    assert_eq!(list.entries[1].userdata, None);
    let reasons: Vec<(u32, &str)> =
        list.rejected.iter().map(|row| (row.line, row.reason.as_str())).collect();
    let expected = [
        (5, "service"),
        (6, "no file \"goodbye.wav\""),
        (7, "金额: "),
        (8, "金额: the value is empty"),
        (9, "area code"),
        (10, "expected 6 fields, found 7"),
        (11, ""),
        (12, "closing quote"),
    ];
    assert_eq!(reasons.len(), expected.len(), "{reasons:?}");
    for ((line, reason), (expected_line, fragment)) in reasons.into_iter().zip(expected) {
        assert!(line == expected_line && reason.contains(fragment), "{line}: {reason}");
    }
    assert_eq!(list.rejected[1].row, "戊,13800100003,goodbye,1,,");
    assert_eq!(list.rejected[5].row, "\"壬,13800100007,hello,1,,,more\",,,,,");
    assert_eq!(list.rejected[7].row, "\"\"\"子\"\"x,13800100008,hello,1,,\",,,,,");
}

#[test]
fn an_untidy_file_gives_the_same_entries() {
    let clean = read_list("to,greeting,金额,userdata\n13800100001,hello,1,a\n").unwrap();
    assert_eq!(clean.entries.len(), 1);
    for text in [
        "to,greeting,金额,userdata\r13800100001,hello,1,a\r",
        "一月名单\t\t\n\t\t\n手机号码\tGREETING\t金额\tUserData\n'13800100001\thello\t1\ta\n\t\t\n",
        "催缴电话\n*手机号（必填）,greeting,金额,userdata\n13800100001.0,hello,1,a,,\n",
        "家长电话,greeting,金额,userdata\n138-0010-0001,hello,1,a\n",
        "to，greeting，金额，userdata\n13800100001，\"hello\",1，a",
        "手机号（必填）；greeting；金额；userdata\n13800100001；hello；1；a",
        "greeting，家长电话,金额,userdata\nhello,13800100001,1,a",
        "\"双11\"名单\n电话,95588\n01080001099\nto,greeting,金额,userdata\n13800100001,hello,1,a",
        "制表人电话,01080001099\nto\tgreeting\t金额\tuserdata\n13800100001\thello\t1\ta",
        "隐私号,greeting,金额,userdata\n13800100001,hello,1,a",
        "Mobile;greeting;金额;userdata\n=\"13800100001\";hello;1;a",
    ] {
        let list = read_list(text).unwrap();
        assert_eq!((&list.entries, list.rejected.len()), (&clean.entries, 0), "{text:?}");
    }
}

#[test]
fn an_amount_that_a_comma_has_split_is_rejected() {
    // The column after the amount, the ends of the rows, and how many are rejected.
    let cases: [(&str, &[&str], usize); 11] = [
        (",备注", &["1,234.50", "8"], 1),
        (",备注", &["1,200"], 1),
        (",姓名", &["¥1,234.50"], 1),
        (",姓名", &["1,200", "8,甲"], 1),
        (",余额", &["1,234.50,"], 1),
        ("", &["1,234.50"], 1),
        (",", &["1,200"], 1),
        (",备注", &["\"1,234.50\",301", "1.00,234.50"], 0),
        (",房间", &["8,301", "9,302"], 0),
        (",余额", &["8,234.50"], 0),
        (",面积", &["8,120.5", "8,89.5"], 0),
    ];
    for (next, ends, rejected) in cases {
        let rows = ends.iter().enumerate().map(|(n, end)| format!("1380010000{n},hello,{end}\n"));
        let text = format!("to,greeting,金额{next}\n{}", rows.collect::<String>());
        let list = read_list(&text).unwrap();
        assert_eq!(list.rejected.len(), rejected, "{text}");
        assert!(list.rejected.iter().all(|row| row.reason.contains("comma")), "{text}");
    }
}

#[test]
fn rejected_rows_can_be_uploaded_again() {
    let text = "号码,greeting,金额,userdata\n\
        +86 138 0010 0001,hello,much,@a\n\
        138,hello,1,\"b,c\"\n";
    let first = read_list(text).unwrap();
    let rows = first.rejected.iter().map(|row| format!("{},why,{}\r\n", row.row, row.line));
    let headers = REJECTED_HEADERS.join(",");
    let file = format!("{},{headers}\r\n{}", first.header, rows.collect::<String>());
    assert!(file.starts_with("号码,greeting,金额,userdata,rejectedReason,rejectedLine\r\n"));
    assert_eq!(read_list(&file).unwrap(), first, "the rejection columns are ignored on re-import");

    let corrected = read_list(&file.replace("much", "2")).unwrap();
    assert_eq!(corrected.rejected.len(), 1);
    let entry = &corrected.entries[0];
    assert_eq!((entry.number.national(), entry.userdata.as_deref()), ("13800100001", Some("@a")));
}

#[test]
fn unusable_file_is_rejected_as_a_whole() {
    let long = format!("to,greeting,金额\n{}", "x\n".repeat(21));
    let cases = [
        ("", NumberListError::Empty),
        ("name,greeting,金额\n", NumberListError::NoNumbers),
        (
            "业务员电话,业主手机,greeting,金额\n",
            NumberListError::SeveralNumberColumns(r#""业务员电话", "业主手机""#.to_owned()),
        ),
        ("姓名 手机号\n甲 13800100001", NumberListError::UnknownDelimiter { line: 1 }),
        (&format!("{}to,金额", "说明\n".repeat(21)), NumberListError::LateHeader { line: 22 }),
        ("to,greeting,金额,金额\n", NumberListError::DuplicateColumn("金额".to_owned())),
        ("to,to,greeting,金额\n", NumberListError::DuplicateColumn("to".to_owned())),
        ("to,greeting，金额\n", NumberListError::JoinedColumns("greeting，金额".to_owned())),
        ("to,greeting\n", NumberListError::NoColumn("金额".to_owned())),
        ("to,greeting,金额(万元)", NumberListError::NoColumn("金额".to_owned())),
        (long.as_str(), NumberListError::TooLong { limit: 20 }),
    ];
    for (text, expected) in cases {
        assert_eq!(read_list(text), Err(expected), "{text:?}");
    }
    assert!(read_list("To,greeting,金额").unwrap().entries.is_empty());
}

#[test]
fn flow_gets_the_other_columns_as_variables() {
    let contents = CampaignContents { keeps_columns: true, contents: Vec::new(), ..contents() };
    let long = "长".repeat(86);
    let text =
        format!("姓名,手机号,备注,,userdata\n甲,13800100001,,x,u\n乙,13800100002,{long},,\n");
    let list = read(&text, &contents, |_| false, 20).unwrap();
    let variables = [("姓名", "甲"), ("备注", "")].map(|(name, text)| (name.into(), text.into()));
    assert_eq!(list.entries[0].variables, variables.into());
    assert_eq!(list.rejected[0].reason, "备注: expected at most 256 bytes");
}

#[test]
fn a_flow_gets_no_split_amount() {
    let contents = CampaignContents { keeps_columns: true, contents: Vec::new(), ..contents() };
    let text =
        "号码,金额,备注\n13801004121,1,234.50\n13801004122,\"1,234.50\",\n13801004123,8,急\n";
    let list = read(text, &contents, |_| false, 20).unwrap();
    let amounts: Vec<_> = list.entries.iter().map(|entry| &entry.variables["金额"]).collect();
    assert_eq!(amounts, ["1,234.50", "8"]);
    assert!(list.rejected[0].reason.starts_with("金额: the comma in 1,234.50 is ambiguous"));
}

fn read_plain(text: &str) -> NumberList {
    read(text, &CampaignContents { contents: Vec::new(), ..contents() }, |_| false, 20).unwrap()
}

#[test]
fn stored_columns_are_limited_without_rejecting_a_row() {
    let more = (0..30).map(|n| format!("c{n}")).collect::<Vec<_>>().join(",");
    let (fits, long) = ("长".repeat(200), "长".repeat(201));
    let list = read_plain(&format!(
        "姓名,号码,,userdata,地址,备注,{more}\n\"甲\t乙\",13800100001,x,u,{fits},{long},{more}\n"
    ));
    let (names, cells) = (Vec::from_iter(list.stored.iter()), &list.entries[0].cells);
    assert_eq!((&names[..3], names.len()), (&["姓名", "地址", "备注"][..], 20));
    assert_eq!(Vec::from_iter(cells.iter().take(3)), ["甲 乙", &fits, &format!("{fits}…")]);
    assert_eq!((cells.complete_value(1), cells.complete_value(2)), (Some(&*fits), None));
}

#[test]
fn an_unspoken_split_amount_is_stored_as_incomplete() {
    let list = read_plain("号码,金额,备注\n13801004121,1,234.50\n13801004122,8,急\n");
    let amounts: Vec<_> = list.entries.iter().map(|entry| entry.cells.complete_value(0)).collect();
    assert_eq!(amounts, [None, Some("8")]);
}

/// Reads a list for a campaign with this text, or with a flow if it is empty.
fn read_spoken(message: &str, text: &str) -> NumberList {
    let mut contents = CampaignContents { keeps_columns: message.is_empty(), ..contents() };
    contents.contents[0].kind = "text".to_owned();
    contents.contents[0].content = message.to_owned();
    contents.contents.truncate(usize::from(!message.is_empty()));
    read(text, &contents, |_| false, 20).unwrap()
}

#[test]
fn a_split_value_is_rejected_in_texts_and_flows() {
    // The message, the columns after the number, the rows, and whether the first is split.
    let cases: &[(&str, &str, &[&str], bool)] = &[
        ("{金额}", "金额,备注", &["1,234.50", "8,"], true),
        ("{应缴}元", "应缴,备注", &["-1,200元"], true),
        ("{积分}", "积分,备注", &["12,000分"], true),
        ("{里程}", "里程,车型", &["12,500km", "80,轿车"], true),
        ("{里程}", "里程,备注,其他", &["1,234,567"], true),
        ("{内容}", "内容,备注", &["您欠费1,234.50元请缴纳"], true),
        ("{金额}{姓名}", "金额,姓名,备注", &["1,234,甲"], true),
        ("{姓名}", "金额,姓名,备注", &["1,234.50,甲"], true),
        ("{金额}", "金额,缴费日期", &["１,２３４"], true),
        ("{金额}{房号}", "金额,房号,备注", &["1,234.50,301", "8,302,"], true),
        ("{金额}{余额}", "金额,余额,备注", &["1,234,20", "8,20"], true),
        ("{金额}{余额}", "金额,余额", &["1,000"], true),
        ("{金额}", "金额,订单号", &["1,234", "8,20260105001"], true),
        ("{金额}", "金额,滞纳金", &["1,234.50", "8,"], true),
        ("{amount}", "amount,comment", &["2,500"], true),
        ("{金额}", "金额,滞纳金", &["1,234.50", "8,0"], false),
        ("{楼栋}{房号}", "楼栋,房号", &["1,502", "2,A01"], false),
        ("{天数}{应缴}", "天数,应缴", &["3,234.50"], false),
        ("{金额}", "金额,宿舍", &["50,302", "80,415"], false),
        ("{逾期天数}", "逾期天数,月供", &["15,680", "3,920"], false),
        ("{楼栋}", "楼栋,备注", &["1,502"], false),
        ("{a}{b}", "a,b", &["1,502"], false),
        ("{a}{b}", "a,b", &["1,502,", "1,1502,"], false),
        ("{金额}", "序号,金额", &["1,234.50"], false),
        ("{月份}{金额}", "月份,金额", &["1,234.50"], false),
        ("{月份}{应缴}", "月份,应缴", &["1,234.50", "1,80"], false),
        ("{金额}{房号}", "金额,房号", &["85,502", "8,商铺"], false),
    ];
    for (message, header, rows, is_split) in cases {
        let rows = rows.iter().enumerate().map(|(n, row)| format!("1380010000{n},{row}\n"));
        let text = format!("号码,{header}\n{}", rows.collect::<String>());
        for message in [message, ""] {
            let rejected = read_spoken(message, &text).rejected;
            assert_eq!(rejected.len(), usize::from(*is_split), "{message}: {text}");
            assert!(rejected.iter().all(|row| row.reason.contains("comma")), "{rejected:?}");
        }
    }
    let text = "号码,金额,地址\n13800100001,85,301\n13800100002,8,1-1201";
    assert_eq!(read_spoken("{金额}{地址}", text).entries.len(), 2);
    let list = read_spoken("{金额}", "号码，金额，备注\n13800100001，1,234.50");
    assert_eq!(list.entries[0].variables["金额"], "1,234.50");
}

#[test]
fn a_damaged_value_is_never_spoken() {
    for value in ["#N/A", "####", "1.39E+10", "张\u{fffd}"] {
        let text = format!("号码,姓名\n13800100001,{value}");
        for message in ["{姓名}您好", ""] {
            assert!(
                read_spoken(message, &text).rejected[0].reason.starts_with("姓名: "),
                "{value}"
            );
        }
        assert_eq!(read_plain(&text).entries[0].cells.complete_value(0), None, "{value}");
    }
    let text = "号码,姓名\n13800100001,null";
    assert_eq!(read_spoken("{姓名}您好", text).rejected.len(), 1);
    assert!(read_spoken("", text).notes.warnings()[0].contains("line 2: 姓名"));
}

#[test]
fn an_unusable_number_cell_is_explained() {
    for (row, cause) in [
        ("甲,#REF!", "spreadsheet error"),
        ("甲,01080001021/22", "several numbers"),
        ("甲,13800100001、13800100002", "several numbers"),
        ("甲，13800100001", "Chinese punctuation"),
        ("制表人电话,01080001099", "author"),
        ("联系电话：,01080001099", "author"),
    ] {
        let list = read_plain(&format!("联系电话,01080001099\n姓名,号码\n{row}"));
        assert!(list.rejected[0].reason.contains(cause), "{list:?}");
    }
}

#[test]
fn the_number_in_a_title_is_not_called() {
    for title in ["联系电话,01080001099", "01080001099", "制表人,电话\n乙,01080001099"] {
        let list = read_plain(&format!("咨询电话,95588\n{title}\n姓名,手机号\n甲,13800100001"));
        assert_eq!(
            (list.entries.len(), list.rejected.len(), list.notes.skipped.len()),
            (1, 0, 1),
            "{title}"
        );
    }
}

#[test]
fn other_phone_columns_are_named() {
    let list = read_plain("电话,手机2,家属,电话次数\n13800100001,,13800100002,3");
    assert!(
        list.notes.warnings()[0].contains(r#""电话" are called, not those in "手机2", "家属":"#)
    );
}

#[test]
fn hidden_and_conflicting_rows_are_skipped_with_their_lines() {
    let text = "号码,金额\n13800100001,1\n13800100001,2\n+86 138 0010 0001,2\n13800100001,3\nx";
    let sheet = Sheet { hidden_lines: vec![2, 6], ..text.into() };
    let contents = CampaignContents { contents: Vec::new(), ..contents() };
    let list = super::read(&sheet, ImportNotes::default(), &contents, |_: &str| false, 3).unwrap();
    assert_eq!((list.entries[0].cells.complete_value(0), list.duplicates), (Some("2"), 2));
    assert_eq!(Vec::from_iter(list.notes.skipped.iter().map(|(line, _)| *line)), [2, 5, 6]);
    assert!(list.notes.skipped[1].1.contains("line 3") && list.rejected.is_empty());
}

#[test]
fn unused_columns_may_share_a_name() {
    let list = read_plain("号码,备注,备注,备注_2\n13800100001,a,b,c");
    assert_eq!(Vec::from_iter(list.stored.iter()), ["备注", "备注_3", "备注_2"]);
}

#[test]
fn an_amount_with_two_plausible_readings_gets_a_warning() {
    for (next, first, second, warnings) in [
        ("余额", "1,234.50", "8,20", 1),
        ("天数", "1,234", "8.00,20", 1),
        ("余额", "1,234.50", "1800,20", 0),
        ("余额", "1.0000,234.50", "8,20", 0),
        ("房号", "85,502", "8,301", 0),
    ] {
        let text = format!("号码,金额,{next}\n13800100001,{first}\n13800100002,{second}");
        for message in ["{金额}元", ""] {
            let list = read_spoken(message, &text);
            assert_eq!((list.entries.len(), list.notes.warnings().len()), (2, warnings), "{text}");
        }
    }
}

#[test]
fn footers_and_examples_are_not_called() {
    for (header, label, entries) in [
        ("姓名", "联系电话", 0),
        ("姓名", "物业服务热线：", 0),
        ("序号,姓名", "如有疑问请致电,", 0),
        ("姓名", "例：张三", 0),
        ("序号,姓名", "示例,张三", 0),
        ("姓名", "小王手机", 1),
        ("来源", "客服热线", 1),
        ("姓名,标签", "张三,联系电话", 1),
    ] {
        let list = read_plain(&format!("{header},号码\n{label},01080001099"));
        assert_eq!((list.entries.len(), list.rejected.len()), (entries, 1 - entries), "{label}");
    }
}

#[test]
fn joined_files_must_have_their_columns_in_one_order() {
    let joined = |second| {
        format!("to,greeting,金额,余额\n13800100001,hello,1,2\n{second}\n13800100002,hello,3,4")
    };
    assert_eq!(read_list(&joined("to,greeting,金额,余额")).unwrap().entries.len(), 2);
    assert_eq!(
        read_list(&joined("to,greeting,余额,金额")),
        Err(NumberListError::ReorderedHeader { line: 3 })
    );
}

#[test]
fn a_placeholder_finds_its_decorated_column() {
    for header in ["*金额", "金\u{3000}额", "金额（元）", "金额 (必填)", "金额,金额(元)"]
    {
        let list = read_spoken("{金额}", &format!("手機號碼,{header}\n13800100001,8"));
        assert_eq!(list.entries[0].variables["金额"], "8", "{header}");
    }
}

#[test]
fn an_exported_amount_loses_only_its_surplus_decimals() {
    for (written, expected) in [
        ("91.57999999999998", "91.58"),
        ("-12.5000", "-12.50"),
        ("0E-8", "0.00"),
        ("0.5283", "0.5283"),
        ("1.000", "1.000"),
    ] {
        let list = read_spoken("{a}元{b}", &format!("号码,a,b\n13800100001,{written},{written}"));
        assert_eq!(Vec::from_iter(list.entries[0].variables.values()), [expected, written]);
    }
}
