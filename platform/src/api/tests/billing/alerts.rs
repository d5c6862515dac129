//! The low-balance callback and email.

use serde_json::{Value, json};
use yunling_app::billing::reserve::FundsRequest;
use yunling_app::conversations::{
    self,
    finish::{ConversationDetails, LegRecord},
};
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::testing::shared_fakes::apply_text;
use yunling_domain::billing::Direction;
use yunling_domain::conversation::{Party, Summary};
use yunling_domain::{Fault, Number};

use crate::api::tests::accounts::mail;
use crate::api::tests::support::users::{ADMIN, OWNER};
use crate::api::tests::support::world::{ACCOUNT, SEMANTIC_APPID, TENANTS, World, sample};

/// Sends a notice, and ends it with the charge for one minute.
async fn call(world: &World) {
    let sent = world.send_notice(&sample()).await;
    let attempt = world.attempt(sent.body["callid"].as_str().unwrap()).await;
    let (row, at, config) = (&attempt.queued, attempt.queued.created_at, world.app.config());
    let to = Number::parse_dialable(&row.to_number).unwrap();
    let funds =
        FundsRequest::new(config.account(&row.account).unwrap(), Direction::Outbound, &to, at);
    let leg = LegRecord {
        answered_at: Some(at),
        reservation: funds.map(|funds| funds.reservation),
        ..LegRecord::undialled(row, Party::FIRST, at, Fault::None)
    };
    let details = ConversationDetails::new(attempt, Summary::Notice { input_key: None }, vec![leg]);
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());
}

/// Returns the balance in each alert, newest first.
async fn alerts(world: &World) -> Vec<Value> {
    let page = world.get("/api/v1/callback-deliveries").await.body;
    let mut balances = Vec::new();
    for delivery in page["deliveries"].as_array().unwrap() {
        let body: Value = serde_json::from_str(delivery["body"].as_str().unwrap()).unwrap();
        if body["type"] == "balance.low" {
            assert_eq!(delivery["url"], "https://example.com/low");
            assert_eq!([&body["appSid"], &body["lowBalance"]], [SEMANTIC_APPID, "5.00"]);
            balances.push(body["balance"].clone());
        }
    }
    balances
}

#[tokio::test]
async fn each_fall_to_the_threshold_is_reported_once() {
    let (world, mut sink) = mail::open().await;
    let tenants = TENANTS
        .replace("limits: { queue_max_len: 3 }", "billing: { tariff: t, low_balance: 5 }")
        .replace("semantic_status: true", "balance_url: 'https://example.com/low'")
        + "tariffs: [{ name: t, rates: [{ prefix: '*', price: 1 }] }]";
    let file = world.folder.path().join("tenants.yaml");
    apply_text(&world.app, &file, &tenants, PlanOptions::default()).await;
    world.top_up(ACCOUNT, "7", "first").await;
    call(&world).await;
    assert!(alerts(&world).await.is_empty());
    call(&world).await;
    call(&world).await;
    world.top_up(ACCOUNT, "0.5", "too little").await;
    call(&world).await;
    assert_eq!(alerts(&world).await, ["5.00"]);

    world.top_up(ACCOUNT, "2", "enough").await;
    world.post_entry(ACCOUNT, "adjustments", json!({ "amount": -4, "reference": "refund" })).await;
    assert_eq!(alerts(&world).await, ["1.50", "5.00"]);
    for balance in ["balance of 5.00 yuan", "balance of 1.50 yuan"] {
        let emails = [sink.next().await, sink.next().await];
        for to in [OWNER, ADMIN] {
            assert!(
                emails.iter().any(|email| email.head.contains(to) && email.text.contains(balance))
            );
        }
    }
}
