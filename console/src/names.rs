//! Display names of queues, agents and other resources, which the API refers to by key. Each kind
//! is loaded on first use and shared by all pages.

use std::cell::RefCell;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde_json::Value;

use crate::api::{Failure, Request};
use crate::{session, time};

/// How long another user's change can go unnoticed.
const MAX_AGE_MS: f64 = 60_000.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Queue,
    Agent,
    Flow,
    Schedule,
    Skill,
    PauseReason,
    Template,
    Application,
    Trunk,
    Account,
}

/// Resources' keys with their documents.
type Documents = Arc<Vec<(String, Value)>>;

struct Cached {
    kind: Kind,
    /// `None` until the first request has ended.
    documents: ArcRwSignal<Option<Documents>>,
    requested_ms: f64,
}

thread_local! {
    static CACHE: RefCell<Vec<Cached>> = const { RefCell::new(Vec::new()) };
}

impl Kind {
    fn url(self) -> &'static str {
        match self {
            Self::Queue => "/api/v1/queues",
            Self::Agent => "/api/v1/agents",
            Self::Flow => "/api/v1/flows",
            Self::Schedule => "/api/v1/schedules",
            Self::Skill => "/api/v1/skills",
            Self::PauseReason => "/api/v1/pause-reasons",
            Self::Template => "/api/v1/message-templates",
            Self::Application => "/api/v1/applications",
            Self::Trunk => "/api/v1/trunk-documents",
            Self::Account => "/api/v1/accounts",
        }
    }

    fn is_readable(self) -> bool {
        match self {
            Self::Trunk | Self::Account => session::is_operator(),
            _ => session::has_scope("settings:read") && session::account().is_some(),
        }
    }
}

/// Drops all names, when the user or the account changes.
pub fn clear() {
    CACHE.take();
}

/// Makes the next use of each kind load it again, after the user has changed something.
pub fn invalidate() {
    CACHE.with_borrow_mut(|cache| cache.iter_mut().for_each(|cached| cached.requested_ms = 0.0));
}

/// A kind's documents, tracked. Empty until they arrive, or if the user may not read them.
pub fn documents(kind: Kind) -> Documents {
    loaded(kind).unwrap_or_default()
}

/// A kind's documents, tracked. `None` until they arrive.
pub fn loaded(kind: Kind) -> Option<Documents> {
    if !untrack(|| kind.is_readable()) {
        return Some(Documents::default());
    }
    let now = time::now();
    let (documents, is_stale) = CACHE.with_borrow_mut(|cache| {
        let index = cache.iter().position(|cached| cached.kind == kind).unwrap_or_else(|| {
            cache.push(Cached { kind, documents: ArcRwSignal::default(), requested_ms: 0.0 });
            cache.len() - 1
        });
        let cached = &mut cache[index];
        let is_stale = now - cached.requested_ms > MAX_AGE_MS;
        if is_stale {
            cached.requested_ms = now;
        }
        (cached.documents.clone(), is_stale)
    });
    if is_stale {
        let documents = documents.clone();
        spawn_local(async move {
            // After a failure, pages show the earlier names or the keys.
            let fetched = fetch(kind).await.ok();
            let loaded = Some(fetched.or_else(|| documents.get_untracked()).unwrap_or_default());
            if loaded != documents.get_untracked() {
                documents.set(loaded);
            }
        });
    }
    documents.get()
}

/// Loads all documents of a kind, bypassing the cache.
pub async fn fetch(kind: Kind) -> Result<Documents, Failure> {
    let documents = fetch_resources(kind.url()).await?.into_iter().map(|mut resource| {
        (resource["key"].as_str().unwrap_or_default().to_owned(), resource["document"].take())
    });
    Ok(Arc::new(documents.collect()))
}

/// Reads every page of a collection, without the cache.
pub async fn fetch_resources(url: &str) -> Result<Vec<Value>, Failure> {
    let (mut resources, mut cursor) = (Vec::new(), String::new());
    loop {
        let request = Request::<Value>::to("GET", url).param("limit", "200");
        let mut page = request.param("cursor", &cursor).send().await?;
        resources.extend(page["resources"].as_array_mut().into_iter().flatten().map(Value::take));
        match page["nextCursor"].as_str() {
            Some(next) => cursor = next.to_owned(),
            None => return Ok(resources),
        }
    }
}

pub fn display_name(key: &str, document: &Value) -> String {
    let mut names = ["title", "name"].into_iter().filter_map(|field| document[field].as_str());
    names.find(|name| !name.is_empty()).unwrap_or(key).to_owned()
}

/// A resource's display name, or else its key. Tracked.
pub fn of(kind: Kind, key: &str) -> String {
    let documents = documents(kind);
    let found = documents.iter().find(|(other, _)| other == key);
    display_name(key, found.map_or(&Value::Null, |(_, document)| document))
}

/// A display name that is blank until the names arrive, so that the key does not flash.
pub fn view(kind: Kind, key: &str) -> AnyView {
    let key = key.to_owned();
    (move || loaded(kind).map(|_| of(kind, &key))).into_any()
}

/// A kind's keys with their display names, tracked.
pub fn options(kind: Kind) -> Vec<(String, String)> {
    documents(kind)
        .iter()
        .map(|(key, document)| (key.clone(), display_name(key, document)))
        .collect()
}
