//! A change made through one node takes effect on the other at once.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::Method;
use serde_json::{Value, json};
use yunling_assets::{ImportOptions, import};

use crate::support::audio::media;
use crate::support::audio::sound::{Law, RecordingCursor};
use crate::support::clients::{batch, campaign};
use crate::support::node::Node;
use crate::support::phones::carrier::Carrier;
use crate::support::servers::postgres::Server;
use crate::support::tenant::{ACCOUNT, APPID};
use crate::support::world::{World, WorldConfig};

async fn two_nodes(server: &Server) -> (World, Node) {
    let settings = json!({ "database": { "url": server.create_database().await } });
    let config = WorldConfig {
        settings,
        tenant: Some(&campaign::limit_channels(200)),
        ..WorldConfig::default()
    };
    let world = World::start(config).await;
    let tenant = std::fs::read(world.node.folder().join("tenant.yaml")).unwrap();
    let tenant: Value = serde_json::from_slice(&tenant).unwrap();
    let other = Node::start_beside(&world.node, "10001", &tenant).await;
    (world, other)
}

/// Uploads a file through the first node, and returns the fields of a notice that plays it.
async fn upload(world: &World, name: &str, file: &[u8]) -> Value {
    let path = format!("/api/v1/applications/{APPID}/media/{name}");
    let reply = world.api.upload(Method::PUT, &path, file).await;
    assert!(matches!(reply.status, 200 | 201), "{reply:?}");
    json!({ "contents": [{ "type": "voice", "content": name }], "times": 1 })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_callee_hears_the_file_that_was_just_uploaded() {
    let server = Server::start().await;
    let (mut world, other) = two_nodes(&server).await;
    world.node.terminate().await;
    world.node.roles = "api,workers";
    world.node.restart().await;
    for round in 0..4 {
        // Even rounds add a file, odd ones replace it.
        let file = std::fs::read(media::path(media::ALL[round % 2])).unwrap();
        let fields = upload(&world, &format!("{}.wav", round / 2), &file).await;
        let to: Vec<String> = (0..16).map(|n| format!("138{round}{n:05}00")).collect();
        batch::send(&world.api, &to[8..], &fields).await;
        for number in &to[..8] {
            world.api.notice(number, &fields).await;
        }
        let expected = Law::Pcma.decode(&import(&file, ImportOptions::default()).unwrap().alaw);
        for number in &to {
            let heard = Carrier::recording(&world.carrier().wait_for(number, "ended").await);
            RecordingCursor::new(&heard, Law::Pcma).expect(number, &expected);
        }
    }
    assert!(other.metrics().await.contains("yunling_calls_ended_total"), "the other node dialled");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_key_and_file_work_on_the_other_node() {
    let server = Server::start().await;
    let (world, other) = two_nodes(&server).await;
    let file = std::fs::read(media::path(media::PROMPT_1)).unwrap();
    for round in 0..5 {
        let fields = upload(&world, &format!("{round}.wav"), &file).await;
        other.api().notice("13800000013", &fields).await;
        let key = json!({ "label": "new", "scopes": ["calls:read"] });
        let created = world.api.send(Method::POST, "/api/v1/api-keys", Some(&key)).await;
        let api = other.api().as_account(ACCOUNT, created.body["key"].as_str().unwrap());
        assert_eq!(api.get("/api/v1/overview").await.status, 200);
    }
}
