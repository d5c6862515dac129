//! A contact centre fixture: a hotline that leads to the queue `support`, its agents and its
//! callers.

use serde_json::{Value, json};

use super::TIMEOUT;
use super::audio::tone_prompts;
use super::audio::tone_prompts::TonePrompt;
use super::clients::conversations::{CDR_PATH, Conversation, ConversationWorld, STATUS_PATH};
use super::customer::Verify as _;
use super::node::merge;
use super::phones::handsets::{CALLEE_HZ, CALLER_HZ, Handset, THIRD_HZ};
use super::records::text;
use super::tenant::APPID;
use super::world::World;

pub(crate) const HOTLINE: &str = "01080002000";
pub(crate) const CUSTOMERS: [&str; 4] =
    ["13800100051", "13800100052", "13800100053", "13800100054"];
pub(crate) const SIP_PASSWORD: &str = "desk-phone-password";
pub(crate) const AGENT_PATH: &str = "/agent";

pub(crate) const MENUS: [TonePrompt; 3] =
    [tone_prompts::GREET, tone_prompts::FAIL, tone_prompts::TO_CALLER];
pub(crate) const MUSIC: TonePrompt = tone_prompts::RINGBACK;
pub(crate) const PROMPT: TonePrompt = tone_prompts::TO_CALLEE;
pub(crate) const GOODBYE: TonePrompt = tone_prompts::LAST_MINUTE;

/// An agent's number, PSTN phone and tone.
#[derive(Clone, Copy)]
pub(crate) struct AgentFixture {
    pub(crate) number: &'static str,
    pub(crate) pstn: &'static str,
    pub(crate) hz: u16,
}

pub(crate) const A: AgentFixture =
    AgentFixture { number: "1001", pstn: "13900100061", hz: CALLEE_HZ };
pub(crate) const B: AgentFixture =
    AgentFixture { number: "1002", pstn: "13900100062", hz: THIRD_HZ };

impl AgentFixture {
    /// The agent's document, with `fields` merged over it.
    pub(crate) fn document(self, fields: Value) -> Value {
        merged(
            json!({ "number": self.number, "phone": "pstn", "pstn_number": self.pstn,
            "queues": { "support": 1 } }),
            &fields,
        )
    }

    /// The document of an agent who takes calls without signing in.
    pub(crate) fn reachable_when_signed_off(self) -> Value {
        self.document(json!({ "reached_off_duty": true }))
    }

    /// The agent's PSTN phone, which rings until the test answers it.
    pub(crate) async fn phone(self, world: &World) -> Handset<'_> {
        Handset::new(world.carrier(), self.pstn, self.hz, json!({})).await
    }

    /// The agent's PSTN phone, set to answer automatically.
    pub(crate) async fn answering_phone(self, world: &World) -> Handset<'_> {
        Handset::new(world.carrier(), self.pstn, self.hz, json!({ "ring_ms": 100 })).await
    }
}

/// `base` with `fields` merged over it.
pub(crate) fn merged(mut base: Value, fields: &Value) -> Value {
    merge(&mut base, fields);
    base
}

/// The hotline's document, with `fields` merged over it.
pub(crate) fn hotline(fields: Value) -> Value {
    merged(json!({ "number": HOTLINE, "application": APPID }), &fields)
}

/// The document of the queue `support`, with `fields` merged over it.
pub(crate) fn queue(fields: Value) -> Value {
    let base =
        json!({ "name": "support", "application": APPID, "music": MUSIC.name, "ring_s": 120 });
    merged(base, &fields)
}

/// The document of the flow `main`, which begins at the step `start`.
pub(crate) fn flow(steps: Value) -> Value {
    json!({ "name": "main", "application": APPID, "start": "start", "steps": steps })
}

/// A menu step with one key. Anything else leads to the step `end`.
pub(crate) fn menu(prompt: TonePrompt, key: &str, next: &str) -> Value {
    json!({ "menu": { "say": say(prompt), "keys": { key: next }, "wait_s": 60, "otherwise": "end" } })
}

pub(crate) fn say(prompt: TonePrompt) -> Value {
    json!([{ "type": "voice", "content": prompt.name }])
}

/// Starts a world with `account` merged over the account's document. If that has flows, the hotline
/// leads to `main`.
pub(crate) async fn start(account: Value) -> ConversationWorld {
    start_with(account, |_| {}).await
}

/// As [`start`]; `change` then edits the whole document.
pub(crate) async fn start_with(account: Value, change: impl Fn(&mut Value)) -> ConversationWorld {
    start_configured(&json!({}), account, change).await
}

