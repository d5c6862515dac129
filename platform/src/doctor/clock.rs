//! Compares this machine's clock with others. Callback timestamps and signatures depend on it.

use yunling_app::config::settings::Settings;
use yunling_app::ports::Clock as _;
use yunling_store::Store;

use super::database;
use super::report::{Report, bilingual};
use crate::clock::SystemClock;

/// A reading of another machine's clock.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ClockReading {
    pub(super) source: String,
    /// Seconds by which it is ahead of ours.
    pub(super) ahead_s: i64,
}

/// An HTTP date has a resolution of one second and takes time to arrive.
const TOLERANCE_S: i64 = 3;
/// Standard Webhooks receivers reject a timestamp with more skew than this.
const MAX_SKEW_S: i64 = 300;

pub(super) async fn check(
    settings: &Settings,
    peer_readings: &[ClockReading],
    report: &mut Report,
) {
    let mut readings = peer_readings.to_vec();
    readings.extend(read_database_clock(settings).await);
    evaluate(&readings, report);
}

/// Reports each reading. If several disagree with us, our clock is wrong; a single one may be wrong
/// itself.
fn evaluate(readings: &[ClockReading], report: &mut Report) {
    if readings.is_empty() {
        report.skip("clock", bilingual!("没有可比对的时钟", "no other clock to compare with"));
        return;
    }
    for ClockReading { source, ahead_s } in readings {
        let finding = bilingual!(
            "{source} 的时钟比本机快 {ahead_s} 秒",
            "{source} is {ahead_s} s ahead of this machine"
        );
        let advice = bilingual!(
            "启用 NTP（chrony 或 systemd-timesyncd）；若其他对象都一致，则是对方时钟有误",
            "run an NTP client (chrony or systemd-timesyncd); if only one peer differs, its clock is wrong"
        );
        match ahead_s.abs() {
            skew_s if skew_s <= TOLERANCE_S => report.ok("clock", finding),
            skew_s if skew_s <= MAX_SKEW_S => report.warn("clock", finding, advice),
            _ => report.fail("clock", finding, advice),
        }
    }
}

/// Returns `None` on SQLite, which uses our own clock.
async fn read_database_clock(settings: &Settings) -> Option<ClockReading> {
    if settings.database.url.starts_with("sqlite:") {
        return None;
    }
    let store = Store::open(&settings.database.url, database::options()).await.ok()?;
    let theirs = store.server_time().await.ok().flatten();
    let ours = SystemClock.now();
    store.close().await.ok()?;
    Some(ClockReading {
        source: "PostgreSQL".to_owned(),
        ahead_s: (theirs?.0 - ours.0) / 1_000_000,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::report::Verdict;

    #[test]
    fn verdict_depends_on_skew() {
        for (ahead_s, verdict) in [
            (0, Verdict::Ok),
            (-3, Verdict::Ok),
            (4, Verdict::Warn),
            (-300, Verdict::Warn),
            (301, Verdict::Fail),
        ] {
            let mut report = Report::default();
            evaluate(&[ClockReading { source: "x".to_owned(), ahead_s }], &mut report);
            assert_eq!(report.checks[0].verdict, verdict, "{ahead_s}");
        }
        let mut report = Report::default();
        evaluate(&[], &mut report);
        assert_eq!(report.checks[0].verdict, Verdict::Skip);
    }
}
