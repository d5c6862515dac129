//! The trunks of the admin API.

use std::time::Instant;

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::ports::Clock as _;
use yunling_app::trunks::TrunkMessage;
use yunling_domain::Micros;
use yunling_domain::sip_trace::Direction;
use yunling_domain::trunk_health::TrunkObservation;

use super::support::world::{HttpResponse, World, sample};
use crate::clock::SystemClock;

async fn send_as_operator(world: &World, method: Method, path: &str) -> HttpResponse {
    let bearer = format!("Bearer {}", world.operator_token());
    world.request(method, path, &bearer, Value::Null).await
}

#[tokio::test]
async fn a_trunk_is_reported_as_this_node_sees_it() {
    let world = World::open().await;
    let read =
        async || send_as_operator(&world, Method::GET, "/api/v1/trunks/carrier-a").await.body;
    let initial_trunk = read().await;
    for (name, value) in [
        ("name", json!("carrier-a")),
        ("address", json!("127.0.0.1:5070")),
        ("transport", json!("udp")),
        ("enabled", json!(true)),
        ("draining", json!(false)),
        ("state", json!("unknown")),
        ("probe", json!({ "everyS": 30, "silentTimes": 0 })),
        ("load", json!({ "calls": 0, "cps": 0 })),
        ("node", json!("10000")),
    ] {
        assert_eq!(initial_trunk[name], value, "{name}");
    }
    assert!(initial_trunk["since"].as_str().unwrap().ends_with('Z'));
    assert_eq!((initial_trunk.get("why"), initial_trunk.get("registration")), (None, None));

    let (trunks, now) = (world.app.trunks(), SystemClock.now());
    trunks.record_observation(
        "carrier-a",
        TrunkObservation::ProbeAnswered { round_trip_ms: 2.5 },
        now,
    );
    for cause in ["503", "no_reply", "503"] {
        trunks.record_dialled("carrier-a", now);
        trunks.record_failed("carrier-a", cause);
    }
    trunks.record_dialled("carrier-a", now);
    trunks.record_answered("carrier-a");
    let up = read().await;
    assert_eq!((&up["state"], &up["probe"]["roundTripMs"]), (&json!("up"), &json!(2.5)));
    assert_eq!(up["counts"]["failedByCode"], json!({ "503": 2, "no_reply": 1 }));
    assert_eq!((&up["counts"]["dialled"], &up["counts"]["asr"]), (&json!(4), &json!(0.25)));

    let unanswered =
        TrunkObservation::ProbeFailed { sip_code: None, text: "no answer".to_owned(), count: 2 };
    trunks.record_observation("carrier-a", unanswered, SystemClock.now());
    let down = read().await;
    assert_eq!(
        [&down["state"], &down["why"], &down["detail"]],
        ["down", "options_silent", "no answer"]
    );
    assert_eq!(down.get("until"), None, "an unresponsive trunk has no recovery time");
    assert_eq!(down["lastMessages"], json!([]));
    trunks.record_message(
        "carrier-a",
        Instant::now(),
        TrunkMessage {
            at: Micros(0),
            direction: Direction::Sent,
            local: "127.0.0.1:5060".parse().unwrap(),
            remote: "127.0.0.1:5070".parse().unwrap(),
            text: "OPTIONS".into(),
        },
    );
    assert_eq!(
        read().await["lastMessages"],
        json!([{
            "at": "1970-01-01T00:00:00.000000Z", "direction": "sent", "local": "127.0.0.1:5060",
            "remote": "127.0.0.1:5070", "text": "OPTIONS",
        }])
    );
    let list = send_as_operator(&world, Method::GET, "/api/v1/trunks").await.body;
    assert_eq!(list["trunks"].as_array().unwrap().len(), 1);
    assert_eq!(list["trunks"][0]["why"], "options_silent");
    assert_eq!(list["trunks"][0].get("lastMessages"), None);

    let full =
        TrunkObservation::CallRefused { retry_after_s: 60, text: "Trunk Is Full".to_owned() };
    trunks.record_observation("carrier-a", full, SystemClock.now());
    let full = read().await;
    assert_eq!([&full["why"], &full["detail"]], ["calls_refused", "Trunk Is Full"]);
    assert!(full["until"].as_str().unwrap() > full["since"].as_str().unwrap(), "{full}");
}

#[tokio::test]
async fn a_drained_trunk_takes_no_calls_until_it_is_resumed() {
    let world = World::open().await;
    let post = async |action: &str| {
        send_as_operator(&world, Method::POST, &format!("/api/v1/trunks/carrier-a/{action}")).await
    };
    let first = post("drain").await;
    assert_eq!((first.status, &first.body["draining"]), (StatusCode::OK, &json!(true)));
    assert_eq!(first.body["drainedBy"], "operator token");
    assert_eq!(first.body["state"], "unknown", "draining does not change the health state");
    let again = post("drain").await;
    assert_eq!(again.body["drainingSince"], first.body["drainingSince"]);
    assert_eq!(world.send_notice(&sample()).await.envelope()[0], "-6");

    let resumed = post("resume").await;
    assert_eq!(resumed.body["draining"], false);
    assert_eq!(resumed.body.get("drainingSince"), None);
    assert_eq!(post("resume").await.status, StatusCode::OK);
    assert_eq!(world.send_notice(&sample()).await.envelope()[0], "0");

    for (method, path) in [
        (Method::GET, "/api/v1/trunks/nowhere"),
        (Method::POST, "/api/v1/trunks/nowhere/drain"),
        (Method::POST, "/api/v1/trunks/nowhere/resume"),
    ] {
        let response = send_as_operator(&world, method, path).await;
        assert_eq!(
            (response.status, &response.body["code"]),
            (StatusCode::NOT_FOUND, &json!("not_found")),
            "{path}"
        );
    }
}
