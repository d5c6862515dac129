//! Normalises human-written amounts and dates for the speech grammar. Ambiguous or unknown text
//! stays invalid, so the grammar rejects it.

use crate::numbers::{fold_to_ascii, is_invisible};
use crate::speech::Kind;

const CURRENCY_SIGNS: [&str; 4] = ["¥", "￥", "RMB", "CNY"];
/// With the hours that each adds to a 12-hour clock.
const HALF_DAYS: [(&str, u8); 4] = [("上午", 0), ("AM", 0), ("下午", 12), ("PM", 12)];

pub(crate) fn normalise(kind: Kind, text: &str) -> String {
    let folded: String = text.chars().filter(|c| !is_invisible(*c)).map(fold_to_ascii).collect();
    let text = folded.trim();
    let normalised = match kind {
        Kind::Money => strip_separators(&without_currency(&with_minus(text))),
        Kind::Number => strip_separators(&with_minus(text)),
        Kind::Time => normalise_time(&without_weekday(text)),
        Kind::Digits => None,
    };
    normalised.unwrap_or_else(|| text.to_owned())
}

fn split_sign(text: &str) -> (&str, &str) {
    text.split_at(usize::from(text.starts_with(['-', '+'])))
}

/// Accounting formats write a negative amount as `(35.50)` or `¥ (35.50)`.
fn with_minus(text: &str) -> String {
    match text.strip_suffix(')').and_then(|text| text.split_once('(')) {
        Some((unit, amount)) if !unit.contains(char::is_numeric) => format!("-{unit}{amount}"),
        _ => text.to_owned(),
    }
}

fn without_currency(text: &str) -> String {
    let (sign, rest) = split_sign(text);
    let rest = CURRENCY_SIGNS.iter().find_map(|unit| rest.strip_prefix(unit)).unwrap_or(rest);
    let rest = ["元", "RMB", "CNY"].iter().find_map(|unit| rest.strip_suffix(unit)).unwrap_or(rest);
    format!("{sign}{}", rest.trim())
}

/// Removes thousands separators. Returns `None` if a comma is not one.
fn strip_separators(text: &str) -> Option<String> {
    let Some((first, rest)) = split_sign(text).1.split_once(',') else {
        return Some(text.to_owned());
    };
    let (groups, decimals) = rest.split_once('.').unwrap_or((rest, ""));
    let is_grouped = matches!(first.as_bytes(), [b'1'..=b'9', ..])
        && digit_field(first, 1..=3).is_some()
        && groups.split(',').all(|group| digit_field(group, 3..=3).is_some())
        && !decimals.contains(',');
    is_grouped.then(|| text.replace(',', ""))
}

/// Drops the weekday that follows a date.
fn without_weekday(text: &str) -> String {
    let stripped = ["星期", "周"].iter().find_map(|word| {
        let (date, rest) = text.split_once(word).filter(|(date, _)| !date.is_empty())?;
        let time = rest.strip_prefix(['一', '二', '三', '四', '五', '六', '日', '天'])?;
        Some(format!("{} {}", date.trim_end_matches('('), time.trim_start_matches(')')))
    });
    stripped.unwrap_or_else(|| text.to_owned())
}

fn normalise_time(text: &str) -> Option<String> {
    if let Some(clock) = normalise_clock(text) {
        // A time without a date is spoken without seconds, which spreadsheets add as `:00`.
        return (clock.len() == 5 || clock.ends_with(":00")).then(|| clock[..5].to_owned());
    }
    let text = text.replace(['年', '月'], "-").replace(['日', '号'], " ");
    let (day, rest) = text.split_once([' ', 'T']).unwrap_or((text.as_str(), ""));
    let parts: Vec<&str> = day.split(['-', '/', '.']).collect();
    let [year, month, day] = parts[..] else { return None };
    let (year, month, day) =
        (digit_field(year, 4..=4)?, digit_field(month, 1..=2)?, digit_field(day, 1..=2)?);
    let date = format!("{year}-{month:0>2}-{day:0>2}");
    match rest.trim() {
        "" => Some(date),
        rest => Some(format!("{date} {}", normalise_clock(rest)?)),
    }
}

