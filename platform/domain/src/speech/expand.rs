//! Spells out the numbers in free text, so that every TTS engine reads them as this grammar does.
//! Anything the grammar cannot read is left to the engine.

use super::value::{Time, TimeOfDay};
use super::{Kind, Lang, Settings, en, say, tokens_to_text, zh};
use crate::numbers::fold_to_ascii;

/// A number before one of these is a quantity.
const UNITS: &str = "元块角分万亿个件次位名人张笔台份条只天周月年岁秒点米克斤吨度折倍期层楼%";
/// 2 is read as 两 before these.
const LIANG_UNITS: &str = "块万亿千百个件次位名人张笔台份条只天周年岁秒点米克斤吨倍小公";
/// A number after one of these words is a code.
const CODE_WORDS: [&str; 24] = [
    "号",
    "码",
    "电话",
    "手机",
    "热线",
    "分机",
    "致电",
    "拨打",
    "订单",
    "房间",
    "四位",
    "code",
    "number",
    "ending",
    "ending in",
    "extension",
    "pin",
    "call",
    "dial",
    "order",
    "room",
    "flight",
    "id",
    "#",
];
/// After one of these words, the text that follows a number is not its unit: 验证码1234只在…,
/// 致电95588人工服务.
const STRONG_CODE_WORDS: [&str; 9] =
    ["验证码", "密码", "号码", "取件码", "尾号", "手机号", "热线", "分机", "致电"];
/// A whole number with at least this many digits and no unit is a code or a phone number.
const MIN_CODE_DIGITS: usize = 7;

/// Spells out the amounts, dates, times, codes and other numbers in a text.
pub fn expand(text: &str, lang: Lang, settings: &Settings) -> String {
    let text = fold_full_width(text);
    let mut reader = Reader { output: String::new(), lang, settings };
    let mut rest = text.as_str();
    while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
        reader.output.push_str(&rest[..start]);
        rest = &rest[start..];
        let (words, length) = reader.read(rest).unwrap_or_else(|| {
            let length = prefix_len(rest, |c| c.is_ascii_alphanumeric() || ".,:".contains(c));
            (rest[..length].to_owned(), length)
        });
        rest = &rest[length..];
        reader.push(&words, rest);
        if let Some(next) = rest.strip_prefix(['-', '~']).filter(|next| digits_len(next) > 0) {
            reader.push(reader.localise("到", "to"), next);
            rest = next;
        }
    }
    reader.output + rest
}

/// Folds full-width digits and signs to ASCII. Other Chinese punctuation stays, because it sets the
/// pauses.
fn fold_full_width(text: &str) -> String {
    let chars: Vec<char> = text.chars().collect();
    let is_digit = |at: usize| chars.get(at).is_some_and(|c| fold_to_ascii(*c).is_ascii_digit());
    let narrowed = chars.iter().enumerate().map(|(at, &c)| match fold_to_ascii(c) {
        '￥' => '¥',
        narrow if narrow.is_ascii_alphanumeric() || narrow == '%' => narrow,
        narrow @ (':' | '.' | '-' | '~') if at > 0 && is_digit(at - 1) && is_digit(at + 1) => {
            narrow
        }
        _ => c,
    });
    narrowed.collect()
}

/// The length in bytes of the longest prefix whose characters all satisfy `fits`.
fn prefix_len(text: &str, fits: impl Fn(char) -> bool) -> usize {
    text.find(|c| !fits(c)).unwrap_or(text.len())
}

fn digits_len(text: &str) -> usize {
    prefix_len(text, |c| c.is_ascii_digit())
}

/// Returns the leading digit groups joined by single separators, and their total length.
fn digit_groups(text: &str, separator: char) -> (Vec<&str>, usize) {
    let mut end = digits_len(text);
    while let Some(length @ 1..) = text[end..].strip_prefix(separator).map(digits_len) {
        end += 1 + length;
    }
    (text[..end].split(separator).collect(), end)
}

