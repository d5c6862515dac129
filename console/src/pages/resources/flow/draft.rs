//! The flow being edited and its live validation. Unsaved changes are stored in the browser tab, so
//! the user can leave to upload audio or create a queue.

use std::time::Duration;

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::flow;

use crate::api::Request;
use crate::api::types::FlowValidation;
use crate::components::{Load, load};
use crate::forms::SchemaForm;
use crate::lang::t;
use crate::session;

const DEBOUNCE: Duration = Duration::from_millis(300);

#[derive(Clone, Copy)]
pub struct Draft {
    pub form: SchemaForm,
    pub document: Memo<Value>,
    pub is_changed: Memo<bool>,
    /// The step whose form is open.
    pub selected: RwSignal<Option<String>>,
    pub validation: Load<FlowValidation>,
    /// Field and message.
    pub problems: Memo<Vec<(String, String)>>,
    validated: RwSignal<Value>,
    saved: StoredValue<Value>,
}

impl Draft {
    /// `id` names the version that the form holds; it is empty for a new flow.
    pub fn new(schema_form: SchemaForm, id: &str) -> Self {
        let (saved, is_new) = (StoredValue::new(schema_form.document()), id.is_empty());
        if let Some(unsaved) = restore(id) {
            schema_form.reshape(|document| *document = unsaved);
        }
        let document = Memo::new(move |_| schema_form.watch());
        let is_changed = Memo::new(move |_| *document.read() != *saved.read_value());
        let (validated, id) = (RwSignal::new(schema_form.document()), id.to_owned());
        Effect::new(move |_| {
            let current_document = document.get();
            store(&id, is_changed.get().then_some(&current_document));
            if let Ok(timer) =
                set_timeout_with_handle(move || validated.set(current_document), DEBOUNCE)
            {
                on_cleanup(move || timer.clear());
            }
        });
        let validation: Load<FlowValidation> = load(move || {
            Request::query("/api/v1/flow-validations", &json!({ "document": validated.get() }))
        });
        let problems = Memo::new(move |_| {
            // A blank new flow is not yet a mistake.
            let server_result =
                validation.get().filter(|_| !is_new || is_changed.get()).unwrap_or_default();
            let server_result =
                server_result.problems.into_iter().map(|problem| (problem.field, problem.message));
            let duplicate = |field| (field, t("名称重复", "Duplicate name").to_owned());
            schema_form
                .duplicates()
                .into_iter()
                .map(duplicate)
                .chain(server_result)
                .collect::<Vec<_>>()
        });
        Effect::new(move |_| schema_form.set_problems(problems.get()));
        let selected = RwSignal::new(None);
        Self {
            form: schema_form,
            document,
            is_changed,
            selected,
            validation,
            problems,
            validated,
            saved,
        }
    }

    pub fn is_checking(self) -> bool {
        self.validation.is_busy() || *self.validated.read() != *self.document.read()
    }

    pub fn is_valid(self) -> bool {
        !self.is_checking()
            && self.validation.get().is_some_and(|validation| validation.problems.is_empty())
    }

    /// The step that a field belongs to. Names may contain dots, so the longest match wins.
    pub fn step_of(self, field: &str) -> Option<String> {
        let path = format!("{}.", field.strip_prefix("steps.")?);
        let document = self.document.read_untracked();
        let names = document["steps"].as_object()?.keys();
        names.filter(|name| path.starts_with(&format!("{name}."))).max().cloned()
    }

    pub fn invalid_steps(self) -> Signal<Vec<String>> {
        let steps = move |_: Option<&Vec<String>>| {
            self.problems.get().iter().filter_map(|(field, _)| self.step_of(field)).collect()
        };
        Memo::new(steps).into()
    }

    pub fn add(self, kind: &str) -> String {
        let mut name = String::new();
        self.form.reshape(|document| name = flow::add_step(document, kind));
        name
    }

    pub fn discard(self) {
        self.selected.set(None);
        self.form.reshape(|document| *document = self.saved.get_value());
    }
}

fn storage_key(id: &str) -> String {
    format!("yunling.flow {} {id}", untrack(session::account).unwrap_or_default())
}

fn restore(id: &str) -> Option<Value> {
    serde_json::from_str(&session::tab_storage()?.get_item(&storage_key(id)).ok()??).ok()
}

/// Stores unsaved changes, or removes them if `document` is `None`.
pub fn store(id: &str, document: Option<&Value>) {
    let Some(tab) = session::tab_storage() else { return };
    let _ = match document {
        Some(document) => tab.set_item(&storage_key(id), &document.to_string()),
        None => tab.remove_item(&storage_key(id)),
    };
}
