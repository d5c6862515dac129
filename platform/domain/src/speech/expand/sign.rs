//! Signs that no other class has read. Engines skip them, so each becomes a word or a pause.

use super::cursor::Cursor;
use super::number::Number;
use super::vocabulary::{
    MONEY_UNITS, PLACES, QUANTITY_LABELS, Translations, WEEKDAYS, Words, inflect, is_chinese,
    mentions,
};
use super::{Class, abbreviation, amount, code, date, measure, range, time};

/// What a sign is called where nothing tells its meaning.
const NAMES: Translations = &[
    ("<= ≤ ≦ ⩽", "小于等于", "at most"),
    (">= ≥ ≧ ⩾", "大于等于", "at least"),
    ("!= ≠", "不等于", "is not"),
    ("+/- ±", "正负", "plus or minus"),
    ("-> => → ⇒ ➔ ➡", "到", "to"),
    ("<", "小于", "less than"),
    (">", "大于", "more than"),
    ("=", "等于", "equals"),
    ("≈", "约", "about"),
    ("+", "加", "plus"),
    ("-", "杠", "dash"),
    ("×", "乘", "times"),
    ("÷", "除以", "divided by"),
    ("/", "斜杠", "slash"),
    ("\\", "反斜杠", "backslash"),
    ("*", "星号", "star"),
    ("#", "井号", "pound"),
    ("~", "波浪号", "tilde"),
    ("_", "下划线", "underscore"),
    ("@", "艾特", "at"),
    ("&", "和", "and"),
    ("%", "百分号", "percent"),
    ("‰", "千分号", "per thousand"),
    ("‱", "万分号", "per ten thousand"),
    ("↑", "上升", "up"),
    ("↓", "下降", "down"),
    ("²", "平方", "squared"),
    ("³", "立方", "cubed"),
    ("^", "乘方", "to the power of"),
    ("Φ φ ⌀", "直径", "diameter"),
    ("″", "秒", "inches"),
    ("′", "分", "feet"),
    ("№", "编号", "number"),
    ("Ⅰ", "一", "one"),
    ("Ⅱ", "二", "two"),
    ("Ⅲ", "三", "three"),
    ("Ⅳ", "四", "four"),
    ("Ⅴ", "五", "five"),
];
/// Punctuation, which is named only inside an address or a code.
const PUNCTUATION: Translations =
    &[(".", "点", "dot"), (":", "冒号", "colon"), ("?", "问号", "question mark")];
/// A Roman numeral comes before these.
const GRADES: Words = "类 级 期 型";
const KEY_VERBS: Words = "按 拨 拨打 输入 回复 press dial enter";
const CURRENCY_NAMES: Words =
    "人民币 美元 欧元 日元 港元 港币 英镑 澳元 CNY RMB USD EUR JPY HKD GBP";
const PER_LETTERS: Translations =
    &[("H", "小时", "hour"), ("d D", "天", "day"), ("wk", "周", "week"), ("T", "吨", "tonne")];
const PER_UNITS: Words = "H d D wk T 季 学期 平 方 单 车 桶 支 股 罐 桌 根 卷 双 头 棵 趟 票 班 座 100km 100公里 100g 100ml night person item unit user mile gallon share visit";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let words =
        cursor.attempt(read_in_context).or_else(|| abbreviation::take(cursor)).or_else(|| {
            // Letters are a unit only in 元/kg or 亿m³.
            let expects_unit = cursor.follows("/ 万 亿") && follows_quantity(cursor);
            cursor.peek().filter(|c| !c.is_ascii_alphabetic() || expects_unit)?;
            let tables = [NAMES, PER_LETTERS, measure::DEGREES, measure::UNITS, amount::CURRENCIES];
            tables.into_iter().find_map(|table| cursor.take_translated(table))
        });
    words.map(|words| inflect(words, true).to_owned())
}

