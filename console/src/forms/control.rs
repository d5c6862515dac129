//! Controls for single values.
//!
//! A re-render reuses elements for other rows, so values are bound as properties: a control that
//! the user has edited ignores its `value`, `checked` and `selected` attributes.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure as pure;

use super::SchemaForm;
use super::group::{FieldProps, group_error};
use super::references::ReferencePicker;
use super::specs::{self, Widget};
use crate::lang::t;
use crate::pages::platform::calendar_switch::CalendarNote;
use crate::time;

/// The control that fits a schema.
pub(super) fn control(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    if matches!(props.widget, Widget::Fallback) {
        return super::speech::fallback(form, props);
    }
    let note = props.hint_or_default();
    let FieldProps { at, label, hint, widget, required, default, .. } = props;
    let value = form.read(&at).unwrap_or_default();
    let kind = schema["type"].as_str().unwrap_or_default();
    let is_group = matches!(widget, Widget::Days) || kind == "array";
    let input = match widget {
        Widget::Days => checkboxes(form, &at, &value, specs::days()),
        Widget::Reference(collection) => {
            let at = at.clone();
            view! { <ReferencePicker form at collection required default/> }.into_any()
        }
        Widget::Audio => super::audio::picker(form, &at, required, default),
        Widget::Speech => super::speech::editor(form, &at, required),
        Widget::StepName => {
            let at = at.clone();
            let steps = Memo::new(move |_| {
                form.document.track();
                form.steps()
            });
            (move || {
                let value = form.read(&at).unwrap_or_default();
                choice(form, &at, &value, steps.get(), required, default)
            })
            .into_any()
        }
        Widget::Choice(values) => {
            choice(form, &at, &value, localised_options(values), required, default)
        }
        _ if schema["enum"].is_array() => {
            let values = schema["enum"].as_array().into_iter().flatten();
            choice(form, &at, &value, values.filter_map(enum_option).collect(), required, default)
        }
        _ if kind == "array" => {
            let description = form.description.get_value();
            let items = description.resolve(&schema["items"]).1;
            let values = items["enum"].as_array().into_iter().flatten();
            checkboxes(form, &at, &value, values.filter_map(enum_option).collect())
        }
        _ if matches!(at.as_str(), "/national_calendar" | "/nationalCalendar") => {
            return view! { <CalendarSwitch form at label hint/> }.into_any();
        }
        _ if kind == "boolean" => switch(form, &at, default == "true", false.into()),
        _ => text_input(form, schema, &at, &value, widget, required, default),
    };
    if is_group {
        return view! { <div class="field" role="group" data-field=pure::field_path(&at) aria-label=label.clone()><span class="label">{label.clone()}</span>{input}<small>{note}{group_error(form, at.clone())}</small></div> }.into_any();
    }
    let is_survey = at == "/survey";
    let field = labelled(form, at, label, hint, required && kind != "boolean", input);
    if is_survey { super::survey::with_template_button(form, field) } else { field }
}

/// Cannot be switched on while the platform has no national calendar.
#[component]
fn CalendarSwitch(form: SchemaForm, at: String, label: String, hint: String) -> impl IntoView {
    let (pointer, missing) = (at.clone(), RwSignal::new(false));
    let is_on =
        Signal::derive(move || form.document.read().pointer(&pointer) == Some(&json!(true)));
    let switch = switch(form, &at, false, Signal::derive(move || missing.get() && !is_on.get()));
    view! { <div class="calendar-switch">{labelled(form, at, label, hint, false, switch)}<CalendarNote on=is_on missing/></div> }
}

/// "Default: …", or nothing if there is none.
pub(super) fn default_text(default: &str) -> String {
    if default.is_empty() {
        return String::new();
    }
    format!("{}{}", t("默认：", "Default: "), specs::value_label(default))
}

