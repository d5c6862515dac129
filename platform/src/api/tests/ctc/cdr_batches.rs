//! Live CDRs pushed in batches.

use serde_json::{Value, json};
use yunling_app::cdrs::live_batches::flush_due;

use super::{finish_click_to_call, open_with, start_click_to_call};
use crate::api::tests::support::world::World;

const BATCH_SIZE: usize = 3;

async fn finished_record(world: &World, changes: &Value) -> Value {
    let sid = start_click_to_call(world, changes).await;
    finish_click_to_call(world, &sid).await;
    world.get(&format!("/api/v1/cdrs/{sid}")).await.body
}

/// Flushes as two nodes would, and returns the bodies of this kind in the outbox, oldest first.
async fn callbacks(world: &World, kind: &str) -> Vec<Value> {
    tokio::try_join!(flush_due(&world.app, BATCH_SIZE), flush_due(&world.app, BATCH_SIZE)).unwrap();
    let listed = world.get("/api/v1/callback-deliveries").await.body["deliveries"].take();
    let mut bodies = Vec::new();
    for delivery in listed.as_array().unwrap().iter().rev().filter(|row| row["kind"] == kind) {
        let path = format!("/api/v1/callback-deliveries/{}", delivery["id"].as_str().unwrap());
        let body = world.get(&path).await.body["body"].take();
        bodies.push(serde_json::from_str(body.as_str().unwrap()).unwrap());
    }
    bodies
}

#[tokio::test]
async fn records_wait_for_one_batch_unless_the_request_has_a_url() {
    let (world, _conversations) = open_with("cdr_batch_s: 600").await;
    let mut records = Vec::new();
    for changes in [json!({}), json!({}), json!({ "cdrUrl": "http://127.0.0.1:9000/own" })] {
        records.push(finished_record(&world, &changes).await);
        world.clock.shift_ms(100_000);
    }
    let single = callbacks(&world, "click.cdr").await;
    assert_eq!(single.len(), 1);
    assert_eq!(single[0]["conversationSid"], records[2]["conversationSid"]);
    assert!(callbacks(&world, "cdr.batch").await.is_empty());

    // Only the first record is due after the first step.
    for _ in 0..2 {
        world.clock.shift_ms(320_000);
        assert_eq!(callbacks(&world, "cdr.batch").await, [json!({ "cdrs": records[..2] })]);
    }
}

#[tokio::test]
async fn full_batches_leave_at_once_and_no_record_is_lost() {
    let (world, _conversations) = open_with("cdr_batch_s: 600").await;
    let mut records = Vec::new();
    for _ in 0..7 {
        records.push(finished_record(&world, &json!({})).await);
    }
    flush_due(&world.app, BATCH_SIZE).await.unwrap();
    let expected: Vec<_> = records.chunks(BATCH_SIZE).map(|cdrs| json!({ "cdrs": cdrs })).collect();
    assert_eq!(callbacks(&world, "cdr.batch").await, expected[..2]);
    world.clock.shift_ms(620_000);
    assert_eq!(callbacks(&world, "cdr.batch").await, expected);
}
