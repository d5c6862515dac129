//! Calls while commits stall because another process holds SQLite's write lock.

use std::time::Duration;

use serde_json::{Value, json};

use crate::support::TIMEOUT;
use crate::support::clients::batch;
use crate::support::clients::states::wait_for_state;
use crate::support::phones::carrier_calls::carrier_calls;
use crate::support::phones::handsets::{CALLEE_HZ, Handset};
use crate::support::servers::lock::SqliteWriteLock;
use crate::support::world::{World, WorldConfig};

fn stall_commits(world: &World) -> SqliteWriteLock {
    SqliteWriteLock::acquire(&world.node.data_dir().join("yunling.db"))
}

#[tokio::test]
async fn calls_released_by_a_slow_commit_respect_max_cps() {
    let five_cps = |document: &mut Value| document["trunks"][0]["max_cps"] = json!(5);
    let world =
        World::start(WorldConfig { tenant: Some(&five_cps), ..WorldConfig::default() }).await;
    let to: Vec<String> = (0..25).map(|index| format!("138{index:06}10")).collect();
    let id = batch::send(&world.api, &to, &json!({})).await;
    world.carrier().wait_for(&to[0], "invite").await;
    let lock = stall_commits(&world);
    tokio::time::sleep(Duration::from_secs(3)).await;
    drop(lock);
    batch::wait_until(&world.api, &id, "finished", TIMEOUT, |item| item["state"] == "finished")
        .await;

    let times: Vec<i64> =
        carrier_calls(&world.carrier().events()).iter().map(|item| item.invited_us).collect();
    assert_eq!(times.len(), to.len());
    // Ten INVITEs span 1.8 s. The margin allows for a machine stall.
    assert!(times.windows(10).all(|window| window[9] - window[0] > 1_000_000), "{times:?}");
}

#[tokio::test]
async fn a_handset_whose_answer_was_not_stored_before_a_crash_gets_a_bye() {
    let mut world = World::start_default().await;
    let number = "13800100071";
    let lock = {
        let callee = Handset::new(world.carrier(), number, CALLEE_HZ, json!({})).await;
        let call = world.api.notice(number, &json!({ "times": 3 })).await;
        wait_for_state(&world.api, &call, "ringing").await;
        let lock = stall_commits(&world);
        callee.answer().await;
        callee.wait_for("acked").await;
        lock
    };
    world.node.kill_9();
    drop(lock);
    assert_eq!(world.carrier().count(number, "ended"), 0);
    world.node.restart().await;
    assert_eq!(world.carrier().wait_for(number, "ended").await["by"], "caller");
    let results = world.customer.wait_for_count(1, TIMEOUT).await;
    assert_eq!(results[0].field("result"), "0", "the call is recorded as answered");
}
