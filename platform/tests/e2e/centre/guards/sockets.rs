//! One client cannot exhaust a node's connections.

use serde_json::json;
use tokio_tungstenite::tungstenite::Error;

use crate::support::centre::{self, A};
use crate::support::clients::conversations::ConversationWorld;
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::records::text;

async fn start_centre() -> ConversationWorld {
    centre::start(json!({ "agents": [A.document(json!({ "password": PASSWORD }))] })).await
}

#[tokio::test]
async fn unauthenticated_sockets_are_limited_per_address() {
    let ConversationWorld { world, .. } = &start_centre().await;
    let (mut page, _) = CtiClient::open(&world.node, A).await.unwrap();
    let mut unauthenticated = Vec::new();
    let refusal = loop {
        match CtiClient::connect(&world.node, "/cti").await {
            Ok(socket) => unauthenticated.push(socket),
            Err(error) => break *error,
        }
        assert!(unauthenticated.len() < 300, "no socket was refused");
    };
    assert!(matches!(&refusal, Error::Http(reply) if reply.status() == 429), "{refusal}");
    assert!(unauthenticated.len() >= 128, "the limit excludes authenticated sockets");
    page.request("ping", json!({})).await.unwrap();
    assert_eq!(world.api.get("/api/v1/wallboard").await.status, 200);

    let mut last = unauthenticated.pop().unwrap();
    last.request("auth", CtiClient::auth(A, &json!({ "pwd": PASSWORD }))).await.unwrap();
    CtiClient::connect(&world.node, "/cti").await.expect("its slot is free again");
}

#[tokio::test]
async fn a_new_sip_socket_replaces_the_pages_old_one() {
    let ConversationWorld { world, .. } = &start_centre().await;
    let (mut page, state) = CtiClient::open(&world.node, A).await.unwrap();
    let address = text(&state, "wsAddr");
    let path = &address[address.find("/sip/").unwrap()..];
    let mut old = CtiClient::connect(&world.node, path).await.unwrap();
    let mut new = CtiClient::connect(&world.node, path).await.unwrap();
    tokio::select! {
        _ = old.until(|_| false) => {}
        _ = new.until(|_| false) => panic!("the new socket was closed"),
        _ = page.until(|_| false) => panic!("the CTI socket was closed"),
    }
}