/// As [`start_with`], with `settings` merged over the node's.
pub(crate) async fn start_configured(
    settings: &Value,
    account: Value,
    change: impl Fn(&mut Value),
) -> ConversationWorld {
    let to = match account.get("flows") {
        Some(_) => json!({ "flow": "main" }),
        None => json!({ "queue": "support" }),
    };
    let world = ConversationWorld::start(
        merged(super::clients::campaign::any_hour_settings(), settings),
        |document| {
            let account_document = &mut document["accounts"][0];
            let application = &mut account_document["applications"][0];
            for (field, path) in [("agent_url", AGENT_PATH), ("recording_url", "/recording")] {
                application[field] = text(application, "cdr_url").replace(CDR_PATH, path).into();
            }
            account_document["inbound_numbers"] = json!([hotline(json!({ "to": to }))]);
            account_document["queues"] = json!([queue(json!({}))]);
            merge(account_document, &account);
            change(document);
        },
    );
    let started = Box::pin(world).await;
    // On PostgreSQL an INVITE waits only 2 s for its account to be loaded. This request loads it.
    Box::pin(started.world.api.get("/api/v1/wallboard")).await;
    started
}

/// The phone of one of the [`CUSTOMERS`].
pub(crate) async fn customer_phone(world: &World, index: usize) -> Handset<'_> {
    Handset::new(world.carrier(), CUSTOMERS[index], CALLER_HZ, json!({})).await
}

/// Dials the hotline as a customer, with `fields` merged over the simulator's `dial` command.
pub(crate) async fn dial(world: &World, index: usize, fields: Value) -> Handset<'_> {
    let caller = customer_phone(world, index).await;
    let params = merged(json!({ "address": world.node.sip(), "to": HOTLINE }), &fields);
    caller.command(json!({ "dial": params })).await;
    caller
}

/// Dials the hotline as a customer, and waits until the call is accepted.
pub(crate) async fn call_in(world: &World, index: usize) -> (Handset<'_>, Conversation<'_>) {
    (
        dial(world, index, json!({})).await,
        wait_for_conversation(world, "from", CUSTOMERS[index]).await,
    )
}

/// Waits for the first conversation whose status callbacks have this value.
pub(crate) async fn wait_for_conversation<'a>(
    world: &'a World,
    field: &str,
    value: &str,
) -> Conversation<'a> {
    Conversation::from_sid(
        world,
        text(&wait_for_callback(world, STATUS_PATH, field, value).await, "conversationSid"),
    )
}

/// Waits for the first callback on `path` that has this value, and checks its signature.
pub(crate) async fn wait_for_callback(
    world: &World,
    path: &str,
    field: &str,
    value: &str,
) -> Value {
    let name = format!("callback to {path} with {field} {value:?}");
    let found = world.customer.wait_until(&name, TIMEOUT, |callbacks| {
        callbacks
            .iter()
            .find(|callback| callback.path == path && callback.json()[field] == value)
            .cloned()
    });
    let found = found.await;
    found.verify().unwrap();
    found.json()
}

/// Asserts that `actual` has the fields of `expected`, at any depth. Lists must be equally long.
#[track_caller]
pub(crate) fn assert_has(actual: &Value, expected: Value) {
    assert!(has(actual, &expected), "expected {expected}\nin {actual}");
}

fn has(actual: &Value, expected: &Value) -> bool {
    match (actual, expected) {
        (Value::Object(_), Value::Object(fields)) => {
            fields.iter().all(|(name, value)| has(&actual[name], value))
        }
        (Value::Array(actual), Value::Array(items)) => {
            actual.len() == items.len() && actual.iter().zip(items).all(|(a, b)| has(a, b))
        }
        _ => actual == expected,
    }
}

/// The path of a report on the last hour. The default range, today, would fail at midnight.
pub(crate) fn report_path(name: &str) -> String {
    let since = chrono::DateTime::from_timestamp_micros(
        super::phones::rtp_endpoint::now_us() - 3_600_000_000,
    );
    format!("/api/v1/reports/{name}?since={}", since.unwrap().format("%FT%TZ"))
}

/// Waits until the queue report's totals satisfy `condition`, and returns them.
pub(crate) async fn wait_for_queue_totals(
    world: &World,
    condition: impl Fn(&Value) -> bool,
) -> Value {
    world.api.poll(&report_path("queues"), |body| condition(&body["total"])).await["total"].take()
}