/// Normalises to `HH:mm` or `HH:mm:ss`.
fn normalise_clock(text: &str) -> Option<String> {
    let half_day = HALF_DAYS.iter().find_map(|(word, offset)| {
        Some((text.strip_prefix(word).or(text.strip_suffix(word))?.trim(), *word, offset))
    });
    let Some((clock, word, offset)) = half_day else { return normalise_24_hours(text) };
    let clock = normalise_24_hours(clock)?;
    match clock[..2].parse::<u8>().ok()? {
        // Midnight to Excel, but noon to most people.
        12 if word == "上午" => None,
        hour @ 1..=12 => Some(format!("{:02}{}", hour % 12 + offset, &clock[2..])),
        _ => None,
    }
}

fn normalise_24_hours(text: &str) -> Option<String> {
    let text = text.strip_suffix(['分', '秒']).unwrap_or(text).replace(['时', '点', '分'], ":");
    let (hour, rest) = text.split_once(':')?;
    let hour = digit_field(hour, 1..=2)?;
    let is_clock =
        rest.len() <= 5 && rest.split(':').all(|part| digit_field(part, 2..=2).is_some());
    is_clock.then(|| format!("{hour:0>2}:{rest}"))
}

fn digit_field(text: &str, widths: std::ops::RangeInclusive<usize>) -> Option<&str> {
    (widths.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())).then_some(text)
}

#[cfg(test)]
mod tests {
    use crate::Lang;
    use crate::contents::Content;

    #[test]
    fn normalises_common_formats_and_rejects_ambiguous_ones() {
        let cases = [
            ("money", "¥1,234.50", Some("1234.50")),
            ("money", "1,234.50 ", Some("1234.50")),
            ("money", "￥１，２３４．５", Some("1234.5")),
            ("money", "1,234,567 元", Some("1234567")),
            ("money", "-¥8", Some("-8")),
            ("money", "¥-8", Some("-8")),
            ("money", "RMB 8", Some("8")),
            ("money", "(35.50)", Some("-35.50")),
            ("money", "(¥1,234.50)", Some("-1234.50")),
            ("money", "¥ (35.50)", Some("-35.50")),
            ("number", "(1,000)", Some("-1000")),
            ("money", "3(5)", None),
            ("money", "(-5)", None),
            ("money", "12,34,5", None),
            ("money", "1,5", None),
            ("money", "0,123", None),
            ("money", "1.234,50", None),
            ("money", "1.38E+10", None),
            ("money", "$8", None),
            ("money", "1万元", None),
            ("number", "1,000", Some("1000")),
            ("digits", "１２Ａ", Some("12A")),
            ("time", "2026/1/5", Some("2026-01-05")),
            ("time", "2026.1.5", Some("2026-01-05")),
            ("time", "2026年1月5日", Some("2026-01-05")),
            ("time", "2026年1月5日9时30分", Some("2026-01-05 09:30")),
            ("time", "2026/3/4  9:30:05", Some("2026-03-04 09:30:05")),
            ("time", "9：30", Some("09:30")),
            ("time", "9:30:00", Some("09:30")),
            ("time", "9:30:05", None),
            ("time", "9:30 PM", Some("21:30")),
            ("time", "12:05 AM", Some("00:05")),
            ("time", "下午12时30分", Some("12:30")),
            ("time", "2027年1月5日 星期二", Some("2027-01-05")),
            ("time", "2027/1/3（周日） 下午2:30", Some("2027-01-03 14:30")),
            ("time", "上午12:30", None),
            ("time", "14:30 AM", None),
            ("time", "周二9:30", None),
            ("time", "2026/2/30", None),
            ("time", "03/04/2026", None),
            ("time", "26/3/4", None),
        ];
        for (kind, written, expected) in cases {
            let content = Content::parse(kind, written, Lang::Zh).ok();
            assert_eq!(content.as_ref().map(Content::text), expected, "{written}");
        }
    }
}
