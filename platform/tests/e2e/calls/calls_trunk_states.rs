//! Calls while trunks register, stop responding, reject calls, are drained and recover.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::clients::api::AcceptedNotice;
use crate::support::clients::operator::Operator;
use crate::support::clients::states::wait_for_state;
use crate::support::phones::carrier::Carrier;
use crate::support::phones::handsets::{CALLEE_HZ, Handset};
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT};

impl Operator {
    async fn trunk(&self, name: &str) -> Value {
        self.request(Method::GET, &format!("/api/v1/trunks/{name}")).await
    }

    async fn post_trunk_action(&self, name: &str, action: &str) -> Value {
        self.request(Method::POST, &format!("/api/v1/trunks/{name}/{action}")).await
    }

    /// Waits until the trunk's status satisfies `condition`.
    async fn wait_for(
        &self,
        name: &str,
        description: &str,
        condition: impl Fn(&Value) -> bool,
    ) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let trunk = self.trunk(name).await;
            if condition(&trunk) {
                return trunk;
            }
            assert!(Instant::now() < deadline, "not {description} within {TIMEOUT:?}: {trunk:#}");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn wait_for_state(&self, name: &str, state: &str) -> Value {
        self.wait_for(name, state, |trunk| trunk["state"] == state).await
    }
}

fn single_play() -> Value {
    json!({ "times": 1 })
}

async fn assert_succeeds(world: &World, to: &str, accepted: &AcceptedNotice) {
    let callback = world.customer.wait_for_result(&accepted.request_id).await;
    assert_eq!(callback.field("result"), "0", "{to}: {}", callback.json());
}

fn invite_count(carrier: &Carrier, to: &str) -> usize {
    carrier.count(to, "invite")
}

/// A trunk registers with a password. When the carrier stops, the trunk is marked down and calls
/// are refused. When the carrier restarts, the trunk is marked up again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trunk_registers_dies_and_comes_back() {
    let tenant = |document: &mut Value| {
        let trunk = document["trunks"][0].as_object_mut().unwrap();
        let registration = json!({
            "username": "line", "password": "secret", "register": true,
            "register_expires_s": 60, "probe_s": 1,
        });
        trunk.extend(registration.as_object().unwrap().clone());
    };
    let auth_args: &[&str] = &["--register-user", "line", "--register-password", "secret"];
    let config =
        WorldConfig { carriers: &[auth_args], tenant: Some(&tenant), ..WorldConfig::default() };
    let mut world = World::start(config).await;
    let operator = Operator::new(&world.node);

    let up = operator
        .wait_for("carrier-a", "registered and answering", |trunk| {
            trunk["registration"]["state"] == "registered"
                && trunk["probe"]["roundTripMs"].is_number()
        })
        .await;
    assert_eq!(up["state"], "up");
    assert!(up["registration"]["expiresAt"].is_string(), "{up:#}");
    let with_messages = operator.wait_for("carrier-a", "reporting its last messages", |trunk| {
        let messages = trunk["lastMessages"].to_string();
        ["\"REGISTER ", "\"SIP/2.0 401 ", "Authorization: Digest …", "\"OPTIONS "]
            .iter()
            .all(|text| messages.contains(text))
    });
    let messages = with_messages.await["lastMessages"].to_string();
    assert!(!messages.contains("response="), "the digest response is exposed: {messages}");
    let events = world.carrier().events();
    assert!(events.iter().any(|event| event["kind"] == "registered" && event["user"] == "line"));
    assert_succeeds(&world, "13800600100", &world.api.notice("13800600100", &single_play()).await)
        .await;
    let after_call = operator.trunk("carrier-a").await;
    assert_eq!(after_call["counts"]["answered"], 1, "{after_call:#}");
    assert!(world.node.metrics().await.contains("yunling_trunk_up{trunk=\"carrier-a\"} 1"));

    world.carriers[0].kill_9();
    let down = operator.wait_for_state("carrier-a", "down").await;
    assert_eq!(down["why"], "options_silent", "{down:#}");
    assert!(world.node.metrics().await.contains("yunling_trunk_up{trunk=\"carrier-a\"} 0"));
    let refused = world.api.notice_refused("13800600200", &single_play()).await;
    assert_eq!(refused.body["statusCode"], "-6", "{refused:?}");
    assert_eq!(world.node.healthz().await.unwrap().0, 200, "a down trunk does not fail healthz");

    world.carriers[0].restart().await;
    operator.wait_for_state("carrier-a", "up").await;
    assert_succeeds(&world, "13800600300", &world.api.notice("13800600300", &single_play()).await)
        .await;
}

