//! The rolling windows of the per-number limits.

use yunling_domain::Micros;

use crate::config::settings::NumberLimits;

/// Returns the length in milliseconds and the allowed calls of each window that has a limit.
fn windows(limits: NumberLimits) -> impl Iterator<Item = (i64, usize)> {
    [(60_000, limits.per_minute), (3_600_000, limits.per_hour), (86_400_000, limits.per_day)]
        .into_iter()
        .filter_map(|(window_ms, calls)| Some((window_ms, calls? as usize)))
}

/// Returns the time up to which calls no longer count.
pub(super) fn history_start(limits: NumberLimits, now: Micros) -> Micros {
    windows(limits).map(|(window_ms, _)| now.plus_ms(-window_ms)).min().unwrap_or(now)
}

/// Returns when a number that was dialled at these times may be called again, or `None` if it may
/// be called now. Times after `now` count too, because another node's clock may be ahead.
pub(super) fn limited_until(
    limits: NumberLimits,
    dialled_at: &mut [Micros],
    now: Micros,
) -> Option<Micros> {
    dialled_at.sort_unstable();
    let reopenings = windows(limits).filter_map(|(window_ms, calls)| {
        Some(dialled_at.get(dialled_at.len().checked_sub(calls)?)?.plus_ms(window_ms))
    });
    reopenings.max().filter(|until| *until > now)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_that_reopens_last_decides() {
        let (per_minute, per_hour, per_day) = (Some(1), Some(2), Some(3));
        let limits = NumberLimits { per_minute, per_hour, per_day, ..NumberLimits::default() };
        let at = |seconds: i64| Micros(0).plus_ms(seconds * 1_000);
        for (past, now, expected) in [
            (vec![], 0, None),
            (vec![0], 59, Some(60)),
            (vec![0], 60, None),
            (vec![5], 0, Some(65)),
            (vec![60, 0], 61, Some(3_600)),
            (vec![0, 3_590], 3_595, Some(3_650)),
            (vec![0, 60, 3_600], 9_000, Some(86_400)),
            (vec![0, 60, 3_600], 86_400, None),
            // The limit was lowered after these calls.
            (vec![0, 1, 2, 3, 4], 9_000, Some(86_402)),
        ] {
            let mut times: Vec<_> = past.iter().copied().map(at).collect();
            assert_eq!(limited_until(limits, &mut times, at(now)), expected.map(at), "{past:?}");
        }
        assert_eq!(history_start(limits, at(86_401)), at(1));
    }
}
