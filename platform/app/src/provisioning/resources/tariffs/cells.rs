//! Reads the cells of a rate list as people type them.

use chrono::NaiveDate;
use yunling_domain::csv::fold;
use yunling_domain::time::parse_date;

use crate::config::documents::{DirectionName, Price, RatePrefix, Within};

#[rustfmt::skip]
const ALL_NUMBERS: [&str; 10] =
    ["*", "全部", "所有", "其他", "其它", "默认", "全部号码", "all", "other", "default"];
const YUAN: [&str; 7] = ["¥", "￥", "元", "人民币", "rmb", "cny", "yuan"];
pub(super) const PER_MINUTE: &[&str] = &["/分钟", "每分钟", "/分", "/minute", "/min", "perminute"];
pub(super) const PER_CALL: &[&str] = &["/次", "每次", "/通", "/call", "percall"];
#[rustfmt::skip]
const OTHER_UNITS: [&str; 22] = [
    "分", "厘", "角", "秒", "时", "次", "美", "港", "欧", "$", "€", "£", "usd", "hkd", "eur", "gbp",
    "cent", "fen", "sec", "hour", "call", "/",
];

fn compact(cell: &str) -> String {
    fold(cell).to_lowercase().split_whitespace().collect()
}

fn without(text: String, words: &[&str]) -> String {
    words.iter().fold(text, |text, word| text.replacen(word, "", 1))
}

fn excerpt(cell: &str) -> String {
    cell.chars().take(32).collect()
}

/// Drops the decimals that scripts add to a whole number.
fn whole(text: &str) -> &str {
    text.strip_suffix(".0").or_else(|| text.strip_suffix(".00")).unwrap_or(text)
}

/// Whether the cell is empty or a placeholder.
pub(super) fn is_blank(cell: &str) -> bool {
    let cell = compact(cell);
    matches!(
        cell.trim_matches(['-', '—', '/']),
        "" | "无" | "n/a" | "null" | "none" | "nan" | "nat"
    )
}

/// Whether a cell in the prefix column is a heading or a remark.
pub(super) fn is_remark(cell: &str) -> bool {
    let cell = compact(cell);
    !ALL_NUMBERS.contains(&cell.as_str()) && cell.chars().any(|c| c.is_alphabetic() && c != 'x')
}

fn unit_of(header: &str) -> String {
    compact(header).split_once('(').map(|(_, unit)| unit.to_owned()).unwrap_or_default()
}

/// Whether a header such as `单价（分/6秒）` has another unit than yuan and `period`.
pub(super) fn names_other_price_unit(header: &str, period: &[&str]) -> bool {
    let unit = without(unit_of(header), period);
    OTHER_UNITS.iter().any(|other| unit.contains(other))
}

pub(super) fn mentions_minutes(header: &str) -> bool {
    header.contains('分') || compact(header).replace("minimum", "").contains("min")
}

/// Whether a service prefix is also an area code whose leading zero a spreadsheet has dropped.
pub(super) fn may_lack_zero(prefix: &str) -> bool {
    matches!(prefix.as_bytes(), b"10" | [b'1', b'0', b'2'..=b'9', ..] | [b'9', b'5', b'1'..=b'5'])
}

/// Reads one prefix, or a list such as `130、131`.
pub(super) fn prefixes(cell: &str) -> Result<Vec<RatePrefix>, String> {
    let cell = fold(&cell.replace('\n', ",")).to_lowercase();
    let items = cell.split(['、', ',', ';', '/']).map(str::trim).filter(|item| !item.is_empty());
    let prefixes = items.map(prefix).collect::<Result<Vec<_>, _>>()?;
    if prefixes.is_empty() {
        return Err("the prefix is missing: write * for every number".to_owned());
    }
    Ok(prefixes)
}

fn prefix(text: &str) -> Result<RatePrefix, String> {
    if ALL_NUMBERS.contains(&text) {
        return Ok(RatePrefix(None));
    }
    let text = whole(text);
    let digits = text.trim_end_matches(['*', 'x']);
    let prefix = digits.parse()?;
    if digits == text && may_lack_zero(text) {
        return Err(format!(
            "{text} may have lost its leading zero: write 0{text} for the area, or {text}* for service numbers"
        ));
    }
    Ok(prefix)
}

pub(super) fn direction(cell: &str) -> Result<DirectionName, String> {
    match compact(cell).as_str() {
        "呼出" | "外呼" | "去电" | "出局" | "outbound" | "outgoing" | "out" => {
            Ok(DirectionName::Outbound)
        }
        "呼入" | "来电" | "入局" | "inbound" | "incoming" | "in" => {
            Ok(DirectionName::Inbound)
        }
        _ => Err(format!("expected Outbound or Inbound, found {:?}", excerpt(cell))),
    }
}

/// Reads an amount such as `¥0.08` or `0.08元/分钟`.
pub(super) fn price(cell: &str, period: &[&str]) -> Result<Price, String> {
    let text = without(without(compact(cell), period), &YUAN);
    let text = match text.split_once(',') {
        // A decimal comma. `1,000` could also be a thousand.
        Some((yuan, decimals)) if yuan == "0" || decimals.len() != 3 => {
            format!("{yuan}.{decimals}")
        }
        None if matches!(text.as_str(), "免费" | "free") => "0".to_owned(),
        _ => text,
    };
    text.parse().or_else(|problem: String| {
        // Scripts write 0.3 as 0.30000000000000004.
        let without_noise = text.parse::<f64>().map(|float| format!("{float:.12}"));
        without_noise.ok().and_then(|text| text.parse().ok()).ok_or(problem)
    })
}

pub(super) fn seconds<const MIN: u32, const MAX: u32>(
    cell: &str,
) -> Result<Within<MIN, MAX>, String> {
    let text = compact(cell);
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let count = whole(number).parse::<u32>().ok();
    let seconds = match unit {
        "" | "秒" | "s" | "sec" | "second" | "seconds" => count,
        "分" | "分钟" | "min" | "minute" | "minutes" => {
            count.map(|count| count.saturating_mul(60))
        }
        _ => None,
    };
    seconds
        .and_then(Within::new)
        .ok_or_else(|| format!("expected {MIN} to {MAX} whole seconds, found {:?}", excerpt(cell)))
}

pub(super) fn date(cell: &str) -> Result<NaiveDate, String> {
    parse_date(&fold(cell).replace("T00:00", " 00:00"))
}
