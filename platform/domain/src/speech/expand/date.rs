//! Dates. One without a year needs evidence, because 3/4 and 3.15 are also numbers.

use super::cursor::Cursor;
use super::vocabulary::{DAY_PARTS, PLACES, QUANTITY_LABELS, WEEKDAYS, Words, is_one_of, mentions};
use super::{Class, code, fraction, measure, number, time};
use crate::speech::{Settings, en, tokens_to_text};

/// Each month's spellings, the full name first.
const MONTHS: [Words; 12] = [
    "January jan",
    "February feb",
    "March mar",
    "April apr",
    "May MAY",
    "June jun",
    "July jul",
    "August aug",
    "September sept sep",
    "October oct",
    "November nov",
    "December dec",
];
const WORDS_BEFORE: Words = "于 在 自 从 日 日期 假期 暖期 热期 产期 租期 工期 周期 账期 期限 次年 放假 期间 春节 清明节 劳动节 端午节 中秋节 国庆节 元旦 国庆 五一 开学 离店 退房 出发 返程 时间 截止 截至 截止到 有效期 期至 期到 延至 迟至 迟到 改到 改至 预计 预约 预约的 \
    原定 最晚 最迟 今天 明天 后天 今年 明年 on by due until till before after from since through date dated expires starting";
/// These end like one of [`WORDS_BEFORE`], but compare numbers.
const COMPARISONS: Words =
    "高于 低于 大于 小于 等于 少于 多于 相当于 控制在 保持在 维持在 稳定在 每日 版本 version";
const WORDS_AFTER: Words = "日 前 之前 以前 起 后 之后 止 停 到期 过期 截止 开 放假 上班 上课 恢复 生效 发货 送达 出发 入住 \
    退房 离店 返程 抵达 值班 举行 举办 召开 考试 检修 施工 闭 暂停 休 期间 结束 还款 扣款 复诊 体检 面试 报到 返校 交房 交付 到货 入学 缴费 上门 上线 搬迁 正式 活动 会员日 大促";
/// Anywhere in the clause, these say that it is about days and not about hours or prices.
const DAY_TOPICS: Words = "放假 假期 寒假 暑假 调休 休假 请假 休市 停课 停业 日期 有效期 档期";
const SCORES: Words = "排名 名次 成绩 听写 答对 正确 出勤 人数 在线 已售 已签到 已做 已答 已打卡 库存 视力 尺码 rank ranked correct size vision";
const MONTHLY: Words = "账单 的账单 社保 账期 月 期 工资 电费 水费 话费 物业费 bill statement";

struct Date<'a> {
    year: Option<&'a str>,
    month: Option<u32>,
    day: Option<u32>,
}

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    cursor.peek().filter(char::is_ascii_alphanumeric)?;
    let forms = [year_first, compact, year_last, day_and_name, name_first, month_and_day, last_day];
    let Some(date) = forms.into_iter().find_map(|form| cursor.attempt(form)) else {
        return read_year(cursor);
    };
    // The reading already ends in 日 or 月.
    cursor.take_one_of(if date.day.is_some() { "日号" } else { "月" });
    let has_time = cursor.continues_with("T") && cursor.take_one_of("T").is_some();
    Some(say(cursor, &date) + if has_time { cursor.pause() } else { "" })
}

fn say(cursor: &Cursor, date: &Date) -> String {
    let year = date.year.map(|year| say_year(cursor, year));
    let parts = if cursor.is_chinese() {
        let field = |value: Option<u32>, unit| value.map(|value| cursor.cardinal(value) + unit);
        [year.map(|year| year + "年"), field(date.month, "月"), field(date.day, "日")]
    } else {
        let name = date.month.and_then(|month| MONTHS[month as usize - 1].split(' ').next());
        [name.map(str::to_owned), date.day.map(|day| number::ordinal(&cursor.cardinal(day))), year]
    };
    parts.into_iter().flatten().collect::<Vec<_>>().join(cursor.localise("", " "))
}

