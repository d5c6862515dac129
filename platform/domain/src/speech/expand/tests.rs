//! Properties of all classes together. Each class has its own table of cases.

use proptest::prelude::*;
use proptest::sample::select;

use super::{Lang, Settings, expand};

const MINUS_SIGNS: [&str; 8] = ["-", "－", "−", "–", "‐", "‑", "﹣", "➖"];
/// Signs that engines skip.
const SIGNS: &str =
    "-－−–—‐‑﹣/／⁄~～〜*＊#＃%％‰‱+＋±×÷=＝<＜>＞≤≥≈≠°℃℉¥￥$＄€£&＆@＠_\\|^²³㎡½→↑↓";
const PIECES: &str = "0 1 2 05 15 101 2027 ３ 13902003000 99999999999999999999 . , : ： ( ) ， 元 万 年 月 点 号 室 键 \
    余额 验证码 电话 到账 于 周一 A x kg pm Jan code .com";

fn read(text: &str, lang: Lang) -> String {
    expand(text, lang, &Settings::default())
}

/// Checks a table with a line `written => spoken` for each case.
pub(super) fn check(lang: Lang, table: &str) {
    let lines =
        table.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("//"));
    let mismatches = lines.filter_map(|line| {
        let (text, expected) = line.split_once(" => ").expect(line);
        let actual = read(text, lang);
        (actual != expected).then(|| format!("{text} => {actual}"))
    });
    assert_eq!(mismatches.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn notification_sentences_keep_their_readings() {
    check(Lang::Zh, include_str!("sentences-zh.txt"));
    check(Lang::En, include_str!("sentences-en.txt"));
}

#[test]
fn yao_is_for_codes_and_not_for_years() {
    let yao = Settings { yao_for_one: true };
    assert_eq!(expand("2021年尾号101", Lang::Zh, &yao), "二零二一年尾号幺零幺");
}

#[test]
fn no_digit_of_a_long_run_is_lost() {
    assert_eq!(read(&"7".repeat(363), Lang::Zh), "七".repeat(363));
}

#[test]
fn no_sign_between_two_numbers_becomes_a_mere_pause() {
    for sign in SIGNS.chars().filter(|sign| *sign != '|') {
        for (lang, bare) in [(Lang::Zh, "四十七三十五"), (Lang::En, "fortyseventhirtyfive")] {
            let words = read(&format!("47{sign}35"), lang);
            assert_ne!(words.replace(|c: char| !c.is_alphabetic(), ""), bare, "{sign}");
        }
    }
}

fn any_text() -> impl Strategy<Value = String> {
    let pieces = select(PIECES.split(' ').chain([" "; 3]).collect::<Vec<_>>());
    let signs = select(SIGNS.matches(|_| true).collect::<Vec<_>>());
    prop::collection::vec(prop_oneof![3 => pieces, 1 => signs], 0..12)
        .prop_map(|pieces| pieces.concat())
}

proptest! {
    #[test]
    fn chinese_output_has_no_digits(text in "[0-9０-９.,:：/~¥%元万年号室Aa -]{0,16}") {
        let output = read(&text, Lang::Zh);
        prop_assert!(!output.contains(|c: char| c.is_ascii_digit()), "{output}");
    }

    #[test]
    fn no_digit_or_sign_reaches_the_provider(text in any_text(), lang in select(&Lang::ALL)) {
        let output = read(&text, lang);
        let is_letter = |c: char| c.is_ascii_alphabetic();
        for (at, found) in output.match_indices(|c: char| c.is_numeric() || SIGNS.contains(c)) {
            let is_in_word = found == "-"
                && output[..at].ends_with(is_letter)
                && output[at + 1..].starts_with(is_letter);
            let starts_name = found == "$" && output[at + 1..].starts_with("AAA");
            prop_assert!(is_in_word || starts_name, "{output}");
        }
    }

    #[test]
    fn a_minus_sign_is_always_spoken(
        label in select(&["", "余额", "变动：", "3月结余", "尾号8001账户", "It is "]),
        minus in select(&MINUS_SIGNS),
        value in "[1-9][0-9]{0,5}(\\.[0-9]{1,2})?",
        form in select(&["-N", "-N元", "¥-N", "-¥N", "-$N", "-N%", "-N℃", "-Nkg", "-N~5℃"]),
        lang in select(&Lang::ALL),
    ) {
        let words = read(&(label.to_owned() + &form.replace('-', minus).replace('N', &value)), lang);
        prop_assert!(["负", "零下", "minus"].iter().any(|word| words.contains(word)), "{words}");
    }
}
