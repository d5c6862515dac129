//! Field containers: objects, lists and one-of choices.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure as pure;

use super::control::{control, default_text, enum_option, labelled, select};
use super::map::map;
use super::sections::fields;
use super::specs::{self, Widget};
use super::{ApiDescription, SchemaForm};
use crate::components::icon;
use crate::lang::t;

/// A field's JSON pointer and its presentation.
#[derive(Clone)]
pub(super) struct FieldProps {
    pub(super) at: String,
    pub(super) label: String,
    pub(super) hint: String,
    pub(super) widget: Widget,
    pub(super) required: bool,
    /// Whether a list needs at least one row.
    pub(super) needs_row: bool,
    /// See [`specs::default`].
    pub(super) default: &'static str,
}

impl FieldProps {
    pub(super) fn new(at: String, label: String, widget: Widget, required: bool) -> Self {
        Self { at, label, hint: String::new(), widget, required, needs_row: false, default: "" }
    }

    /// The hint, or else the default: for fields that have no control to show it in.
    pub(super) fn hint_or_default(&self) -> String {
        if self.hint.is_empty() { default_text(self.default) } else { self.hint.clone() }
    }
}

/// Renders a field of any type.
pub(super) fn field_view(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    let description = form.description.get_value();
    let (name, resolved) = description.resolve(schema);
    match resolved["type"].as_str() {
        Some("object") if resolved["additionalProperties"].is_object() => {
            map(form, &resolved["additionalProperties"], props)
        }
        Some("object") if specs::is_one_of(name) => one_of(form, name, resolved, props),
        Some("object") => object(form, name, resolved, props),
        Some("array") if !is_checkbox_list(&props, &resolved["items"], &description) => {
            list(form, &resolved["items"], props)
        }
        None if resolved["oneOf"][0]["enum"].is_array() => preset_or_custom(form, resolved, props),
        _ => control(form, resolved, props),
    }
}

/// A field that is either a preset or a custom object, such as a number format or a session timer.
fn preset_or_custom(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    const CUSTOM: &str = "custom";
    let description = form.description.get_value();
    let (name, custom) = description.custom_variant(schema).unwrap_or(("", schema));
    let custom_label = match name {
        "DialPrefix" => t("加拨前缀", "With a dial prefix"),
        _ => t("自定义", "Custom"),
    };
    let presets =
        schema["oneOf"][0]["enum"].as_array().into_iter().flatten().filter_map(enum_option);
    let options = presets.chain([(CUSTOM.to_owned(), custom_label.to_owned())]).collect();
    let FieldProps { at, label, hint, required, default, .. } = props;
    let value = form.read(&at).unwrap_or_default();
    let body = value.is_object().then(|| fields(form, name, custom, &at));
    let value = if value.is_object() { json!(CUSTOM) } else { value };
    let pointer = at.clone();
    let choose = move |chosen: String| {
        let value = if chosen == CUSTOM { json!({}) } else { json!(chosen) };
        form.reshape(|document| {
            pure::put(document, &pointer, (!chosen.is_empty()).then_some(value))
        });
    };
    let choice = select(pure::field_path(&at), &value, options, required, default, choose);
    view! { {labelled(form, at, label, hint, required, choice)}{body} }.into_any()
}

/// Whether a list is rendered as one group of checkboxes.
fn is_checkbox_list(props: &FieldProps, items: &Value, description: &ApiDescription) -> bool {
    matches!(props.widget, Widget::Days) || description.resolve(items).1["enum"].is_array()
}

/// A nested object, which may be optional.
fn object(form: SchemaForm, name: &str, schema: &Value, props: FieldProps) -> AnyView {
    let at = props.at.clone();
    let is_present = form.read(&at).is_some();
    if !is_present && props.required {
        form.put(&at, Some(json!({})));
    }
    if !is_present && !props.required {
        let add = move |_| form.reshape(|document| pure::put(document, &at, Some(json!({}))));
        return unset_group(form, props, add);
    }
    let remove_button =
        if props.required { ().into_any() } else { remove_button_for(form, props.at.clone()) };
    let body = view! { <div class="fields">{fields(form, name, schema, &props.at)}</div> };
    fieldset(form, props, remove_button, body.into_any())
}

/// A titled group of fields.
pub(super) fn fieldset(
    form: SchemaForm,
    props: FieldProps,
    action: AnyView,
    body: AnyView,
) -> AnyView {
    let FieldProps { at, label, hint, required, .. } = props;
    let name = pure::field_path(&at);
    view! {
        <div class="group" role="group" data-field=name aria-label=label.clone()><header><span class="label" class:required=required>{label.clone()}</span>{action}</header><small>{hint}</small>{group_error(form, at)}{body}</div>
    }
    .into_any()
}

