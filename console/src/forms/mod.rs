//! Forms generated from OpenAPI schemas, with fields, lists, maps and nested objects. Labels come
//! from specs/; a field without one is shown under its API name, so new fields always appear.

mod audio;
mod control;
mod errors;
mod group;
mod map;
mod references;
mod sections;
mod specs;
mod speech;
mod summary;
mod survey;

use std::sync::{Arc, OnceLock};

use leptos::prelude::*;
pub use references::DocumentAccount;
use references::ReferenceList;
use serde::Deserialize;
use serde_json::{Map, Value};
pub use specs::{content_label, field_label, labels, phrase_label};
pub use summary::ChangeTable;
use yunling_console_pure as pure;

use crate::api::Request;
use crate::components::{Load, Mutation, load};

/// The schemas of the OpenAPI description.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub struct ApiDescription {
    components: Components,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
struct Components {
    schemas: Map<String, Value>,
}

static DESCRIPTION: OnceLock<Arc<ApiDescription>> = OnceLock::new();

/// Renders `show` with the OpenAPI description, which is fetched once. The server validates against
/// the same description.
pub fn with_description(
    show: impl Fn(Arc<ApiDescription>) -> AnyView + Send + Sync + 'static,
) -> AnyView {
    if let Some(cached) = DESCRIPTION.get() {
        return show(cached.clone());
    }
    let description = load(|| Request::<ApiDescription>::to("GET", "/openapi.json"));
    description
        .show(move |description| show(DESCRIPTION.get_or_init(|| Arc::new(description)).clone()))
}

impl ApiDescription {
    /// Follows a schema's `$ref` and returns its name and target. An inline schema has an empty
    /// name.
    fn resolve<'a>(&'a self, schema: &'a Value) -> (&'a str, &'a Value) {
        let reference = schema["$ref"].as_str().or_else(|| schema["allOf"][0]["$ref"].as_str());
        match reference.and_then(|reference| reference.rsplit('/').next()) {
            Some(name) => (name, self.components.schemas.get(name).unwrap_or(&Value::Null)),
            None => ("", schema),
        }
    }

    /// The object of a field that is either a preset or an object.
    fn custom_variant<'a>(&'a self, schema: &'a Value) -> Option<(&'a str, &'a Value)> {
        schema["oneOf"][0]["enum"].is_array().then(|| match self.resolve(&schema["oneOf"][1]) {
            ("", inline) => ("DialPrefix", inline),
            named => named,
        })
    }
}

/// A form and the document that it edits.
#[derive(Clone, Copy)]
pub struct SchemaForm {
    document: RwSignal<Value>,
    /// Incremented to re-render the form when something is added or removed.
    revision: RwSignal<u32>,
    description: StoredValue<Arc<ApiDescription>>,
    reference_lists: StoredValue<Vec<(&'static str, Load<ReferenceList>)>>,
    owner: StoredValue<Owner>,
    /// The document's schema, once the form is rendered.
    schema: StoredValue<&'static str>,
    mutation: Mutation,
    /// Results of live validation: field and message.
    problems: RwSignal<Vec<(String, String)>>,
    /// Space-separated names of the fields to omit, such as the document's name.
    hidden: &'static str,
    /// Whether the document is being created. Some fields apply only then.
    is_new: bool,
    /// Whether the advanced settings are open. A redraw would close them otherwise.
    shows_advanced: StoredValue<bool>,
}

impl SchemaForm {
    /// Creates a form for a document. API errors of `mutation` appear beside their fields. `hidden`
    /// lists the fields to omit, separated by spaces.
    pub fn new(
        mutation: Mutation,
        description: Arc<ApiDescription>,
        document: Value,
        hidden: &'static str,
        is_new: bool,
    ) -> Self {
        let form = Self {
            schema: StoredValue::new(""),
            document: RwSignal::new(document),
            revision: RwSignal::new(0),
            description: StoredValue::new(description),
            reference_lists: StoredValue::new(Vec::new()),
            owner: StoredValue::new(Owner::current().unwrap_or_default()),
            mutation,
            problems: RwSignal::default(),
            hidden,
            is_new,
            shows_advanced: StoredValue::new(false),
        };
        form.handle_failures();
        form
    }

    /// Renders the fields of a schema.
    pub fn view(self, schema: &'static str) -> AnyView {
        self.schema.set_value(schema);
        self.view_at(serde_json::json!({ "$ref": schema }), String::new())
    }

    /// Renders only the given space-separated fields of a schema.
    pub fn view_fields(self, name: &'static str, fields: &'static str) -> AnyView {
        self.schema.set_value(name);
        let description = self.description.get_value();
        let mut schema = description.components.schemas.get(name).cloned().unwrap_or_default();
        if let Some(Value::Object(properties)) = schema.get_mut("properties") {
            properties
                .retain(|field, _| fields.split(' ').any(|listed_field| listed_field == field));
        }
        let fields = move || {
            self.revision.track();
            sections::fields(self, name, &schema, "")
        };
        view! { <div class="sheet">{fields}</div> }.into_any()
    }

    /// The fields of one property of a schema, whose value is at `at` in a flow.
    pub fn view_property(self, schema: &str, property: &str, at: String) -> AnyView {
        self.schema.set_value("FlowDocument");
        let description = self.description.get_value();
        let schema = description.components.schemas.get(schema).unwrap_or(&Value::Null);
        self.view_at(schema["properties"][property].clone(), at)
    }

    fn view_at(self, schema: Value, at: String) -> AnyView {
        let fields = move || {
            self.revision.track();
            let description = self.description.get_value();
            let (name, resolved) = description.resolve(&schema);
            sections::fields(self, name, resolved, &at)
        };
        view! { <div class="sheet">{fields}</div> }.into_any()
    }

    /// The current document, untracked.
    pub fn document(self) -> Value {
        let mut document = self.document.get_untracked();
        pure::normalize(&mut document);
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
            .map(|at| pure::field_path(at))
            .collect()
    }

    /// Shows each message beside its field.
    pub fn set_problems(self, problems: Vec<(String, String)>) {
        self.problems.set(problems);
    }

    fn hides(self, field: &str) -> bool {
        self.hidden.split(' ').any(|hidden| hidden == field)
    }

    fn read(self, at: &str) -> Option<Value> {
        self.document.with_untracked(|document| document.pointer(at).cloned())
    }

    /// Sets a field without re-rendering the form.
    pub fn put(self, at: &str, value: Option<Value>) {
        self.document.update(|document| pure::set_input(document, at, value));
    }

    /// Changes the document and re-renders the form.
    pub fn reshape(self, change: impl FnOnce(&mut Value)) {
        self.document.update(change);
        self.revision.update(|count| *count += 1);
    }
}
