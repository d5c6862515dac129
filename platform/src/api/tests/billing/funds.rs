//! Requests that cannot be paid for, pauses for funds, and a campaign's estimate.

use poem::http::Method;
use serde_json::{Value, json};
use yunling_app::billing::pause::pause_unpaid;
use yunling_app::outbound::batches;
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::testing::shared_fakes::apply_text;
use yunling_domain::billing::{Money, Shortfall};
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Number, RequestId};
use yunling_store::billing::balances;
use yunling_store::{WritePriority, attempts};

use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, TENANTS, TOKEN, World, basic, sample_with,
};

const PAID: &str = "13800100001";
const FREE: &str = "13900100001";
const UNRATED: &str = "13700100001";
const TARIFFS: &str = r#"
tariffs:
  - { name: retail, rates: [{ prefix: "138", price: "1" }, { prefix: "139", price: "0" }] }
  - { name: free, rates: [{ prefix: "*", price: "0" }] }
  - { name: exact, rates: [{ prefix: "*", price: "0.60", first_block_s: 1, increment_s: 1 }] }
"#;

async fn set_billing(world: &World, billing: &str) {
    let text = TENANTS.replace("limits: { queue_max_len: 3 }", billing) + TARIFFS;
    let options = PlanOptions { force: true, prune: false };
    apply_text(&world.app, &world.folder.path().join("tenants.yaml"), &text, options).await;
}

async fn billed_world() -> World {
    let world = World::open().await;
    set_billing(&world, "billing: { tariff: retail }").await;
    world
}

async fn post(world: &World, path: &str, body: Value) -> HttpResponse {
    world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), body).await
}

async fn submit(world: &World, route: &str, to: &str) -> HttpResponse {
    post(
        world,
        &format!("/Accounts/{ACCOUNT}/{route}"),
        sample_with(&json!({ "to": to, "code": "1234" })),
    )
    .await
}

#[tokio::test]
async fn requests_are_refused_unless_a_number_can_be_paid_for() {
    let world = billed_world().await;
    for route in ["VoiceNotices", "VoiceCaptchas", "BatchVoiceNotices"] {
        for (to, expected) in
            [(PAID, ["-5", "21030"]), (UNRATED, ["-5", "20010"]), (FREE, ["0", ""])]
        {
            let got = submit(&world, route, to).await;
            assert_eq!([got.envelope()[0], got.envelope()[2]], expected, "{route} {to}");
        }
    }
    assert_eq!(world.queued_calls().await, 2);
    for (numbers, code) in
        [([UNRATED, PAID], "21030"), ([PAID, UNRATED], "21030"), ([PAID, FREE], "")]
    {
        assert_eq!(
            submit(&world, "BatchVoiceNotices", &numbers.join(",")).await.envelope()[2],
            code,
            "{numbers:?}"
        );
    }
    set_billing(&world, "billing: { tariff: retail, credit_limit: 9, daily_limit: 0.5 }").await;
    assert_eq!(submit(&world, "VoiceNotices", PAID).await.envelope()[2], "21031");
}

#[tokio::test]
async fn click_to_call_needs_funds_for_both_parties() {
    let world = billed_world().await;
    let path = format!("/Accounts/{ACCOUNT}/Applications/{APPID}/ctc/Conversations");
    let body = json!({ "action": "click2call", "caller": PAID, "callee": "13800100002" });
    for (reference, calls) in [("first", 0), ("second", 1)] {
        world.top_up(ACCOUNT, "1", reference).await;
        let got = post(&world, &path, body.clone()).await;
        assert_eq!(
            (world.queued_calls().await, got.body["statusCode"] == "21030"),
            (calls, calls == 0),
            "{}",
            got.text
        );
    }
}

/// Returns the path of a batch that was paused after the account had spent its only yuan.
async fn paused_batch(world: &World) -> String {
    world.top_up(ACCOUNT, "1", "first").await;
    let id = RequestId::new(
        submit(world, "BatchVoiceNotices", PAID).await.body["requestid"].as_str().unwrap(),
    );
    batches::feed(&world.app, None).await.unwrap();
    let (account, needed) = (AccountId::new(ACCOUNT), Money(1_000_000));
    let rows = attempts::for_request(world.app.store().reader(), &account, &id).await.unwrap();
    let (zone, now) = (world.app.settings().zone.0, world.app.clock().now());
    let charged = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let mut balance = balances::lock(tx, &account).await?;
            balance.post_charge(needed, zone, now);
            balances::save(tx, &account, &balance).await
        })
    });
    charged.await.unwrap();
    let shortfall = Shortfall { rule: Rule::Funds, needed, is_temporary: false };
    pause_unpaid(&world.app, &rows[0].queued, &[Number::parse_dialable(PAID).unwrap()], shortfall)
        .await;
    let path = format!("/api/v1/batches/{id}");
    assert_eq!(sweep(world, &path).await, json!(["paused", "insufficient_funds"]));
    path
}

