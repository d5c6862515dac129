//! Instants and their formats. Nothing here reads a clock.

pub mod calendar;
pub mod cron;
mod date;
pub mod retry_after;

use chrono::{DateTime, Datelike, SecondsFormat, TimeZone, Timelike, Utc};
use chrono_tz::Tz;
pub use date::{DocumentDate, parse_date, parse_instant, parse_month, year_problem};
use serde::{Deserialize, Serialize};

const MICROS_PER_MS: i64 = 1_000;
const MICROS_PER_S: i64 = 1_000_000;
/// 0001-01-02T00:00:00Z to 9999-12-30T00:00:00Z. In this range the year has four digits in every
/// zone, so a timestamp always has 14.
const PRINTABLE_S: std::ops::RangeInclusive<i64> = -62_135_510_400..=253_402_128_000;

/// An instant: microseconds since 1970-01-01T00:00:00Z, the same in memory and in both databases.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Micros(pub i64);

impl Micros {
    /// Adds milliseconds, which may be negative. Saturates on overflow.
    #[must_use]
    pub const fn plus_ms(self, ms: i64) -> Self {
        Self(self.0.saturating_add(ms.saturating_mul(MICROS_PER_MS)))
    }

    /// Adds 24-hour days, ignoring daylight saving.
    #[must_use]
    pub const fn plus_days(self, days: i64) -> Self {
        self.plus_ms(days.saturating_mul(24 * 3_600_000))
    }

    /// Returns the whole milliseconds since `earlier`, negative if that is later.
    pub const fn ms_since(self, earlier: Self) -> i64 {
        self.0.saturating_sub(earlier.0) / MICROS_PER_MS
    }

    /// Returns the Unix time in seconds, rounded down.
    pub const fn second(self) -> i64 {
        self.0.div_euclid(MICROS_PER_S)
    }

    /// Microseconds within the second, 0 to 999,999.
    pub const fn micros_of_second(self) -> u32 {
        self.0.rem_euclid(MICROS_PER_S) as u32
    }

    /// Formats as `YYYYMMDDHHmmss` in a zone, the only time format of the original public API
    /// (docs/spec/RESOLUTIONS.md, time zone: 14 digits always).
    pub fn compact_timestamp(&self, zone: Tz) -> String {
        // An export prints millions of these, and `format` parses its pattern each time.
        let local = self.local(zone).naive_local();
        let date = local.year().unsigned_abs() * 10_000 + local.month() * 100 + local.day();
        let time = local.hour() * 10_000 + local.minute() * 100 + local.second();
        format!("{:014}", u64::from(date) * 1_000_000 + u64::from(time))
    }

    /// Formats as RFC 3339 with microseconds and the zone's offset, as our own APIs do.
    pub fn rfc3339(&self, zone: Tz) -> String {
        self.local(zone).to_rfc3339_opts(SecondsFormat::Micros, true)
    }

    /// Returns the start of the local hour.
    #[must_use]
    pub fn hour_start(self, zone: Tz) -> Self {
        let local = self.local(zone);
        let seconds_into_hour = i64::from(local.minute()) * 60 + i64::from(local.second());
        Self(self.0 - seconds_into_hour * MICROS_PER_S - i64::from(self.micros_of_second()))
    }

    /// Returns the start of the local day.
    #[must_use]
    pub fn day_start(self, zone: Tz) -> Self {
        crate::campaign::midnight(zone, self.local(zone).date_naive())
    }

    /// Returns the start of `date` in the zone.
    pub fn from_date(date: chrono::NaiveDate, zone: Tz) -> Self {
        crate::campaign::midnight(zone, date)
    }

    pub fn date(self, zone: Tz) -> chrono::NaiveDate {
        self.local(zone).date_naive()
    }

    pub(crate) fn local(self, zone: Tz) -> DateTime<Tz> {
        let second = self.second().clamp(*PRINTABLE_S.start(), *PRINTABLE_S.end());
        let utc = DateTime::<Utc>::from_timestamp(second, self.micros_of_second() * 1_000)
            .expect("a second within PRINTABLE_S is within chrono's range");
        zone.from_utc_datetime(&utc.naive_utc())
    }
}

/// Parses an IANA zone name such as `Asia/Shanghai`.
///
/// # Errors
/// [`UnknownZone`] if the name is not in the embedded table.
pub fn parse_zone(name: &str) -> Result<Tz, UnknownZone> {
    name.parse().map_err(|_| UnknownZone(name.chars().take(64).collect()))
}

/// A zone that is not in the IANA table (a configuration error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown time zone {0:?}: expected an IANA name such as Asia/Shanghai")]
pub struct UnknownZone(pub String);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_timestamps_in_a_zone() {
        // (instant, zone, stamp, RFC 3339)
        let cases = [
            (0, "UTC", "19700101000000", "1970-01-01T00:00:00.000000Z"),
            (
                1_546_311_661_999_999,
                "Asia/Shanghai",
                "20190101110101",
                "2019-01-01T11:01:01.999999+08:00",
            ),
            (
                1_793_491_200_000_000,
                "America/New_York",
                "20261031200000",
                "2026-10-31T20:00:00.000000-04:00",
            ),
            (-1, "UTC", "19691231235959", "1969-12-31T23:59:59.999999Z"),
        ];
        for (micros, zone, stamp, rfc) in cases {
            let zone = parse_zone(zone).expect("a known zone");
            assert_eq!(Micros(micros).compact_timestamp(zone), stamp);
            assert_eq!(Micros(micros).rfc3339(zone), rfc);
        }
    }

    #[test]
    fn hour_and_day_start_follow_the_zone() {
        let at = |text: &str| {
            let at = DateTime::parse_from_rfc3339(text).expect("a time");
            Micros(at.timestamp_micros())
        };
        for (zone, now, hour, day) in [
            (
                Tz::Asia__Shanghai,
                "2026-11-24T01:30:15.5+08:00",
                "2026-11-24T01:00:00+08:00",
                "2026-11-24T00:00:00+08:00",
            ),
            (
                Tz::Asia__Kolkata,
                "2026-11-24T05:29:59+05:30",
                "2026-11-24T05:00:00+05:30",
                "2026-11-24T00:00:00+05:30",
            ),
            // The clocks went back at 02:00, so the day started in summer time.
            (
                Tz::America__New_York,
                "2026-11-01T12:10:00-05:00",
                "2026-11-01T12:00:00-05:00",
                "2026-11-01T00:00:00-04:00",
            ),
        ] {
            assert_eq!(at(now).hour_start(zone), at(hour), "{now}");
            assert_eq!(at(now).day_start(zone), at(day), "{now}");
        }
    }

    #[test]
    fn extreme_instants_still_print_14_digits() {
        for micros in [i64::MIN, i64::MAX] {
            for zone in [Tz::UTC, Tz::Asia__Shanghai, Tz::Pacific__Honolulu] {
                assert_eq!(Micros(micros).compact_timestamp(zone).len(), 14);
            }
        }
    }

    #[test]
    fn arithmetic_saturates() {
        assert_eq!(Micros(1_500).plus_ms(2), Micros(3_500));
        assert_eq!(Micros(i64::MAX).plus_ms(1), Micros(i64::MAX));
        assert_eq!(Micros(3_500).ms_since(Micros(1_500)), 2);
        assert_eq!(Micros(0).ms_since(Micros(2_999)), -2);
        assert_eq!(Micros(-1).second(), -1);
    }

    #[test]
    fn an_unknown_zone_is_named() {
        let error = parse_zone("Asia/Beijing").expect_err("not an IANA name");
        assert!(error.to_string().contains("Asia/Beijing"));
    }
}