/// Reads digits one by one and signs by name. Letters stay.
pub(super) fn spell_with_names(outer: &Cursor, text: &str) -> String {
    let (mut cursor, mut words) = (Cursor::new(text, outer.lang, outer.settings), Vec::new());
    while cursor.peek().is_some() {
        let name = cursor.take_translated(NAMES).or_else(|| cursor.take_translated(PUNCTUATION));
        words.push(match name {
            Some(name) => name.to_owned(),
            None if cursor.is_at_digit() => outer.spell(cursor.take_word()),
            None => cursor.take_word().to_owned(),
        });
    }
    words.join(outer.localise("", " "))
}

/// Returns `None` where the sign's name is its best reading.
fn read_in_context(cursor: &mut Cursor) -> Option<&'static str> {
    let start = *cursor;
    let sign = cursor.take_word();
    let precedes_number = precedes_number(cursor);
    let is_between_digits = start.is_after_digit() && cursor.is_at_digit();
    let (zh, en) = match sign {
        "-" | "+" if is_test_result(&start, cursor) => {
            if sign == "+" {
                ("阳性", "positive")
            } else {
                ("阴性", "negative")
            }
        }
        "↑" if start.follows("L") => ("，偏高", ", high"),
        "↓" if start.follows("L") => ("，偏低", ", low"),
        "-" | "~" | "—" if !start.precedes("->") => read_dash(&start, cursor)?,
        "/" => read_slash(&start, cursor)?,
        "*" => read_star(&start, cursor)?,
        "#" => read_hash(&start, cursor)?,
        "x" | "X" if precedes_number && (follows_quantity(&start) || cursor.is_chinese()) => {
            ("乘", "times")
        }
        ":" if is_between_digits
            && (start.is_just_after(Class::Code)
                || mentions(start.clause(), time::DURATION_LABELS)) =>
        {
            ("冒号", "colon")
        }
        ":" if is_between_digits => ("比", "to"),
        "." if is_between_digits => ("点", "point"),
        "," if is_between_digits => ("，", ","),
        "No" | "NO" if cursor.take_one_of(".").is_some() && self::precedes_number(cursor) => {
            ("编号", "number")
        }
        // Brackets, and the steps of a menu: 设置>账户.
        "<" | ">" if !precedes_number && !cursor.precedes("=") => ("，", ","),
        "'" | "′" if is_between_digits => ("分", "feet"),
        "+" if follows_time(&start)
            && cursor.take_field(1..=1).is_some()
            && !cursor.precedes("小时 h hour") =>
        {
            cursor.take("天 日 day");
            (if start.is_after_digit() { "，次日" } else { "次日" }, "the next day")
        }
        "I" if cursor.precedes(GRADES) => ("一", "one"),
        "II" if cursor.precedes(GRADES) => ("二", "two"),
        "III" if cursor.precedes(GRADES) => ("三", "three"),
        "IV" if cursor.precedes(GRADES) => ("四", "four"),
        "+" if start.follows("A B O AB rh") && mentions(start.clause(), "血 blood") => {
            ("阳性", "positive")
        }
        "+" if start.follows("0") && cursor.precedes("天 单 人 家 个 件 款 种") => {
            ("多", "plus")
        }
        "+" if precedes_number && start.has_label("眼 屈光度 球镜 柱镜 远视") => {
            ("正", "plus")
        }
        "+" if is_lower_bound(&start, cursor) => ("以上", "plus"),
        "·" if start.previous().is_some_and(|price| price.gap.contains('/')) => ("每", "per"),
        "|" => ("，", ","),
        // Part of a name such as $HOME, not a currency.
        "$" if cursor.rest().bytes().take_while(u8::is_ascii_uppercase).count() > 3 => ("$", "$"),
        _ => return None,
    };
    Some(cursor.localise(zh, en))
}

/// A reading in Chinese and in English.
type Reading = Option<(&'static str, &'static str)>;

fn precedes_number(cursor: &Cursor) -> bool {
    cursor.sees(|next| {
        next.take_one_of("-");
        amount::take_currency(next);
        next.is_at_digit().then_some(())
    })
}

