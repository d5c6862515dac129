//! Limits on the number of resources per account.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_store::WritePriority;
use yunling_store::config::resources;
use yunling_store::config::resources::NewResource;

use crate::api::tests::support::world::{ACCOUNT, APPID, TOKEN, World, basic};

/// Writes an account's documents directly to the store.
async fn insert_resources(world: &World, documents: Vec<(&'static str, String, Value)>) {
    let rows: Vec<NewResource> = documents
        .into_iter()
        .map(|(kind, key, doc)| NewResource {
            kind: kind.to_owned(),
            account_sid: if kind == "account" { key.clone() } else { ACCOUNT.to_owned() },
            key,
            doc,
            applied: None,
            owner: "console".to_owned(),
        })
        .collect();
    let now = world.app.clock().now();
    // Write in chunks, because a single write must be short.
    for rows in rows.chunks(100) {
        let rows = rows.to_vec();
        let writer = world.app.store().writer();
        let write = writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                for row in &rows {
                    resources::upsert(tx, row, None, now).await?;
                }
                Ok(())
            })
        });
        write.await.unwrap();
    }
    world.app.reload().await.unwrap();
}

#[tokio::test]
async fn account_is_limited_to_1000_resources_per_kind_and_100_sub_accounts() {
    let world = World::open().await;
    let queues = (0..999).map(|n| format!("q{n}"));
    let queues = queues.map(|name| ("queue", name.clone(), json!({ "name": name })));
    let sub_accounts = (0..99).map(|n| format!("part-{n}"));
    let sub_accounts =
        sub_accounts.map(|sid| ("account", sid.clone(), json!({ "sid": sid, "parent": ACCOUNT })));
    let media = (0..1_000).map(|n| format!("m{n}"));
    let media = media
        .map(|name| ("media", format!("{APPID}/{name}"), json!({ "name": name, "sha256": "00" })));
    insert_resources(&world, queues.chain(sub_accounts).chain(media).collect()).await;

    let account_auth = basic(ACCOUNT, TOKEN);
    for (path, field) in [("/api/v1/queues", "name"), ("/api/v1/sub-accounts", "sid")] {
        let put = async |name: &str, authorization: &str| {
            let (path, document) = (format!("{path}/{name}"), json!({ field: name }));
            world.request(Method::PUT, &path, authorization, document).await
        };
        let last = put("last", &account_auth).await;
        assert_eq!(last.status, StatusCode::CREATED, "{}", last.text);
        let refused = put("more", &account_auth).await;
        assert_eq!(refused.body["code"], "conflict", "{}", refused.text);
        assert!(refused.text.contains("has reached its limit"), "{}", refused.text);
        assert_eq!(
            put("last", &account_auth).await.status,
            StatusCode::OK,
            "an existing resource can be updated at the limit"
        );
    }
    let refused =
        world.upload(&format!("/api/v1/applications/{APPID}/media/more.wav"), &account_auth).await;
    assert_eq!(refused.body["code"], "conflict", "{}", refused.text);
}
