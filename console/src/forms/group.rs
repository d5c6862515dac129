//! Field containers: objects, lists, maps and one-of choices.

use leptos::prelude::*;
use serde_json::{Map, Value, json};
use yunling_console_pure as pure;

use super::control::{control, default_text, enum_option, labelled, select};
use super::specs::{self, FieldSpec, Widget};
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
    fn new(at: String, label: String, widget: Widget, required: bool) -> Self {
        Self { at, label, hint: String::new(), widget, required, needs_row: false, default: "" }
    }

    /// The hint, or else the default: for fields that have no control to show it in.
    pub(super) fn hint_or_default(&self) -> String {
        if self.hint.is_empty() { default_text(self.default) } else { self.hint.clone() }
    }
}

/// Renders a schema's fields in the order of their specs.
pub(super) fn fields(form: SchemaForm, name: &str, schema: &Value, at: &str) -> AnyView {
    let no_properties = Map::new();
    let properties = schema["properties"].as_object().unwrap_or(&no_properties);
    if specs::is_one_of(name) {
        return one_of(form, name, properties, at);
    }
    let field_specs = specs::for_schema(name);
    let with_spec = field_specs.iter().filter_map(|spec| {
        properties.get(spec.field).map(|schema| (spec.field, Some(spec), schema))
    });
    let without_spec = properties
        .iter()
        .filter(|(field, _)| field_specs.iter().all(|spec| spec.field != *field))
        .map(|(field, schema)| (field.as_str(), None, schema));
    let required = schema["required"].as_array().cloned().unwrap_or_default();
    let render = |(field, spec, schema): (&str, Option<&FieldSpec>, &Value)| {
        let props = field_props(
            field,
            spec,
            schema,
            at,
            required.iter().any(|name_value| name_value == field),
        );
        field_view(form, schema, FieldProps { default: specs::default(name, field), ..props })
    };
    let visible_fields = with_spec.chain(without_spec).filter(|(field, spec, _)| {
        let is_create_only = !form.is_new && spec.is_some_and(|spec| spec.is_create_only);
        !is_create_only && !(at.is_empty() && form.hides(field))
    });
    let (advanced, common): (Vec<_>, Vec<_>) =
        visible_fields.partition(|(_, spec, _)| spec.is_some_and(|spec| spec.is_advanced));
    let common = common.into_iter().map(render).collect_view();
    if advanced.is_empty() {
        return common.into_any();
    }
    // Open the advanced settings if any of them is set.
    let is_open = form.shows_advanced.get_value()
        || advanced.iter().any(|(field, ..)| form.read(&format!("{at}/{field}")).is_some());
    let advanced = advanced.into_iter().map(render).collect_view();
    let toggle = move |event: web_sys::Event| {
        let is_open = event_target::<web_sys::HtmlDetailsElement>(&event).open();
        let _ = form.shows_advanced.try_set_value(is_open);
    };
    view! { {common}<details class="rare" open=is_open on:toggle=toggle><summary>{t("高级设置", "Advanced settings")}</summary><div class="fields">{advanced}</div></details> }
        .into_any()
}

