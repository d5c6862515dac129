//! `kill -9` at any moment. After the restart, every accepted number has exactly one result, none
//! is called twice, and no phone is left ringing or connected.
//!
//! `YUNLING_SOAK=1` kills more often. `YUNLING_SEED` reproduces a run's kill times.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use crate::support::clients::api::{AcceptedNotice, Api, notice_body};
use crate::support::clients::states::wait_for_state;
use crate::support::phones::carrier_calls::{
    CarrierCall, assert_all_hung_up, assert_no_number_called_twice, carrier_calls,
};
use crate::support::rng::{is_soak, seeded_rng};
use crate::support::tenant::ACCOUNT;
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT, results};

/// Maximum time from the restart to the end of recovery.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// Number of notices in progress when the process is killed.
const NOTICES: usize = 200;
/// An event this long before the kill must have been stored.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// Number suffixes that select the simulated handset's behaviour.
const BEHAVIOURS: [&str; 7] = ["00", "01", "10", "11", "15", "18", "55"];
/// The suffixes whose handsets answer if left to ring.
const ANSWERING: [&str; 5] = ["00", "01", "15", "18", "55"];

/// Raises the trunk's limits so that only the machine limits the test.
fn raise_limits(document: &mut Value) {
    document["trunks"][0]["max_calls"] = json!(1_000);
    document["trunks"][0]["max_cps"] = json!(1_000);
}

fn only_one_channel(document: &mut Value) {
    document["trunks"][0]["max_calls"] = json!(1);
}

