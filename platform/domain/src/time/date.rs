//! Reads dates as people and spreadsheets write them. The year comes first and has four digits,
//! because `27-02-05` and `01/10/2027` are ambiguous.

use std::fmt;
use std::str::FromStr;

use chrono::{DateTime, Datelike as _, FixedOffset, NaiveDate};
use serde::de::{self, Deserialize, Deserializer, Visitor};

use super::Micros;
use crate::contents::normalise::normalise;
use crate::speech::Kind;

/// Parses `2027-02-05`, `2027/2/5`, `2027.2.5`, `2027年2月5日` or `20270205`.
///
/// # Errors
/// The text is no such date.
pub fn parse_date(text: &str) -> Result<NaiveDate, String> {
    let DocumentDate(date) = text.parse()?;
    year_problem(date).map_or(Ok(date), |_| Err(not_a_date(text)))
}

/// Returns the first day of a month such as `2027-02`, `2027/2` or `2027年2月`.
pub fn parse_month(text: &str) -> Option<NaiveDate> {
    parse_date(&format!("{}-1", text.trim().trim_end_matches('月'))).ok()
}

/// Parses an RFC 3339 time, whose date may have any form of [`parse_date`].
pub fn parse_instant(text: &str) -> Option<Micros> {
    let (date, time) = text.trim().split_once(['T', 't', ' '])?;
    // Go and .NET send this date for a time that is not set.
    let date =
        if date.starts_with("0001-") { date.parse().ok()? } else { parse_date(date).ok()? };
    let parse = |time: &str| format!("{date}T{time}").parse::<DateTime<FixedOffset>>().ok();
    // A plus sign that was not escaped in a query arrives as a space.
    let instant = parse(time).or_else(|| parse(&time.replace(' ', "+")))?;
    Some(Micros(instant.timestamp_micros()))
}

/// Describes a year that was typed without its century.
pub fn year_problem(date: NaiveDate) -> Option<String> {
    let year = date.year();
    (!(1000..=9999).contains(&year)).then(|| {
        format!("expected a four-digit year first, as in 2027-10-01, found the year {year}")
    })
}

/// A date in a document. Unlike [`parse_date`], it admits any year, so that documents from earlier
/// releases still load. Check it with [`year_problem`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct DocumentDate(pub NaiveDate);

impl FromStr for DocumentDate {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let date = text.parse().ok().or_else(|| parse_written(text));
        date.map(Self).ok_or_else(|| not_a_date(text))
    }
}

impl fmt::Display for DocumentDate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<'de> Deserialize<'de> for DocumentDate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(DateVisitor)
    }
}

/// An error from a visitor has the position of the value, not that of its parent.
struct DateVisitor;

impl Visitor<'_> for DateVisitor {
    type Value = DocumentDate;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("text")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<DocumentDate, E> {
        text.parse().map_err(E::custom)
    }
}

fn parse_written(text: &str) -> Option<NaiveDate> {
    // A weekday may follow in brackets.
    let date = match text.trim_end().split_once(['(', '（']) {
        Some((date, weekday)) if !weekday.contains(char::is_numeric) => date,
        _ => text,
    };
    let date = if date.contains('年') { date.replace(' ', "") } else { date.to_owned() };
    let date = normalise(Kind::Time, &date);
    let (format, length) = if date.len() == 8 { ("%Y%m%d", 8) } else { ("%Y-%m-%d", 10) };
    // Spreadsheets add midnight. Another time would be lost.
    let is_midnight = |rest: &str| matches!(rest, "" | " 00:00" | " 00:00:00");
    let (date, _) = date.split_at_checked(length).filter(|(_, rest)| is_midnight(rest))?;
    NaiveDate::parse_from_str(date, format).ok().filter(|_| !date.contains(' '))
}

fn not_a_date(text: &str) -> String {
    format!("expected a date with the year first, such as 2027-10-01, found \"{text:.40}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_spellings_give_the_same_date() {
        for text in [
            "2027-02-05",
            " 2027-2-5 ",
            "2027/2/5",
            "2027.02.05",
            "20270205",
            "2027年2月5日",
            "2027 年 2 月 5 号",
            "2027年2月5日（周五）",
            "２０２７－０２－０５",
            "2027/2/5 0:00",
        ] {
            assert_eq!(parse_date(text).ok(), NaiveDate::from_ymd_opt(2027, 2, 5), "{text}");
        }
        for text in ["2027-02", "2027/2", "2027年2月"] {
            assert_eq!(parse_month(text), NaiveDate::from_ymd_opt(2027, 2, 1), "{text}");
        }
    }

    #[test]
    fn doubtful_dates_are_refused() {
        let short_years = ["27-02-05", "0027-02-05", "27/2/5", "27年2月5日", "270205", "202-02-05"];
        let others = ["05/02/2027", "2月5日", "2027-02-30", "46423", "2027-02-05 12:00", ""];
        for text in short_years.into_iter().chain(others) {
            assert_eq!(parse_date(text), Err(not_a_date(text)));
            assert_eq!(parse_instant(&format!("{text}T10:00:00Z")), None, "{text}");
        }
        assert_eq!(parse_month("27-02"), None);
    }

    #[test]
    fn an_instant_needs_an_offset() {
        for text in ["1970-01-01T00:00:00Z", "1970/1/1 08:00:00+08:00", "1970-01-01T08:00:00 08:00"]
        {
            assert_eq!(parse_instant(text), Some(Micros(0)), "{text}");
        }
        assert_eq!(parse_instant("1970-01-01 08:00:00"), None);
        assert!(parse_instant("0001-01-01T00:00:00Z").is_some());
    }
}
