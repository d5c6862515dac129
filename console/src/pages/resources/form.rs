//! A resource as a form.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use super::kinds::ResourceKind;
use super::plan::{self, generated_secrets};
use super::{Resource, WriteResult, extra, flow, yaml};
use crate::components::{Load, Mutation, form, nothing, page_header, tabs, unsaved};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::router::{self, encode_component};

/// Edits an existing resource. Changes are previewed before they are saved.
pub fn view(kind: ResourceKind, resource: Load<Resource>) -> AnyView {
    let render = move |current: Resource, description: Arc<ApiDescription>| {
        let mutation = Mutation::new();
        let can_edit = kind.can_edit_resource(&current);
        let (key, version) = (current.key.clone(), current.version);
        let schema_form = SchemaForm::new(
            mutation,
            description,
            current.document,
            hidden_fields(kind, true),
            false,
        );
        let secrets = extra::secrets(kind, &current.key, &current.secrets);
        let fields = view! { <fieldset class="read-only" disabled=!can_edit>{schema_form.view(kind.schema)}</fieldset> };
        let pending_change = RwSignal::new_local(None);
        let send = move |_| {
            let request = kind.item_request("PUT", &key, "").json(&schema_form.document());
            plan::request_plan(mutation, request, version, None, pending_change);
        };
        let form = if can_edit {
            unsaved(
                RwSignal::new(false),
                form(mutation, fields.into_any(), t("预览并保存", "Review and save"), send),
            )
        } else {
            fields.into_any()
        };
        view! { {form}{secrets}{plan::dialog(pending_change, resource)} }.into_any()
    };
    forms::with_description(move |description| {
        let render = render.clone();
        resource.show(move |current| render(current, description.clone()))
    })
}

/// Creates a resource.
pub fn new(kind: ResourceKind) -> AnyView {
    let created = RwSignal::new(None::<WriteResult>);
    // Preserves the input while another tab replaces the form.
    let draft = StoredValue::new(json!({}));
    let return_path = crate::pages::platform::setup::return_path();
    let next_url = move |result: &WriteResult| {
        return_path.map_or_else(
            || format!("/{}/{}", kind.path, encode_component(&result.resource.key)),
            str::to_owned,
        )
    };
    let on_created = move |result: WriteResult| {
        if result.minted.is_empty() {
            crate::components::toast_warnings(&result.warnings);
            router::navigate(&next_url(&result));
        } else {
            created.set(Some(result));
        }
    };
    let render_form = move |description: Arc<ApiDescription>| {
        let mutation = Mutation::new();
        // A name that the platform generates has no field.
        let hidden = hidden_fields(kind, kind.generates_key);
        let schema_form = SchemaForm::new(mutation, description, draft.get_value(), hidden, true);
        on_cleanup(move || draft.set_value(schema_form.document()));
        let form =
            form(mutation, schema_form.view(kind.schema), t("新建", "Create"), move |_| {
                mutation.run(kind.create(&schema_form.document()).send(), on_created);
            });
        unsaved(RwSignal::new(false), form)
    };
    // The YAML editor needs a name, so a kind with generated names has only the form.
    let editors = move || {
        if kind.generates_key {
            return forms::with_description(render_form);
        }
        tabs(kind.editors(), move |tab| match tab {
            "diagram" if kind.is_flow() => flow::new(kind, on_created),
            "yaml" => yaml::new(kind, on_created),
            _ => forms::with_description(render_form),
        })
    };
    let title = format!("{}{}", t("新建", "New: "), kind.singular);
    view! {
        {page_header(&title, kind.description, nothing())}
        {move || match created.get() {
            Some(result) => generated_secrets(&result, &next_url(&result)),
            None => editors(),
        }}
    }
    .into_any()
}

/// The fields that the form omits: an existing or generated name, a sub-account's parent, and a
/// user's password, which only that user sets.
fn hidden_fields(kind: ResourceKind, has_name: bool) -> &'static str {
    match kind.path {
        "sub-accounts" => "sid parent",
        "user-documents" => "email password",
        _ if has_name => kind.key_field,
        _ => "",
    }
}
