//! The expiry column of a caller list.

use chrono::NaiveTime;
use chrono_tz::Tz;

use super::cells::normalise_header;
use super::{contains_any, fold, quote};
use crate::{Micros, time};

const HEADER_WORDS: [&str; 11] = [
    "到期",
    "过期",
    "有效期",
    "失效",
    "截止",
    "解除时间",
    "解封",
    "结束日期",
    "expir",
    "until",
    "validto",
];
#[rustfmt::skip]
const NEVER: [&str; 14] = [
    "", "-", "--", "/", "无", "永久", "长期", "永久有效", "长期有效", "never", "permanent", "none", "null",
    "n/a",
];

pub(super) fn is_header(cell: &str) -> bool {
    let name = normalise_header(cell);
    contains_any(&name, &HEADER_WORDS) && !name.starts_with("是否")
}

/// Parses an expiry; `None` means never. A date without a time includes that day.
///
/// # Errors
/// The cell is no date, or is not after `now`.
pub fn parse(cell: &str, zone: Tz, now: Micros) -> Result<Option<Micros>, String> {
    let text = fold(cell);
    let text = text.trim();
    if NEVER.contains(&text.to_lowercase().as_str()) {
        return Ok(None);
    }
    match time::parse_instant(text).or_else(|| parse_local(text, zone)) {
        Some(at) if at > now => Ok(Some(at)),
        Some(_) => Err(format!("the expiry {} has passed", quote(cell))),
        None => Err(format!("expected an expiry such as 2027-01-31, found {}", quote(cell))),
    }
}

fn parse_local(text: &str, zone: Tz) -> Option<Micros> {
    let timed = text.rsplit_once([' ', 'T']).filter(|(_, clock)| clock.contains(':'));
    let (date, clock) = timed.unwrap_or((text, "23:59:59"));
    let local = time::parse_date(date.trim()).ok()?.and_time(clock.parse::<NaiveTime>().ok()?);
    Some(Micros(local.and_local_timezone(zone).latest()?.timestamp_micros()))
}

#[cfg(test)]
mod tests {
    use chrono_tz::Asia::Shanghai;

    use super::*;

    #[test]
    fn an_expiry_is_read_in_the_zone_or_reported() {
        let read = |cell| parse(cell, Shanghai, Micros(0).plus_days(20_000));
        for (cell, expected) in [
            ("2027/1/31", "2027-01-31T15:59:59Z"),
            ("２０２７年１月３１日", "2027-01-31T15:59:59Z"),
            ("2027-01-31 9:30", "2027-01-31T01:30:00Z"),
            ("2027-01-31T09:30:00Z", "2027-01-31T09:30:00Z"),
            (" 永久", ""),
        ] {
            assert_eq!(read(cell), Ok(time::parse_instant(expected)), "{cell}");
        }
        for cell in ["01/02/2027", "30天", "46418", "2020-01-01"] {
            assert!(read(cell).is_err_and(|problem| problem.contains(cell)), "{cell}");
        }
    }
}
