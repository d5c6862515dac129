//! Repeated `kill -9` during a batch: every number has one result, and no callee who answered is
//! called twice.
//!
//! `YUNLING_SOAK=1` uses 10,000 numbers and ten kills. `YUNLING_SEED` reproduces a run's kill
//! times.

use serde_json::{Value, json};

use crate::support::clients::batch;
use crate::support::phones::carrier_calls::carrier_calls;
use crate::support::rng::{is_soak, seeded_rng};
use crate::support::world::{World, WorldConfig};
use crate::support::{TIMEOUT, results};

/// Number suffixes that select the simulated handset's behaviour. Most end the call quickly.
const BEHAVIOURS: [&str; 8] = ["10", "13", "12", "10", "55", "00", "10", "16"];

fn high_limits(document: &mut Value) {
    document["trunks"][0]["max_calls"] = json!(300);
    document["trunks"][0]["max_cps"] = json!(250);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kills_during_a_batch_lose_no_number_and_dial_none_twice() {
    let (numbers, kills) = if is_soak() { (10_000, 10) } else { (2_000, 3) };
    let mut world =
        World::start(WorldConfig { tenant: Some(&high_limits), ..WorldConfig::default() }).await;
    let mut rng = seeded_rng();
    let mut to: Vec<String> = (0..numbers)
        .map(|index| format!("138{index:06}{}", BEHAVIOURS[rng.usize(..BEHAVIOURS.len())]))
        .collect();
    to.extend(["x1".to_owned(), "x2".to_owned()]);
    let id = batch::send(&world.api, &to, &json!({})).await;
    for kill in 1..=kills {
        // Keep every kill between the batch's start and its end.
        let boundary = |kill: usize| to.len() * kill / (kills + 2);
        let min_results = rng.usize(boundary(kill)..boundary(kill + 1));
        world
            .customer
            .wait_until("results before the kill", 2 * TIMEOUT, |callbacks| {
                (results::count_events(callbacks) >= min_results).then_some(())
            })
            .await;
        world.node.kill_9();
        let active_calls = carrier_calls(&world.carrier().events());
        let active_calls = active_calls.iter().filter(|call| call.ended_by.is_none()).count();
        let result_count = results::count_events(&world.customer.callbacks());
        println!("kill {kill} with {active_calls} calls up after {result_count} results");
        assert!(result_count < to.len(), "inconclusive: the batch finished before kill {kill}");
        world.node.restart().await;
    }
    let done = batch::wait_and_verify(&world, &id, &to).await;
    assert_eq!(done["counts"]["invalid"], 2, "{done}");
}
