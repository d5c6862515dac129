use std::collections::HashSet;

use proptest::prelude::*;

use super::*;

fn zh(message: &str) -> String {
    translate(message, Lang::Zh)
}

#[test]
fn messages_are_translated_with_their_values() {
    for (english, chinese) in [
        ("incorrect password", "密码错误"),
        ("expected at most 5", "不能超过 5"),
        ("expected at most 5 bytes", "不能超过 5 字节"),
        ("expected a whole number from 1 to 10", "应为 1 到 10 的整数"),
        ("queue \"sales\" not found in this account", "本账号中不存在队列 \"sales\""),
        ("line 3: a quote is not closed", "第 3 行：引号未闭合"),
        ("a.yaml:2:3 queues[0]: missing field `name`", "a.yaml:2:3 queues[0]：缺少字段 `name`"),
        ("is required\nunknown operation", "此项必填\n未知操作"),
        (error_code::NOT_FOUND.en, error_code::NOT_FOUND.zh),
        (policy::Rule::CallerIdOwned.en(), policy::Rule::CallerIdOwned.zh()),
    ] {
        assert_eq!(zh(english), chinese);
        assert_eq!(translate(english, Lang::En), english);
    }
}

#[test]
fn unknown_and_overlong_text_is_unchanged() {
    let long = format!("step {:?} not found", "x".repeat(MAX_LINE_BYTES));
    for text in ["", "Busy Here", "zzz: yyy xxx", long.as_str()] {
        assert_eq!(zh(text), text);
    }
}

#[test]
fn a_value_that_looks_like_a_message_is_unchanged() {
    for value in ["is required", "x: is required", "a\" not found", "queue", "$1 @1 {}"] {
        assert_eq!(zh(&format!("step {value:?} not found")), format!("步骤 {value:?} 不存在"));
        assert_eq!(
            zh(&format!("expected an email address, found {value:?}")),
            format!("应为邮箱地址，实际为 {value:?}")
        );
    }
}

#[test]
fn every_entry_is_well_formed_unique_and_reachable() {
    let lines = FILES.into_iter().flat_map(str::lines);
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        assert!(line.contains(" => "), "{line}");
    }
    let mut shapes = HashSet::new();
    for (english, chinese) in entries() {
        let template = Template::parse(english, chinese);
        assert!(shapes.insert(template.literals.clone()), "duplicate: {english}");
        let mut expected = String::new();
        for piece in &template.chinese {
            expected.push_str(if let Piece::Text(text) = piece { text } else { "\"7\"" });
        }
        let mut pairs = expected.as_bytes().windows(2);
        assert!(!pairs.any(|pair| matches!(pair, [b'$' | b'@', b'0'..=b'9'])), "{chinese}");
        if template.letter_count > 0 {
            assert_eq!(zh(&template.literals.join("\"7\"")), expected, "{english}");
        }
    }
}

proptest! {
    #[test]
    fn any_quoted_value_survives(value in "(\\PC|[\"`\\\\]|: |, found | not found){0,40}") {
        let translated = zh(&format!("{value:?} is listed twice"));
        prop_assert_eq!(translated, format!("{value:?} 重复"));
        zh(&value);
    }
}