/// An unset object, list or map: its title and an add button.
pub(super) fn unset_group(
    form: SchemaForm,
    props: FieldProps,
    add: impl Fn(web_sys::MouseEvent) + Send + Sync + 'static,
) -> AnyView {
    fieldset(
        form,
        FieldProps { hint: props.hint_or_default(), ..props },
        add_button(add),
        ().into_any(),
    )
}

pub(super) fn add_button(add: impl Fn(web_sys::MouseEvent) + Send + Sync + 'static) -> AnyView {
    view! { <button type="button" class="ghost" on:click=add>{icon("plus")}{t("添加", "Add")}</button> }
        .into_any()
}

/// A list of items, with add and remove buttons.
fn list(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    let description = form.description.get_value();
    let (name, resolved) = description.resolve(schema);
    let is_object = resolved["type"] == "object";
    let count = form.read(&props.at).and_then(|list| Some(list.as_array()?.len())).unwrap_or(0);
    if count == 0 && props.needs_row && form.is_new {
        form.put(&props.at, Some(json!([blank(resolved)])));
        return list(form, schema, props);
    }
    let items = (0..count).map(|index| {
        let at = format!("{}/{index}", props.at);
        let body = if is_object {
            view! { <div class="fields">{fields(form, name, resolved, &at)}</div> }.into_any()
        } else {
            let label = format!("{} {}", props.label, index + 1);
            let item = FieldProps::new(at.clone(), label, props.widget, props.needs_row);
            view! { <div class="bare">{control(form, resolved, item)}</div> }.into_any()
        };
        let remove_button = (count > 1 || !props.needs_row).then(|| remove_button_for(form, at));
        view! { <li>{body}{remove_button}</li> }.into_any()
    });
    let items = items.collect_view();
    let (at, blank) = (props.at.clone(), blank(resolved));
    let add = move |_| {
        form.reshape(|document| {
            if document.pointer(&at).is_none_or(Value::is_null) {
                pure::put(document, &at, Some(json!([])));
            }
            pure::put(document, &format!("{at}/-"), Some(blank.clone()));
        });
    };
    if count == 0 {
        return unset_group(form, props, add);
    }
    let class = if is_object { "items parts" } else { "items" };
    let body = view! { <ol class=class>{items}</ol> };
    fieldset(form, props, add_button(add), body.into_any())
}

/// Exactly one of several fields: a choice between them, and then the chosen one.
pub(super) fn one_of(form: SchemaForm, name: &str, schema: &Value, props: FieldProps) -> AnyView {
    let FieldProps { at, label, hint, required, default, .. } = props;
    let (description, current) = (form.description.get_value(), form.read(&at).unwrap_or_default());
    let resolve = |field: &str| description.resolve(&schema["properties"][field]);
    let chosen = specs::labels(name).find(|(field, _)| current.get(field).is_some());
    let options = specs::labels(name).map(|(field, label)| (field.to_owned(), label.to_owned()));
    let blanks: Vec<_> =
        specs::labels(name).map(|(field, _)| (field, blank(resolve(field).1))).collect();
    let pointer = at.clone();
    let choose = move |chosen: String| {
        let mut value = json!({});
        if let Some(title) = form.read(&format!("{pointer}/title")) {
            value["title"] = title;
        }
        if let Some((field, blank)) = blanks.iter().find(|(field, _)| *field == chosen) {
            value[*field] = blank.clone();
        }
        let value = (required || !chosen.is_empty()).then_some(value);
        form.reshape(|document| pure::put(document, &pointer, value));
    };
    let value = json!(chosen.map(|(field, _)| field));
    let select =
        select(pure::field_path(&at), &value, options.collect(), required, default, choose);
    let body = chosen.map(|(field, label)| {
        let ((inner, resolved), at) = (resolve(field), format!("{at}/{field}"));
        if resolved["type"] == "object" {
            return fields(form, inner, resolved, &at);
        }
        let widget = specs::find(name, field).map_or(Widget::Auto, |spec| spec.widget);
        control(form, resolved, FieldProps::new(at, label.to_owned(), widget, true))
    });
    let select = view! { <div class="one-of">{select}</div> }.into_any();
    view! { {labelled(form, at, label, hint, required, select)}{body} }.into_any()
}

pub(super) fn remove_button_for(form: SchemaForm, at: String) -> AnyView {
    let on_click = move |_| form.reshape(|document| pure::remove(document, &at));
    let label = t("移除", "Remove");
    view! { <button type="button" class="ghost away" aria-label=label title=label on:click=on_click>{icon("cross")}</button> }
        .into_any()
}

/// The error of a group as a whole.
pub(super) fn group_error(form: SchemaForm, at: String) -> AnyView {
    (move || {
        form.field_error(&at)
            .map(|error| view! { <small class="wrong" role="alert">{error}</small> })
    })
    .into_any()
}

/// The initial value of a newly added item.
pub(super) fn blank(schema: &Value) -> Value {
    match schema["type"].as_str() {
        Some("object") => json!({}),
        Some("array") => json!([]),
        _ => Value::Null,
    }
}