/// Switching back to the default leaves the field out of the document.
fn switch(form: SchemaForm, at: &str, default: bool, disabled: Signal<bool>) -> AnyView {
    let value = form.read(at).unwrap_or_default();
    let (pointer, is_on) = (at.to_owned(), value.as_bool().unwrap_or(default));
    let toggle = move |event| {
        let is_on = event_target_checked(&event);
        form.put(&pointer, (is_on != default).then_some(json!(is_on)));
    };
    view! { <input type="checkbox" role="switch" name=pure::field_path(at) prop:checked=is_on disabled=move || disabled.get() on:change=toggle/> }
        .into_any()
}

/// Values to pick from, in a field that also takes others.
fn suggestions(widget: Widget) -> Vec<String> {
    match widget {
        // A time input cannot hold 24:00.
        Widget::Time => {
            (0..=48).map(|half| format!("{:02}:{:02}", half / 2, half % 2 * 30)).collect()
        }
        Widget::TimeZone => time::zones(),
        _ => Vec::new(),
    }
}

/// Wraps a control with its label and its hint or error.
pub(super) fn labelled(
    form: SchemaForm,
    at: String,
    label: String,
    hint: String,
    required: bool,
    control: AnyView,
) -> AnyView {
    let help = move || match form.field_error(&at) {
        Some(error) => view! { <small class="wrong" role="alert">{error}</small> }.into_any(),
        None => view! { <small>{hint.clone()}</small> }.into_any(),
    };
    // The label wraps the control, because a JSON pointer is not a good element ID.
    view! { <div class="field"><label><span class:required=required>{label}</span>{control}</label>{help}</div> }
        .into_any()
}

