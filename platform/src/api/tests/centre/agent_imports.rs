//! Agent imports, bulk changes and sign-in by agent number.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::users::ADMIN;
use crate::api::tests::support::world::{
    ACCOUNT, HttpResponse, OTHER, OTHER_TOKEN, TOKEN, World, basic,
};

const LIST: &str = "坐席名单\n工号,姓名,队列,技能,部门\n2001,坐席一,销售、售后：2,英语:8,华东\n2002,坐席二,sales,英语,\n";

async fn world_with_queues() -> World {
    let world = World::with_users().await;
    for (name, title) in [("sales", "销售"), ("support", "售后")] {
        let queue = json!({ "name": name, "title": title });
        assert!(
            send(&world, Method::PUT, &format!("queues/{name}"), queue).await.status.is_success()
        );
    }
    world
}

async fn send(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await
}

async fn import_as(world: &World, authorization: &str, suffix: &str, list: &str) -> HttpResponse {
    let headers = [("authorization", authorization.as_bytes())];
    let path = format!("/api/v1/agent-imports{suffix}");
    world.send(Method::POST, &path, &headers, list.as_bytes().to_vec()).await
}

async fn import(world: &World, suffix: &str, list: &str) -> Value {
    let response = import_as(world, &basic(ACCOUNT, TOKEN), suffix, list).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    response.body
}

async fn agent(world: &World, number: &str) -> Value {
    send(world, Method::GET, &format!("agents/{number}"), Value::Null).await.body["document"].take()
}

fn first_password(generated: &Value) -> String {
    generated["passwords"][0]["password"].as_str().unwrap().to_owned()
}

