//! Monthly usage over HTTP.

use serde_json::json;
use yunling_app::cdrs;
use yunling_domain::Micros;

use super::support::world::{APPID, SEMANTIC_APPID, World};

#[tokio::test]
async fn months_follow_the_accounts_zone_and_each_call_is_rounded_up() {
    let world = World::open().await;
    // 2028-03-01 00:30 in Shanghai is still February in UTC.
    let target = Micros(1_835_454_600_000_000);
    world.clock.shift_ms(target.ms_since(world.app.clock().now()));
    world.finished_notice().await;
    cdrs::roll_up_counts(&world.app).await.unwrap();
    world.finished_notice().await;

    let two_calls = json!({ "calls": 2, "answered": 2, "talkS": 30, "billableMinutes": 2 });
    let march = world.get("/api/v1/usage").await.body;
    assert_eq!((&march["month"], &march["total"]), (&json!("2028-03"), &two_calls), "{march}");
    assert_eq!(march["days"][0], json!({ "date": "2028-03-01", "usage": two_calls }));
    assert_eq!(
        march["applications"],
        json!([{ "application": APPID, "name": APPID, "usage": two_calls }])
    );
    assert_eq!(march["callTypes"], json!([{ "callType": "notice", "usage": two_calls }]));

    let february = world.get("/api/v1/usage?month=2028-02").await.body;
    assert_eq!(february["days"].as_array().unwrap().len(), 29);
    assert_eq!(february["total"]["calls"], 0);
    for (application, calls) in [(APPID, 2), (SEMANTIC_APPID, 0)] {
        let response = world.get(&format!("/api/v1/usage?application={application}")).await;
        assert_eq!(response.body["total"]["calls"], calls, "{application}");
    }
    for month in ["2028", "2028-13", "2028-03-01", "99999-01", "March"] {
        let response = world.get(&format!("/api/v1/usage?month={month}")).await;
        assert_eq!(response.body["field"], "month", "{month}");
    }
}