fn has_unit(after: &str) -> bool {
    let after = after.trim_start();
    after.starts_with(|c| UNITS.contains(c)) || after.starts_with("yuan")
}

/// The spelled-out start of a text, and the number of bytes that it replaces.
type Reading = Option<(String, usize)>;

struct Reader<'a> {
    output: String,
    lang: Lang,
    settings: &'a Settings,
}

impl Reader<'_> {
    fn localise(&self, zh: &'static str, en: &'static str) -> &'static str {
        if self.lang == Lang::Zh { zh } else { en }
    }

    fn push(&mut self, words: &str, after: &str) {
        let is_word = |c: char| c.is_ascii_alphanumeric();
        if self.output.ends_with(is_word) && words.starts_with(is_word) {
            self.output.push(' ');
        }
        self.output.push_str(words);
        if words.ends_with(is_word) && after.starts_with(is_word) {
            self.output.push(' ');
        }
    }

    /// Removes one of `signs` from the end of the output. Returns whether one was found.
    fn strip_suffix(&mut self, signs: &[&str]) -> bool {
        let stripped = signs.iter().find_map(|sign| self.output.trim_end().strip_suffix(sign));
        stripped.map(str::len).map(|length| self.output.truncate(length)).is_some()
    }

    fn say(&self, kind: Kind, value: &str) -> Option<String> {
        say(kind, value, self.lang, self.settings)
            .ok()
            .map(|tokens| tokens_to_text(&tokens, self.lang))
    }

    /// Reads the number at the start of `text`, which must start with a digit.
    fn read(&mut self, text: &str) -> Reading {
        let after = &text[digits_len(text)..];
        let is_ordinal = ["st", "nd", "rd", "th"].iter().any(|suffix| after.starts_with(suffix));
        if is_ordinal || self.output.ends_with(['$', '€', '£']) {
            return None;
        }
        let reading = self
            .read_date(text)
            .or_else(|| self.read_time_of_day(text))
            .or_else(|| self.read_code(text));
        reading.or_else(|| self.read_quantity(text))
    }

    fn read_date(&self, text: &str) -> Reading {
        ['-', '/', '.'].into_iter().find_map(|separator| {
            let (parts, length) = digit_groups(text, separator);
            let [year, month, day, ..] = parts[..] else { return None };
            let length = length.min(year.len() + month.len() + day.len() + 2);
            Some((self.say(Kind::Time, &format!("{year}-{month:0>2}-{day:0>2}"))?, length))
        })
    }

    fn read_time_of_day(&self, text: &str) -> Reading {
        let (parts, mut length) = digit_groups(text, ':');
        let (hour, minute, second) = match parts[..] {
            [hour, minute] => (hour, minute, "00"),
            [hour, minute, second] => (hour, minute, second),
            _ => return None,
        };
        let parse_under_60 =
            |part: &str| part.parse().ok().filter(|value| part.len() == 2 && *value < 60);
        let mut hour = hour.parse::<u32>().ok().filter(|hour| *hour < 24)?;
        let after = text[length..].trim_start();
        for (meridiem, hour_offset) in [("a.m.", 0), ("p.m.", 12), ("am", 0), ("pm", 12)] {
            let is_meridiem = after
                .get(..meridiem.len())
                .is_some_and(|suffix| suffix.eq_ignore_ascii_case(meridiem));
            if is_meridiem
                && !after[meridiem.len()..].starts_with(|c: char| c.is_ascii_alphabetic())
            {
                (hour, length) =
                    (hour % 12 + hour_offset, text.len() - after.len() + meridiem.len());
            }
        }
        let time_of_day =
            TimeOfDay { hour, minute: parse_under_60(minute)?, second: parse_under_60(second)? };
        let time = Time { date: None, time_of_day: Some(time_of_day) };
        let tokens = if self.lang == Lang::Zh { zh::time(&time) } else { en::time(&time) };
        Some((tokens_to_text(&tokens, self.lang), length))
    }

    /// Reads digits one by one: codes, phone numbers, room numbers and years.
    fn read_code(&self, text: &str) -> Reading {
        let (parts, length) = digit_groups(text, '-');
        let (first, after) = (parts[0], &text[length..]);
        if after.starts_with('年') && parts.iter().all(|part| part.len() == 4) {
            let year = say(Kind::Digits, first, self.lang, &Settings::default()).ok()?;
            return Some((tokens_to_text(&year, self.lang), first.len()));
        }
        let number_continues =
            digit_groups(&text[length - 1..], '.').0.len() > 1 || integer_len(text) > length;
        let before = self.output.trim_end_matches([' ', ':', '：', '是', '为']).to_lowercase();
        let before = before.strip_suffix(" is").unwrap_or(&before);
        let is_money = ["¥", "rmb", "cny"].iter().any(|sign| before.ends_with(sign));
        let is_latin = |c: char| c.is_ascii_alphabetic();
        let follows_code_word = CODE_WORDS.iter().any(|word| {
            let rest = before.strip_suffix(word);
            rest.is_some_and(|rest| !(word.is_ascii() && rest.ends_with(is_latin)))
        });
        let word = &after[..prefix_len(after, |c| c.is_ascii_alphanumeric())];
        let is_day = first.len() == 2 && after.starts_with(['日', '号', '时']);
        let is_code = self.output.ends_with(is_latin)
            || word.contains(|c: char| c.is_ascii_digit())
            || (first.len() > 1 && first.starts_with('0') && !is_day)
            || (length >= 3 && (follows_code_word || after.starts_with(['室', '房'])))
            || parts.len() > 2
            || parts.iter().any(|part| part.len() >= MIN_CODE_DIGITS);
        // 电话 and 拨打 also come before counts of calls, which are shorter than phone numbers.
        let is_phone = (first.len() == 11 && first.starts_with('1'))
            || (length >= 7 && first.starts_with('0'))
            || (length >= 5 && ["电话", "拨打"].iter().any(|word| before.ends_with(word)));
        let is_certain_code =
            is_phone || STRONG_CODE_WORDS.iter().any(|word| before.ends_with(word));
        let is_counted =
            has_unit(after) && (!is_certain_code || after.starts_with(['元', '个', '次', '条']));
        if !is_code || number_continues || is_money || is_counted {
            return None;
        }
        let parts = parts.iter().map(|part| self.say(Kind::Digits, part));
        Some((parts.collect::<Option<Vec<_>>>()?.join(self.localise("，", ", ")), length))
    }

    /// Reads an amount, a percentage or a cardinal number.
    fn read_quantity(&mut self, text: &str) -> Reading {
        let whole = integer_len(text);
        let decimals = text[whole..].strip_prefix('.').map_or(0, digits_len);
        let mut length = whole + decimals + usize::from(decimals > 0);
        let (mut value, after) = (text[..length].replace(',', ""), &text[length..]);
        self.say(Kind::Number, &value)?;
        let has_currency = self.strip_suffix(&["¥", "RMB", "CNY"]);
        let after_unit = ["元", "yuan"]
            .iter()
            .find_map(|after_unit| after.trim_start().strip_prefix(after_unit));
        // In A-101 the dash is not a minus sign.
        let before_dash = self.output.strip_suffix('-');
        let is_dash_detached =
            before_dash.is_some_and(|rest| !rest.ends_with(|c: char| c.is_ascii_alphanumeric()));
        let may_be_negative =
            has_currency || after_unit.is_some() || after.starts_with(['%', '度', '℃']);
        if is_dash_detached && may_be_negative && self.strip_suffix(&["-"]) {
            value.insert(0, '-');
        }
        let number = self.say(Kind::Number, &value)?;
        let is_two = value == "2" && self.lang == Lang::Zh && !self.output.ends_with('第');
        let is_count = after.starts_with(|c| LIANG_UNITS.contains(c)) || after.starts_with("分钟");
        let number = if is_two && is_count { "两".to_owned() } else { number };
        if let Some(scale) = after.chars().next().filter(|c| has_currency && "万亿".contains(*c))
        {
            let yuan = if after[scale.len_utf8()..].starts_with('元') { "" } else { "元" };
            return Some((format!("{number}{scale}{yuan}"), length + scale.len_utf8()));
        }
        if has_currency || after_unit.is_some() {
            length = after_unit.map_or(length, |rest| text.len() - rest.len());
            let plain = || format!("{number}{}", self.localise("元", " yuan"));
            return Some((self.say(Kind::Money, &value).unwrap_or_else(plain), length));
        }
        Some(match (after.starts_with('%'), self.lang) {
            (true, Lang::Zh) => (format!("百分之{number}"), length + 1),
            (true, Lang::En) => (format!("{number} percent"), length + 1),
            (false, _) => (number, length),
        })
    }
}