fn pluck(list: &Value, field: &str) -> Value {
    list.as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

#[tokio::test]
async fn an_import_creates_agents_logins_and_memberships_once() {
    let world = world_with_queues().await;
    let preview = import(&world, "/preview", LIST).await;
    assert_eq!(preview["agents"][0]["queues"], json!({ "销售": 1, "售后": 2 }));
    assert_eq!(
        [&preview["newSkills"], &preview["ignoredColumns"]],
        [&json!(["英语"]), &json!(["部门"])]
    );
    assert_eq!(preview["generated"], json!({ "passwords": [] }));
    assert_eq!(agent(&world, "2001").await, Value::Null);

    let first = import(&world, "", LIST).await;
    assert_eq!(first["agents"], preview["agents"]);
    assert_eq!(agent(&world, "2001").await["queues"], json!({ "sales": 1, "support": 2 }));
    let again = import(&world, "", LIST).await;
    assert_eq!(pluck(&again["agents"], "action"), json!(["unchanged", "unchanged"]));
    assert_eq!(again["generated"], json!({ "passwords": [] }));

    let updated = import(&world, "", "Agent number;Name;Queues;Skills\n2001;Renamed;售后;\n").await;
    assert_eq!(updated["agents"][0]["queues"], json!({ "售后": 2 }), "the tier stays");
    assert_eq!(updated["agents"][0]["skills"], json!({ "英语": 8 }), "the cell is empty");
    let password = first_password(&first["generated"]);
    let me = world.sign_in("2001", &password).await.body["me"].take();
    assert_eq!([&me["role"], &me["name"]], ["agent", "Renamed"]);
    assert!(!world.get("/api/v1/audit").await.text.contains(&password));
}

#[tokio::test]
async fn a_bad_row_is_reported_and_leaves_nothing_behind() {
    let world = world_with_queues().await;
    let header = "工号,队列,技能,接听方式,手机号,关联用户";
    let sip = import(&world, "", &format!("{header}\n0012,,,SIP 话机,,{ADMIN}")).await;
    assert!(sip["generated"]["passwords"][0]["sipPassword"].is_string());
    assert!(sip["generated"]["passwords"][0]["password"].is_null(), "the agent has a user");
    let too_long = format!("2008,,粤语、{}", "长".repeat(129));
    let rows = [
        ("2001,销售", "already on line 2"),
        (",销售", "is missing"),
        ("A7", "2 to 12 digits"),
        ("12", "leading zeros"),
        ("2002,售前", "queue \"售前\" not found"),
        ("2003,销售:11", "from 1 to 10"),
        ("2004,,,普通电话", "needs a phone number"),
        ("2005,,,,1.38E+10", "scientific notation"),
        ("2010,,,,1380010000#", "phone number is invalid"),
        ("2006,,,,,new@example.com", "is not a user"),
        ("2007,,,,,admin@example.com", "already linked to agent 0012"),
        ("2009,销售,售后,,,,admin@example.com", "expected 6 fields"),
        (&too_long, "name is invalid"),
    ];
    let list = format!("{header}\n2001\n{}", rows.map(|(row, _)| row).join("\n"));
    let report = import(&world, "", &list).await;
    assert_eq!(pluck(&report["agents"], "agentNo"), json!(["2001"]));
    assert_eq!(report["newSkills"], json!([]));
    for (index, (row, reason)) in rows.into_iter().enumerate() {
        let rejected = &report["reasons"][index];
        assert_eq!(rejected["line"], index + 3, "{row}");
        assert!(rejected["reason"].as_str().unwrap().contains(reason), "{row}: {rejected}");
    }
    for list in ["姓名\n坐席一", "工号\n", &format!("工号{}", "\n2001".repeat(501))] {
        let response = import_as(&world, &basic(ACCOUNT, TOKEN), "", list).await;
        assert_eq!(response.body["field"], "body", "{}", response.text);
    }
}

#[tokio::test]
async fn the_same_number_in_two_accounts_is_two_users() {
    let world = world_with_queues().await;
    let ours = first_password(&import(&world, "", LIST).await["generated"]);
    let other = import_as(&world, &basic(OTHER, OTHER_TOKEN), "", "工号\n2001").await;
    let theirs = first_password(&other.body["generated"]);
    for name in ["2001", "2001@agent.invalid"] {
        assert_eq!(world.sign_in(name, &ours).await.body["field"], "account");
    }
    let sign_in = async |account: &str, password: &str| {
        let body = json!({ "email": "2001", "password": password, "account": account });
        world.request(Method::POST, "/api/v1/sessions", "", body).await
    };
    let account = sign_in(ACCOUNT, &ours).await.body["me"]["account"].take();
    assert_eq!(account["sid"], ACCOUNT);
    let by_name = sign_in(account["name"].as_str().unwrap(), &ours).await;
    assert_eq!(by_name.body["me"]["account"], account);

    let mut refusals = 0;
    while sign_in(OTHER, &ours).await.status == StatusCode::UNAUTHORIZED {
        assert_eq!(sign_in(ACCOUNT, &ours).await.status, StatusCode::CREATED);
        refusals += 1;
        assert!(refusals < 12, "a success in one account reset the other's throttle");
    }
    assert!(refusals >= 5);
    assert!(!world.get("/api/v1/audit").await.text.contains("session.refuse"));
    world.clock.shift_ms(901_000);
    assert_eq!(sign_in(OTHER, &theirs).await.body["me"]["account"]["sid"], OTHER);
}

#[tokio::test]
async fn a_login_is_reset_by_a_user_manager_and_deleted_with_its_agent() {
    let world = world_with_queues().await;
    let key = basic(ACCOUNT, &world.create_key(&["settings:write"]).await.1);
    assert_eq!(import_as(&world, &key, "", LIST).await.status, StatusCode::FORBIDDEN);
    assert_eq!(import_as(&world, &key, "?logins=false", LIST).await.status, StatusCode::OK);
    let admin = world.bearer(ADMIN).await;
    let logins = async |authorization: &str, number: &str, reset: bool| {
        let body = json!({ "agentNos": [number], "reset": reset });
        world.request(Method::POST, "/api/v1/agent-logins", authorization, body).await
    };
    let old = first_password(&logins(&admin, "2001", false).await.body);
    assert_eq!(logins(&admin, "2001", false).await.body["passwords"], json!([]));
    assert_eq!(logins(&key, "2001", true).await.status, StatusCode::FORBIDDEN);
    let session = world.sign_in("2001", &old).await;
    let bearer = format!("Bearer {}", session.body["accessToken"].as_str().unwrap());

    let new = first_password(&logins(&admin, "2001", true).await.body);
    let me = world.request(Method::GET, "/api/v1/me", &bearer, Value::Null).await;
    assert_eq!(me.status, StatusCode::UNAUTHORIZED);
    assert_eq!(world.sign_in("2001", &old).await.status, StatusCode::UNAUTHORIZED);
    assert_eq!(world.sign_in("2001", &new).await.status, StatusCode::CREATED);
    send(&world, Method::DELETE, "agents/2001", Value::Null).await;
    assert_eq!(world.sign_in("2001", &new).await.status, StatusCode::UNAUTHORIZED);

    logins(&admin, "2002", false).await;
    send(&world, Method::PATCH, "users/2002@agent.invalid", json!({ "role": "owner" })).await;
    assert_eq!(logins(&admin, "2002", true).await.status, StatusCode::FORBIDDEN);
    send(&world, Method::DELETE, "agents/2002", Value::Null).await;
    let successor = import(&world, "", "工号\n2002").await;
    assert!(successor["reasons"][0]["reason"].as_str().unwrap().contains("unlinked login"));
}

#[tokio::test]
async fn an_agent_can_be_linked_to_an_invited_user() {
    let world = world_with_queues().await;
    let link = async |name: &str| {
        let agent = json!({ "number": "2001", "name": name, "user": "new@example.com" });
        send(&world, Method::PUT, "agents/2001", agent).await.status.is_success()
    };
    assert!(!link("unknown").await);
    let invitation = json!({ "email": "new@example.com", "role": "agent" });
    send(&world, Method::POST, "invitations", invitation).await;
    assert!(link("invited").await);
    world.clock.shift_ms(8 * 24 * 3_600_000);
    assert!(link("expired").await, "the agent can still be edited");
}

#[tokio::test]
async fn a_bulk_change_applies_to_all_agents_or_none() {
    let world = world_with_queues().await;
    import(&world, "?logins=false", "工号,队列,手机号\n2001,销售,13800100001\n2002,售后:3,").await;
    let change = async |mut body: Value| {
        body["agentNos"] = json!(["2001", "2002"]);
        send(&world, Method::POST, "agent-changes", body).await
    };
    let moved = change(json!({ "queues": { "sales": 0, "support": 3 } })).await;
    assert_eq!(moved.body, json!({ "changed": 1 }));
    let before = agent(&world, "2001").await;
    assert_eq!(before["queues"], json!({ "support": 3 }));
    assert!(
        change(json!({ "phone": "pstn" })).await.text.contains("agent 2002: a PSTN phone needs")
    );
    for queues in [json!({ "unknown": 1 }), json!({ "sales": 11 })] {
        assert!(change(json!({ "queues": queues })).await.status.is_client_error());
    }
    let (other, body) = (basic(OTHER, OTHER_TOKEN), json!({ "agentNos": ["2001"] }));
    for path in ["/api/v1/agent-changes", "/api/v1/agent-logins"] {
        let response = world.request(Method::POST, path, &other, body.clone()).await;
        assert_eq!(response.body["code"], "unknown_reference");
    }
    assert_eq!(agent(&world, "2001").await, before);
}
