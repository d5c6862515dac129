//! What calls do while commits stall. Another process holds SQLite's write lock.

use std::time::Duration;

use serde_json::{Value, json};

use crate::support::handsets::{CALLEE_HZ, Handset};
use crate::support::lock::Lock;
use crate::support::phones::phones;
use crate::support::states::wait_for_state;
use crate::support::world::{Plan, World};
use crate::support::{PATIENCE, batch};

fn stall(world: &World) -> Lock {
    Lock::take(&world.node.data_dir().join("yunling.db"))
}

#[tokio::test]
async fn the_calls_that_one_slow_commit_releases_keep_to_max_cps() {
    let five_a_second = |document: &mut Value| document["trunks"][0]["max_cps"] = json!(5);
    let world = World::start(Plan { tenant: Some(&five_a_second), ..Plan::default() }).await;
    let to: Vec<String> = (0..25).map(|index| format!("138{index:06}10")).collect();
    let id = batch::send(&world.api, &to, &json!({})).await;
    world.carrier().wait_for(&to[0], "invite").await;
    let lock = stall(&world);
    tokio::time::sleep(Duration::from_secs(3)).await;
    drop(lock);
    batch::wait_until(&world.api, &id, "finished", PATIENCE, |it| it["state"] == "finished").await;

    let times: Vec<i64> =
        phones(&world.carrier().events()).iter().map(|it| it.invited_us).collect();
    assert_eq!(times.len(), to.len());
    // Ten INVITEs span 1.8 s. The margin is for a pause of the machine.
    assert!(times.windows(10).all(|ten| ten[9] - ten[0] > 1_000_000), "{times:?}");
}

#[tokio::test]
async fn a_handset_whose_answer_was_not_stored_before_a_crash_gets_a_bye() {
    let mut world = World::usual().await;
    let number = "13800100071";
    let lock = {
        let callee = Handset::new(world.carrier(), number, CALLEE_HZ, json!({})).await;
        let call = world.api.notice(number, &json!({ "times": 3 })).await;
        wait_for_state(&world.api, &call, "ringing").await;
        let lock = stall(&world);
        callee.answer().await;
        callee.wait_for("acked").await;
        lock
    };
    world.node.kill_9();
    drop(lock);
    assert_eq!(world.carrier().count(number, "ended"), 0);
    world.node.restart().await;
    assert_eq!(world.carrier().wait_for(number, "ended").await["by"], "caller");
    let results = world.customer.wait_for_count(1, PATIENCE).await;
    assert_eq!(results[0].field("result"), "0", "the call is recorded as answered");
}