/// The length of the leading whole number, with its thousands separators.
fn integer_len(text: &str) -> usize {
    let (parts, length) = digit_groups(text, ',');
    let is_grouped = parts[0].len() <= 3 && parts[1..].iter().all(|part| part.len() == 3);
    if is_grouped { length } else { parts[0].len() }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn check(lang: Lang, cases: &[(&str, &str)]) {
        let mismatches = cases.iter().filter_map(|(text, expected)| {
            let actual = expand(text, lang, &Settings::default());
            (actual != *expected).then(|| format!("{text}: {actual}"))
        });
        assert_eq!(mismatches.collect::<Vec<_>>(), [""; 0]);
    }

    #[test]
    fn chinese_numbers_are_read_by_their_context() {
        let cases = [
            ("尾号8001的账单为128.50元。", "尾号八零零一的账单为一百二十八元五角。"),
            ("￥1,234.05，余额-2元", "一千二百三十四元零五分，余额负两元"),
            ("¥3.5万，0.125元，12000000元", "三点五万元，零点一二五元，一千二百万元"),
            ("2026-01-05 9：30前", "二零二六年一月五日 九点三十分前"),
            ("2026年02月05日2点", "二零二六年二月五日两点"),
            ("9:00-18:00", "九点整到十八点整"),
            (
                "致电010-80001001或13800138000",
                "致电零一零，八零零零一零零一或一三八零零一三八零零零",
            ),
            ("验证码是：１２３４", "验证码是：一二三四"),
            ("13800138000张经理", "一三八零零一三八零零零张经理"),
            ("请拨打95588人工服务", "请拨打九五五八八人工服务"),
            ("验证码1234只在5分钟内有效", "验证码一二三四只在五分钟内有效"),
            ("已拨打120人，号码300个", "已拨打一百二十人，号码三百个"),
            ("订单120件，第2件，共2件", "订单一百二十件，第二件，共两件"),
            ("人民路88号3-502室", "人民路八十八号三，五零二室"),
            ("航班CA1234，3-5天，涨3.5%", "航班CA一二三四，三到五天，涨百分之三点五"),
        ];
        check(Lang::Zh, &cases);
        let yao = Settings { yao_for_one: true };
        assert_eq!(expand("2021年尾号101", Lang::Zh, &yao), "二零二一年尾号幺零幺");
    }

    #[test]
    fn english_numbers_are_read_by_their_context() {
        let cases = [
            ("Your code is 8001.", "Your code is eight zero zero one."),
            ("You paid 120 for 2.", "You paid one hundred and twenty for two."),
            ("Pay ¥2.14 by 2:30 PM", "Pay two yuan and fourteen fen by two thirty p.m."),
            ("On 2013/7/30, 5%", "On July thirtieth twenty thirteen, five percent"),
            ("Flight CA12", "Flight CA one two"),
            ("$12.50 on the 3rd", "$12.50 on the 3rd"),
        ];
        check(Lang::En, &cases);
    }

    proptest! {
        #[test]
        fn chinese_output_has_no_digits(text in "[0-9０-９.,:：/~¥%元万年号室Aa -]{0,16}") {
            let output = expand(&text, Lang::Zh, &Settings::default());
            prop_assert!(!output.contains(|c: char| c.is_ascii_digit()), "{output}");
        }
    }
}