/// Whether a number and at most a short unit come before.
fn follows_quantity(cursor: &Cursor) -> bool {
    cursor.previous().is_some_and(|previous| {
        matches!(previous.class, Class::Amount | Class::Measure | Class::Number | Class::Fraction)
            && previous.gap.len() <= 12
    })
}

/// 40℃+ and 3年+经验, but not the 2+ of a test result.
fn is_lower_bound(start: &Cursor, end: &Cursor) -> bool {
    (start.is_just_after(Class::Measure) || start.follows("年 岁 万 00"))
        && (end.rest_of_clause().is_empty() || end.precedes("经验 的"))
}

/// Timetables write 06:20+1 or 06:20(+1).
fn follows_time(cursor: &Cursor) -> bool {
    cursor
        .previous()
        .is_some_and(|time| time.class == Class::Time && ["", "(", "（"].contains(&time.gap))
}

fn is_test_result(start: &Cursor, end: &Cursor) -> bool {
    start.follows("( （")
        && end.precedes(") ）")
        && mentions(start.before(), "抗原 抗体 检 尿 血 菌 结果 test")
}

fn read_dash(start: &Cursor, end: &mut Cursor) -> Reading {
    let is_tilde = start.peek() == Some('~');
    let is_sum = end.sees(|end| Number::take(end).and(end.take(code::COUPONS)))
        || mentions(start.clause(), "满 LPR")
        || end.rest_of_clause().contains('=');
    let is_after_value =
        start.follows("LPR") || start.is_after_digit() || start.is_just_after(Class::Amount);
    if !is_tilde && (is_sum || is_deduction(start, *end)) && is_after_value && precedes_number(end)
    {
        return Some(("减", "minus"));
    }
    // The second hyphen of -7℃--2℃ is a minus sign.
    let may_be_negative = is_tilde
        || start.previous().is_some_and(|previous| {
            previous.written.contains('-') && previous.class != Class::Date
        });
    end.take_while(|c| "~—".contains(c) || (c == '-' && !may_be_negative));
    let is_latin = |c: char| c.is_ascii_alphanumeric();
    let (follows_word, precedes_word) =
        (start.before().ends_with(is_latin), end.rest().starts_with(is_latin));
    if range::is_at_connector(start) {
        Some(("到", "to"))
    } else if is_tilde {
        let is_estimate = precedes_number(end) && !start.follows("好 亲 哦 啦 呀 哟 呢");
        Some(if is_estimate { ("约", "about") } else { ("，", ",") })
    } else if start.is_after_digit() && end.is_at_digit() {
        mentions(start.clause(), "比分 score won lost").then_some(("比", "to"))
    } else if may_be_minus(start, *end) {
        None
    } else if follows_word && precedes_word && start.peek() == Some('-') {
        // Only the hyphen of an English word such as check-in stays.
        let follows_value = start.previous().is_some_and(|value| value.gap.is_empty());
        Some((" ", if follows_value || end.is_at_digit() { " " } else { "-" }))
    } else if follows_word && !precedes_word && start.follows("A B C O AB rh") {
        Some(if mentions(start.before(), "血 blood rh") {
            ("阴性", "negative")
        } else {
            ("减", "minus")
        })
    } else if end.precedes("键 ) ） ”") || (start.is_after_digit() && end.precedes("元")) {
        Some(("减号", "minus"))
    } else {
        Some(("，", ","))
    }
}

/// The hyphen of "due - $35" may be a pause or a minus sign. Only its name suits both.
fn may_be_minus(start: &Cursor, mut end: Cursor) -> bool {
    if end.since(*start) != "-" || start.follows("-") {
        return false;
    }
    let has_currency = amount::take_currency(end.skip_spaces()).is_some();
    let is_date = end.sees(date::read);
    Number::take(&mut end).is_some_and(|number| {
        let is_value = has_currency
            || !number.is_digits()
            || end.precedes(MONEY_UNITS)
            || end.precedes("% ‰ ℃ ℉ ° 度");
        let is_labelled =
            start.follows(QUANTITY_LABELS) || (start.follows("码") && !start.follows(code::LABELS));
        !is_date && (is_value || (is_labelled && !measure::has_unit(&end)))
    })
}

