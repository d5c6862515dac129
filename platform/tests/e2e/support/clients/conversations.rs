//! A click-to-call from the customer's side: its commands, status callbacks and CDR.

use std::time::Instant;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::api::Reply;
use crate::support::audio::tone_prompts;
use crate::support::customer::{Callback, Verify as _};
use crate::support::node::merge;
use crate::support::phones::handsets::Handset;
use crate::support::records::text;
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT};

pub(crate) const STATUS_PATH: &str = "/status";
pub(crate) const CDR_PATH: &str = "/cdr";

/// A node, a simulator that logs each packet, a callback server, and an application with the
/// prompts of [`tone_prompts`].
pub(crate) struct ConversationWorld {
    pub(crate) world: World,
    /// The media library's files.
    pub(crate) _library: TempDir,
}

impl ConversationWorld {
    /// Starts a world with `settings` merged over the node's. `change` edits the tenant's document.
    pub(crate) async fn start(settings: Value, change: impl Fn(&mut Value)) -> Self {
        Self::start_with(&["--packets"], settings, change).await
    }

    /// Starts a world for tests with so many conversations that logging packets would be most of
    /// the work.
    pub(crate) async fn without_packet_logs() -> Self {
        Self::start_with(&[], json!({}), |_| {}).await
    }

    async fn start_with(
        carrier_options: &[&str],
        settings: Value,
        change: impl Fn(&mut Value),
    ) -> Self {
        let library = tempfile::tempdir().unwrap();
        let media = tone_prompts::library(library.path());
        let tenant = |document: &mut Value| {
            let application = &mut document["accounts"][0]["applications"][0];
            let url = application["notice_url"].as_str().unwrap().to_owned();
            let base = url.trim_end_matches(CDR_PATH);
            application["status_url"] = format!("{base}{STATUS_PATH}").into();
            application["cdr_url"] = format!("{base}{CDR_PATH}").into();
            application["media"] = media.clone();
            // All conversations of a test begin at once.
            document["trunks"][0]["max_cps"] = 1_000.into();
            change(document);
        };
        let world = World::start(WorldConfig {
            settings,
            carriers: &[carrier_options],
            tenant: Some(&tenant),
        })
        .await;
        Self { world, _library: library }
    }
}

pub(crate) struct Conversation<'a> {
    world: &'a World,
    /// `conversationSid`.
    pub(crate) sid: String,
}

impl<'a> Conversation<'a> {
    /// Starts a click-to-call, with `fields` merged over the request. It must be accepted.
    pub(crate) async fn start(
        world: &'a World,
        caller: &Handset<'_>,
        callee: &Handset<'_>,
        fields: &Value,
    ) -> Self {
        let sid = world.api.click_to_call(&caller.number, &callee.number, fields).await;
        Self { world, sid }
    }

    /// Refers to an existing conversation.
    pub(crate) fn from_sid(world: &'a World, sid: &str) -> Self {
        Self { world, sid: sid.to_owned() }
    }

    /// Sends cancelCall.
    pub(crate) async fn cancel(&self) -> Reply {
        self.world.api.ctc_command(&self.sid, "cancelCall", &Value::Null).await
    }

    /// Sends addCall with this callee and these fields.
    pub(crate) async fn add(&self, third: &Handset<'_>, fields: &Value) -> Reply {
        let mut body = json!({ "callee": third.number });
        merge(&mut body, fields);
        self.world.api.ctc_command(&self.sid, "addCall", &body).await
    }

    /// Sends an addCall that must be accepted.
    pub(crate) async fn add_accepted(&self, third: &Handset<'_>, fields: &Value) {
        let reply = self.add(third, fields).await;
        assert_eq!(reply.body["statusCode"], "00000", "addCall of {}: {reply:?}", self.sid);
    }

    /// Returns this conversation's callbacks on a path, in arrival order, without duplicates.
    /// Panics if a signature is wrong.
    fn callbacks(&self, path: &str) -> Vec<Callback> {
        let mut callbacks = self.world.customer.callbacks_with("conversationSid", &self.sid);
        callbacks.retain(|callback| callback.path == path);
        let mut ids = std::collections::HashSet::new();
        callbacks.retain(|callback| ids.insert(callback.id().to_owned()));
        for callback in &callbacks {
            callback.verify().unwrap();
        }
        callbacks
    }

    /// The status callbacks so far.
    pub(crate) fn statuses(&self) -> Vec<Value> {
        self.callbacks(STATUS_PATH).iter().map(Callback::json).collect()
    }

    /// Returns one party's statuses, separated by spaces, with `/cause` after any that has one.
    pub(crate) fn status_sequence(&self, party: &Handset<'_>) -> String {
        let statuses = self.statuses();
        let party_statuses = statuses.iter().filter(|status| status["to"] == *party.number);
        let labels = party_statuses.map(|status| match text(status, "callCause") {
            "" => text(status, "callStatus").to_owned(),
            cause => format!("{}/{cause}", text(status, "callStatus")),
        });
        labels.collect::<Vec<_>>().join(" ")
    }

    /// Waits for a status of this party.
    pub(crate) async fn wait_for_status(&self, party: &Handset<'_>, status: &str) {
        self.wait(&format!("status {status} of {}", party.number), || {
            let statuses = self.statuses();
            let found = statuses
                .iter()
                .find(|entry| entry["to"] == *party.number && entry["callStatus"] == status);
            found.map(drop)
        })
        .await;
    }

    pub(crate) async fn wait_for_cdr(&self) -> Value {
        let cdr = self.wait("CDR", || self.callbacks(CDR_PATH).first().map(Callback::json)).await;
        // Each leg's `completed` is sent before the CDR, but may arrive later. A leg that was never
        // dialled has no statuses.
        self.wait("completed status of every leg", || {
            let statuses = self.statuses();
            let count =
                |state| statuses.iter().filter(|entry| entry["callStatus"] == state).count();
            (count("completed") >= count("initiated")).then_some(())
        })
        .await;
        cdr
    }

    /// The details of the timeline events of one kind.
    pub(crate) async fn timeline(&self, kind: &str) -> Vec<Value> {
        let reply =
            self.world.api.get(&format!("/api/v1/conversations/{}/timeline", self.sid)).await;
        let events = reply.body["events"].as_array().unwrap_or_else(|| panic!("{reply:?}"));
        events
            .iter()
            .filter(|event| event["kind"] == kind)
            .map(|event| event["detail"].clone())
            .collect()
    }

    /// The number of CDRs received: one, once the conversation has ended.
    pub(crate) fn cdr_count(&self) -> usize {
        self.callbacks(CDR_PATH).len()
    }

    /// Polls until `find` returns a value.
    async fn wait<T>(&self, name: &str, mut find: impl FnMut() -> Option<T>) -> T {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            if let Some(found) = find() {
                return found;
            }
            assert!(
                Instant::now() < deadline,
                "no {name} for {} within {TIMEOUT:?}; callbacks received: {:#?}",
                self.sid,
                self.world
                    .customer
                    .callbacks_with("conversationSid", &self.sid)
                    .iter()
                    .map(Callback::json)
                    .collect::<Vec<_>>()
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}
