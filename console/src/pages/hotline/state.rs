//! The user's choices, which the browser stores, and the account's resources. A step is done only
//! while the account has what the step creates.

use std::collections::BTreeMap;

use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use yunling_console_pure::hotline::{Hotline, Prompt, References};

use crate::api::operations::list_prompt_packs;
use crate::api::{Failure, Request};
use crate::router::encode_component;
use crate::{names, session, theme};

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    pub hotline: Hotline,
    /// The first step's input, saved or not.
    pub typed: Option<Hotline>,
    pub application: String,
    /// The schedule's key; empty for a hotline that is always open.
    pub schedule: Option<String>,
    /// The message item for each script, so a changed menu asks for new audio.
    pub audio: BTreeMap<String, Value>,
    pub skips_agents: bool,
    /// The flow's key, from the first attempt to publish it.
    pub flow: String,
    /// The flow as the guide last published it.
    pub published: Value,
}

impl Choices {
    pub fn storage_key() -> String {
        format!("yunling.hotline {}", untrack(session::account).unwrap_or_default())
    }

    pub fn restore() -> Self {
        let stored = theme::load_pref(&Self::storage_key()).unwrap_or_default();
        serde_json::from_str(&stored).unwrap_or_default()
    }

    fn schedule(&self) -> Option<&str> {
        self.schedule.as_deref().filter(|key| !key.is_empty())
    }

    pub fn prompts(&self) -> Vec<Prompt> {
        self.hotline.prompts(self.schedule().is_some())
    }

    pub fn flow_document(&self, account: &Account) -> Value {
        let mut flow = self.hotline.flow(&References {
            schedule: self.schedule().map(|key| json!(key)),
            queue: &|title| json!(account.queues.titled(title).map(|queue| &queue.key)),
            audio: &|script| json!(self.audio.get(script)),
        });
        flow["name"] = json!(self.flow);
        flow["title"] = json!(self.hotline.title);
        flow["application"] = json!(self.application);
        flow
    }
}

#[derive(Clone)]
pub struct Item {
    pub key: String,
    pub title: String,
    pub document: Value,
    version: i64,
}

/// All resources of one kind.
#[derive(Clone, Default)]
pub struct Collection {
    path: &'static str,
    pub items: Vec<Item>,
}

impl Collection {
    pub async fn read(path: &'static str) -> Result<Self, Failure> {
        let resources = names::fetch_resources(&format!("/api/v1/{path}")).await?;
        let items = resources.into_iter().map(|mut resource| {
            let key = resource["key"].as_str().unwrap_or_default().to_owned();
            Item {
                title: names::display_name(&key, &resource["document"]),
                document: resource["document"].take(),
                version: resource["version"].as_i64().unwrap_or_default(),
                key,
            }
        });
        Ok(Self { path, items: items.collect() })
    }

    pub fn get(&self, key: &str) -> Option<&Item> {
        self.items.iter().find(|item| item.key == key)
    }

    pub fn titled(&self, title: &str) -> Option<&Item> {
        self.items.iter().find(|item| item.title == title)
    }

    pub fn options(&self) -> impl Iterator<Item = (&str, &str)> {
        self.items.iter().map(|item| (item.key.as_str(), item.title.as_str()))
    }

    pub fn free_key(&self, title: &str) -> String {
        let prefix = self.path.trim_end_matches('s');
        yunling_console_pure::identifier(title, prefix, &|key| self.get(key).is_some())
    }

    /// Saves a document, unless another user has written to its key since this was read.
    pub async fn put(&self, key: &str, document: &Value) -> Result<(), Failure> {
        match self.get(key) {
            Some(stored) => {
                self.put_if("If-Match", &format!("\"{}\"", stored.version), key, document).await
            }
            None => self.create(key, document).await,
        }
    }

    pub async fn create(&self, key: &str, document: &Value) -> Result<(), Failure> {
        self.put_if("If-None-Match", "*", key, document).await
    }

    async fn put_if(
        &self,
        header: &'static str,
        tag: &str,
        key: &str,
        document: &Value,
    ) -> Result<(), Failure> {
        let url = format!("/api/v1/{}/{}", self.path, encode_component(key));
        let request = Request::<Value>::to("PUT", &url).header(header, tag).json(document);
        let warnings = request.send().await?["warnings"].take();
        crate::components::toast_warnings(&Vec::deserialize(warnings).unwrap_or_default());
        Ok(())
    }
}

#[derive(Clone, Default)]
pub struct Account {
    pub applications: Collection,
    pub queues: Collection,
    pub schedules: Collection,
    pub agents: Collection,
    pub flows: Collection,
    pub numbers: Collection,
    media: Collection,
    /// Whether the platform has a speech provider.
    pub can_speak: bool,
}

impl Account {
    pub async fn read() -> Result<Self, Failure> {
        Ok(Self {
            applications: Collection::read("applications").await?,
            queues: Collection::read("queues").await?,
            schedules: Collection::read("schedules").await?,
            agents: Collection::read("agents").await?,
            flows: Collection::read("flows").await?,
            numbers: Collection::read("inbound-numbers").await?,
            media: Collection::read("media-documents").await?,
            can_speak: list_prompt_packs().send().await?.text_to_speech,
        })
    }

    pub fn audio_files(&self, application: &str) -> Vec<String> {
        let prefix = format!("{application}/");
        self.media
            .items
            .iter()
            .filter_map(|file| Some(file.key.strip_prefix(&prefix)?.to_owned()))
            .collect()
    }

    /// Whether a caller would hear this prompt.
    pub fn can_play(&self, choices: &Choices, prompt: &Prompt) -> bool {
        choices.audio.get(&prompt.script).is_some_and(|item| match item["content"].as_str() {
            Some(text) if item["type"] == "text" => self.can_speak && !text.trim().is_empty(),
            Some(file) => self.media.get(&format!("{}/{file}", choices.application)).is_some(),
            None => false,
        })
    }

    pub fn member_count(&self, queue_title: &str) -> usize {
        let Some(queue) = self.queues.titled(queue_title) else { return 0 };
        self.agents
            .items
            .iter()
            .filter(|agent| !agent.document["queues"][&queue.key].is_null())
            .count()
    }

    /// The number whose calls go to a flow.
    pub fn number_of(&self, flow: &str) -> Option<&Item> {
        self.numbers.items.iter().find(|number| number.document["to"]["flow"] == flow)
    }
}
