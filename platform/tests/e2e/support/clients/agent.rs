//! An agent from a back end's point of view: REST actions, and event callbacks to `agent_url`.

use reqwest::Method;
use serde_json::{Value, json};

use super::api::Reply;
use crate::support::TIMEOUT;
use crate::support::centre::{AGENT_PATH, AgentFixture, merged};
use crate::support::customer::Verify as _;
use crate::support::records::text;
use crate::support::world::World;

pub(crate) struct Agent<'a> {
    world: &'a World,
    number: &'static str,
    /// The `seq` of the last event that was checked.
    seq: u64,
}

impl<'a> Agent<'a> {
    pub(crate) fn new(world: &'a World, fixture: AgentFixture) -> Self {
        Self { world, number: fixture.number, seq: 0 }
    }

    /// Signs in, ready, on the phone that the agent's document names.
    pub(crate) async fn login(world: &'a World, fixture: AgentFixture) -> Self {
        let mut agent = Self::new(world, fixture);
        agent.act("login").await;
        agent.expect("login").await;
        agent
    }

    /// Performs an action without parameters, which must succeed.
    pub(crate) async fn act(&self, action: &str) {
        self.act_with(action, json!({})).await;
    }

    /// Performs an action, which must succeed, and returns the response body.
    pub(crate) async fn act_with(&self, action: &str, params: Value) -> Value {
        let reply = self.try_act(action, params).await;
        assert_eq!(reply.status, 200, "{action} by {}: {}", self.number, reply.body);
        reply.body
    }

    pub(crate) async fn try_act(&self, action: &str, params: Value) -> Reply {
        let path = format!("/api/v1/agent-states/{}/actions", self.number);
        let body = merged(json!({ "action": action }), &params);
        self.world.api.send(Method::POST, &path, Some(&body)).await
    }

    /// Waits until the agent's state has this value, and returns the state.
    pub(crate) async fn wait_for(&self, field: &str, value: impl Into<Value>) -> Value {
        let (path, value) = (format!("/api/v1/agent-states/{}", self.number), value.into());
        self.world.api.poll(&path, |state| state[field] == value).await
    }

    /// Waits for exactly these next events and returns the last. The notation is that of
    /// docs/spec/CONTACT-CENTRE.md (`up/2° completed/1 autoReady`), plus `hold=1` and `mute=0`:
    /// `up` stands for `initiated ringing answered`, the number is the `callSubtype`, and `°` means
    /// not bridged. `parties` events are skipped unless `cti.parties` is expected.
    pub(crate) async fn expect(&mut self, events: &str) -> Value {
        let mut last = Value::Null;
        for wanted in events.split(' ').flat_map(expand) {
            let name = format!("{wanted} of `{events}` for agent {}", self.number);
            last = self.next_event(&name).await;
            while last["type"] == "cti.parties" && wanted != "cti.parties" {
                last = self.next_event(&name).await;
            }
            assert_eq!(notation(&last), wanted, "{name}: {last}");
        }
        last
    }

    async fn next_event(&mut self, name: &str) -> Value {
        self.seq += 1;
        let found = self.world.customer.wait_until(name, TIMEOUT, |callbacks| {
            callbacks
                .iter()
                .rev()
                .filter(|callback| callback.path == AGENT_PATH)
                .find(|callback| {
                    callback.field("seq") == self.seq.to_string()
                        && callback.field("agentNo") == self.number
                })
                .cloned()
        });
        let found = found.await;
        found.verify().unwrap();
        found.json()
    }
}

fn expand(event: &str) -> Vec<String> {
    let Some(marked) = event.strip_prefix("up/") else { return vec![event.to_owned()] };
    let subtype = marked.trim_end_matches('°');
    vec![format!("initiated/{subtype}"), format!("ringing/{subtype}"), format!("answered/{marked}")]
}

fn notation(event: &Value) -> String {
    match text(event, "type") {
        "cti.call" => {
            let mark = if event["isBridged"] == "0" { "°" } else { "" };
            format!("{}/{}{mark}", text(event, "eventName"), text(event, "callSubtype"))
        }
        "cti.status" => text(event, "eventName").to_owned(),
        "cti.hold" => format!("hold={}", text(event, "isHeld")),
        "cti.mute" => format!("mute={}", text(event, "isMuted")),
        other => other.to_owned(),
    }
}
