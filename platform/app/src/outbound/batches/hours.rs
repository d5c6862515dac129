//! Batch calling hours (`calls.batch_hours`). Batches wait outside them, so that a large batch sent
//! in the evening does not ring phones at night.

use std::collections::BTreeSet;

use yunling_domain::campaign::{Schedule, ScheduleState, Window, Workdays};
use yunling_domain::{AccountId, Micros};

use crate::App;

/// Returns when an account's batches may call again, in the account's time zone. `None` during
/// calling hours, or if none are configured.
pub fn closed_until(app: &App, account: &AccountId, now: Micros) -> Option<Micros> {
    let hours = app.settings().calls.batch_hours?;
    let config = app.config();
    let zone = config.account(account).map_or(app.settings().zone.0, |account| account.zone);
    let schedule = Schedule {
        starts_at: None,
        ends_at: None,
        windows: vec![Window::daily(hours.from, hours.to)],
        holidays: BTreeSet::new(),
        workdays: Workdays::default(),
    };
    match schedule.at(zone, now) {
        ScheduleState::OpensLater { at, .. } => Some(at),
        // A daily schedule never ends, because the settings reject an empty window.
        ScheduleState::Open { .. } | ScheduleState::Ended => None,
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::campaign::TimeOfDay;

    use super::*;
    use crate::config::settings::CampaignHours;
    use crate::ports::Clock as _;
    use crate::testing::fakes::{ACCOUNT, World};

    #[tokio::test]
    async fn batches_wait_outside_configured_hours() {
        let mut world = World::open().await;
        let account = AccountId::new(ACCOUNT);
        // 14:00 in Shanghai.
        let start = world.clock.now();
        let after_h = |hours: i64| start.plus_ms(hours * 3_600_000);
        assert_eq!(
            closed_until(&world.app, &account, after_h(12)),
            None,
            "no calling hours are configured"
        );

        let mut settings = world.app.settings().clone();
        settings.calls.batch_hours = Some(CampaignHours {
            from: TimeOfDay::from_minutes(8 * 60),
            to: TimeOfDay::from_minutes(21 * 60),
        });
        world.app = world.reopen_with_settings(settings).await;
        // (time, expected opening), both in hours after `start`
        let cases =
            [(0, None), (6, None), (7, Some(18)), (12, Some(18)), (18, None), (31, Some(42))];
        for (at, opens) in cases {
            let found = closed_until(&world.app, &account, after_h(at));
            assert_eq!(found, opens.map(after_h), "{at} hours later");
        }
    }
}
