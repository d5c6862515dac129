//! Changing a credential revokes the sessions and registrations obtained with it.

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{self, A, B, MUSIC, SIP_PASSWORD, call_in, merged};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::ConversationWorld;
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::phones::softphone::Softphone;
use crate::support::records::text;
use crate::support::tenant::APPID;
use crate::support::until;
use crate::support::world::World;

const NEW_PASSWORD: &str = "the-next-agents-password";

/// Creates or replaces agent A, who has a SIP phone.
async fn save_agent(world: &World, fields: Value) {
    let defaults = json!({ "phone": "sip", "password": PASSWORD, "sip_password": SIP_PASSWORD });
    let (path, agent) =
        (format!("/api/v1/agents/{}", A.number), A.document(merged(defaults, &fields)));
    let reply = world.api.send(Method::PUT, &path, Some(&agent)).await;
    assert!(reply.status < 300, "{reply:?}");
}

async fn start_centre() -> ConversationWorld {
    let centre_world = centre::start(json!({})).await;
    save_agent(&centre_world.world, json!({})).await;
    centre_world
}

async fn phone(world: &World, password: &str) -> Softphone {
    Softphone::baresip_at(world.node.sip(), (A, password), "udp", "auto").await
}

#[tokio::test]
async fn a_phone_with_an_old_sip_password_gets_no_customer() {
    let ConversationWorld { world, .. } = &start_centre().await;
    let old = phone(world, SIP_PASSWORD).await;
    Agent::new(world, A).wait_for("isSipRegistered", true).await;
    let agent = Agent::login(world, A).await;
    save_agent(world, json!({ "sip_password": NEW_PASSWORD })).await;
    agent.wait_for("isSipRegistered", false).await;

    let (caller, _) = call_in(world, 0).await;
    caller.hears_only(&[MUSIC.hz]).await;
    let new = phone(world, NEW_PASSWORD).await;
    connected((&caller, CALLER_HZ), (&new, A.hz)).await;
    assert!(old.tones().is_empty());

    // Changing the sign-in password does not affect this phone.
    save_agent(world, json!({ "sip_password": NEW_PASSWORD, "password": NEW_PASSWORD })).await;
    connected((&caller, CALLER_HZ), (&new, A.hz)).await;
    agent.wait_for("isSipRegistered", true).await;
}

#[tokio::test]
async fn a_sip_pwd_is_revoked_with_the_password_that_obtained_it() {
    let ConversationWorld { world, .. } = &start_centre().await;
    let (agent, (mut page, state)) =
        (Agent::new(world, A), CtiClient::open(&world.node, A).await.unwrap());
    let _registered = phone(world, text(&state, "sipPwd")).await;
    agent.wait_for("isSipRegistered", true).await;
    save_agent(world, json!({ "password": NEW_PASSWORD })).await;
    assert_eq!(
        page.try_request("login", json!({})).await,
        None,
        "the CTI socket is closed immediately"
    );
    agent.wait_for("isSipRegistered", false).await;

    let second_phone = phone(world, text(&state, "sipPwd")).await;
    until("the registrar refuses the phone", || second_phone.output().contains("403 ")).await;
    agent.wait_for("isSipRegistered", false).await;
}

#[tokio::test]
async fn a_browser_token_is_revoked_with_its_agents_password() {
    let ConversationWorld { world, .. } = &start_centre().await;
    let issue_token = async || {
        let path = format!("/api/v1/applications/{APPID}/browser-tokens");
        let reply =
            world.api.send(Method::POST, &path, Some(&json!({ "agentNo": A.number }))).await;
        reply.body["token"].clone()
    };
    let auth = async |token: &Value| {
        let mut page = CtiClient::connect(&world.node, "/cti").await.unwrap();
        page.try_request("auth", CtiClient::auth(A, &json!({ "token": token }))).await.unwrap()
    };
    let token = issue_token().await;
    let resume_token = auth(&token).await["data"]["resumeToken"].take();
    assert_eq!(auth(&resume_token).await["statusCode"], "00000");
    save_agent(world, json!({ "password": NEW_PASSWORD })).await;
    for old in [&token, &resume_token] {
        assert_ne!(auth(old).await["statusCode"], "00000");
    }
    assert_eq!(auth(&issue_token().await).await["statusCode"], "00000");
}

#[tokio::test]
async fn a_demoted_supervisor_stops_listening() {
    let lead = json!({ "email": "lead@example.com", "password": PASSWORD, "role": "supervisor" });
    let agents = [
        A.reachable_when_signed_off(),
        B.document(json!({ "queues": null, "user": "lead@example.com" })),
    ];
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "users": [lead], "agents": agents })).await;
    let (a, b) = (A.answering_phone(world).await, B.answering_phone(world).await);
    let (caller, _) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&a, A.hz)).await;
    Agent::login(world, B).await.act_with("monitor", json!({ "agentNo": A.number })).await;
    b.hears_only(&[CALLER_HZ, A.hz]).await;

    let (path, change) = ("/api/v1/users/lead@example.com", json!({ "role": "agent" }));
    assert_eq!(world.api.send(Method::PATCH, path, Some(&change)).await.status, 204);
    b.wait_for("bye_received").await;
    connected((&caller, CALLER_HZ), (&a, A.hz)).await;
}
