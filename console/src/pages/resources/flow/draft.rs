//! The flow being edited, which all of the editor's tabs share, and its live validation. Unsaved
//! changes are stored in the browser tab, so the user can leave to upload audio or create a queue.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde_json::{Value, json};
use yunling_console_pure::flow;

use super::labels;
use super::problems::{self, Problem};
use crate::api::{Failure, Request};
use crate::components::Mutation;
use crate::forms::{ApiDescription, SchemaForm};
use crate::lang::t;
use crate::pages::resources::ResourceKind;
use crate::session;

const DEBOUNCE: Duration = Duration::from_millis(300);
/// Stands in for a new flow's identifier, which is derived when the flow is created.
const UNNAMED: &str = "new-flow";
pub const CONVERSIONS: &str = "/api/v1/flow-conversions";

#[derive(Clone, Copy)]
pub struct Draft {
    pub form: SchemaForm,
    /// Saves the draft.
    pub mutation: Mutation,
    pub document: Memo<Value>,
    pub is_new: bool,
    pub can_edit: bool,
    /// The step whose form is open.
    pub selected: RwSignal<Option<String>>,
    pub problems: Memo<Vec<Problem>>,
    /// Whether unfinished parts count as errors: from an attempt to save until a step is added.
    pub is_strict: RwSignal<bool>,
    /// Typed YAML that is not yet part of `document`.
    pub yaml: RwSignal<Option<String>>,
    pub yaml_failure: RwSignal<Option<Failure>>,
    pub discarded: Trigger,
    /// The document that was last validated, and the response.
    validation: RwSignal<(Value, Result<Value, Failure>)>,
    saved: StoredValue<Value>,
    storage_key: StoredValue<String>,
}

impl Draft {
    /// `id` names the version that is `saved`; it is empty for a new flow.
    pub fn new(
        kind: ResourceKind,
        description: Arc<ApiDescription>,
        saved: Value,
        id: &str,
    ) -> Self {
        let account = untrack(session::account).unwrap_or_default();
        let storage_key = format!("yunling.flow-draft {account} {id}");
        let (restored, yaml) = restore(&storage_key).unwrap_or_else(|| (saved.clone(), None));
        let (mutation, is_new) = (Mutation::new(), id.is_empty());
        let hidden = if is_new { "" } else { "name" };
        let form = SchemaForm::new(mutation, description, restored, hidden, is_new);
        let validation = RwSignal::new((Value::Null, Ok(Value::Null)));
        let is_strict = RwSignal::new(false);
        let problems = Memo::new(move |_| {
            let (validated, response) = validation.get();
            problems::list(form, &validated, &response.unwrap_or_default(), is_new, is_strict.get())
        });
        let draft = Self {
            form,
            mutation,
            document: Memo::new(move |_| form.watch()),
            is_new,
            can_edit: untrack(|| kind.can_edit()),
            selected: RwSignal::new(None),
            problems,
            is_strict,
            yaml: RwSignal::new(yaml),
            yaml_failure: RwSignal::new(None),
            discarded: Trigger::new(),
            validation,
            saved: StoredValue::new(saved),
            storage_key: StoredValue::new(storage_key),
        };
        Effect::new(move |_| draft.store());
        Effect::new(move |_| draft.validate());
        Effect::new(move |_| draft.read_yaml());
        Effect::new(move |_| {
            let errors = problems.get().into_iter().filter(|problem| problem.is_error);
            form.set_problems(errors.map(|problem| (problem.field, problem.message)).collect());
        });
        draft
    }

    /// The document with the identifier that the API requires, untracked.
    pub fn named(self) -> Value {
        let mut document = self.form.document();
        if document["name"].is_null() {
            document["name"] = json!(UNNAMED);
        }
        document
    }

    pub fn validate(self) {
        let document = self.document.get();
        let body = json!({ "document": self.named() });
        send_debounced("/api/v1/flow-validations", body, move |response| {
            if self.document.try_get_untracked().as_ref() == Some(&document) {
                self.validation.set((document, response));
            }
        });
    }

    fn read_yaml(self) {
        self.yaml_failure.set(None);
        let Some(text) = self.yaml.get() else { return };
        send_debounced(CONVERSIONS, json!({ "yaml": text }), move |response| {
            if self.yaml.try_get_untracked() != Some(Some(text)) {
                return;
            }
            let mut document = match response {
                Ok(mut converted) => converted["document"].take(),
                Err(failure) => return self.yaml_failure.set(Some(failure)),
            };
            let name = self.saved.read_value()["name"].clone();
            if !self.is_new && document["name"] != name {
                let title = t("标识不能修改", "The identifier cannot change");
                let detail = format!("{}{name}", t("请将 name 改回 ", "Change name back to "));
                return self.yaml_failure.set(Some(Failure::new(title, &detail)));
            }
            if self.is_new && document["name"] == UNNAMED {
                yunling_console_pure::remove(&mut document, "/name");
            }
            self.replace(document);
        });
    }

    pub fn is_changed(self) -> bool {
        self.yaml.read().is_some() || *self.document.read() != *self.saved.read_value()
    }

    pub fn is_checking(self) -> bool {
        (self.yaml.read().is_some() && self.yaml_failure.read().is_none())
            || self.validation.read().0 != *self.document.read()
    }

    /// Why the draft could not be validated.
    pub fn validation_failure(self) -> Option<Failure> {
        self.validation.read().1.as_ref().err().cloned()
    }

    /// Whether the server accepts the document.
    pub fn is_valid(self) -> bool {
        !self.is_checking()
            && self.validation.read().1.as_ref().is_ok_and(|found| found["problems"][0].is_null())
    }

    pub fn error_count(self) -> usize {
        self.problems.read().iter().filter(|problem| problem.is_error).count()
            + usize::from(self.yaml_failure.read().is_some())
    }

    pub fn add(self, kind: &str) -> String {
        let mut name = String::new();
        self.is_strict.set(false);
        self.form.reshape(|document| name = flow::add_step(document, kind, labels::kind(kind)));
        name
    }

    pub fn replace(self, document: Value) {
        self.selected.set(None);
        self.is_strict.set(false);
        self.form.reshape(|current| *current = document);
        self.yaml.set(None);
    }

    pub fn discard(self) {
        self.replace(self.saved.get_value());
        self.discarded.notify();
    }

    fn store(self) {
        let unsaved = json!([self.document.get(), self.yaml.get()]);
        if !self.is_changed() {
            forget(&self.storage_key());
        } else if let Some(tab) = session::tab_storage() {
            let _ = tab.set_item(&self.storage_key(), &unsaved.to_string());
        }
    }

    pub fn storage_key(self) -> String {
        self.storage_key.get_value()
    }
}

/// Posts `body` unless the calling effect runs again first.
fn send_debounced(
    url: &'static str,
    body: Value,
    then: impl FnOnce(Result<Value, Failure>) + 'static,
) {
    let send = move || spawn_local(async move { then(Request::query(url, &body).send().await) });
    if let Ok(timer) = set_timeout_with_handle(send, DEBOUNCE) {
        on_cleanup(move || timer.clear());
    }
}

fn restore(storage_key: &str) -> Option<(Value, Option<String>)> {
    serde_json::from_str(&session::tab_storage()?.get_item(storage_key).ok()??).ok()
}

/// Removes a draft from the tab's storage.
pub fn forget(storage_key: &str) {
    if let Some(tab) = session::tab_storage() {
        let _ = tab.remove_item(storage_key);
    }
}