pub(super) fn text_input(
    form: SchemaForm,
    schema: &Value,
    at: &str,
    value: &Value,
    widget: Widget,
    required: bool,
    default: &str,
) -> AnyView {
    let is_secret = schema["oneOf"][1]["properties"]["set"].is_object();
    let is_number = matches!(schema["type"].as_str(), Some("integer" | "number"));
    let kind = match widget {
        _ if is_secret => "password",
        _ if is_number => "number",
        Widget::Date => "date",
        Widget::DateTime => "datetime-local",
        _ => "text",
    };
    let displayed_value = match value {
        Value::Null => String::new(),
        Value::String(text) if matches!(widget, Widget::DateTime) => {
            time::format_datetime(time::parse_ms(text)).replace(' ', "T").chars().take(16).collect()
        }
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let pointer = at.to_owned();
    let store_input = move |text: String| {
        let text = text.trim();
        let value = match widget {
            _ if text.is_empty() => None,
            Widget::DateTime => time::from_input(text).map(Value::String),
            Widget::SipUri => Some(json!(pure::fields::sip_uri(text))),
            Widget::Time => Some(json!(format!("{:0>5}", text.replace('：', ":")))),
            _ if is_number => Some(serde_json::from_str(text).unwrap_or_else(|_| json!(text))),
            _ => Some(json!(text)),
        };
        form.put(&pointer, value);
    };
    let name = pure::field_path(at);
    if matches!(widget, Widget::TextArea) {
        return view! { <textarea name=name prop:value=displayed_value rows="4" spellcheck="false" required=required on:input=move |event| store_input(event_target_value(&event))></textarea> }.into_any();
    }
    let example = match widget {
        Widget::Example(example) => example,
        Widget::Time => "09:00",
        Widget::SipUri => "198.51.100.7:5060",
        Widget::Identifier => t("留空则自动生成", "Generated if empty"),
        Widget::TimeZone => "Asia/Shanghai",
        _ if is_secret && !form.is_new => t("留空则不修改", "Leave empty to keep"),
        _ => "",
    };
    let class =
        if example.starts_with("http") || matches!(widget, Widget::SipUri) { "long" } else { "" };
    let example = if default.is_empty() { example.to_owned() } else { default_text(default) };
    let suggested = suggestions(widget);
    let list = (!suggested.is_empty()).then(|| format!("values-{name}"));
    let values = list.clone().map(|id| {
        let options = suggested.into_iter().map(|value| view! { <option value=value></option> });
        view! { <datalist id=id>{options.collect_view()}</datalist> }
    });
    let pattern = match widget {
        Widget::Time => Some("([01]?[0-9]|2[0-4])[:：][0-5][0-9]"),
        // Spaces alone would be saved as nothing.
        _ => required.then_some(r".*\S.*"),
    };
    let autofill = if is_secret { "new-password" } else { "off" };
    view! {
        <input type=kind class=class list=list name=name prop:value=displayed_value required=required placeholder=example pattern=pattern
            min=schema["minimum"].as_u64() max=schema["maximum"].as_u64() autocomplete=autofill spellcheck="false"
            on:input=move |event| store_input(event_target_value(&event))/>
        {values}
    }
    .into_any()
}

pub(super) fn choice(
    form: SchemaForm,
    at: &str,
    value: &Value,
    options: Vec<(String, String)>,
    required: bool,
    default: &str,
) -> AnyView {
    let pointer = at.to_owned();
    let choose =
        move |chosen: String| form.put(&pointer, (!chosen.is_empty()).then(|| json!(chosen)));
    select(pure::field_path(at), value, options, required, default, choose)
}

pub(super) fn select(
    name: String,
    value: &Value,
    mut options: Vec<(String, String)>,
    required: bool,
    default: &str,
    choose: impl Fn(String) + 'static,
) -> AnyView {
    let current = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    if !current.is_empty() && options.iter().all(|(value, _)| *value != current) {
        options.push((current.clone(), current.clone()));
    }
    // The empty option stands for the default, which is listed again only if it is set explicitly.
    options.retain(|(value, _)| value != default || *value == current);
    let empty_label = match default {
        "" if required => t("请选择", "Select").to_owned(),
        "" => t("未设置", "Not set").to_owned(),
        _ => format!("{}{}", specs::value_label(default), t("（默认）", " (default)")),
    };
    let options = options.into_iter().map(|(value, label)| {
        let is_selected = value == current;
        view! { <option value=value prop:selected=is_selected>{label}</option> }.into_any()
    });
    view! {
        <select name=name required=required on:change=move |event| choose(event_target_value(&event))>
            <option value="" prop:selected=current.is_empty()>{empty_label}</option>{options.collect_view()}
        </select>
    }
    .into_any()
}

/// A checkbox for each option of a multi-value field.
fn checkboxes(
    form: SchemaForm,
    at: &str,
    value: &Value,
    options: Vec<(String, String)>,
) -> AnyView {
    let checked: Vec<&str> =
        value.as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let order: Vec<String> = options.iter().map(|(value, _)| value.clone()).collect();
    let order = StoredValue::new(order);
    let boxes = options.into_iter().map(|(option, option_label)| {
        let (at, is_checked) = (at.to_owned(), checked.contains(&option.as_str()));
        let value = option.clone();
        let toggle = move |event| {
            let current = form.read(&at).unwrap_or_default();
            let mut current: Vec<String> = serde_json::from_value(current).unwrap_or_default();
            current.retain(|item| *item != option);
            if event_target_checked(&event) {
                current.push(option.clone());
            }
            order.with_value(|order| {
                current.sort_by_key(|item| order.iter().position(|candidate| candidate == item))
            });
            form.put(&at, (!current.is_empty()).then(|| json!(current)));
        };
        view! { <label><input type="checkbox" value=value prop:checked=is_checked on:change=toggle/>{option_label}</label> }
            .into_any()
    });
    view! { <span class="ticks">{boxes.collect_view()}</span> }.into_any()
}

pub(super) fn localised_options(
    values: &[(&'static str, &'static str, &'static str)],
) -> Vec<(String, String)> {
    values.iter().map(|(value, zh, en)| ((*value).to_owned(), t(zh, en).to_owned())).collect()
}

pub(super) fn enum_option(value: &Value) -> Option<(String, String)> {
    let value = value.as_str()?;
    Some((value.to_owned(), specs::value_label(value).to_owned()))
}