fn say_year(cursor: &Cursor, year: &str) -> String {
    if cursor.is_chinese() {
        // A year never has 幺.
        let mut plain = *cursor;
        plain.settings = Settings::default();
        return plain.spell(year);
    }
    let mut tokens = Vec::new();
    en::push_year(&mut tokens, year.parse().unwrap_or_default());
    let of = if year.len() == 2 { "of " } else { "" };
    format!("{of}{}", tokens_to_text(&tokens, cursor.lang))
}

fn take_year<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    cursor
        .attempt(|cursor| cursor.take_digits(4..=4).filter(|year| ("1900".."2200").contains(year)))
}

pub(super) fn take_month_name(cursor: &mut Cursor) -> Option<u32> {
    (1..).zip(MONTHS).find_map(|(month, names)| cursor.take(names).map(|_| month))
}

/// 2027-01-05, 2027/1/5, 2027.1.5 and 2026-03.
fn year_first<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let start = *cursor;
    let (year, separator) = (take_year(cursor)?, cursor.take_one_of("-/.年")?);
    let mut date = Date { year: Some(year), month: Some(cursor.take_field(1..=12)?), day: None };
    if separator == "年" {
        cursor.take_one_of("月").filter(|_| !cursor.is_chinese())?;
        date.day = cursor.take_field(1..=31);
        return Some(date);
    }
    if cursor.continues_with(separator) {
        cursor.take_one_of(separator);
        date.day = Some(cursor.take_field(1..=31)?);
        return Some(date);
    }
    let starts_range = cursor.sees(|end| end.take("- ~ 至 到").and(take_year(end)));
    let is_code = cursor.precedes(PLACES) || code::follows_hint(&start);
    let is_number = measure::has_unit(cursor)
        || (separator == "." && !starts_range && !has_evidence(&start, cursor));
    (cursor.precedes(MONTHLY) || !(is_number || is_code)).then_some(date)
}

/// 20270105 and 202701, where a date is expected.
fn compact<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let start = *cursor;
    let digits = cursor.take_digits(6..=8).filter(|run| run.starts_with("20") && run.len() != 7)?;
    let (month, day) = (digits[4..6].parse().ok()?, digits[6..].parse().ok());
    let is_valid = (1..=12).contains(&month) && day.is_none_or(|day| (1..=31).contains(&day));
    // 202612期 alone may be an issue's number.
    let mut topic = *cursor;
    topic.take("期 的");
    let is_expected = (topic.precedes(MONTHLY) && !start.has_label(QUANTITY_LABELS))
        || cursor.precedes("账单 账期")
        || start.has_label("账期 所属期 月份")
        || (has_evidence(&start, cursor) && !measure::has_unit(cursor));
    (is_valid && is_expected && !code::follows_hint(&start)).then_some(Date {
        year: Some(&digits[..4]),
        month: Some(month),
        day,
    })
}

/// 3/15/2027, 15.03.2027 and 03/2027. Nothing tells the month of 3/4/2027, so it is read as written.
fn year_last<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let start = Some(*cursor).filter(|start| !start.follows("/"))?;
    let (first, separator) = (cursor.take_field(1..=31)?, cursor.take_one_of("-/.")?);
    if let Some(year) = take_year(cursor) {
        let is_month = separator == "/" && first <= 12 && year != "2000";
        return is_month.then_some(Date { year: Some(year), month: Some(first), day: None });
    }
    let second = cursor.take_field(1..=31)?;
    cursor.take_one_of(separator)?;
    // With a short year, only 3/15/27 is certain: 27/3/15 may start with its year.
    let year = take_year(cursor).or_else(|| {
        let year = cursor.take_digits(2..=2).filter(|_| first <= 12 && !measure::has_unit(cursor));
        year.filter(|_| has_evidence(&start, cursor))
    })?;
    let (month, day) = (first.min(second), first.max(second));
    (month <= 12 && (day > 12 || day == month)).then_some(Date {
        year: Some(year),
        month: Some(month),
        day: Some(day),
    })
}