/// A call fails over to the second trunk when the first rejects it or does not respond.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusal_and_silence_fail_over() {
    for (mode, code, to) in
        [("refuse", "503", "13800610100"), ("silent", "no_reply", "13800610200")]
    {
        let tenant = |document: &mut Value| {
            for trunk in document["trunks"].as_array_mut().unwrap() {
                trunk["probe_s"] = 0.into();
            }
        };
        // Long, because it also applies to the carriers that do reply.
        let settings = json!({ "calls": { "no_reply_ms": 6_000 } });
        let first: &[&str] = &["--invites", mode];
        let config = WorldConfig { settings, carriers: &[first, &[]], tenant: Some(&tenant) };
        let world = World::start(config).await;
        let operator = Operator::new(&world.node);
        let accepted = world.api.notice(to, &single_play()).await;
        assert_succeeds(&world, to, &accepted).await;
        assert_eq!(
            (invite_count(&world.carriers[0], to), invite_count(&world.carriers[1], to)),
            (1, 1)
        );
        let (first, second) =
            (operator.trunk("carrier-a").await, operator.trunk("carrier-b").await);
        assert_eq!(first["counts"]["failedByCode"], json!({ code: 1 }), "{first:#}");
        assert_eq!((&first["counts"]["failedOver"], &first["probe"]), (&json!(1), &Value::Null));
        assert_eq!((&second["counts"]["answered"], &second["state"]), (&json!(1), &json!("up")));
    }
}

/// A drained trunk keeps its live call and gets no new ones. Draining survives a kill and lasts
/// until the trunk is resumed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drained_trunk_keeps_its_call_and_gets_no_other() {
    let mut world =
        World::start(WorldConfig { carriers: &[&[], &[]], ..WorldConfig::default() }).await;
    let operator = Operator::new(&world.node);
    let (live, next, after_restart) = ("13800620100", "13800620200", "13800620300");
    // Two plays, each with a 5 s DTMF window.
    let live_notice = world.api.notice(live, &json!({ "times": 2, "finishkey": "1" })).await;
    wait_for_state(&world.api, &live_notice, "answered").await;
    assert_eq!(operator.trunk("carrier-a").await["load"]["calls"], 1);

    assert_eq!(operator.post_trunk_action("carrier-a", "drain").await["draining"], true);
    assert_succeeds(&world, next, &world.api.notice(next, &single_play()).await).await;
    assert_eq!(
        (invite_count(&world.carriers[0], next), invite_count(&world.carriers[1], next)),
        (0, 1)
    );
    assert_succeeds(&world, live, &live_notice).await;
    let ended = world.carriers[0].wait_for(live, "ended").await;
    assert_eq!(ended["by"], "caller", "the notice plays to its end: {ended}");

    world.node.kill_9();
    world.node.restart().await;
    assert_eq!(operator.trunk("carrier-a").await["draining"], true, "draining survives a kill");
    assert_succeeds(&world, after_restart, &world.api.notice(after_restart, &single_play()).await)
        .await;
    assert_eq!(invite_count(&world.carriers[0], after_restart), 0);

    operator.post_trunk_action("carrier-b", "drain").await;
    let refused = world.api.notice_refused("13800620400", &single_play()).await;
    assert_eq!(refused.body["statusCode"], "-6", "drained trunks count as down: {refused:?}");
    operator.post_trunk_action("carrier-a", "resume").await;
    let after_resume = "13800620500";
    assert_succeeds(&world, after_resume, &world.api.notice(after_resume, &single_play()).await)
        .await;
    assert_eq!(invite_count(&world.carriers[0], after_resume), 1);
}

/// The longest matching prefix of the called number selects among the caller ID's trunks.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_route_chooses_the_trunk() {
    let tenant = |document: &mut Value| {
        document["routes"] = json!([
            { "prefix": "0086138", "trunks": ["carrier-b", "carrier-a"] },
            { "prefix": "13800637", "trunks": ["carrier-a"] },
        ]);
    };
    let config =
        WorldConfig { carriers: &[&[], &[]], tenant: Some(&tenant), ..WorldConfig::default() };
    let world = World::start(config).await;
    // (number, which carrier gets it)
    for (to, index) in [("13800630100", 1), ("13800637100", 0), ("13900630100", 0)] {
        assert_succeeds(&world, to, &world.api.notice(to, &single_play()).await).await;
        assert_eq!(invite_count(&world.carriers[index], to), 1, "{to}");
        assert_eq!(invite_count(&world.carriers[1 - index], to), 0, "{to}");
    }
    let mut fields = single_play();
    fields["from"] = crate::support::tenant::carrier_caller_id(1).into();
    let refused = world.api.notice_refused("13800637200", &fields).await;
    assert_eq!(refused.body["statusCode"], "-5", "{refused:?}");
    assert_eq!(
        refused.body["errorCode"], "20007",
        "the caller ID has no trunk on the route: {refused:?}"
    );
}