/// Returns settings whose queue wait outlasts every restart, with a 10 s ring timeout.
fn long_queue_wait() -> Value {
    json!({ "calls": { "queue_max_wait": { "notices_s": 600 }, "ring_ms": 10_000 } })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kills_among_200_notices_lose_none_and_dial_none_twice() {
    let config = WorldConfig {
        settings: long_queue_wait(),
        tenant: Some(&raise_limits),
        ..WorldConfig::default()
    };
    let mut test = CrashTest::new(World::start(config).await);
    let kills = if is_soak() { 30 } else { 3 };
    for kill in 0..kills {
        // Every third kill hits the node while it recovers from the previous one.
        let in_recovery = kill % 3 == 1;
        if !in_recovery {
            test.top_up();
        }
        if kill == 0 {
            // Wait for answers once, because later kills may come before any.
            test.wait_until_answered(NOTICES / 3).await;
        }
        let max_delay = if in_recovery { Duration::from_secs(2) } else { Duration::from_secs(6) };
        test.kill_within(max_delay).await;
        let next_is_in_recovery = (kill + 1) % 3 == 1 && kill + 1 < kills;
        test.restart(next_is_in_recovery).await;
    }
    test.verify().await;
}

/// A node that is killed repeatedly, and the outcomes expected of it.
struct CrashTest {
    world: World,
    rng: fastrand::Rng,
    /// Requests in progress. Each retries until it is acknowledged.
    posts: JoinSet<(String, AcceptedNotice)>,
    post_permits: Arc<Semaphore>,
    posted: usize,
    /// Call-IDs that were up at a kill and whose end has not been awaited yet.
    orphans: HashSet<String>,
    /// Numbers that were up at some kill.
    interrupted: HashSet<String>,
    /// Numbers that answered well before a kill.
    had_answered: HashSet<String>,
}

impl CrashTest {
    fn new(world: World) -> Self {
        Self {
            world,
            rng: seeded_rng(),
            posts: JoinSet::new(),
            post_permits: Arc::new(Semaphore::new(16)),
            posted: 0,
            orphans: HashSet::new(),
            interrupted: HashSet::new(),
            had_answered: HashSet::new(),
        }
    }

    /// Posts notices until [`NOTICES`] are in progress. Runs in the background, so that a kill can
    /// interrupt a request.
    fn top_up(&mut self) {
        let running = self.posted - results::count_events(&self.world.customer.callbacks());
        for _ in running..NOTICES {
            let behaviour = BEHAVIOURS[self.rng.usize(..BEHAVIOURS.len())];
            let to = format!("138{:06}{behaviour}", self.posted);
            self.posted += 1;
            let (api, post_permits) = (self.world.api.clone(), Arc::clone(&self.post_permits));
            self.posts.spawn(async move {
                let _permit = post_permits.acquire().await.unwrap();
                let accepted = post_until_acknowledged(&api, &to).await;
                (to, accepted)
            });
        }
    }

    fn calls_at_carrier(&self) -> Vec<CarrierCall> {
        carrier_calls(&self.world.carrier().events())
    }

    /// Waits until `count` calls have been answered.
    async fn wait_until_answered(&self, count: usize) {
        let name = format!("{count} answered calls");
        self.world
            .carrier()
            .wait_until(&name, TIMEOUT, |events| {
                let calls = carrier_calls(events);
                let answered = calls.iter().filter(|call| call.answered_us.is_some()).count();
                (answered >= count).then_some(())
            })
            .await;
    }

    /// Kills the node after a random delay.
    async fn kill_within(&mut self, max_delay: Duration) {
        let delay = max_delay.mul_f64(self.rng.f64());
        tokio::time::sleep(delay.saturating_sub(SETTLE_TIME)).await;
        let mut answered: HashSet<String> = HashSet::new();
        if delay > SETTLE_TIME {
            let active_calls =
                self.calls_at_carrier().into_iter().filter(|call| call.answered_us.is_some());
            answered.extend(active_calls.map(|call| call.to));
        }
        tokio::time::sleep(delay.min(SETTLE_TIME)).await;
        self.world.node.kill_9();
        let ended = self.calls_at_carrier().into_iter().filter(|call| call.ended_by.is_some());
        let ended: HashSet<String> = ended.map(|call| call.call_id).collect();
        // The node's last INVITEs may not be in the carrier's log yet.
        self.world.carrier().catch_up().await;
        let mut active_calls = self.calls_at_carrier();
        active_calls.retain(|call| !ended.contains(&call.call_id));
        println!("killed after {delay:?} with {} calls up", active_calls.len());
        for call in active_calls {
            if answered.contains(&call.to) {
                self.had_answered.insert(call.to.clone());
            }
            self.interrupted.insert(call.to);
            self.orphans.insert(call.call_id);
        }
    }

    /// Restarts the node and checks that every orphaned call ends in time. With `into_recovery` it
    /// returns at once, so that the next kill hits the recovery.
    async fn restart(&mut self, into_recovery: bool) {
        if into_recovery {
            self.world.node.respawn();
            return;
        }
        let started = Instant::now();
        self.world.node.restart().await;
        let orphans = std::mem::take(&mut self.orphans);
        let remaining = RECOVERY_TIMEOUT.saturating_sub(started.elapsed());
        self.world
            .carrier()
            .wait_until("end of every call that was up at the kill", remaining, |events| {
                carrier_calls(events)
                    .iter()
                    .all(|call| !orphans.contains(&call.call_id) || call.ended_by.is_some())
                    .then_some(())
            })
            .await;
    }

    /// Waits until all calls have ended, then checks the callbacks, CDRs and carrier events.
    async fn verify(mut self) {
        let mut posted: BTreeMap<String, AcceptedNotice> = BTreeMap::new();
        while let Some(joined) = self.posts.join_next().await {
            let (to, accepted) = joined.unwrap();
            posted.insert(to, accepted);
        }
        assert_eq!(posted.len(), self.posted, "every post was acknowledged");
        let world = &self.world;
        world
            .customer
            .wait_until("result of every notice", 4 * TIMEOUT, |callbacks| {
                (results::count_events(callbacks) >= posted.len()).then_some(())
            })
            .await;
        world
            .carrier()
            .wait_until("end of every call", TIMEOUT, |events| {
                carrier_calls(events).iter().all(|call| call.ended_by.is_some()).then_some(())
            })
            .await;

        let results = results::by_request(&world.customer.callbacks());
        let requests: HashSet<&str> =
            posted.values().map(|accepted| accepted.request_id.as_str()).collect();
        let unknown: Vec<_> = results.keys().filter(|id| !requests.contains(id.as_str())).collect();
        assert!(unknown.is_empty(), "results for unknown requests: {unknown:?}");

        let calls = self.calls_at_carrier();
        assert_no_number_called_twice(&calls);
        assert_all_hung_up(&calls);
        let calls: HashMap<&str, &CarrierCall> =
            calls.iter().map(|call| (call.to.as_str(), call)).collect();
        let mut reached = 0;
        for (to, accepted) in &posted {
            let result = results
                .get(&accepted.request_id)
                .unwrap_or_else(|| panic!("{to} has no result ({accepted:?})"));
            self.check_result(to, result, calls.get(to.as_str()).copied());
            self.check_record(accepted, result).await;
            reached += usize::from(result["result"] == "0");
        }
        let (interrupted, had_answered) = (self.interrupted.len(), self.had_answered.len());
        println!(
            "{} notices, {reached} reached, {interrupted} interrupted, {had_answered} of them in mid-call",
            posted.len()
        );
        assert!(reached >= posted.len() / 10, "inconclusive: only {reached} calls were answered");
        assert!(
            interrupted >= NOTICES / 10,
            "inconclusive: only {interrupted} calls were interrupted"
        );
    }

    /// Checks a result against the carrier's view of the call.
    fn check_result(&self, to: &str, result: &Value, call: Option<&CarrierCall>) {
        assert_eq!(result["to"], to);
        let answered = call.is_some_and(|call| call.answered_us.is_some());
        let behaviour = &to[to.len() - 2..];
        let interrupted = self.interrupted.contains(to);
        let is_reached = result["result"] == "0";
        if is_reached {
            assert!(answered, "{to} is wrongly reported as answered: {result} {call:?}");
            assert!(result["answertime"] != "" && result["reason"] == "", "{result}");
        } else {
            assert!(result["answertime"] == "" && result["duration"] == "0", "{result}");
        }
        if self.had_answered.contains(to) {
            assert!(is_reached, "{to} had answered before the kill: {result} {call:?}");
        }
        if ANSWERING.contains(&behaviour) && call.is_some() && !interrupted {
            assert!(is_reached, "{to} failed without being interrupted: {result} {call:?}");
        }
        match behaviour {
            "10" => assert_eq!(result["reason"], "2", "{result}"),
            // Reason 1 is the ring timeout. A crash would give another reason.
            "11" if call.is_some() && !interrupted => {
                assert_eq!(result["reason"], "1", "{result}")
            }
            _ => {}
        }
    }

    /// Checks that the stored CDR matches the callback.
    async fn check_record(&self, accepted: &AcceptedNotice, result: &Value) {
        let record = self.world.api.call(&accepted.call_id).await;
        assert_eq!(record["state"], "ended", "{record}");
        for field in ["result", "reason", "answertime", "duration", "inputkey"] {
            assert_eq!(record[field], result[field], "{field} of {record} and {result}");
        }
    }
}

/// Posts a notice with an `Idempotency-Key`, retrying until there is a response, as a careful
/// customer would.
async fn post_until_acknowledged(api: &Api, to: &str) -> AcceptedNotice {
    let path = format!("/Accounts/{ACCOUNT}/VoiceNotices");
    let fields = if to.ends_with("01") { json!({ "finishkey": "1" }) } else { json!({}) };
    let body = notice_body(to, &fields);
    loop {
        let headers = [("Idempotency-Key", to)];
        match api.try_send(Method::POST, &path, Some(&body), &headers).await {
            Ok(reply) => return AcceptedNotice::from_reply(to, &reply),
            // The node is down or still starting.
            Err(_) => tokio::time::sleep(POLL_INTERVAL * 10).await,
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_was_left_ringing_is_cancelled() {
    let mut world = World::start_default().await;
    let to = "13800100011";
    let accepted = world.api.notice(to, &json!({ "userdata": "ringing" })).await;
    world.carrier().wait_for(to, "ringing").await;
    world.node.kill_9();
    assert_eq!(world.carrier().count(to, "cancel"), 0, "no CANCEL before the restart");

    let cancel = restart_and_wait_for_event(&mut world, to, "cancel").await;
    assert_eq!(cancel["in_time"], true, "{cancel}");
    let result = world.customer.wait_for_result(&accepted.request_id).await.json();
    assert_eq!((&result["result"], &result["reason"]), (&json!("1"), &json!("2")), "{result}");
    assert_eq!((&result["answertime"], &result["duration"]), (&json!(""), &json!("0")));
    assert_eq!(
        (&result["callid"], &result["userdata"]),
        (&json!(accepted.call_id), &json!("ringing"))
    );
    assert_ended_once(&world, to, "cancel").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_that_was_left_in_mid_prompt_is_hung_up() {
    let mut world = World::start_default().await;
    let to = "13800100000";
    let accepted = world.api.notice(to, &json!({ "times": 3 })).await;
    wait_for_state(&world.api, &accepted, "answered").await;
    world.node.kill_9();
    assert_eq!(world.carrier().count(to, "ended"), 0, "the call is still connected");

    restart_and_wait_for_event(&mut world, to, "bye_received").await;
    let result = world.customer.wait_for_result(&accepted.request_id).await.json();
    assert_eq!((&result["result"], &result["reason"]), (&json!("0"), &json!("")), "{result}");
    for stamp in ["starttime", "ringtime", "answertime", "endtime"] {
        assert_eq!(result[stamp].as_str().map(str::len), Some(14), "{stamp} of {result}");
    }
    assert_ended_once(&world, to, "caller").await;
}

/// The callee answers while the node is down. The carrier retransmits its 200 until the next
/// process sends the ACK and hangs up.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_answered_while_the_node_was_down_is_hung_up() {
    let mut world = World::start_default().await;
    let to = "13800100018";
    let accepted = world.api.notice(to, &json!({})).await;
    world.carrier().wait_for(to, "ringing").await;
    world.node.kill_9();
    world.carrier().wait_for(to, "answered").await;

    restart_and_wait_for_event(&mut world, to, "bye_received").await;
    world.carrier().wait_for(to, "acked").await;
    world.customer.wait_for_result(&accepted.request_id).await;
    assert_ended_once(&world, to, "caller").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queued_call_is_dialled_after_the_crash() {
    let config = WorldConfig {
        settings: long_queue_wait(),
        tenant: Some(&only_one_channel),
        ..WorldConfig::default()
    };
    let mut world = World::start(config).await;
    let (first, second) = ("13800100100", "13800100255");
    let running = world.api.notice(first, &json!({ "times": 3 })).await;
    wait_for_state(&world.api, &running, "answered").await;
    let waiting = world.api.notice(second, &json!({})).await;
    wait_for_state(&world.api, &waiting, "queued").await;
    world.node.kill_9();
    assert_eq!(world.carrier().count(second, "invite"), 0, "the only channel is in use");

    restart_and_wait_for_event(&mut world, first, "bye_received").await;
    for (accepted, result) in [(&running, "0"), (&waiting, "0")] {
        let callback = world.customer.wait_for_result(&accepted.request_id).await;
        assert_eq!(callback.field("result"), result, "{}", callback.json());
    }
    assert_ended_once(&world, first, "caller").await;
    assert_ended_once(&world, second, "caller").await;
}

/// Restarts the node and waits for the carrier event that shows the orphaned call was ended.
async fn restart_and_wait_for_event(world: &mut World, to: &str, kind: &str) -> Value {
    let started = Instant::now();
    world.node.restart().await;
    let remaining = RECOVERY_TIMEOUT.saturating_sub(started.elapsed());
    world
        .carrier()
        .wait_until(&format!("{kind} for {to}"), remaining, |events| {
            events.iter().find(|event| event["to"] == to && event["kind"] == kind).cloned()
        })
        .await
}

/// Asserts that the number was called once, was ended by `by`, and has one result. A further notice
/// acts as a barrier: anything still pending would arrive before its result.
async fn assert_ended_once(world: &World, to: &str, by: &str) {
    let probe = format!("{}55", &to[..to.len() - 2].replacen("138", "139", 1));
    let accepted = world.api.notice(&probe, &json!({ "times": 1 })).await;
    let result = world.customer.wait_for_result(&accepted.request_id).await;
    assert_eq!(result.field("result"), "0", "a new call succeeds: {}", result.json());
    let ended = world.carrier().wait_for(to, "ended").await;
    assert_eq!(ended["by"], by, "{ended}");
    assert_eq!(world.carrier().count(to, "invite"), 1, "{:?}", world.carrier().event_kinds(to));
    let results = results::by_request(&world.customer.callbacks());
    assert_eq!(results.values().filter(|result| result["to"] == to).count(), 1);
}
