//! A form for any document whose schema the API's description has: fields, lists, maps and parts within
//! parts. The words for them stand in words/; what those do not know yet is shown as the API names it,
//! so that nothing is missing when a document grows.

mod audio;
mod control;
mod group;
mod summary;
mod text;
mod words;

use std::sync::{Arc, OnceLock};

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::{Map, Value};
use yunling_console_pure as pure;

use crate::api::Request;
use crate::part::{Load, Work, load};

pub use words::{content as content_word, default, labels, value as value_word};

/// What the API's description says of documents.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub struct Description {
    components: Components,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
struct Components {
    schemas: Map<String, Value>,
}

static KNOWN: OnceLock<Arc<Description>> = OnceLock::new();

/// Shows what needs the description, which is read from the server once: it is the same by which the
/// server checks.
pub fn described(show: impl Fn(Arc<Description>) -> AnyView + Send + Sync + 'static) -> AnyView {
    if let Some(known) = KNOWN.get() {
        return show(known.clone());
    }
    let description = load(|| Request::<Description>::to("GET", "/openapi.json"));
    description.show(move |description| show(KNOWN.get_or_init(|| Arc::new(description)).clone()))
}

impl Description {
    /// A schema with its name, where one only refers to it.
    fn resolved<'a>(&'a self, schema: &'a Value) -> (&'a str, &'a Value) {
        let named = schema["$ref"].as_str().or_else(|| schema["allOf"][0]["$ref"].as_str());
        match named.and_then(|reference| reference.rsplit('/').next()) {
            Some(name) => (name, self.components.schemas.get(name).unwrap_or(&Value::Null)),
            None => ("", schema),
        }
    }
}

/// What can be chosen where a document names another one.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
struct Others {
    resources: Vec<Other>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
struct Other {
    key: String,
    document: Map<String, Value>,
}

/// A document that is being written.
#[derive(Clone, Copy)]
pub struct Sheet {
    document: RwSignal<Value>,
    /// Told when something was added or taken out, and the form looks different.
    drawn: RwSignal<u32>,
    description: StoredValue<Arc<Description>>,
    others: StoredValue<Vec<(&'static str, Load<Others>)>>,
    owner: StoredValue<Owner>,
    work: Work,
    /// Results of live validation: field and message.
    problems: RwSignal<Vec<(String, String)>>,
    /// Fields of the document that nobody fills in, such as its name, with blanks between them.
    hidden: &'static str,
    /// Whether there is no such document yet: some fields count only then.
    is_new: bool,
    /// Whether the advanced settings are open. A redraw would close them otherwise.
    shows_rare: StoredValue<bool>,
}

impl Sheet {
    /// Begins with a document; a problem that `work` meets stands beside its field. `hidden`
    /// names fields that nobody fills in, with blanks between them.
    pub fn new(
        work: Work,
        description: Arc<Description>,
        document: Value,
        hidden: &'static str,
        is_new: bool,
    ) -> Self {
        Self {
            document: RwSignal::new(document),
            drawn: RwSignal::new(0),
            description: StoredValue::new(description),
            others: StoredValue::new(Vec::new()),
            owner: StoredValue::new(Owner::current().unwrap_or_default()),
            work,
            problems: RwSignal::default(),
            hidden,
            is_new,
            shows_rare: StoredValue::new(false),
        }
    }

    /// The fields of a schema.
    pub fn view(self, schema: &'static str) -> AnyView {
        self.view_at(serde_json::json!({ "$ref": schema }), String::new())
    }

    /// Only these fields of a schema, named with blanks between them.
    pub fn view_fields(self, name: &'static str, fields: &'static str) -> AnyView {
        let description = self.description.get_value();
        let mut schema = description.components.schemas.get(name).cloned().unwrap_or_default();
        if let Some(Value::Object(properties)) = schema.get_mut("properties") {
            properties.retain(|field, _| fields.split(' ').any(|wanted| wanted == field));
        }
        let fields = move || {
            self.drawn.track();
            group::fields(self, name, &schema, "")
        };
        view! { <div class="sheet">{fields}</div> }.into_any()
    }

    /// The fields of one property of a schema, whose value is at `at` in the document.
    pub fn view_property(self, schema: &str, property: &str, at: String) -> AnyView {
        let description = self.description.get_value();
        let schema = description.components.schemas.get(schema).unwrap_or(&Value::Null);
        self.view_at(schema["properties"][property].clone(), at)
    }

    fn view_at(self, schema: Value, at: String) -> AnyView {
        let fields = move || {
            self.drawn.track();
            let description = self.description.get_value();
            let (name, found) = description.resolved(&schema);
            group::fields(self, name, found, &at)
        };
        view! { <div class="sheet">{fields}</div> }.into_any()
    }

    /// The document as it is now.
    pub fn document(self) -> Value {
        let mut document = self.document.get_untracked();
        pure::tidy(&mut document);
        document
    }

    /// The document, tracked.
    pub fn watch(self) -> Value {
        self.document.track();
        self.document()
    }

    /// The fields of maps that have duplicate names, tracked.
    pub fn duplicates(self) -> Vec<String> {
        pure::duplicate_rows(&self.document.read(), "")
            .iter()
            .map(|at| pure::field_at(at))
            .collect()
    }

    /// Shows each message beside its field.
    pub fn mark(self, problems: Vec<(String, String)>) {
        self.problems.set(problems);
    }

    fn hides(self, field: &str) -> bool {
        self.hidden.split(' ').any(|hidden| hidden == field)
    }

    fn read(self, at: &str) -> Option<Value> {
        self.document.with_untracked(|document| document.pointer(at).cloned())
    }

    fn put(self, at: &str, value: Option<Value>) {
        self.document.update(|document| pure::enter(document, at, value));
    }

    /// Changes what the form looks like.
    pub fn reshape(self, change: impl FnOnce(&mut Value)) {
        self.document.update(change);
        self.drawn.update(|times| *times += 1);
    }

    /// What the API says is wrong with a place, tracked.
    fn wrong_with(self, at: &str) -> Option<String> {
        let field = pure::field_at(at);
        if let Some((_, message)) = self.problems.read().iter().find(|(at, _)| *at == field) {
            return Some(message.clone());
        }
        let failure = self.work.failure()?;
        (failure.problem.field.as_deref() == Some(&field)).then(|| failure.text())
    }

    /// The resources of a collection, asked for once.
    fn others(self, collection: &'static str) -> Load<Others> {
        let known = self.others.with_value(|lists| {
            lists.iter().find(|(name, _)| *name == collection).map(|(_, list)| *list)
        });
        known.unwrap_or_else(|| {
            let ask =
                move || Request::to("GET", &format!("/api/v1/{collection}")).with("limit", "500");
            let list = self.owner.get_value().with(|| load(ask));
            self.others.update_value(|lists| lists.push((collection, list)));
            list
        })
    }
}