/// 100元-20元 falls, so it is not a range.
fn is_deduction(start: &Cursor, mut end: Cursor) -> bool {
    let amount = |cursor: &mut Cursor| {
        amount::take_currency(cursor.skip_spaces());
        Number::take(cursor)
            .filter(|_| !cursor.precedes("千 万 亿 k K M million"))
            .map(|number| number.magnitude())
    };
    let first = start
        .previous()
        .filter(|previous| previous.class == Class::Amount)
        .and_then(|previous| amount(&mut Cursor::new(previous.written, end.lang, end.settings)));
    end.sees(amount::read)
        && first.zip(amount(&mut end)).is_some_and(|(first, second)| first > second)
}

fn read_slash(start: &Cursor, end: &Cursor) -> Reading {
    let has_unit = measure::has_unit(end) || end.precedes(PER_UNITS);
    let mut after_list = *end;
    let later = after_list.take_while(|c| c.is_ascii_alphanumeric() || c == '/');
    let has_three = later.contains('/')
        || start.before().trim_end_matches(|c: char| c.is_ascii_digit()).ends_with('/');
    let is_list = after_list.precedes(PLACES)
        || (has_three && measure::has_unit(&after_list))
        || (later.contains(char::is_uppercase)
            && after_list.precedes("层 区 口 出口 检票口 次 航站楼"))
        || mentions(start.clause(), "分别 可选 尺码")
        || start.follows("℃ °C");
    if start.follows(CURRENCY_NAMES)
        && end.precedes(CURRENCY_NAMES)
        && !start.is_just_after(Class::Amount)
    {
        Some(("兑", "to"))
    } else if end.is_at_digit()
        && follows_quantity(start)
        && mentions(start.clause(), "已用 usage used")
    {
        Some(("，共", "out of"))
    } else if start.is_after_digit() && mentions(start.clause(), "血压 pressure BP") {
        Some(("，", "over"))
    } else if has_unit
        && (!precedes_number(end) || (end.precedes(PER_UNITS) && !start.is_after_digit()))
        && !end.precedes(WEEKDAYS)
        && (follows_quantity(start) || start.follows("元"))
    {
        Some(("每", "per"))
    } else if start.is_just_after(Class::Phone) {
        Some(("，或", ", or"))
    } else if start.is_just_after(Class::Amount) && is_priced_unit(*end) {
        Some(("每", "per"))
    } else if is_list
        || start.before().trim_end().ends_with(is_chinese)
            && !end.is_at_digit()
            && !end.rest().starts_with(char::is_lowercase)
    {
        Some(("、", ","))
    } else {
        None
    }
}

/// The 桌 of 800元/桌 or the 12小时 of 1元/12小时, but not the next price of 成人80元/儿童40元.
fn is_priced_unit(mut cursor: Cursor) -> bool {
    if cursor.sees(amount::read) || cursor.precedes("每") {
        return false;
    }
    match Number::take(&mut cursor) {
        Some(_) => measure::has_unit(&cursor),
        None => !cursor.take_while(char::is_alphabetic).is_empty() && !precedes_number(&cursor),
    }
}

