//! Campaigns that follow a schedule or the national calendar. The clock starts on 2026-11-24.
#![expect(clippy::unwrap_used, reason = "tests")]

use serde_json::json;

use super::brief::{self, Brief};
use super::tests::{DAY_MS, definition, fed, list_of, queued, read, started};
use super::{Definition, create};
use crate::auth::SendNotices;
use crate::fakes::{TENANT, World};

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
    let office = Definition { schedule: Some("office".to_owned()), ..definition() };
    let id = started(&world, &office, &list_of(1)).await;
    assert_eq!(fed(&world).await.queued, 0, "a holiday");
    world.clock.advance_ms(DAY_MS);
    assert_eq!(fed(&world).await.queued, 1);

    apply_office(&world, "{ from: 2026-11-25 }").await;
    let attempt = queued(&world, &id).await.pop().unwrap();
    let spec = serde_json::to_value(read(&world, &id).await.contents).unwrap();
    let told = brief::run(&world.app, &attempt.queued, spec).await.unwrap();
    assert_eq!(told, Brief::Withhold("calling_window"));
}

#[tokio::test]
async fn the_national_calendar_holds_for_campaigns_that_opt_in() {
    let mut world = World::open().await;
    let national = Definition { national_calendar: true, ..definition() };
    let caller = world.caller::<SendNotices>();
    let refusal = create::run(&world.app, &caller, &national, None).await.unwrap_err();
    assert_eq!(refusal.field.as_deref(), Some("nationalCalendar"), "none is set");

    let mut settings = world.app.settings().clone();
    let calendar = json!({ "holidays": [{ "from": "2026-11-24" }] });
    settings.calls.national_calendar = serde_json::from_value(calendar).unwrap();
    world.app = world.reopened_under(settings).await;
    let follows = started(&world, &national, &list_of(1)).await;
    started(&world, &definition(), "number,amount\n13900100001,1\n").await;
    assert_eq!(fed(&world).await.queued, 1);
    assert!(queued(&world, &follows).await.is_empty());
    world.clock.advance_ms(DAY_MS);
    fed(&world).await;
    assert_eq!(queued(&world, &follows).await.len(), 1);
}
