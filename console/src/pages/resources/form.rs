//! A resource as a form.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};

use super::extra::SigningSecrets;
use super::kinds::ResourceKind;
use super::plan::{self, GeneratedSecrets, ReviewDialog};
use super::yaml::NewYaml;
use super::{Resource, WriteResult, flow, tariff};
use crate::components::{Form, Load, Mutation, PageHeader, Tabs, Unsaved, load, toast_warnings};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::router::{self, encode_component};
use crate::session;

/// Edits an existing resource. Changes are previewed before they are saved.
#[component]
pub fn ResourceForm(kind: ResourceKind, resource: Load<Resource>) -> impl IntoView {
    let render = move |current: Resource, description: Arc<ApiDescription>| {
        let (mutation, pending) = (Mutation::new(), RwSignal::new_local(None));
        let can_edit = kind.can_edit_resource(&current);
        let Resource { key, version, document, secrets, .. } = current;
        let hidden = if tariff::is_too_long_for_form(&document) {
            "name rates"
        } else {
            hidden_fields(kind, true)
        };
        let form = SchemaForm::new(mutation, description, document, hidden, false);
        let secrets = (kind.path == "applications")
            .then(|| view! { <SigningSecrets kind key=key.clone() initial=secrets/> });
        let fields = view! { <fieldset class="read-only" disabled=!can_edit>{form.view(kind.schema)}</fieldset> };
        if !can_edit {
            return view! { {fields}{secrets} }.into_any();
        }
        let on_submit = move |_| {
            let request = kind.item_request("PUT", &key, "").json(&form.document());
            plan::request_plan(mutation, request, version, None, pending);
        };
        view! {
            <Unsaved changed=RwSignal::new(false)><Form mutation submit=t("预览并保存", "Review and save") on_submit>{fields}</Form></Unsaved>
            {secrets}
            <ReviewDialog kind pending resource/>
        }
        .into_any()
    };
    forms::with_description(move |description| {
        resource.show(move |current| render(current, description.clone()))
    })
}

/// Creates a resource, from nothing or as a copy of the one that `?from=` names.
#[component]
pub fn NewResource(kind: ResourceKind) -> impl IntoView {
    let created = RwSignal::new(None::<WriteResult>);
    let return_path = crate::pages::platform::setup::return_path();
    let next_url = move |result: &WriteResult| {
        return_path.map_or_else(
            || format!("/{}/{}", kind.path, encode_component(&result.resource.key)),
            str::to_owned,
        )
    };
    let content = forms::with_description(move |description| {
        let description = StoredValue::new(description);
        let on_created = Callback::new(move |mut result: WriteResult| {
            let form =
                SchemaForm::read_only(description.get_value(), result.resource.document.clone());
            for warning in &mut result.warnings {
                *warning = form.explain(kind.schema, "", warning);
            }
            if result.minted.is_empty() {
                toast_warnings(&result.warnings);
                router::navigate(&next_url(&result));
            } else {
                created.set(Some(result));
            }
        });
        let editors =
            move |document| view! { <NewEditors kind description document on_created/> }.into_any();
        (move || match (created.get(), untrack(|| router::query_param("from"))) {
            (Some(result), _) => {
                view! { <GeneratedSecrets kind next_url=next_url(&result) result/> }.into_any()
            }
            _ if kind.path == "flows" => view! { <flow::NewFlow kind on_created/> }.into_any(),
            (None, source) if source.is_empty() => editors(initial_document(kind)),
            (None, source) => load(move || kind.item_request::<Resource>("GET", &source, ""))
                .show(move |source| editors(copy_of(kind, source.document))),
        })
        .into_any()
    });
    let (first, rest) =
        kind.singular.split_at(kind.singular.chars().next().map_or(0, char::len_utf8));
    let title = format!("{}{}{rest}", t("新建", "New "), first.to_lowercase());
    view! { <PageHeader title subtitle=kind.description/>{content} }
}

#[component]
fn NewEditors(
    kind: ResourceKind,
    description: StoredValue<Arc<ApiDescription>>,
    document: Value,
    on_created: Callback<WriteResult>,
) -> impl IntoView {
    let (mutation, changed) = (Mutation::new(), RwSignal::new(false));
    // Created outside the tabs, so that the input outlasts a look at the YAML.
    let hidden = hidden_fields(kind, kind.generates_key);
    let form = SchemaForm::new(mutation, description.get_value(), document, hidden, true);
    let on_submit = move |_| {
        mutation.run(kind.save_new(form.document()), move |result| {
            on_created.try_run(result);
        });
    };
    let show = move |tab: &str| {
        match tab {
        "yaml" => view! { <NewYaml kind on_created/> }.into_any(),
        _ => view! { <Unsaved changed><Form mutation submit=t("新建", "Create") on_submit>{form.view(kind.schema)}</Form></Unsaved> }.into_any(),
    }
    };
    // The YAML editor needs a name, so a kind with generated names has only the form.
    if kind.generates_key {
        return show("form");
    }
    view! { <Tabs tabs=vec![("form", t("表单", "Form")), ("yaml", "YAML")] show/> }.into_any()
}

fn initial_document(kind: ResourceKind) -> Value {
    let days = ["mon", "tue", "wed", "thu", "fri"];
    match kind.path {
        "schedules" => json!({ "hours": [{ "days": days, "from": "09:00", "to": "18:00" }] }),
        _ => json!({}),
    }
}

/// A document without what only the original can have.
fn copy_of(kind: ResourceKind, mut document: Value) -> Value {
    if let Value::Object(fields) = &mut document {
        for field in [kind.key_field, "title", "name", "user", "pstn_number"] {
            fields.remove(field);
        }
    }
    document
}

/// The fields that the form omits: an existing or generated name, a sub-account's parent, a user's
/// password, which only that user sets, and what only the operator sets.
fn hidden_fields(kind: ResourceKind, has_name: bool) -> &'static str {
    match kind.path {
        "sub-accounts" if session::is_operator() => "sid parent",
        "sub-accounts" => "sid parent billing content_review",
        "user-documents" => "email password",
        _ if !kind.shows_trunks() => "number trunks",
        _ if has_name => kind.key_field,
        _ => "",
    }
}
