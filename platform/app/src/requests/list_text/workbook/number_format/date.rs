//! Formats dates, times and durations, which a workbook stores as a number of days.

use chrono::{Datelike, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike};

use super::CellText;
use super::numerals::ORDINARY;
use super::section::{CHINESE_HALF_DAYS, Section, Token, Unit};

const SECONDS_PER_DAY: f64 = 86_400.0;
const MAX_SECOND_DECIMALS: usize = 3;
const CHINESE_WEEKDAYS: [&str; 7] = ["一", "二", "三", "四", "五", "六", "日"];

/// The year from which a workbook counts days.
#[derive(Clone, Copy, PartialEq)]
pub(in super::super) enum Epoch {
    Year1900,
    Year1904,
}

impl Epoch {
    fn day_zero(self) -> Option<NaiveDateTime> {
        let date = match self {
            Self::Year1900 => NaiveDate::from_ymd_opt(1899, 12, 30),
            Self::Year1904 => NaiveDate::from_ymd_opt(1904, 1, 1),
        };
        date.map(NaiveDateTime::from)
    }

    /// Converts an ISO 8601 date or time to days.
    pub(in super::super) fn parse_iso(self, text: &str) -> Option<f64> {
        let (text, zero) = (text.trim().trim_end_matches('Z'), self.day_zero()?);
        let at = (text.parse::<NaiveDateTime>())
            .or_else(|_| text.parse::<NaiveDate>().map(NaiveDateTime::from))
            .or_else(|_| text.parse::<NaiveTime>().map(|time| zero.date().and_time(time)));
        Some((at.ok()? - zero).as_seconds_f64() / SECONDS_PER_DAY)
    }
}

/// Returns `None` where Excel fills the cell with `#`.
pub(super) fn format(section: &Section, days: f64, epoch: Epoch) -> Option<CellText> {
    let is_duration = section.tokens.iter().any(|token| matches!(token, Token::Elapsed(..)));
    // A formula that refers to an empty cell gives day 0, which Excel shows as 1900/1/0.
    let has_date = section.shows(Unit::Year) || section.shows(Unit::Month);
    if (days < 0.0 && !is_duration) || (days < 1.0 && has_date) {
        return None;
    }
    let moment = Moment::new(section, days.abs(), epoch)?;
    let sign = if days < 0.0 && section.tokens[0].literal() != "-" { "-" } else { "" };
    let displayed = format!("{sign}{}", moment.displayed());
    Some(match moment.iso().filter(|_| !is_duration) {
        Some(iso) if is_ambiguous(section) => CellText::unformatted(iso),
        Some(plain) => CellText { displayed, plain },
        None if is_ambiguous_month(section) => {
            CellText::unformatted(moment.at.format("%Y-%m").to_string())
        }
        None => CellText::unformatted(displayed),
    })
}

/// Whether the text alone would not identify the date: `1/5/27`, `1.5` or `05/01` for 5 January.
fn is_ambiguous(section: &Section) -> bool {
    let is_numeric = has_numeric_month(section) && section.shows(Unit::Day);
    let is_in_order = section.tokens.iter().find_map(|token| match token {
        Token::Date(Unit::Year, width) => Some(*width > 2),
        Token::Date(Unit::Month, _) => Some(!section.shows(Unit::Year) && !has_point(section)),
        Token::Date(Unit::Day, _) => Some(false),
        _ => None,
    });
    section.has_other_calendar || (is_numeric && is_in_order == Some(false))
}

/// Whether a month would pass for a day or a decimal: `01/27` or `2027.1` for January 2027.
fn is_ambiguous_month(section: &Section) -> bool {
    has_numeric_month(section)
        && section.shows(Unit::Year)
        && (has_short_field(section, Unit::Year) || has_point(section))
}

fn has_numeric_month(section: &Section) -> bool {
    has_short_field(section, Unit::Month) && !section.letters().any(|letter| letter == '月')
}

fn has_short_field(section: &Section, unit: Unit) -> bool {
    (1..=2).any(|width| section.has(&Token::Date(unit, width)))
}

fn has_point(section: &Section) -> bool {
    section.tokens.iter().any(|token| token.literal() == ".")
}

/// A value, rounded to the seconds or their decimals that its section shows.
struct Moment<'a> {
    section: &'a Section,
    elapsed: TimeDelta,
    at: NaiveDateTime,
}

