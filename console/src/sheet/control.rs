//! One field that holds one thing.
//!
//! A redraw reuses elements for other rows, so values are bound as properties: a control that the
//! user has edited ignores its `value`, `checked` and `selected` attributes.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure as pure;

use super::Sheet;
use super::group::Place;
use super::words::{self, How};
use crate::lang::t;
use crate::time;

/// The control that fits a schema.
pub(super) fn control(sheet: Sheet, schema: &Value, place: Place) -> AnyView {
    if matches!(place.how, How::Fallback) {
        return super::text::fallback(sheet, place);
    }
    let note = place.hint_or_default();
    let Place { at, label, hint, how, required, default, .. } = place;
    let value = sheet.read(&at).unwrap_or_default();
    let kind = schema["type"].as_str().unwrap_or_default();
    let is_several = matches!(how, How::Days) || kind == "array";
    let inside = match how {
        How::Days => ticks(sheet, &at, &value, words::days()),
        How::Of(collection) => reference(sheet, &at, collection, required, default),
        How::Audio => super::audio::picker(sheet, &at, required, default),
        How::Speech => super::text::editor(sheet, &at, required),
        How::Steps => {
            let steps = sheet.read("/steps").unwrap_or_default();
            let steps = steps.as_object().into_iter().flat_map(|steps| steps.keys());
            let steps = steps.map(|key| pure::row_name(key)).filter(|step| !step.is_empty());
            let steps = steps.map(|step| (step.to_owned(), step.to_owned())).collect();
            choice(sheet, &at, &value, steps, required, default)
        }
        How::Among(values) => choice(sheet, &at, &value, named(values), required, default),
        _ if schema["enum"].is_array() => {
            let values = schema["enum"].as_array().into_iter().flatten();
            choice(sheet, &at, &value, values.filter_map(word_of).collect(), required, default)
        }
        _ if kind == "array" => {
            let description = sheet.description.get_value();
            let items = description.resolved(&schema["items"]).1;
            let values = items["enum"].as_array().into_iter().flatten();
            ticks(sheet, &at, &value, values.filter_map(word_of).collect())
        }
        _ if kind == "boolean" => {
            let switch = switch(sheet, &at, &value, default == "true");
            return framed(sheet, at, label, hint, true, switch);
        }
        _ => line(sheet, schema, &at, &value, how, required, default),
    };
    if is_several {
        return view! { <div class="field" role="group" data-field=pure::field_at(&at) aria-label=label.clone()><span class="label">{label.clone()}</span>{inside}<small>{note}</small></div> }.into_any();
    }
    framed(sheet, at, label, hint, required, inside)
}

/// "Default: …", or nothing if there is none.
pub(super) fn default_text(default: &str) -> String {
    if default.is_empty() {
        return String::new();
    }
    format!("{}{}", t("默认：", "Default: "), words::value(default))
}

/// Switching back to the default leaves the field out of the document.
fn switch(sheet: Sheet, at: &str, value: &Value, default: bool) -> AnyView {
    let (here, is_on) = (at.to_owned(), value.as_bool().unwrap_or(default));
    let toggle = move |event| {
        let is_on = event_target_checked(&event);
        sheet.put(&here, (is_on != default).then_some(json!(is_on)));
    };
    view! { <input type="checkbox" role="switch" name=pure::field_at(at) prop:checked=is_on on:change=toggle/> }
        .into_any()
}

/// Values to pick from, in a field that also takes others.
fn suggestions(how: How) -> Vec<String> {
    match how {
        // A time input cannot hold 24:00.
        How::Time => (0..=48).map(|half| format!("{:02}:{:02}", half / 2, half % 2 * 30)).collect(),
        How::Zone => time::zones(),
        _ => Vec::new(),
    }
}

/// A control with its label, its hint, and what is wrong with it.
pub(super) fn framed(
    sheet: Sheet,
    at: String,
    label: String,
    hint: String,
    required: bool,
    control: AnyView,
) -> AnyView {
    let optional = (!required).then(|| view! { <i>{t("可选", "optional")}</i> });
    let says = move || match sheet.wrong_with(&at) {
        Some(wrong) => view! { <small class="wrong" role="alert">{wrong}</small> }.into_any(),
        None => view! { <small>{hint.clone()}</small> }.into_any(),
    };
    // The label holds the control: the place in a document makes no good identifier.
    view! { <div class="field"><label><span>{label}{optional}</span>{control}</label>{says}</div> }
        .into_any()
}

