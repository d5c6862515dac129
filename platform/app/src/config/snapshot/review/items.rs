//! Lists everything of an account that can be played to a party.

use aws_lc_rs::digest::{SHA256, digest};
use yunling_domain::campaign::ContentTemplate;
use yunling_domain::{ApplicationId, Lang};

use crate::config::snapshot::{Account, MediaRef};

/// The kind of resource that an item belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum ItemKind {
    Audio,
    Template,
    Flow,
    Queue,
    Pronunciation,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ItemContent {
    Audio {
        application: ApplicationId,
        file: MediaRef,
    },
    /// With its placeholders.
    Text {
        text: String,
        lang: Lang,
    },
    /// The item's name is the text that it replaces.
    Pronunciation {
        say_as: String,
    },
}

/// One piece of content in one resource. Items with the same content share a hash, and so a
/// decision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    pub kind: ItemKind,
    /// The resource's name.
    pub name: String,
    pub hash: String,
    pub content: ItemContent,
}

impl Item {
    fn new(kind: ItemKind, name: &str, content: ItemContent) -> Self {
        let hash = match &content {
            ItemContent::Audio { file, .. } => audio_hash(file),
            ItemContent::Text { text, lang } => text_hash(text, *lang),
            ItemContent::Pronunciation { say_as } => hash(&["pronunciation", name, say_as]),
        };
        Self { kind, name: name.to_owned(), hash, content }
    }

    /// Identifies the item within its account, and orders lists.
    pub(crate) fn key(&self) -> String {
        let owner = match &self.content {
            ItemContent::Audio { application, .. } => application.as_str(),
            ItemContent::Text { .. } | ItemContent::Pronunciation { .. } => "",
        };
        [self.kind.into(), self.name.as_str(), owner, self.hash.as_str()].join("\t")
    }
}

/// Stored decisions depend on this encoding.
fn hash(parts: &[&str]) -> String {
    hex::encode(digest(&SHA256, serde_json::json!(parts).to_string().as_bytes()))
}

pub(super) fn audio_hash(file: &MediaRef) -> String {
    hash(&["audio", &file.sha256])
}

pub(super) fn text_hash(text: &str, lang: Lang) -> String {
    hash(&["text", lang.code(), text])
}

/// Returns the items in the order of their keys.
pub(super) fn list(account: &Account) -> Vec<Item> {
    let text = |kind, name: &str, item: &ContentTemplate| {
        let content = || ItemContent::Text { text: item.content.clone(), lang: item.lang };
        (item.kind == "text").then(|| Item::new(kind, name, content()))
    };
    let mut items = Vec::new();
    for (id, application) in &account.applications {
        for (name, file) in &application.media {
            let content = ItemContent::Audio { application: id.clone(), file: file.clone() };
            items.push(Item::new(ItemKind::Audio, name, content));
        }
    }
    for (name, template) in &account.message_templates {
        items.extend(text(ItemKind::Template, name, template));
    }
    for (name, flow) in &account.routing.flows {
        items.extend(flow.prompt_items().filter_map(|item| text(ItemKind::Flow, name, item)));
    }
    for (name, queue) in &account.routing.queues {
        items.extend(queue.prompt_items().filter_map(|item| text(ItemKind::Queue, name, item)));
    }
    for (written, say_as) in account.pronunciations.rules() {
        let content = ItemContent::Pronunciation { say_as: say_as.clone() };
        items.push(Item::new(ItemKind::Pronunciation, written, content));
    }
    items.sort_by_cached_key(Item::key);
    items.dedup();
    items
}