fn field_props(
    field: &str,
    spec: Option<&FieldSpec>,
    schema: &Value,
    at: &str,
    required: bool,
) -> FieldProps {
    let at = format!("{at}/{field}");
    match spec {
        Some(spec) => FieldProps {
            hint: t(spec.hint.0, spec.hint.1).to_owned(),
            needs_row: spec.is_required,
            ..FieldProps::new(
                at,
                t(spec.zh, spec.en).to_owned(),
                spec.widget,
                required || spec.is_required,
            )
        },
        None => FieldProps {
            hint: schema["description"].as_str().unwrap_or_default().replace('`', ""),
            ..FieldProps::new(at, field.to_owned(), Widget::Auto, required)
        },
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
    let (name, custom, custom_label) = match description.resolve(&schema["oneOf"][1]) {
        ("", inline) => ("DialPrefix", inline, t("加拨前缀", "With a dial prefix")),
        (name, resolved) => (name, resolved, t("自定义", "Custom")),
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
fn fieldset(form: SchemaForm, props: FieldProps, action: AnyView, body: AnyView) -> AnyView {
    let FieldProps { at, label, hint, .. } = props;
    let name = pure::field_path(&at);
    view! {
        <div class="group" role="group" data-field=name aria-label=label.clone()><header><h3>{label.clone()}</h3>{action}</header><small>{hint}</small>{group_error(form, at)}{body}</div>
    }
    .into_any()
}

/// An unset object, list or map: its title and an add button.
fn unset_group(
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

fn add_button(add: impl Fn(web_sys::MouseEvent) + Send + Sync + 'static) -> AnyView {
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

/// A map whose keys the user chooses.
fn map(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    let description = form.description.get_value();
    let (name, resolved) = description.resolve(schema);
    let is_object = resolved["type"] == "object";
    let (key_widget, value_widget) = specs::map_widgets(&props.at);
    let value = form.read(&props.at).unwrap_or_default();
    let first = if props.at == "/steps" { form.read("/start") } else { None };
    let first = first.as_ref().and_then(Value::as_str).unwrap_or_default();
    let rows = value.as_object().map(|map| pure::rows(map, first)).unwrap_or_default();
    let keys: Vec<String> = rows.keys().cloned().collect();
    let is_empty = keys.is_empty();
    if !is_empty {
        form.put(&props.at, Some(Value::Object(rows)));
    }
    let rows = keys.iter().map(|key| {
        let at = format!("{}/{}", props.at, key.replace('~', "~0").replace('/', "~1"));
        let (map, from) = (props.at.clone(), key.clone());
        let rename = move |name: String| {
            let to = pure::renamed_row(&from, name.trim());
            form.reshape(|document| pure::rename(document, &map, &from, &to));
        };
        let others = keys.iter().filter(|other| *other != key);
        let taken_names = others.map(|other| pure::row_name(other).to_owned()).collect();
        let key = pure::row_name(key);
        let name_input = super::control::key_input(
            form,
            key.to_owned(),
            taken_names,
            key_widget,
            t("名称", "Name"),
            rename,
        );
        let body = if is_object {
            view! { <div class="fields">{fields(form, name, resolved, &at)}</div> }.into_any()
        } else {
            let label = format!("{} {key}", props.label);
            control(form, resolved, FieldProps::new(at.clone(), label, value_widget, true))
        };
        view! { <li><div class="bare">{name_input}</div>{body}{remove_button_for(form, at)}</li> }
            .into_any()
    });
    let rows = rows.collect_view();
    let (at, blank) = (props.at.clone(), blank(resolved));
    let add = move |_| {
        form.reshape(|document| {
            if document.pointer(&at).is_none_or(Value::is_null) {
                pure::put(document, &at, Some(json!({})));
            }
            if let Some(Value::Object(rows)) = document.pointer_mut(&at) {
                pure::push_row(rows, "", blank.clone());
            }
        });
    };
    if is_empty {
        return unset_group(form, props, add);
    }
    let class = if is_object { "items parts" } else { "items pairs" };
    let body = view! { <ul class=class>{rows}</ul> };
    fieldset(form, props, add_button(add), body.into_any())
}

/// Exactly one of several fields.
fn one_of(form: SchemaForm, name: &str, properties: &Map<String, Value>, at: &str) -> AnyView {
    let current = form.read(at).unwrap_or_default();
    let chosen =
        properties.keys().find(|field| current.get(*field).is_some()).cloned().unwrap_or_default();
    let field_specs = specs::for_schema(name);
    let options = field_specs.iter().filter(|spec| properties.contains_key(spec.field)).map(|spec| {
        view! { <option value=spec.field prop:selected=spec.field == chosen>{t(spec.zh, spec.en)}</option> }.into_any()
    });
    let description = form.description.get_value();
    let blanks: Vec<(String, Value)> = properties
        .iter()
        .map(|(field, schema)| (field.clone(), blank(description.resolve(schema).1)))
        .collect();
    let pointer = at.to_owned();
    let choose = move |event| {
        let field = event_target_value(&event);
        let value = blanks.iter().find(|(name, _)| *name == field).map(|(_, blank)| blank.clone());
        let object_value = value.map_or_else(|| json!({}), |value| json!({ field: value }));
        form.reshape(|document| pure::put(document, &pointer, Some(object_value)));
    };
    let select = view! {
        <select required name=pure::field_path(at) aria-label=t("类型", "Type") on:change=choose><option value="" prop:selected=chosen.is_empty()>{t("请选择", "Select")}</option>{options.collect_view()}</select>
    };
    let body = properties.get(&chosen).map(|schema| {
        let spec = field_specs.iter().find(|spec| spec.field == chosen);
        let (inner, resolved) = description.resolve(schema);
        let at = format!("{at}/{chosen}");
        if resolved["type"] == "object" {
            return fields(form, inner, resolved, &at);
        }
        let widget = spec.map_or(Widget::Auto, |spec| spec.widget);
        let label = spec.map_or_else(|| chosen.clone(), |spec| t(spec.zh, spec.en).to_owned());
        control(form, resolved, FieldProps::new(at, label, widget, true))
    });
    let label = t("类型", "Type").to_owned();
    view! { {labelled(form, at.to_owned(), label, String::new(), true, select.into_any())}{body} }
        .into_any()
}

fn remove_button_for(form: SchemaForm, at: String) -> AnyView {
    let on_click = move |_| form.reshape(|document| pure::remove(document, &at));
    let label = t("移除", "Remove");
    view! { <button type="button" class="ghost away" aria-label=label title=label on:click=on_click>{icon("cross")}</button> }
        .into_any()
}

/// The error of a group as a whole.
fn group_error(form: SchemaForm, at: String) -> AnyView {
    (move || {
        form.field_error(&at)
            .map(|error| view! { <small class="wrong" role="alert">{error}</small> })
    })
    .into_any()
}

/// The initial value of a newly added item.
fn blank(schema: &Value) -> Value {
    match schema["type"].as_str() {
        Some("object") => json!({}),
        Some("array") => json!([]),
        _ => Value::Null,
    }
}