/// 5-Jan-27, 5-Jan and 5 January 2027.
fn day_and_name<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let ends_range = cursor.is_just_after(Class::Range);
    let day = cursor.take_field(1..=31)?;
    let separator = cursor.take_one_of("-/");
    let month = take_month_name(cursor).filter(|_| separator.is_some() || !ends_range)?;
    let year = cursor.attempt(|cursor| {
        cursor.take_one_of(separator.unwrap_or(" "))?;
        take_year(cursor).or_else(|| separator.and_then(|_| cursor.take_digits(2..=2)))
    });
    Some(Date { year, month: Some(month), day: Some(day) })
}

/// Jan 5, January 5th, 2027 and Jan-2027.
fn name_first<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let month = Some(take_month_name(cursor)?);
    if cursor.take_one_of("-").is_some() {
        // Jan-27 is how a spreadsheet shows January 2027.
        let year = take_year(cursor).or_else(|| cursor.take_digits(2..=2))?;
        return Some(Date { year: Some(year), month, day: None });
    }
    cursor.take_one_of(".");
    let day = cursor.skip_spaces().take_field(1..=31);
    cursor.take(number::ORDINAL_ENDINGS);
    let year = cursor.attempt(|cursor| {
        cursor.take_one_of(",");
        take_year(cursor.skip_spaces())
    });
    ((day.is_some() || year.is_some()) && !cursor.continues_with(":.")).then_some(Date {
        year,
        month,
        day,
    })
}

/// 3/15, 3.15 and 03-15.
fn month_and_day<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let start = *cursor;
    let (month, separator, day) = take_month_and_day(cursor)?;
    // The words after 3.15-3.17 tell about both dates.
    let mut end = *cursor;
    let starts_range = end.attempt(|end| {
        end.take("- ~ 至 到 、 和 to")?;
        end.take("次年 明年");
        take_month_and_day(end.skip_spaces())
    });
    let is_padded = cursor.since(start).starts_with('0');
    // 12-3号 is an address, and 1/2号 may be two lifts.
    let names_day = (end.precedes("日") && (separator != "-" || is_padded))
        || (separator != "-"
            && end.sees(|end| {
                end.take("号").filter(|_| {
                    has_evidence(&start, end) && !end.precedes("楼 线 门 窗 口 柜 车 电梯")
                })
            }));
    // Here the next word is not a unit, even if it starts like one.
    let is_certain = names_day
        || (separator == "/" && start.follows("将于 请于 已于 定于"))
        || end.precedes("晚 期间")
        || end.precedes(WEEKDAYS);
    let is_other = (!is_certain && (measure::has_unit(&end) || end.precedes(PLACES)))
        || end.precedes("版 am pm a.m. p.m.")
        || start.before().ends_with(separator)
        || start.has_label(COMPARISONS);
    // A single decimal needs closer evidence: 请假1.5.
    let is_about_days = (separator == "/" || starts_range.is_some())
        && (mentions(start.clause(), DAY_TOPICS) || mentions(end.rest_of_clause(), DAY_TOPICS));
    let is_expected = names_day || is_about_days || has_evidence(&start, &end);
    let is_date = match separator {
        // English writes both 3/4 and 4/3 for the fourth of March.
        _ if !cursor.is_chinese() && day <= 12 && day != month => {
            separator == "/"
                && (follows_date(&start) || starts_range.is_some_and(|(.., day)| day > 12))
        }
        "/" if starts_range.is_some_and(|(.., last)| last != day && last.max(day) > 10) => true,
        "/" if start.follows("第") => false,
        "/" if is_card_expiry(&start, &end) => false,
        "/" if fraction::is_expected(&start, cursor) => end.precedes(WORDS_AFTER) && day > 10,
        "/" if mentions(start.clause(), SCORES) => is_expected,
        "/" => is_expected || is_padded || day > 12 || starts_range.is_some(),
        "." => is_expected && cursor.is_chinese() && !may_be_decimal(&start, &end),
        _ if code::follows_hint(&start) => false,
        _ => {
            let may_be_range = month < day && day <= 12 && !cursor.since(start).contains("-0");
            is_expected && (is_padded || (cursor.is_chinese() && !may_be_range))
        }
    };
    (is_date && !is_other).then_some(Date { year: None, month: Some(month), day: Some(day) })
}

