//! What holds fields: parts, lists, maps, and choices of one among several.

use leptos::prelude::*;
use serde_json::{Map, Value, json};
use yunling_console_pure as pure;

use super::control::{control, default_text, framed, select, word_of};
use super::words::{self, How, Word};
use super::{Description, Sheet};
use crate::lang::t;
use crate::part::icon;

/// A place in the document and how it is shown.
#[derive(Clone)]
pub(super) struct Place {
    pub(super) at: String,
    pub(super) label: String,
    pub(super) hint: String,
    pub(super) how: How,
    pub(super) required: bool,
    /// Whether a list keeps at least one row.
    pub(super) needs_row: bool,
    /// See [`words::default`].
    pub(super) default: &'static str,
}

impl Place {
    fn new(at: String, label: String, how: How, required: bool) -> Self {
        Self { at, label, hint: String::new(), how, required, needs_row: false, default: "" }
    }

    /// The hint, or else the default: for fields that have no control to show it in.
    pub(super) fn hint_or_default(&self) -> String {
        if self.hint.is_empty() { default_text(self.default) } else { self.hint.clone() }
    }
}

/// The fields of a schema, in the order of their words.
pub(super) fn fields(sheet: Sheet, name: &str, schema: &Value, at: &str) -> AnyView {
    let none = Map::new();
    let properties = schema["properties"].as_object().unwrap_or(&none);
    if words::is_one_of(name) {
        return one_of(sheet, name, properties, at);
    }
    let words = words::of(name);
    let known = words.iter().filter_map(|word| {
        properties.get(word.field).map(|schema| (word.field, Some(word), schema))
    });
    let new = properties
        .iter()
        .filter(|(field, _)| words.iter().all(|word| word.field != *field))
        .map(|(field, schema)| (field.as_str(), None, schema));
    let required = schema["required"].as_array().cloned().unwrap_or_default();
    let draw = |(field, word, schema): (&str, Option<&Word>, &Value)| {
        let place = place(field, word, schema, at, required.iter().any(|one| one == field));
        one(sheet, schema, Place { default: words::default(name, field), ..place })
    };
    let shown = known.chain(new).filter(|(field, word, _)| {
        let is_late = !sheet.is_new && word.is_some_and(|word| word.is_first);
        !is_late && !(at.is_empty() && sheet.hides(field))
    });
    let (rare, usual): (Vec<_>, Vec<_>) =
        shown.partition(|(_, word, _)| word.is_some_and(|word| word.is_rare));
    let usual = usual.into_iter().map(draw).collect_view();
    if rare.is_empty() {
        return usual.into_any();
    }
    // What has been set is in sight.
    let is_open = sheet.shows_rare.get_value()
        || rare.iter().any(|(field, ..)| sheet.read(&format!("{at}/{field}")).is_some());
    let rare = rare.into_iter().map(draw).collect_view();
    let toggle = move |event: web_sys::Event| {
        let is_open = event_target::<web_sys::HtmlDetailsElement>(&event).open();
        let _ = sheet.shows_rare.try_set_value(is_open);
    };
    view! { {usual}<details class="rare" open=is_open on:toggle=toggle><summary>{t("高级设置", "Advanced settings")}</summary><div class="fields">{rare}</div></details> }
        .into_any()
}

fn place(field: &str, word: Option<&Word>, schema: &Value, at: &str, required: bool) -> Place {
    let at = format!("{at}/{field}");
    match word {
        Some(word) => Place {
            hint: t(word.hint.0, word.hint.1).to_owned(),
            needs_row: word.is_needed,
            ..Place::new(at, t(word.zh, word.en).to_owned(), word.how, required || word.is_needed)
        },
        None => Place {
            hint: schema["description"].as_str().unwrap_or_default().replace('`', ""),
            ..Place::new(at, field.to_owned(), How::Usual, required)
        },
    }
}

/// One field, whatever it holds.
pub(super) fn one(sheet: Sheet, schema: &Value, place: Place) -> AnyView {
    let description = sheet.description.get_value();
    let (name, found) = description.resolved(schema);
    match found["type"].as_str() {
        Some("object") if found["additionalProperties"].is_object() => {
            map(sheet, &found["additionalProperties"], place)
        }
        Some("object") => part(sheet, name, found, place),
        Some("array") if !control_has(&place, &found["items"], &description) => {
            list(sheet, &found["items"], place)
        }
        None if found["oneOf"][0]["enum"].is_array() => preset_or_custom(sheet, found, place),
        _ => control(sheet, found, place),
    }
}

