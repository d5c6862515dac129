//! The directory, unavailable targets, an agent's own totals and pause reasons.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_domain::centre::PhoneType;
use yunling_domain::centre::acd::{Activity, SignIn};
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_store::centre::{agents, reports};
use yunling_store::{StoreError, WritePriority};

use crate::api::tests::support::world::{ACCOUNT, APPID, TOKEN, World, basic};

async fn send(world: &World, method: Method, path: &str, body: Value) -> (StatusCode, Value) {
    let response =
        world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await;
    (response.status, response.body)
}

async fn act(world: &World, agent: &str, body: Value) -> Value {
    send(world, Method::POST, &format!("agent-states/{agent}/actions"), body).await.1
}

/// 2001 and 2005 are ready, 2002 is signed out, 2003 is paused and 2004 has no phone.
async fn team() -> World {
    let world = World::open().await;
    for (number, name) in (2001..).zip(["坐席甲", "坐席乙", "坐席丙", "Desk", "售后"]) {
        let agent = json!({ "number": number.to_string(), "name": name, "pstn_number": format!("1390010{number}") });
        let (status, body) = send(&world, Method::PUT, &format!("agents/{number}"), agent).await;
        assert!(status.is_success(), "{body}");
    }
    crate::calls::ContactCentres::without_calls(&world.app);
    for (agent, phone) in [("2001", "2"), ("2003", "2"), ("2004", "1"), ("2005", "2")] {
        act(&world, agent, json!({ "action": "login", "phoneType": phone })).await;
    }
    act(&world, "2003", json!({ "action": "pause", "pauseCause": "meal" })).await;
    world
}

#[tokio::test]
async fn the_directory_is_searched_and_paged_with_available_colleagues_first() {
    let (world, path) = (team().await, "/api/v1/agent-states/2001/directory");
    for (query, expected, count) in [
        ("q=200", "2005 2003 2004 2002", 4),
        ("q=200&limit=2&offset=1", "2003 2004", 4),
        ("q=%20dESK", "2004", 1),
        ("q=%E5%94%AE", "2005", 1),
        ("activity=paused", "2003", 1),
        ("q=%25", "", 0),
    ] {
        let body = world.get(&format!("{path}?{query}")).await.body;
        let found = body["agents"].as_array().unwrap().iter();
        let found: Vec<_> = found.map(|agent| agent["agentNo"].as_str().unwrap()).collect();
        assert_eq!((&*found.join(" "), &body["agentCount"]), (expected, &json!(count)), "{query}");
    }
    for (field, value) in [("limit", "0"), ("limit", "501"), ("activity", "asleep")] {
        assert_eq!(world.get(&format!("{path}?{field}={value}")).await.body["field"], field);
    }
}

#[tokio::test]
async fn an_unavailable_target_keeps_its_code_and_names_the_cause() {
    let world = team().await;
    for (target, cause) in
        [("2999", "unknown"), ("2002", "signed_out"), ("2003", "paused"), ("2004", "unreachable")]
    {
        let body = json!({ "action": "transfer", "agentNo": target, "ifAvailable": "1" });
        let problem = act(&world, "2001", body).await;
        assert_eq!([&problem["errorCode"], &problem["cause"]], ["22015", cause], "{problem}");
    }
    let problem = act(&world, "2001", json!({ "action": "transfer", "agentNo": "2003" })).await;
    assert_eq!(problem["errorCode"], "22012", "a pause alone refuses nothing");
}

#[tokio::test]
async fn a_forced_sign_out_needs_the_role_and_is_audited_once() {
    let world = team().await;
    let problem = act(&world, "2001", json!({ "action": "forceLogout", "agentNo": "2005" })).await;
    assert_eq!(problem["errorCode"], "10004");
    for _ in 0..2 {
        assert_eq!(act(&world, "2003", json!({ "action": "forceLogout" })).await, json!({}));
    }
    let audit = world.get("/api/v1/audit?action=agent.forceLogout").await;
    let [entry] = &audit.body["entries"].as_array().unwrap()[..] else { panic!("{}", audit.text) };
    assert_eq!(entry["object"], "agent/2003");
}

#[tokio::test]
async fn a_pause_reason_cannot_pose_as_an_automatic_pause() {
    let world = World::open().await;
    for (name, is_valid) in [("missed", false), ("wrapup", false), ("meal", true)] {
        let reason = json!({ "name": name, "title": "午餐" });
        let (status, body) =
            send(&world, Method::PUT, &format!("pause-reasons/{name}"), reason).await;
        assert_eq!(status.is_success(), is_valid, "{body}");
    }
}

#[tokio::test]
async fn pauses_are_reported_by_reason_and_own_totals_agree_with_the_report() {
    let (world, account) = (World::open().await, AccountId::new(ACCOUNT));
    let second = |seconds: i64| Micros(1_735_747_200_000_000).plus_ms(seconds * 1_000);
    let periods = [
        (-90, Activity::Talking, None),
        (-80, Activity::Paused, Some("break")),
        (-10, Activity::Talking, None),
        (5, Activity::Paused, Some("meal")),
        (15, Activity::Paused, Some("")),
        (18, Activity::Paused, Some("meal")),
        (20, Activity::Talking, None),
        // A pause chosen during a call begins after it.
        (30, Activity::Talking, Some("meal")),
    ];
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let account = AccountId::new(ACCOUNT);
            for (at, activity, cause) in periods {
                let sign_in = SignIn {
                    application: ApplicationId::new(APPID),
                    phone: PhoneType::Sip,
                    pause: cause.map(str::to_owned),
                    auto_paused_at: None,
                };
                agents::start_period(tx, &account, "2001", activity, Some(&sign_in), second(at))
                    .await?;
            }
            Ok::<_, StoreError>(())
        })
    });
    write.await.unwrap();
    let path = "/api/v1/reports/agents?since=2025-01-01T16:00:00Z&until=2025-01-01T16:01:00Z";
    let report = world.get(path).await.body["agents"][0].take();
    assert_eq!(report["pauseMs"], json!({ "": 3_000, "meal": 12_000 }));
    assert_eq!(
        [&report["activityMs"]["paused"], &report["activityMs"]["talking"]],
        [15_000, 45_000]
    );
    let reader = world.app.store().reader();
    let own = reports::own_totals(reader, &account, "2001", second(0)).await.unwrap();
    assert_eq!(own.talking_ms(second(60)), 45_000);
    let restored = agents::current(reader, &account, second(0)).await.unwrap();
    assert_eq!(restored[0].2, 1, "the split period is one call");
}
