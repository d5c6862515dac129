//! `kill -9` during a campaign: every number has one result, no callee who answered is called
//! twice, and undialled numbers are still called.
//!
//! `YUNLING_SOAK=1` uses more numbers and kills. `YUNLING_SEED` reproduces a run's kill times.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::Duration;

use serde_json::json;

use crate::support::clients::campaign::{any_hour_settings, limit_channels};
use crate::support::clients::{batch, campaign};
use crate::support::phones::carrier_calls::{assert_no_number_called_twice, carrier_calls};
use crate::support::rng::{is_soak, seeded_rng};
use crate::support::world::{World, WorldConfig};
use crate::support::{TIMEOUT, results};

/// Number suffixes that select the simulated handset's behaviour. Most end the call quickly.
const BEHAVIOURS: [&str; 6] = ["10", "13", "12", "01", "00", "10"];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kills_during_a_campaign_lose_no_number_and_dial_none_twice() {
    let (numbers, kills) = if is_soak() { (5_000, 8) } else { (400, 2) };
    let config = WorldConfig {
        settings: any_hour_settings(),
        tenant: Some(&limit_channels(60)),
        ..WorldConfig::default()
    };
    let mut world = World::start(config).await;
    let mut rng = seeded_rng();
    let to: Vec<String> = (0..numbers)
        .map(|index| format!("138{index:06}{}", BEHAVIOURS[rng.usize(..BEHAVIOURS.len())]))
        .collect();
    let id = campaign::start(&world.api, &to, &json!({})).await;
    for kill in 1..=kills {
        // Keep every kill between the campaign's start and its end.
        let min_results = to.len() * kill / (kills + 2);
        world
            .customer
            .wait_until("results before the kill", 2 * TIMEOUT, |callbacks| {
                (results::count_events(callbacks) >= min_results).then_some(())
            })
            .await;
        tokio::time::sleep(Duration::from_micros(rng.u64(..300_000))).await;
        world.node.kill_9();
        let result_count = results::count_events(&world.customer.callbacks());
        println!("kill {kill} after {result_count} results");
        assert!(result_count < to.len(), "inconclusive: the campaign finished before kill {kill}");
        world.node.restart().await;
    }
    let done = campaign::wait_until(&world.api, &id, "finished", 10 * TIMEOUT, |progress| {
        progress["state"] == "finished"
    })
    .await;
    assert_eq!((&done["counts"]["refused"], &done["counts"]["cancelled"]), (&json!(0), &json!(0)));
    world
        .customer
        .wait_until("result of every number", 2 * TIMEOUT, |callbacks| {
            (results::count_events(callbacks) >= to.len()).then_some(())
        })
        .await;
    let results = batch::by_number(&world.customer.callbacks(), &id);
    assert_eq!(results.len(), to.len(), "each number has one result");
    let reached = results.values().filter(|result| result["result"] == "0").count();
    let answered_counts =
        ["answered", "confirmed"].map(|name| done["counts"][name].as_u64().unwrap());
    assert_eq!(answered_counts.iter().sum::<u64>(), reached as u64, "{done}");
    assert!(reached > numbers / 8, "inconclusive: only {reached} calls were answered");

    let calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&calls);
    // A call may be stored as dialled just before the kill, with its INVITE never sent.
    let never_dialled = to.len() - calls.len();
    assert!(never_dialled < numbers / 10, "{never_dialled} numbers were never called");
    assert_eq!(done["calls"], to.len(), "each number counts as one call: {done}");
    for call in &calls {
        let is_reached = results[&call.to]["result"] == "0";
        assert!(!is_reached || call.answered_us.is_some(), "{call:?}");
    }
}
