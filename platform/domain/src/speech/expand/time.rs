//! Times of day, and durations that are written like them.

use super::cursor::Cursor;
use super::vocabulary::{Words, inflect, is_one_of, mentions};
use super::{Class, measure};
use crate::speech::value::{Time, TimeOfDay};
use crate::speech::{Kind, en, tokens_to_text, zh};

pub(super) const RATIO_LABELS: Words = "比 比例 比分 比率 ratio score odds";
pub(super) const DURATION_LABELS: Words =
    "时长 用时 耗时 历时 成绩 配速 倒计时 剩余时间 duration lasted took";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let forms = [read_zone, read_relative_day, read_military, read_clock];
    forms.into_iter().find_map(|form| cursor.attempt(form))
}

/// UTC-5, GMT+05:30, and the end of 2027-01-09T23:00:00+08:00.
fn read_zone(cursor: &mut Cursor) -> Option<String> {
    let name = cursor.take("utc gmt").or_else(|| ends_timestamp(cursor).then_some("UTC"))?;
    let sign = cursor.take_translated(&[("+", "加", "plus"), ("-", "减", "minus")])?;
    let (hours, minutes) = match cursor.take_digits(4..=4) {
        Some(digits) => (digits[..2].parse().ok()?, digits[2..].parse().ok()?),
        None => (cursor.take_field(0..=14)?, take_sixtieths(cursor, ":").unwrap_or(0)),
    };
    // 09:00 UTC-11:00 UTC is a range.
    if hours > 14 || cursor.precedes("utc gmt") || cursor.continues_with(":") {
        return None;
    }
    let whole = cursor.join(&[name, sign, &cursor.cardinal(hours)]);
    let (hour, minute) = (cursor.localise("小时", "hours"), cursor.localise("分", "minutes"));
    Some(if minutes == 0 {
        whole
    } else {
        cursor.join(&[&whole, hour, &cursor.cardinal(minutes), minute])
    })
}

/// Without its T and its seconds, 09:00-11:00 is a range. A plus sign never starts one.
fn ends_timestamp(cursor: &Cursor) -> bool {
    let rest = cursor.before().trim_end_matches(|c: char| c.is_ascii_digit() || ":.".contains(c));
    let has_seconds = cursor.before()[rest.len()..].matches(':').count() == 2;
    has_seconds && (rest.ends_with('T') || cursor.precedes("+0"))
}

/// T-1日 is the day before the trade.
fn read_relative_day(cursor: &mut Cursor) -> Option<String> {
    let letter = cursor.take("T D")?;
    cursor.take_one_of("-")?;
    let days = cursor.take_field(1..=99)?;
    cursor
        .precedes("日 天 交易日 工作日 个交易日 个工作日 day days")
        .then(|| cursor.join(&[letter, cursor.localise("减", "minus"), &cursor.cardinal(days)]))
}

/// "At 1500 hours" may be a time or an engine's age. "Fifteen hundred" is right for both.
fn read_military(cursor: &mut Cursor) -> Option<String> {
    let start = Some(*cursor).filter(|start| !start.is_chinese())?;
    let (hour, minute) = cursor.take_digits(4..=4)?.split_at(2);
    let mut end = *cursor;
    end.attempt(|end| end.take("- to and").and(end.skip_spaces().take_digits(4..=4)));
    let is_expected = end.precedes("hrs hours h")
        && start.has_label("at by from to until before between and eta time -");
    if !is_expected || hour > "24" || minute > "59" {
        return None;
    }
    let unit = cursor.take("hrs h").map_or("", |_| "hours");
    let say = |pair: &str| {
        if pair < "10" { Some(cursor.spell(pair)) } else { cursor.say(Kind::Number, pair) }
    };
    let minute = if minute == "00" { "hundred".to_owned() } else { say(minute)? };
    Some(cursor.join(&[&say(hour)?, &minute, unit]))
}

fn read_clock(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let half_day = cursor.take("上午").map(|_| 0).or_else(|| cursor.take("下午").map(|_| 12));
    let compact = cursor.attempt(take_compact);
    let (hour, minute) =
        compact.or_else(|| Some((cursor.take_field(0..=99)?, take_sixtieths(cursor, ":."))))?;
    let second = take_sixtieths(cursor, ":");
    if start.has_label(RATIO_LABELS) || cursor.precedes("比例 的比例 稀释 兑 配比 ratio")
    {
        return None;
    }
    if start.has_label(DURATION_LABELS) || hour > 24 {
        // 3:25 may be hours or minutes, so it is read as written.
        return Some(say_duration(cursor, [hour, minute?, second?]));
    }
    let written = cursor.since(start);
    let offset = cursor.take("a.m. am").map(|_| 0).or_else(|| cursor.take("p.m. pm").map(|_| 12));
    let offset = offset.or(half_day);
    let is_clock = if written.contains('.') {
        is_expected(&start) && !measure::has_unit(cursor) && minute? % 5 == 0
    } else {
        minute.is_some()
    };
    if offset.is_none() && !is_clock {
        return None;
    }
    let hour = offset.filter(|_| hour <= 12).map_or(hour, |offset| hour % 12 + offset);
    let (minute, second) = (minute.unwrap_or(0), second.unwrap_or(0));
    let time = |hour| Time { date: None, time_of_day: Some(TimeOfDay { hour, minute, second }) };
    if cursor.is_chinese() {
        // The reading has these words already.
        if !cursor.precedes("分钟 分别 分批 点击 点名 整理") {
            cursor.take(if minute == 0 { "点整 点钟 点 整 分" } else { "分" });
        }
        return Some(tokens_to_text(&zh::time(&time(hour)), cursor.lang));
    }
    let mut tokens = en::time(&time(hour % 24));
    // "At 3:30" does not say which half of the day.
    if offset.is_none() && hour <= 12 && !written.starts_with('0') {
        if (minute, second) == (0, 0) {
            cursor.take("o'clock");
            return Some(format!("{} o'clock", cursor.cardinal(hour)));
        }
        tokens.pop();
    }
    Some(tokens_to_text(&tokens, cursor.lang))
}

