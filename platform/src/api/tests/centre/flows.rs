//! Flow versions, validation and simulation.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

async fn send(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await
}

fn flow(name: &str, step: Value) -> Value {
    json!({ "name": name, "start": "a", "steps": { "a": step } })
}

async fn save(world: &World, document: Value) {
    let path = format!("flows/{}", document["name"].as_str().unwrap());
    let response = send(world, Method::PUT, &path, document).await;
    assert!(response.status.is_success(), "{}", response.text);
}

fn column(rows: &Value, name: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row[name].clone()).collect()
}

#[tokio::test]
async fn the_last_50_versions_can_be_restored_until_the_flow_is_deleted() {
    let world = World::open().await;
    let mut document = flow("f", json!({ "hang_up": {} }));
    for version in 1..=51 {
        document["title"] = json!(format!("v{version}"));
        save(&world, document.clone()).await;
    }
    let versions = async || world.get("/api/v1/flows/f/versions").await;
    assert_eq!(
        column(&versions().await.body["versions"], "version"),
        (2..=51).rev().collect::<Value>()
    );

    let restore = async |version: u32| {
        send(&world, Method::POST, "flows/f/rollback", json!({ "version": version })).await
    };
    assert_eq!(restore(1).await.status, StatusCode::NOT_FOUND);
    assert_eq!(restore(2).await.body["version"], 52);
    assert_eq!(world.get("/api/v1/flows/f").await.body["document"]["title"], "v2");

    send(&world, Method::DELETE, "flows/f", Value::Null).await;
    assert_eq!(versions().await.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn validation_lists_every_problem_and_saves_nothing() {
    let world = World::open().await;
    let mut draft = flow("f", json!({ "hang_up": {} }));
    save(&world, draft.clone()).await;
    save(&world, flow("g", json!({ "transfer": { "to": { "flow": "f" } } }))).await;
    let problems = async |draft: &Value| {
        send(&world, Method::POST, "flow-validations", json!({ "document": draft })).await.body["problems"].take()
    };
    assert_eq!(problems(&draft).await, json!([]));

    draft["steps"] = json!({
        "a": { "transfer": { "to": { "flow": "g" }, "otherwise": "gone" } },
        "b": { "queue": { "queue": "unknown" } },
    });
    let reported_problems = problems(&draft).await;
    assert_eq!(
        column(&reported_problems, "field"),
        json!(["steps.a.transfer.otherwise", "steps.b", "steps.b.queue.queue", "steps.a"])
    );
    assert_eq!(
        reported_problems[3]["message"],
        "routing loop with no wait or input: flow f (step a) → flow g (step a) → flow f"
    );

    draft["steps"] = json!({ "a": { "play": {} }, "b": { "queue": {} } });
    assert_eq!(column(&problems(&draft).await, "field"), json!(["steps.a.play", "steps.b.queue"]));
    assert_eq!(world.get("/api/v1/flows/f").await.body["version"], 1);
}

#[tokio::test]
async fn a_draft_is_simulated_through_stored_flows_and_queues() {
    let world = World::open().await;
    crate::api::tests::config::resources::create_examples(&world).await;
    let (open_time, closed_time) = ("2027-01-04T10:00:00+08:00", "2027-01-04T22:00:00+08:00");
    let simulate = async |step: Value, at: &str, inputs: Value| {
        let body = json!({ "document": flow("draft", step), "at": at, "inputs": inputs });
        send(&world, Method::POST, "flow-simulations", body).await.body
    };
    let main = || json!({ "transfer": { "to": { "flow": "main" } } });
    for (inputs, state, target) in [
        (json!([]), "keys", None),
        (json!([{ "keys": "0" }]), "transfer", Some("1001")),
        (json!([{ "keys": "0" }, { "fail": "no_answer" }]), "queue", Some("support")),
        (json!([{ "timeout": true }, { "keys": "9" }]), "queue", Some("support")),
        (json!([{ "keys": "1" }, { "fail": "late" }]), "transfer", Some("13800100002")),
        (json!([{ "keys": "1" }, { "fail": "full" }]), "ended", None),
    ] {
        let response = simulate(main(), open_time, inputs).await;
        assert_eq!(
            (response["state"].as_str(), response["target"].as_str()),
            (Some(state), target),
            "{response}"
        );
    }
    for input in [json!({}), json!({ "keys": "x" }), json!({ "reply": {} })] {
        assert_eq!(simulate(main(), open_time, json!([input])).await["field"], "inputs[0]");
    }

    let response =
        simulate(json!({ "queue": { "queue": "support" } }), closed_time, json!([])).await;
    assert_eq!(
        column(&response["events"], "type"),
        json!(["step", "queue", "queue_left", "hang_up"])
    );
    assert_eq!(response["events"][2]["detail"], "closed");

    let looping_step = json!({ "queue": { "queue": "support", "otherwise": "a" } });
    let response = simulate(looping_step, closed_time, json!([])).await;
    assert!(response["state"] == "ended" && response.to_string().contains("20 hops"), "{response}");
}

#[tokio::test]
async fn a_step_with_a_display_name_is_stored_and_runs() {
    let world = World::open().await;
    let menu = json!({ "say": [], "keys": { "1": "b" }, "otherwise": "b" });
    let mut document = flow("f", json!({ "title": "主菜单", "menu": menu }));
    document["steps"]["b"] = json!({ "hang_up": {} });
    save(&world, document.clone()).await;
    assert_eq!(world.get("/api/v1/flows/f").await.body["document"], document);
    let call = json!({ "flow": "f", "inputs": [{ "keys": "1" }] });
    assert_eq!(send(&world, Method::POST, "flow-simulations", call).await.body["step"], "b");

    let without_action = flow("f", json!({ "title": "主菜单" }));
    assert_eq!(send(&world, Method::PUT, "flows/f", without_action).await.body["field"], "steps.a");
}

#[tokio::test]
async fn a_draft_is_converted_to_yaml_and_back() {
    let world = World::open().await;
    let convert = async |body| send(&world, Method::POST, "flow-conversions", body).await.body;
    let say = json!([{ "type": "digits", "content": "0123" }]);
    let menu = json!({ "say": say, "keys": { "#": "gone", "1": "a" }, "otherwise": "gone" });
    let unlinked = flow("f", json!({ "title": "菜单: #1", "menu": menu }));
    let file = convert(json!({ "document": unlinked })).await["yaml"].take();
    let unquoted = file.as_str().unwrap().replace("'0123'", "0123");
    assert_eq!(convert(json!({ "yaml": unquoted })).await["document"], unlinked);
    assert_eq!(world.get("/api/v1/flows/f").await.status, StatusCode::NOT_FOUND);

    let incomplete = convert(json!({ "document": flow("f", json!({ "queue": {} })) })).await;
    for (body, field, cause) in [
        (json!({ "yaml": incomplete["yaml"] }), "yaml", "steps.a.queue"),
        (json!({ "yaml": "accounts: []" }), "yaml", "found 0"),
        (json!({ "yaml": "accounts: [{ flows: [], queues: [] }]" }), "yaml", "queues"),
        (json!({}), "document", "exactly one"),
    ] {
        let problem = convert(body).await;
        assert_eq!(problem["field"], field, "{problem}");
        assert!(problem["detail"].as_str().unwrap().contains(cause), "{problem}");
    }
}
