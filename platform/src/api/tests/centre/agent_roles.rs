//! Which clients may act as an agent through the REST API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{PlanOptions, apply};

use crate::api::tests::support::world::{ACCOUNT, APPID, TOKEN, World, basic};

const AGENTS: &str = r#"
set: agents
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    agents:
      - { number: "2001", phone: sip, sip_password: desk-phone-password, user: agent@example.com }
      - { number: "2002", phone: sip, sip_password: desk-phone-password, user: admin@example.com }
"#;

#[tokio::test]
async fn roles_limit_actions_and_a_forced_sign_out_is_audited() {
    let world = World::with_users().await;
    let file = documents::read("agents.yaml", AGENTS, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::authenticated("test"), &[file], PlanOptions::default())
        .await
        .unwrap();
    crate::calls::ContactCentres::without_calls(&world.app);
    let (agent, admin) =
        (world.bearer("agent@example.com").await, world.bearer("admin@example.com").await);
    let (_, secret) = world.create_key(&["calls:dial"]).await;
    let (key, owner) = (basic(ACCOUNT, &secret), basic(ACCOUNT, TOKEN));
    for (authorization, number, action, status) in [
        (&agent, "2001", "login", StatusCode::OK),
        (&key, "2002", "login", StatusCode::OK),
        (&agent, "2002", "logout", StatusCode::FORBIDDEN),
        (&agent, "2001", "monitor", StatusCode::FORBIDDEN),
        (&admin, "2001", "hangup", StatusCode::FORBIDDEN),
        (&key, "2002", "monitor", StatusCode::FORBIDDEN),
        // Allowed, but there is no call to monitor.
        (&admin, "2002", "monitor", StatusCode::CONFLICT),
        (&agent, "2002", "forceHangup", StatusCode::FORBIDDEN),
        (&admin, "2001", "forceHangup", StatusCode::CONFLICT),
        (&admin, "2001", "logout", StatusCode::OK),
    ] {
        let mut body = json!({ "action": action });
        if action == "monitor" {
            body["agentNo"] = "2001".into();
        }
        let path = format!("/api/v1/agent-states/{number}/actions");
        let response = world.request(Method::POST, &path, authorization, body).await;
        assert_eq!(response.status, status, "{action} as {number}: {}", response.text);
    }
    let path = format!("/api/v1/applications/{APPID}/browser-tokens");
    for (number, is_allowed) in [("2001", true), ("2002", false)] {
        let response = world.request(Method::POST, &path, &key, json!({ "agentNo": number })).await;
        assert_eq!(
            response.status.is_success(),
            is_allowed,
            "a token for {number}: {}",
            response.text
        );
    }
    let audit =
        world.request(Method::GET, "/api/v1/audit?action=agent.logout", &owner, Value::Null).await;
    let [entry] = &audit.body["entries"].as_array().unwrap()[..] else { panic!("{}", audit.text) };
    assert_eq!(entry["object"], "agent/2001");
    assert!(entry["who"].as_str().unwrap().contains("admin@example.com"), "{entry}");
}