/// On a bank card, 12/28 is a month and a year.
fn is_card_expiry(start: &Cursor, end: &Cursor) -> bool {
    mentions(start.clause(), "card 信用卡 银行卡 借记卡 卡片")
        && (mentions(start.clause(), "expires expire expiring expiry valid 有效期")
            || end.precedes("到期 过期"))
}

/// The 17 of 3/15-17.
fn last_day<'a>(cursor: &mut Cursor<'a>) -> Option<Date<'a>> {
    let first = cursor
        .previous()
        .filter(|first| first.class == Class::Date && is_one_of(first.gap, "- ~"))?;
    let has_day = first.written.len() > 7 || !first.written.starts_with("20");
    let day = cursor.take_field(1..=31).filter(|_| has_day)?;
    let continues = cursor.continues_with("/.:-") || cursor.precedes(number::ORDINAL_ENDINGS);
    (!continues && !measure::has_unit(cursor)).then_some(Date {
        year: None,
        month: None,
        day: Some(day),
    })
}

/// Whether the words that suggest a date also suit a price or a time: 在7.25以上, 仅9.9起.
fn may_be_decimal(start: &Cursor, end: &Cursor) -> bool {
    let has_word_after =
        [WORDS_AFTER, WEEKDAYS, DAY_PARTS, "号 ( （"].into_iter().any(|words| end.precedes(words));
    let is_price =
        end.sees(|end| end.take("起").filter(|_| !end.peek().is_some_and(char::is_alphabetic)));
    start.follows("仅 只要 只需 低至")
        || start.previous().is_some_and(|day| day.gap == "日")
        || time::is_expected(start)
        || start.is_just_after(Class::Range)
        || (is_price && !start.follows("自 从 于") && !start.clause().is_empty())
        || (start.has_label("在 从 时间 预计 今天 明天 今日 昨日")
            && !has_word_after
            && !mentions(start.clause(), DAY_TOPICS)
            && !end.sees(time::read))
}

fn take_month_and_day<'a>(cursor: &mut Cursor<'a>) -> Option<(u32, &'a str, u32)> {
    let (month, separator) = (cursor.take_field(1..=12)?, cursor.take_one_of("/.-")?);
    let day = cursor.take_field(1..=31)?;
    // 2000 is a leap year.
    chrono::NaiveDate::from_ymd_opt(2000, month, day)?;
    (!cursor.continues_with(separator) && !cursor.continues_with(".:"))
        .then_some((month, separator, day))
}

/// Whether the words around a value say that it is a date.
fn has_evidence(start: &Cursor, end: &Cursor) -> bool {
    let mut end = *end;
    end.take("( （");
    let is_moved = start.has_label("改 调整 定 至 到")
        && mentions(start.clause(), "会议 日期 时间 课程 考试 活动 预约 延期");
    let is_suggested = follows_date(start)
        || is_moved
        || [WORDS_BEFORE, WEEKDAYS].into_iter().any(|words| start.has_label(words))
        || [WORDS_AFTER, WEEKDAYS, DAY_PARTS].into_iter().any(|words| end.precedes(words))
        || end.sees(time::read);
    is_suggested
        && (start.follows("预计")
            || end.precedes("开始支付 开始缴 截止 到期")
            || !start.has_label(QUANTITY_LABELS))
}

fn follows_date(cursor: &Cursor) -> bool {
    cursor.previous().is_some_and(|previous| {
        previous.class == Class::Date && is_one_of(previous.gap, "至 到 、 和 或 to and - ~ —")
    })
}