/// Whether an English text has a time from a Chinese spreadsheet here: 下午3:05.
pub(super) fn is_at_half_day(cursor: &Cursor) -> bool {
    !cursor.is_chinese() && cursor.precedes("上午 下午")
}

/// Whether the words before 7.30 say that it is a time.
pub(super) fn is_expected(cursor: &Cursor) -> bool {
    cursor.follows("凌晨 早上 上午 中午 下午 晚上 今晚 明早 明晚")
        || cursor.previous().is_some_and(|first| {
            first.class == Class::Time
                && first.written.contains('.')
                && is_one_of(first.gap, "- ~ 至 到")
        })
}

/// Timetables write 0830.
fn take_compact(cursor: &mut Cursor) -> Option<(u32, Option<u32>)> {
    let start = *cursor;
    let digits: u32 = cursor.take_digits(4..=4)?.parse().ok()?;
    let is_expected = (start.has_label("时间 由 从 至 到 改 调整 - ~ at")
        && mentions(start.clause(), "时间 departs arrives"))
        || (start.has_label("于 预计") && cursor.precedes("起飞 发车 登机"));
    let is_clock = digits < 2400 && digits % 100 < 60 && digits.is_multiple_of(5);
    (is_expected && is_clock && !measure::has_unit(cursor) && !cursor.continues_with("."))
        .then_some((digits / 100, Some(digits % 100)))
}

fn take_sixtieths(cursor: &mut Cursor, separators: &str) -> Option<u32> {
    cursor.attempt(|cursor| {
        cursor.take_one_of(separators)?;
        cursor.take_digits(2..=2)?.parse().ok().filter(|value| *value < 60)
    })
}

fn say_duration(cursor: &Cursor, fields: [u32; 3]) -> String {
    let units = [("小时", "hour|hours"), ("分", "minute|minutes"), ("秒", "second|seconds")];
    let parts = fields.into_iter().zip(units).skip(usize::from(fields[0] == 0));
    let parts = parts.map(|(value, (zh, en))| {
        cursor.join(&[&cursor.cardinal(value), inflect(cursor.localise(zh, en), value == 1)])
    });
    parts.collect::<Vec<_>>().join(cursor.localise("", " "))
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        2026-01-05 9：30前 => 二零二六年一月五日 九点三十分前
        下午3:05 => 下午三点零五分
        3:05 PM => 十五点零五分
        24:00前 => 二十四点整前
        9点05分 => 九点零五分
        14:30分 => 十四点三十分
        时长01:25:30 => 时长一小时二十五分三十秒
        36:30:00 => 三十六小时三十分零秒
        按1:50稀释 => 按一比五十稀释
        比分3:1 => 比分三比一
        通话时长3:25 => 通话时长三冒号二十五
        下午2时30分 => 下午二时三十分
        晚上8.30开始 => 晚上八点三十分开始
        00:30 => 零点三十分
        请9:00点到 => 请九点整到
        今晚7.30到9.30 => 今晚七点三十分到九点三十分
        起飞时间由0830调整为1015 => 起飞时间由八点三十分调整为十点十五分
        时区GMT-8 => 时区GMT减八
        时间2027-01-09T23:00:00+0800 => 时间二零二七年一月九日，二十三点整UTC加八
        1月9日09:00:00-11:00 => 一月九日九点整到十一点整
        从2027-01-09T09:00:00-2027-01-10 => 从二零二七年一月九日，九点整到二零二七年一月十日
        T-1日净值 => T减一日净值
        货架T-1 => 货架T，一
    ";

    const ENGLISH: &str = "
        Pay ¥2.14 by 2:30 PM => Pay two yuan and fourteen fen by two thirty p.m.
        at 3:30 => at three thirty
        at 15:30. => at three thirty p.m.
        at 08:05 => at eight oh five a.m.
        at 9am => at nine a.m.
        at 9.30pm => at nine thirty p.m.
        12:00 PM => noon
        at 7:00 tonight => at seven o'clock tonight
        at 下午3:05 => at three oh five p.m.
        UTC-5 => UTC minus five
        GMT-08:00 => GMT minus eight
        UTC+05:30 => UTC plus five hours thirty minutes
        2027-01-09T23:00:00-05:00 => January ninth twenty twenty seven, eleven p.m. UTC minus five
        09:00 UTC-13:00 UTC => nine a.m. UTC to one p.m. UTC
        at 1430 hrs => at fourteen thirty hours
        from 0800-1700 hrs => from zero eight hundred to seventeen hundred hours
        at 1500 hours of use => at fifteen hundred hours of use
        You flew 1430 hrs => You flew one thousand four hundred and thirty hours
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
