#![expect(clippy::unwrap_used, reason = "tests")]

use yunling_domain::Number;
use yunling_domain::numbers::mobile_areas::MobileArea;
use yunling_store::{PageRequest, TimeRange};

use super::*;
use crate::testing::fakes::{ACCOUNT, World};

#[tokio::test]
async fn concurrent_changes_reach_every_node_and_are_audited_once() {
    let world = World::open().await;
    let other = world.reopen_with_settings(world.app.settings().clone()).await;
    let operator = Operator::authenticated("tables");
    let put = async |app: &App, prefix: &str| {
        let area = MobileArea::new(prefix.parse().unwrap(), "021").unwrap();
        Box::pin(mobile_areas::put(app, &operator, area)).await.unwrap();
    };
    tokio::join!(put(&world.app, "1380571"), put(&other, "1380010"), put(&other, "1380571"));
    other.reload_if_changed().await.unwrap();
    let before = other.config();
    for number in ["13805710001", "13800100001"] {
        assert_eq!(before.area_name(&Number::parse_dialable(number).unwrap()), Some("上海市"));
    }

    let file = "日期,名称\n2026-10-01,国庆节".as_bytes().into();
    calendar::import(&world.app, &operator, file, false).await.unwrap();
    assert!(other.reload_if_changed().await.unwrap());
    let after = other.config();
    let routing = after.routing_of(&AccountId::new(ACCOUNT));
    assert_eq!(routing.calendar.holiday_name("2026-10-01".parse().unwrap()), Some("国庆节"));
    assert!(
        Arc::ptr_eq(&before.tables().areas.table, &after.tables().areas.table),
        "an unchanged table is not read again"
    );

    let (page, all) = (PageRequest { after: None, limit: 100 }, TimeRange { from: None, to: None });
    let entries =
        audit::list(world.app.store().reader(), &AccountId::new(""), all, &page).await.unwrap();
    let own = entries.rows.iter().filter(|entry| entry.actor == "tables");
    let actions: Vec<_> = own.map(|entry| entry.action.as_str()).collect();
    assert_eq!(actions, ["national_calendar.update", "mobile_areas.update", "mobile_areas.update"]);
}