fn read_star(start: &Cursor, end: &mut Cursor) -> Reading {
    let is_key = mentions(start.clause(), KEY_VERBS)
        || mentions(start.clause(), "码 号 卡 code password card");
    if end.precedes("号") {
        return Some(("星", "star"));
    }
    // 138****8000
    if (start.is_after_digit() || start.follows("卡 卡号 账户 账号 card account"))
        && end.precedes("**")
        && !mentions(start.clause(), "按 密码 press password")
    {
        return end.attempt(|end| {
            end.take_while(|c| c == '*' || c == ' ');
            end.is_at_digit().then_some(("，尾号", ", ending in"))
        });
    }
    if is_key {
        return None;
    }
    let is_masked = !start.is_after_digit()
        && end.sees(|end| end.take_digits(4..=4).filter(|_| !measure::has_unit(end)));
    if start.before().trim_end().ends_with(char::is_alphanumeric)
        && precedes_number(end)
        && !is_masked
    {
        return Some(("乘", "times"));
    }
    // A masked name: 张*三先生.
    let after: String = end.rest().chars().take(4).collect();
    let is_name = start.before().trim_end_matches('*').ends_with(is_chinese)
        && mentions(&after, "先生 女士 您好 同学 师傅");
    is_name.then_some(("某", "star"))
}

fn read_hash(start: &Cursor, end: &mut Cursor) -> Reading {
    let is_key = end.precedes("键 号键 结束 key")
        || mentions(start.clause(), KEY_VERBS)
        || mentions(start.clause(), "* 密码");
    let has_word = end.take("号").is_some();
    if is_key && !(end.is_at_digit() && start.follows("order ticket")) {
        Some(("井号", "pound"))
    } else if start.before().ends_with(|c: char| c.is_ascii_alphanumeric()) {
        Some(("号", "number"))
    } else if !has_word
        && (end.peek().is_some_and(|c| c.is_ascii_alphanumeric()) || precedes_number(end))
    {
        Some(if start.has_label("号 number") { ("", "") } else { ("编号", "number") })
    } else {
        Some(("井号", "pound"))
    }
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        请按*键 => 请按星号键
        按＃号键结束 => 按井号键结束
        按*号键 => 按星号键
        拨*100# => 拨星号一零零井号
        3#楼 => 三号楼
        订单#1234 => 订单编号一二三四
        99元/月 => 九十九元每月
        2次/日 => 两次每日
        微信/支付宝 => 微信、支付宝
        7*24小时 => 七乘二十四小时
        7x24小时 => 七乘二十四小时
        30×40cm => 三十乘四十厘米
        138****8000 => 一三八，尾号八零零零
        张*三先生 => 张某三先生
        满300-50 => 满三百减五十
        满300元-50元 => 满三百元减五十元
        ≥38℃ => 大于等于三十八摄氏度
        <5元 => 小于五元
        ±0.5 => 正负零点五
        亲~到了~ => 亲，到了，
        ~30分钟 => 约三十分钟
        设置>账户 => 设置，账户
        100-20=80元 => 一百减二十等于八十元
        评级A- => 评级A减
        60+老人 => 六十加老人
        Wi-Fi => Wi Fi
        10元/3个 => 十元每三个
        尾号*8001 => 尾号星号八零零一
        比分3-1 => 比分三比一
        2.5元/㎡/月 => 两元五角每平方米每月
        结果(-) => 结果(阴性)
        A/B口 => A、B口
        A-C区 => A到C区
        成人80元/儿童40元 => 成人八十元、儿童四十元
        卡**** 1234 => 卡，尾号一二三四
        应缴 - 35元 => 应缴 杠 三十五元
        积分 - 200 => 积分 杠 二百
        拒绝码-3 => 拒绝码杠三
        物业费——35元 => 物业费，三十五元
        左眼+0.50D => 左眼正零点五零D
    ";

    const ENGLISH: &str = "
        Press * or # => Press star or pound
        Press the # key => Press the pound key
        Q&A => Q and A
        and/or => and slash or
        check-in => check-in
        18+ => eighteen plus
        2 x $5 => two times five dollars
        ~5 min => about five minutes
        $HOME is full => $HOME is full
        No. 12 => number twelve
        blood type O- => blood type O negative
        due - $35 => due dash thirty five dollars
        due-$35 => due dash thirty five dollars
        Change - 3.5% => Change dash three point five percent
        Tonight - 5°C => Tonight dash five degrees Celsius
        Amount due—$35 => Amount due, thirty five dollars
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