/// One of a few words, or a part with fields: a number format, a session timer.
fn preset_or_custom(sheet: Sheet, schema: &Value, place: Place) -> AnyView {
    const CUSTOM: &str = "custom";
    let description = sheet.description.get_value();
    let (name, custom, word) = match description.resolved(&schema["oneOf"][1]) {
        ("", inline) => ("DialPrefix", inline, t("加拨前缀", "With a dial prefix")),
        (name, found) => (name, found, t("自定义", "Custom")),
    };
    let presets = schema["oneOf"][0]["enum"].as_array().into_iter().flatten().filter_map(word_of);
    let options = presets.chain([(CUSTOM.to_owned(), word.to_owned())]).collect();
    let Place { at, label, hint, required, default, .. } = place;
    let value = sheet.read(&at).unwrap_or_default();
    let inside = value.is_object().then(|| fields(sheet, name, custom, &at));
    let value = if value.is_object() { json!(CUSTOM) } else { value };
    let here = at.clone();
    let choose = move |chosen: String| {
        let value = if chosen == CUSTOM { json!({}) } else { json!(chosen) };
        sheet.reshape(|document| pure::put(document, &here, (!chosen.is_empty()).then_some(value)));
    };
    let choice = select(pure::field_at(&at), &value, options, required, default, choose);
    view! { {framed(sheet, at, label, hint, required, choice)}{inside} }.into_any()
}

/// Whether a list is one control: ticks.
fn control_has(place: &Place, items: &Value, description: &Description) -> bool {
    matches!(place.how, How::Days) || description.resolved(items).1["enum"].is_array()
}

/// A part that has fields of its own, and may not be there.
fn part(sheet: Sheet, name: &str, schema: &Value, place: Place) -> AnyView {
    let at = place.at.clone();
    let is_there = sheet.read(&at).is_some();
    if !is_there && place.required {
        sheet.put(&at, Some(json!({})));
    }
    if !is_there && !place.required {
        let add = move |_| sheet.reshape(|document| pure::put(document, &at, Some(json!({}))));
        return absent(sheet, place, add);
    }
    let away = if place.required { ().into_any() } else { remove(sheet, place.at.clone()) };
    let inside = view! { <div class="fields">{fields(sheet, name, schema, &place.at)}</div> };
    titled(sheet, place, away, inside.into_any())
}

/// Fields that belong together, below their title.
fn titled(sheet: Sheet, place: Place, action: AnyView, inside: AnyView) -> AnyView {
    let Place { at, label, hint, .. } = place;
    let name = pure::field_at(&at);
    view! {
        <div class="group" role="group" data-field=name aria-label=label.clone()><header><h3>{label.clone()}</h3>{action}</header><small>{hint}</small>{wrong(sheet, at)}{inside}</div>
    }
    .into_any()
}

/// What could be there: one line, with the way to have it.
fn absent(
    sheet: Sheet,
    place: Place,
    add: impl Fn(web_sys::MouseEvent) + Send + Sync + 'static,
) -> AnyView {
    titled(sheet, Place { hint: place.hint_or_default(), ..place }, more(add), ().into_any())
}

fn more(add: impl Fn(web_sys::MouseEvent) + Send + Sync + 'static) -> AnyView {
    view! { <button type="button" class="quiet" on:click=add>{icon("plus")}{t("添加", "Add")}</button> }
        .into_any()
}

/// Items one below the other.
fn list(sheet: Sheet, schema: &Value, place: Place) -> AnyView {
    let description = sheet.description.get_value();
    let (name, found) = description.resolved(schema);
    let is_part = found["type"] == "object";
    let count = sheet.read(&place.at).and_then(|list| Some(list.as_array()?.len())).unwrap_or(0);
    if count == 0 && place.needs_row && sheet.is_new {
        sheet.put(&place.at, Some(json!([blank(found)])));
        return list(sheet, schema, place);
    }
    let items = (0..count).map(|index| {
        let at = format!("{}/{index}", place.at);
        let inside = if is_part {
            view! { <div class="fields">{fields(sheet, name, found, &at)}</div> }.into_any()
        } else {
            let label = format!("{} {}", place.label, index + 1);
            let item = Place::new(at.clone(), label, place.how, place.needs_row);
            view! { <div class="bare">{control(sheet, found, item)}</div> }.into_any()
        };
        let away = (count > 1 || !place.needs_row).then(|| remove(sheet, at));
        view! { <li>{inside}{away}</li> }.into_any()
    });
    let items = items.collect_view();
    let (at, blank) = (place.at.clone(), blank(found));
    let add = move |_| {
        sheet.reshape(|document| {
            if document.pointer(&at).is_none_or(Value::is_null) {
                pure::put(document, &at, Some(json!([])));
            }
            pure::put(document, &format!("{at}/-"), Some(blank.clone()));
        });
    };
    if count == 0 {
        return absent(sheet, place, add);
    }
    let class = if is_part { "items parts" } else { "items" };
    let inside = view! { <ol class=class>{items}</ol> };
    titled(sheet, place, more(add), inside.into_any())
}