/// Feeds the accounts that are due, and returns the batch's state and reason.
async fn sweep(world: &World, path: &str) -> Value {
    for account in batches::feed::accounts_due(&world.app).await.unwrap() {
        batches::feed(&world.app, Some(&account)).await.unwrap();
    }
    let batch = world.get(path).await.body;
    json!([batch["state"], batch["pauseReason"]])
}

#[tokio::test]
async fn a_change_of_billing_resumes_a_batch() {
    for billing in ["billing: { tariff: retail, credit_limit: 1 }", "billing: { tariff: free }", ""]
    {
        let world = billed_world().await;
        let path = paused_batch(&world).await;
        set_billing(&world, billing).await;
        assert_eq!(sweep(&world, &path).await, json!(["running", null]), "{billing}");
    }
}

#[tokio::test]
async fn a_new_period_resumes_a_batch() {
    for (limit, days) in [("daily_limit", 1), ("monthly_limit", 31)] {
        let world = billed_world().await;
        // Noon in Shanghai, so that the day cannot end during the test.
        let day_ms = 86_400_000;
        world.clock.shift_ms(day_ms * 7 / 6 - world.app.clock().now().0 / 1_000 % day_ms);
        let path = paused_batch(&world).await;
        set_billing(&world, &format!("billing: {{ tariff: retail, credit_limit: 9, {limit}: 1 }}"))
            .await;
        assert_eq!(sweep(&world, &path).await, json!(["paused", "spending_limit"]));
        world.clock.shift_ms(days * day_ms);
        assert_eq!(sweep(&world, &path).await, json!(["running", null]));
    }
}

#[tokio::test]
async fn a_users_pause_outlasts_a_top_up() {
    let world = billed_world().await;
    let path = paused_batch(&world).await;
    post(&world, &format!("{path}/pause"), Value::Null).await;
    world.top_up(ACCOUNT, "5", "second").await;
    assert_eq!(sweep(&world, &path).await, json!(["paused", null]));
}

#[tokio::test]
async fn a_dry_run_estimates_the_cost() {
    let world = World::open().await;
    let body = json!({ "name": "a", "appid": APPID, "contents": [{ "type": "digits", "content": "{code}" }] });
    let created = post(&world, "/api/v1/campaigns", body).await;
    let path =
        format!("/api/v1/campaigns/{}", created.body["progress"]["campaignId"].as_str().unwrap());
    let list = format!("number,code\n{PAID},1234\n13800100002,1\n{FREE},1\n{UNRATED},1\n");
    let authorization = basic(ACCOUNT, TOKEN);
    world
        .send(
            Method::PUT,
            &format!("{path}/numbers"),
            &[("authorization", authorization.as_bytes())],
            list.into_bytes(),
        )
        .await;
    let estimate = async || world.get(&format!("{path}/plan")).await.body.get("estimate").cloned();
    assert_eq!(estimate().await, None);

    set_billing(&world, "billing: { tariff: retail }").await;
    let short = estimate().await.unwrap();
    let seconds = short["assumedDurationS"].as_i64().unwrap();
    assert!((2..15).contains(&seconds), "{short}");
    let expected = json!({
        "amount": "2.00", "numbers": 3, "unrated": 1, "assumedDurationS": seconds,
        "isCovered": false, "limitedBy": "funds",
    });
    assert_eq!(short, expected);
    world.top_up(ACCOUNT, "2", "first").await;
    assert_eq!(estimate().await.unwrap()["isCovered"], true);

    // The charges fit the limit, but the last call's first minute does not.
    set_billing(&world, "billing: { tariff: exact, daily_limit: 0.6 }").await;
    let exact = estimate().await.unwrap();
    assert_eq!(exact["amount"], Money(4 * 10_000 * seconds).to_string());
    assert_eq!(exact["limitedBy"], "daily_spend");
}