/// A call accepted while its trunk was available waits for the trunk, and is dialled when it
/// returns.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_wait_for_a_trunk_that_comes_back() {
    let tenant = |document: &mut Value| document["trunks"][0]["max_calls"] = 1.into();
    let settings = json!({ "calls": { "queue_max_wait": { "notices_s": 60 } } });
    let config = WorldConfig { settings, tenant: Some(&tenant), ..WorldConfig::default() };
    let world = World::start(config).await;
    let operator = Operator::new(&world.node);
    let numbers = ["13800640100", "13800640200", "13800640300"];
    // This call holds the only channel until the trunk is drained.
    let first = Handset::new(world.carrier(), numbers[0], CALLEE_HZ, json!({})).await;
    let mut accepted = Vec::new();
    for to in numbers {
        accepted.push(world.api.notice(to, &single_play()).await);
    }
    world.carrier().wait_for(numbers[0], "invite").await;
    operator.post_trunk_action("carrier-a", "drain").await;
    first.answer().await;
    assert_succeeds(&world, numbers[0], &accepted[0]).await;
    // Leave time for an incorrect dial on the channel that is now free.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let waiting = numbers.iter().filter(|to| invite_count(world.carrier(), to) == 0).count();
    assert_eq!(waiting, 2, "queued calls are not dialled on a drained trunk");
    operator.post_trunk_action("carrier-a", "resume").await;
    for (to, accepted) in numbers.iter().zip(&accepted) {
        assert_succeeds(&world, to, accepted).await;
    }
}

/// In a burst over two trunks, neither exceeds its concurrency or rate limit, and every call is
/// made.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_burst_keeps_to_the_limits_of_both_trunks() {
    const CALLS: usize = 60;
    const MAX_CALLS: usize = 8;
    const MAX_CPS: usize = 10;
    let tenant = |document: &mut Value| {
        for trunk in document["trunks"].as_array_mut().unwrap() {
            trunk["max_calls"] = MAX_CALLS.into();
            trunk["max_cps"] = MAX_CPS.into();
        }
    };
    let quick_answer_args: &[&str] = &["--answer-after-ms", "100"];
    let settings = json!({ "calls": { "queue_max_wait": { "notices_s": 60 } } });
    let config = WorldConfig {
        settings,
        carriers: &[quick_answer_args, quick_answer_args],
        tenant: Some(&tenant),
    };
    let world = World::start(config).await;
    let mut sent = Vec::new();
    for index in 0..CALLS {
        let to = format!("138006{index:03}00");
        // One short play.
        let fields = json!({ "times": 1, "contents": [{ "type": "digits", "content": "1" }] });
        sent.push((world.api.notice(&to, &fields).await, to));
    }
    for (accepted, to) in &sent {
        assert_succeeds(&world, to, accepted).await;
    }
    let mut total = 0;
    for carrier in &world.carriers {
        let (mut active_calls, mut peak, mut starts) = (0_usize, 0, Vec::new());
        for event in carrier.events() {
            match event["kind"].as_str().unwrap() {
                "invite" => {
                    active_calls += 1;
                    peak = peak.max(active_calls);
                    starts.push(event["at_us"].as_i64().unwrap());
                }
                "ended" => active_calls -= 1,
                _ => {}
            }
        }
        total += starts.len();
        assert!(peak <= MAX_CALLS, "{peak} calls at once on {}", carrier.address());
        // One second's worth of calls, plus one or two that were delayed in transit.
        let window = MAX_CPS + 3;
        let too_fast =
            starts.windows(window).find(|calls| calls[window - 1] - calls[0] < 1_000_000);
        assert_eq!(too_fast, None, "more than {MAX_CPS} calls in a second");
        assert!(
            starts.len() > CALLS / 6,
            "each trunk carries a share of the calls: {}",
            starts.len()
        );
    }
    assert_eq!(total, CALLS, "each call was made once");
}