pub(super) fn line(
    sheet: Sheet,
    schema: &Value,
    at: &str,
    value: &Value,
    how: How,
    required: bool,
    default: &str,
) -> AnyView {
    let is_secret = schema["oneOf"][1]["properties"]["set"].is_object();
    let is_number = matches!(schema["type"].as_str(), Some("integer" | "number"));
    let kind = match how {
        _ if is_secret => "password",
        _ if is_number => "number",
        How::Date => "date",
        How::Moment => "datetime-local",
        _ => "text",
    };
    let shown = match value {
        Value::Null => String::new(),
        Value::String(text) if matches!(how, How::Moment) => {
            time::full(time::ms(text)).replace(' ', "T").chars().take(16).collect()
        }
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let here = at.to_owned();
    let read = move |text: String| {
        let text = text.trim();
        let value = match how {
            _ if text.is_empty() => None,
            How::Moment => time::of_field(text).map(Value::String),
            _ if is_number => Some(serde_json::from_str(text).unwrap_or_else(|_| json!(text))),
            _ => Some(json!(text)),
        };
        sheet.put(&here, value);
    };
    let name = pure::field_at(at);
    if matches!(how, How::Long) {
        return view! { <textarea name=name prop:value=shown rows="4" spellcheck="false" required=required on:input=move |event| read(event_target_value(&event))></textarea> }.into_any();
    }
    let example = match how {
        How::Like(example) => example,
        How::Time => "09:00",
        How::Zone => "Asia/Shanghai",
        _ if is_secret && !sheet.is_new => t("留空则不修改", "Leave empty to keep"),
        _ => "",
    };
    let class =
        if example.starts_with("http") || example.starts_with("sip:") { "long" } else { "" };
    let example = if default.is_empty() { example.to_owned() } else { default_text(default) };
    let suggested = suggestions(how);
    let list = (!suggested.is_empty()).then(|| format!("values-{name}"));
    let values = list.clone().map(|id| {
        let options = suggested.into_iter().map(|value| view! { <option value=value></option> });
        view! { <datalist id=id>{options.collect_view()}</datalist> }
    });
    let pattern = matches!(how, How::Time).then_some("([01][0-9]|2[0-4]):[0-5][0-9]");
    let fill = if is_secret { "new-password" } else { "off" };
    view! {
        <input type=kind class=class list=list name=name prop:value=shown required=required placeholder=example pattern=pattern
            min=schema["minimum"].as_u64() max=schema["maximum"].as_u64() autocomplete=fill spellcheck="false"
            on:input=move |event| read(event_target_value(&event))/>
        {values}
    }
    .into_any()
}

fn choice(
    sheet: Sheet,
    at: &str,
    value: &Value,
    options: Vec<(String, String)>,
    required: bool,
    default: &str,
) -> AnyView {
    let here = at.to_owned();
    let choose =
        move |chosen: String| sheet.put(&here, (!chosen.is_empty()).then(|| json!(chosen)));
    select(pure::field_at(at), value, options, required, default, choose)
}

pub(super) fn select(
    name: String,
    value: &Value,
    mut options: Vec<(String, String)>,
    required: bool,
    default: &str,
    choose: impl Fn(String) + 'static,
) -> AnyView {
    let now = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    if !now.is_empty() && options.iter().all(|(value, _)| *value != now) {
        options.push((now.clone(), now.clone()));
    }
    // The empty option stands for the default, which is listed again only if it is set explicitly.
    options.retain(|(value, _)| value != default || *value == now);
    let none = match default {
        "" if required => t("请选择", "Select").to_owned(),
        "" => t("未设置", "Not set").to_owned(),
        _ => format!("{}{}", words::value(default), t("（默认）", " (default)")),
    };
    let options = options.into_iter().map(|(value, word)| {
        let is_it = value == now;
        view! { <option value=value prop:selected=is_it>{word}</option> }.into_any()
    });
    view! {
        <select name=name required=required on:change=move |event| choose(event_target_value(&event))>
            <option value="" prop:selected=now.is_empty()>{none}</option>{options.collect_view()}
        </select>
    }
    .into_any()
}

/// Names another resource: one chooses among those that there are. Who may not list them types.
fn reference(
    sheet: Sheet,
    at: &str,
    collection: &'static str,
    required: bool,
    default: &'static str,
) -> AnyView {
    let (at, others) = (at.to_owned(), sheet.others(collection));
    (move || {
        // What was chosen while the list was on its way stays chosen.
        let mut value = sheet.read(&at).unwrap_or_default();
        if others.failure().is_some() {
            let schema = json!({ "type": "string" });
            return line(sheet, &schema, &at, &value, How::Usual, required, default);
        }
        let options = listed(others.get());
        let preselects = required && matches!(collection, "trunk-documents" | "applications");
        if let ([(only, _)], true) = (options.as_slice(), preselects && value.is_null()) {
            value = json!(only);
            sheet.put(&at, Some(value.clone()));
        }
        choice(sheet, &at, &value, options, required, default)
    })
    .into_any()
}

pub(super) fn listed(others: Option<super::Others>) -> Vec<(String, String)> {
    let others = others.unwrap_or_default().resources.into_iter();
    let named = others.map(|other| {
        let name =
            ["name", "title"].iter().filter_map(|field| other.document.get(*field)?.as_str());
        let name = name.filter(|name| *name != other.key).last().map(str::to_owned);
        let word = match name {
            Some(name) if other.key.len() > 20 => name,
            Some(name) => format!("{name} · {}", other.key),
            None => other.key.clone(),
        };
        (other.key, word)
    });
    named.collect()
}

/// The name of a map row. `taken` holds the names of the other rows.
pub(super) fn key(
    sheet: Sheet,
    key: String,
    taken: Vec<String>,
    how: How,
    label: &'static str,
    rename: impl Fn(String) + Clone + Send + Sync + 'static,
) -> AnyView {
    if let How::Of(collection) = how {
        let others = sheet.others(collection);
        let inside = move || {
            let rename = rename.clone();
            let mut free = listed(others.get());
            free.retain(|(name, _)| !taken.contains(name));
            select(String::new(), &json!(key), free, true, "", rename)
        };
        return view! { <label><span class="unseen">{label}</span>{inside}</label> }.into_any();
    }
    let error = (!key.is_empty() && taken.contains(&key)).then(|| t("名称重复", "Duplicate name"));
    let message = error.map(|error| view! { <small class="wrong" role="alert">{error}</small> });
    // A pattern that nothing matches keeps the form from being submitted.
    view! { <label><span class="unseen">{label}</span><input type="text" required prop:value=key pattern=error.map(|_| "(?!)") title=error placeholder=label autocomplete="off" spellcheck="false" on:change=move |event| rename(event_target_value(&event))/></label>{message} }
        .into_any()
}

/// Several of a few values.
fn ticks(sheet: Sheet, at: &str, value: &Value, options: Vec<(String, String)>) -> AnyView {
    let there: Vec<&str> =
        value.as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let order: Vec<String> = options.iter().map(|(value, _)| value.clone()).collect();
    let order = StoredValue::new(order);
    let boxes = options.into_iter().map(|(option, word)| {
        let (at, is_there) = (at.to_owned(), there.contains(&option.as_str()));
        let value = option.clone();
        let tick = move |event| {
            let now = sheet.read(&at).unwrap_or_default();
            let mut now: Vec<String> = serde_json::from_value(now).unwrap_or_default();
            now.retain(|one| *one != option);
            if event_target_checked(&event) {
                now.push(option.clone());
            }
            order.with_value(|order| {
                now.sort_by_key(|one| order.iter().position(|known| known == one))
            });
            sheet.put(&at, (!now.is_empty()).then(|| json!(now)));
        };
        view! { <label><input type="checkbox" value=value prop:checked=is_there on:change=tick/>{word}</label> }
            .into_any()
    });
    view! { <span class="ticks">{boxes.collect_view()}</span> }.into_any()
}

fn named(values: &[(&'static str, &'static str, &'static str)]) -> Vec<(String, String)> {
    values.iter().map(|(value, zh, en)| ((*value).to_owned(), t(zh, en).to_owned())).collect()
}

pub(super) fn word_of(value: &Value) -> Option<(String, String)> {
    let value = value.as_str()?;
    Some((value.to_owned(), words::value(value).to_owned()))
}
