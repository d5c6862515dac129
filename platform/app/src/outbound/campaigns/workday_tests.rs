//! Campaigns that follow a schedule or the national calendar. The clock starts on 2026-11-24.
#![expect(clippy::unwrap_used, reason = "tests")]

use serde_json::json;

use super::prepare_call::{self, PreparedCall};
use super::tests::{DAY_MS, definition, list_of, open_attempts, run_feed, start_campaign, view_of};
use super::{CampaignDefinition, create};
use crate::auth::SendNotices;
use crate::testing::fakes::{TENANT, World};

async fn apply_office(world: &World, special_days: &str) {
    let hours = r#"[{ from: "09:00", to: "18:00" }]"#;
    let office = format!("{{ name: office, hours: {hours}, special_days: [{special_days}] }}");
    let text = TENANT.replace("name: Demo", &format!("name: Demo\n    schedules: [{office}]"));
    world.apply(&text).await.unwrap();
}

#[tokio::test]
async fn a_campaign_follows_its_schedule_as_it_is_edited() {
    let world = World::open().await;
    apply_office(&world, "{ from: 2026-11-24 }").await;
    let office = CampaignDefinition { schedule: Some("office".to_owned()), ..definition() };
    let id = start_campaign(&world, &office, &list_of(1)).await;
    assert_eq!(run_feed(&world).await.queued, 0, "a holiday");
    world.clock.advance_ms(DAY_MS);
    assert_eq!(run_feed(&world).await.queued, 1);

    apply_office(&world, "{ from: 2026-11-25 }").await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    let spec = serde_json::to_value(view_of(&world, &id).await.contents).unwrap();
    let prepared = prepare_call::prepare_call(&world.app, &attempt.queued, spec).await.unwrap();
    assert_eq!(prepared, PreparedCall::Skip("calling_window"));
}

#[tokio::test]
async fn the_national_calendar_holds_for_campaigns_that_opt_in() {
    let mut world = World::open().await;
    let national = CampaignDefinition { national_calendar: true, ..definition() };
    let principal = world.principal::<SendNotices>();
    let error = create::create_campaign(&world.app, &principal, &national, None).await.unwrap_err();
    assert_eq!(
        error.field.as_deref(),
        Some("nationalCalendar"),
        "no national calendar is configured"
    );

    let mut settings = world.app.settings().clone();
    let calendar = json!({ "holidays": [{ "from": "2026-11-24" }] });
    settings.calls.national_calendar = serde_json::from_value(calendar).unwrap();
    world.app = world.reopen_with_settings(settings).await;
    let opted_in = start_campaign(&world, &national, &list_of(1)).await;
    start_campaign(&world, &definition(), "number,amount\n13900100001,1\n").await;
    assert_eq!(run_feed(&world).await.queued, 1);
    assert!(open_attempts(&world, &opted_in).await.is_empty());
    world.clock.advance_ms(DAY_MS);
    run_feed(&world).await;
    assert_eq!(open_attempts(&world, &opted_in).await.len(), 1);
}