/// 2027年, the first year of 2026-2027学年, and "in 2027".
fn read_year(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    if let Some(year) = cursor.take_digits(2..=2) {
        let has_month =
            cursor.sees(|end| end.take("年").and(end.take_field(1..=12)).and(end.take("月")));
        return has_month.then(|| say_year(cursor, year));
    }
    let year = take_year(cursor)?;
    let mut end = *cursor;
    let starts_range =
        end.attempt(|end| end.take("- ~ / 至 到").and_then(|_| end.take_digits(2..=4))).is_some();
    let is_year = end.precedes("年 学年 财年 届 级 款 版 赛季 春 秋 school academic tax season")
        || (start.follows("〔 ( （ [") && end.precedes("〕 ) ） ]") && mentions(end.rest(), "号"))
        || (start.follows("in since year until /") && !measure::has_unit(&end));
    (is_year && (starts_range || !cursor.continues_with("-.,"))).then(|| say_year(cursor, year))
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        3/15停水 => 三月十五日停水
        3.15停水 => 三月十五日停水
        2026-03账单 => 二零二六年三月账单
        2027/1/5 => 二零二七年一月五日
        2027年1月 => 二零二七年一月
        2026年02月05日2点 => 二零二六年二月五日两点
        5-Jan-27 => 二七年一月五日
        Jan-27 => 二七年一月
        请于1/5前缴费 => 请于一月五日前缴费
        3.15-3.17停电 => 三月十五日到三月十七日停电
        3/5-3/8放假 => 三月五日到三月八日放假
        10.1-10.7放假 => 十月一日到十月七日放假
        03-15 14:30 => 三月十五日 十四点三十分
        3-15停水 => 三月十五日停水
        2027.1.5-2027.2.4 => 二零二七年一月五日到二零二七年二月四日
        2027-01-05-2027-01-08 => 二零二七年一月五日到二零二七年一月八日
        2026-2027学年 => 二零二六到二零二七学年
        请于20270105前还款 => 请于二零二七年一月五日前还款
        202612账单 => 二零二六年十二月账单
        2027-01-05T09:30:00 => 二零二七年一月五日，九点三十分
        利率3.15 => 利率三点一五
        低于3.15 => 低于三点一五
        票价9.9起 => 票价九点九起
        3/15(周一) => 三月十五日(周一)
        1/3见 => 一斜杠三见
        有效期至2027.03 => 有效期至二零二七年三月
        3月15-17日 => 三月十五到十七日
        3/15-17停水 => 三月十五日到十七日停水
        12/31前 => 十二月三十一日前
        本周六(3.15) => 本周六(三月十五日)
        1/5/27 => 一斜杠五斜杠二十七
        会议改为3.20 => 会议改为三月二十日
        还款日为1.10 => 还款日为一月十日
        27年3月 => 二七年三月
        3.8妇女节 => 三点八妇女节
        油价在7.25以上 => 油价在七点二五以上
        仅9.9起 => 仅九点九起
        pH在6.5-8.5 => pH在六点五到八点五
        听写8/20 => 听写八斜杠二十
        3.15起停水 => 三月十五日起停水
        请在3.15前缴费 => 请在三月十五日前缴费
        3.15号停水 => 三月十五日停水
        寒假安排1.20-2.18 => 寒假安排一月二十日到二月十八日
        请假1.5 => 请假一点五
        您已预订12/24的房间 => 您已预订十二月二十四日的房间
        已预订3/5-3/12 => 已预订三月五日到三月十二日
        您202612期社保 => 您二零二六年十二月期社保
        202612月账单 => 二零二六年十二月账单
        202611电费未缴 => 二零二六年十一月电费未缴
        您有202612积分 => 您有二十万二千六百一十二积分
        1/2离店 => 一月二日离店
        开学：2/3 => 开学：二月三日
    ";

    const ENGLISH: &str = "
        On 2013/7/30, 5% => On July thirtieth twenty thirteen, five percent
        Due 3/15 => Due March fifteenth
        Due 3/4 => Due three slash four
        Due 03/15/2027 => Due March fifteenth twenty twenty seven
        Due 15/03/2027 => Due March fifteenth twenty twenty seven
        Due 03/04/2027 => Due zero three slash zero four slash twenty twenty seven
        5-Jan-27 => January fifth of twenty seven
        Jan 5, 2027 => January fifth twenty twenty seven
        March 3-5 => March third to fifth
        3-5 March => three to five March
        Your 2026-03 bill => Your March twenty twenty six bill
        Your card expires 12/28 => Your card expires twelve slash twenty eight
        in 2027 => in twenty twenty seven
        Dec 28-Jan 3 => December twenty eighth to January third
        5th January 2027 => fifth January twenty twenty seven
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
