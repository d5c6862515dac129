#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_store::WritePriority;

use super::*;
use crate::auth::Operator;
use crate::compliance::do_not_call::{add_number, platform_list, remove_number};
use crate::testing::fakes::World;

const TO: &str = "+8613800100001";

async fn with_limits(world: &World, calls: LimitedCalls) -> App {
    let mut settings = world.app.settings().clone();
    settings.safeguards.number_limits =
        NumberLimits { per_hour: Some(2), calls, ..NumberLimits::default() };
    world.reopen_with_settings(settings).await
}

/// Checks and counts one call, as the write before an INVITE does.
async fn dial(app: &App, id: u32, purpose: LegPurpose, at: Micros) -> Option<Rule> {
    let call = Some(CallId::new(format!("CA{id}")));
    let check = NumberCheck { call, ..NumberCheck::for_stored(app, TO, purpose)? };
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let rule = check_with_lock(tx, &[(Some(&check), at)]).await?[0];
            if rule.is_none() {
                record_dialled(tx, &[(&check, at)]).await?;
            }
            Ok::<_, StoreError>(rule)
        })
    });
    write.await.unwrap()
}

#[test]
fn legs_are_classified_by_who_is_called() {
    use DialPriority::{Batch, Captcha, Interactive, Notice};
    use LegPurpose::{Automated, Manual, Staff};
    for (leg, priority, role, party, expected) in [
        ("code", Captcha, None, 0, Automated),
        ("notice", Notice, None, 0, Automated),
        ("batch", Batch, None, 0, Automated),
        ("queue call", Interactive, Some(LegRole::Customer), 0, Automated),
        ("campaign's agent", Batch, Some(LegRole::Offered), 1, Staff),
        ("dialling agent", Interactive, Some(LegRole::Handler), 0, Staff),
        ("agent's callee", Interactive, Some(LegRole::Customer), 1, Manual),
        ("caller", Interactive, None, 0, Staff),
        ("callee", Interactive, None, 1, Manual),
        ("third party", Interactive, None, 2, Staff),
    ] {
        assert_eq!(LegPurpose::of(priority, role, Party(party)), expected, "{leg}");
    }
}

#[tokio::test]
async fn concurrent_calls_share_the_limit_until_the_window_passes() {
    let world = World::open().await;
    let (app, now) = (with_limits(&world, LimitedCalls::Automated).await, world.app.clock().now());
    let call = |id| dial(&app, id, LegPurpose::Automated, now);
    let rules = <[_; 4]>::from(tokio::join!(call(1), call(2), call(3), call(4)));
    assert_eq!(rules.into_iter().flatten().collect::<Vec<_>>(), [Rule::NumberLimit; 2]);
    assert_eq!(dial(&app, 5, LegPurpose::Manual, now).await, None);

    let numbers = [TO, "+8613800100002"];
    let refused = campaign_refusals(&app, app.store().reader(), &numbers, now).await.unwrap();
    assert_eq!(refused.len(), 1);
    assert_eq!(refused[TO].to_error("to", now.plus_ms(1_500)).retry_after_s, Some(3_599));
    assert_eq!(dial(&app, 6, LegPurpose::Automated, now.plus_ms(3_600_000)).await, None);
}

#[tokio::test]
async fn calls_in_one_write_count_against_each_other() {
    let world = World::open().await;
    let (app, now) = (with_limits(&world, LimitedCalls::All).await, world.app.clock().now());
    let checks = [LegPurpose::Automated, LegPurpose::Manual, LegPurpose::Staff, LegPurpose::Manual]
        .map(|purpose| NumberCheck::for_stored(&app, TO, purpose));
    let calls = checks.each_ref().map(|check| (check.as_ref(), now));
    let limited = Some(Refusal::LimitedUntil(now.plus_ms(3_600_000)));
    assert_eq!(refusals(app.store().reader(), &calls).await.unwrap(), [None, None, None, limited]);
}

#[tokio::test]
async fn the_list_stops_every_leg_and_is_not_read_while_empty() {
    let world = World::open().await;
    let (app, list) = (&world.app, platform_list(&Operator::authenticated("operator")));
    let is_checked = || NumberCheck::for_stored(app, TO, LegPurpose::Automated).is_some();
    add_number(app, &world.principal(), TO, "").await.unwrap();
    assert!(!is_checked());
    add_number(app, &list, "138 0010 0001", "").await.unwrap();
    for purpose in [LegPurpose::Automated, LegPurpose::Manual, LegPurpose::Staff] {
        assert_eq!(dial(app, 1, purpose, Micros(0)).await, Some(Rule::PlatformDoNotCall));
    }
    remove_number(app, &list, TO).await.unwrap();
    assert!(!is_checked());
}