impl<'a> Moment<'a> {
    fn new(section: &'a Section, days: f64, epoch: Epoch) -> Option<Self> {
        let decimals = section.tokens.iter().filter(|token| token.is_digit()).count();
        let step_ms = 10_f64.powi(MAX_SECOND_DECIMALS.saturating_sub(decimals) as i32);
        let ms = ((days * SECONDS_PER_DAY * 1e3).round() / step_ms).round() * step_ms;
        let elapsed = TimeDelta::try_milliseconds(ms as i64)?;
        // Excel counts a 29 February 1900, so the days before it are one later.
        let correction = TimeDelta::days((epoch == Epoch::Year1900 && days < 60.0).into());
        let at = (epoch.day_zero()? + correction).checked_add_signed(elapsed)?;
        (at.year() <= 9_999).then_some(Self { section, elapsed, at })
    }

    /// Returns `None` if neither a day nor an hour is displayed: 2027年1月 must not gain a day.
    fn iso(&self) -> Option<String> {
        let shows = |unit| self.section.shows(unit);
        let has_seconds = shows(Unit::Second) && self.at.second() > 0;
        let time = || self.at.format(if has_seconds { "%H:%M:%S" } else { "%H:%M" });
        match (shows(Unit::Day), shows(Unit::Hour)) {
            (true, true) if self.at.time() != NaiveTime::MIN => {
                Some(format!("{} {}", self.at.date(), time()))
            }
            (true, _) => Some(self.at.date().to_string()),
            (false, true) => Some(time().to_string()),
            (false, false) => None,
        }
    }

    fn displayed(&self) -> String {
        let decimals = format!("{:03}", self.elapsed.subsec_millis());
        let (mut text, mut decimals) = (String::new(), decimals.chars());
        let (is_afternoon, _) = self.at.hour12();
        for token in &self.section.tokens {
            match *token {
                Token::Date(unit, width) => text += &self.field(unit, width),
                Token::Elapsed(unit, width) => text += &format!("{:0width$}", self.total(unit)),
                Token::HalfDay(names) => {
                    let names = if self.section.is_chinese { CHINESE_HALF_DAYS } else { names };
                    text += names[usize::from(is_afternoon)];
                }
                Token::Digit(_) if self.section.shows(Unit::Second) => {
                    text.push(decimals.next().unwrap_or('0'));
                }
                _ => text += token.literal(),
            }
        }
        text
    }

    fn total(&self, unit: Unit) -> i64 {
        match unit {
            Unit::Hour => self.elapsed.num_hours(),
            Unit::Minute => self.elapsed.num_minutes(),
            Unit::Second => self.elapsed.num_seconds(),
            _ => self.elapsed.num_days(),
        }
    }

    fn field(&self, unit: Unit, width: usize) -> String {
        let (at, section) = (self.at, self.section);
        let is_half_day = |token: &Token| matches!(token, Token::HalfDay(_));
        let (number, width) = match (unit, width) {
            (Unit::Month, 3..) | (Unit::Weekday | Unit::ChineseWeekday, _) => {
                return self.name(unit, width);
            }
            (Unit::Year, 3..) => (at.year_ce().1, 4),
            (Unit::Year, _) => (at.year_ce().1 % 100, 2),
            (Unit::Month, _) => (at.month(), width),
            // A duration such as `d天h小时`.
            (Unit::Day, _) if self.elapsed.num_days() == 0 => (0, width),
            (Unit::Day, _) => (at.day(), width),
            (Unit::Hour, _) if section.tokens.iter().any(is_half_day) => (at.hour12().1, width),
            (Unit::Hour, _) => (at.hour(), width),
            (Unit::Minute, _) => (at.minute(), width),
            (Unit::Second, _) => (at.second(), width),
        };
        let digits = format!("{number:00$}", width.min(2));
        match section.numerals {
            Some(numerals) if unit == Unit::Year => numerals.digit_by_digit(&digits),
            Some(numerals) => numerals.date_field(&digits),
            None => digits,
        }
    }

    /// Returns the name of the month or weekday.
    fn name(&self, unit: Unit, width: usize) -> String {
        let english = |pattern| self.at.format(pattern).to_string();
        let month = self.at.month().to_string();
        let weekday = CHINESE_WEEKDAYS[self.at.weekday().num_days_from_monday() as usize];
        match (unit, width, self.section.is_chinese) {
            (Unit::Month, 3, false) => english("%b"),
            (Unit::Month, 5, false) => format!("{:.1}", english("%b")),
            (Unit::Month, _, false) => english("%B"),
            (Unit::Month, 3, true) => month + "月",
            (Unit::Month, _, true) => ORDINARY.date_field(&month) + "月",
            (Unit::Weekday, 3, false) => english("%a"),
            (Unit::Weekday, _, false) => english("%A"),
            (Unit::Weekday, 3, true) => format!("周{weekday}"),
            (_, 3, _) => weekday.to_owned(),
            _ => format!("星期{weekday}"),
        }
    }
}
