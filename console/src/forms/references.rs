//! The resources that a field can refer to, by display name.

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::{Value, json};
use yunling_console_pure as pure;

use super::SchemaForm;
use super::control::{choice, select, text_input};
use super::specs::Widget;
use crate::api::Request;
use crate::components::{Load, load};
use crate::lang::t;
use crate::names::display_name;
use crate::pages::media::application;
use crate::session;

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
pub(super) struct ReferenceList {
    pub(super) resources: Vec<ReferenceItem>,
    users: Vec<Value>,
    tariffs: Vec<Value>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub(super) struct ReferenceItem {
    pub(super) key: String,
    pub(super) document: Value,
}

/// A context that names the document's account, if it is not the current one.
#[derive(Clone)]
pub struct DocumentAccount(pub String);

fn can_list(collection: &str) -> bool {
    untrack(|| match collection {
        "trunk-documents" | "accounts" | "tariff-summaries" => session::is_operator(),
        "users" => session::has_scope("users:manage"),
        _ => session::has_scope("settings:read"),
    })
}

/// People can share a name, so theirs is followed by their number or address.
fn person(id: &str, document: &Value) -> String {
    match display_name("", document).as_str() {
        "" => id.to_owned(),
        name => format!("{name} · {id}"),
    }
}

impl SchemaForm {
    /// The resources of a collection, loaded once per form.
    pub(super) fn reference_list(self, collection: &'static str) -> Load<ReferenceList> {
        let cached = self.reference_lists.with_value(|lists| {
            lists.iter().find(|(name, _)| *name == collection).map(|(_, list)| *list)
        });
        cached.unwrap_or_else(|| {
            let limit = if matches!(collection, "users" | "tariff-summaries") { "" } else { "500" };
            let account = use_context::<DocumentAccount>();
            let make_request = move || {
                let request = Request::to("GET", &format!("/api/v1/{collection}"));
                let request = request.param("limit", limit);
                match &account {
                    Some(DocumentAccount(account)) => request.in_account(account),
                    None => request,
                }
            };
            let list = self.owner.get_value().with(|| untrack(|| load(make_request)));
            self.reference_lists.update_value(|lists| lists.push((collection, list)));
            list
        })
    }

    /// A collection's keys and display names, tracked. Empty if the user cannot list it.
    pub(super) fn options(self, collection: &'static str) -> Vec<(String, String)> {
        let list = can_list(collection).then(|| self.reference_list(collection).get());
        let ReferenceList { resources, users, tariffs } = list.flatten().unwrap_or_default();
        let resources = resources.into_iter().map(|ReferenceItem { key, document }| {
            let label = match collection {
                "agents" => person(&key, &document),
                _ => display_name(&key, &document),
            };
            (key, label)
        });
        let users = users.iter().map(|user| {
            let email = user["email"].as_str().unwrap_or_default();
            (email.to_owned(), person(&pure::login::label(email, t("工号", "Agent")), user))
        });
        let tariffs = tariffs.iter().map(|tariff| {
            (tariff["name"].as_str().unwrap_or_default().to_owned(), display_name("", tariff))
        });
        resources.chain(users).chain(tariffs).collect()
    }

    /// A resource's display name, or else its key. Tracked.
    pub(super) fn reference_label(self, collection: &'static str, key: &str) -> String {
        let option = self.options(collection).into_iter().find(|(name, _)| name == key);
        option.map_or_else(|| pure::login::label(key, t("工号", "Agent")), |(_, label)| label)
    }

    /// The identifiers and display names of the flow's steps.
    pub(super) fn steps(self) -> Vec<(String, String)> {
        let document = self.document.read_untracked();
        let steps = document["steps"].as_object().into_iter().flatten().map(|(key, step)| {
            let name = pure::row_name(key);
            (name.to_owned(), display_name(name, step))
        });
        steps.collect()
    }
}

/// A drop-down of a collection's resources, or a text field if the user cannot list them.
#[component]
pub(super) fn ReferencePicker(
    form: SchemaForm,
    at: String,
    collection: &'static str,
    required: bool,
    default: &'static str,
) -> impl IntoView {
    move || {
        // Preserve a value that was set while the list was loading.
        let mut value = form.read(&at).unwrap_or_default();
        if let (Some(email), "users", false) = (value.as_str(), collection, can_list(collection)) {
            let linked = vec![(email.to_owned(), form.reference_label(collection, email))];
            return choice(form, &at, &value, linked, required, default);
        }
        if !can_list(collection) || form.reference_list(collection).failure().is_some() {
            return text_input(form, &Value::Null, &at, &value, Widget::Auto, required, default);
        }
        let options = form.options(collection);
        let keys: Vec<String> = options.iter().map(|(key, _)| key.clone()).collect();
        let is_application = matches!(at.as_str(), "/application" | "/appid");
        let preselected = match keys.as_slice() {
            _ if !value.is_null() => None,
            _ if is_application && form.is_new => application::preferred(&keys),
            [only] if required && collection == "trunk-documents" => Some(only.clone()),
            _ => None,
        };
        if let Some(key) = preselected {
            value = json!(key);
            form.put(&at, Some(value.clone()));
        }
        let pointer = at.clone();
        select(pure::field_path(&at), &value, options, required, default, move |chosen| {
            if is_application && !chosen.is_empty() {
                application::remember(&chosen);
            }
            form.put(&pointer, (!chosen.is_empty()).then(|| json!(chosen)));
        })
    }
}