/// Values under names that the writer chooses.
fn map(sheet: Sheet, schema: &Value, place: Place) -> AnyView {
    let description = sheet.description.get_value();
    let (name, found) = description.resolved(schema);
    let is_part = found["type"] == "object";
    let (key_how, value_how) = words::of_map(&place.at);
    let value = sheet.read(&place.at).unwrap_or_default();
    let first = if place.at == "/steps" { sheet.read("/start") } else { None };
    let first = first.as_ref().and_then(Value::as_str).unwrap_or_default();
    let rows = value.as_object().map(|map| pure::rows(map, first)).unwrap_or_default();
    let keys: Vec<String> = rows.keys().cloned().collect();
    let is_empty = keys.is_empty();
    if !is_empty {
        sheet.put(&place.at, Some(Value::Object(rows)));
    }
    let rows = keys.iter().map(|key| {
        let at = format!("{}/{}", place.at, key.replace('~', "~0").replace('/', "~1"));
        let (map, from) = (place.at.clone(), key.clone());
        let rename = move |name: String| {
            let to = pure::renamed_row(&from, name.trim());
            sheet.reshape(|document| pure::rename(document, &map, &from, &to));
        };
        let others = keys.iter().filter(|other| *other != key);
        let taken = others.map(|other| pure::row_name(other).to_owned()).collect();
        let key = pure::row_name(key);
        let named =
            super::control::key(sheet, key.to_owned(), taken, key_how, t("名称", "Name"), rename);
        let inside = if is_part {
            view! { <div class="fields">{fields(sheet, name, found, &at)}</div> }.into_any()
        } else {
            let label = format!("{} {key}", place.label);
            control(sheet, found, Place::new(at.clone(), label, value_how, true))
        };
        view! { <li><div class="bare">{named}</div>{inside}{remove(sheet, at)}</li> }.into_any()
    });
    let rows = rows.collect_view();
    let (at, blank) = (place.at.clone(), blank(found));
    let add = move |_| {
        sheet.reshape(|document| {
            if document.pointer(&at).is_none_or(Value::is_null) {
                pure::put(document, &at, Some(json!({})));
            }
            if let Some(Value::Object(rows)) = document.pointer_mut(&at) {
                pure::push_row(rows, "", blank.clone());
            }
        });
    };
    if is_empty {
        return absent(sheet, place, add);
    }
    let class = if is_part { "items parts" } else { "items pairs" };
    let inside = view! { <ul class=class>{rows}</ul> };
    titled(sheet, place, more(add), inside.into_any())
}

/// Exactly one of several fields.
fn one_of(sheet: Sheet, name: &str, properties: &Map<String, Value>, at: &str) -> AnyView {
    let there = sheet.read(at).unwrap_or_default();
    let chosen =
        properties.keys().find(|field| there.get(*field).is_some()).cloned().unwrap_or_default();
    let words = words::of(name);
    let options = words.iter().filter(|word| properties.contains_key(word.field)).map(|word| {
        view! { <option value=word.field prop:selected=word.field == chosen>{t(word.zh, word.en)}</option> }.into_any()
    });
    let description = sheet.description.get_value();
    let blanks: Vec<(String, Value)> = properties
        .iter()
        .map(|(field, schema)| (field.clone(), blank(description.resolved(schema).1)))
        .collect();
    let here = at.to_owned();
    let choose = move |event| {
        let field = event_target_value(&event);
        let value = blanks.iter().find(|(name, _)| *name == field).map(|(_, blank)| blank.clone());
        let part = value.map_or_else(|| json!({}), |value| json!({ field: value }));
        sheet.reshape(|document| pure::put(document, &here, Some(part)));
    };
    let select = view! {
        <select required name=pure::field_at(at) aria-label=t("类型", "Type") on:change=choose><option value="" prop:selected=chosen.is_empty()>{t("请选择", "Select")}</option>{options.collect_view()}</select>
    };
    let inside = properties.get(&chosen).map(|schema| {
        let word = words.iter().find(|word| word.field == chosen);
        let (inner, found) = description.resolved(schema);
        let at = format!("{at}/{chosen}");
        if found["type"] == "object" {
            return fields(sheet, inner, found, &at);
        }
        let how = word.map_or(How::Usual, |word| word.how);
        let label = word.map_or_else(|| chosen.clone(), |word| t(word.zh, word.en).to_owned());
        control(sheet, found, Place::new(at, label, how, true))
    });
    let label = t("类型", "Type").to_owned();
    view! { {framed(sheet, at.to_owned(), label, String::new(), true, select.into_any())}{inside} }
        .into_any()
}

fn remove(sheet: Sheet, at: String) -> AnyView {
    let press = move |_| sheet.reshape(|document| pure::take_out(document, &at));
    let word = t("移除", "Remove");
    view! { <button type="button" class="quiet away" aria-label=word title=word on:click=press>{icon("cross")}</button> }
        .into_any()
}

/// What is wrong with a list or map as a whole.
fn wrong(sheet: Sheet, at: String) -> AnyView {
    (move || {
        sheet
            .wrong_with(&at)
            .map(|wrong| view! { <small class="wrong" role="alert">{wrong}</small> })
    })
    .into_any()
}

/// What stands first where something is added.
fn blank(schema: &Value) -> Value {
    match schema["type"].as_str() {
        Some("object") => json!({}),
        Some("array") => json!([]),
        _ => Value::Null,
    }
}
