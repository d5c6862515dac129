//! Maps, as rows with a labelled key and value.

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde_json::{Value, json};
use yunling_console_pure as pure;

use super::SchemaForm;
use super::control::{localised_options, select};
use super::group::{
    FieldProps, add_button, blank, field_view, fieldset, remove_button_for, unset_group,
};
use super::references::ReferenceItem;
use super::sections::fields;
use super::specs::{self, FieldSpec, Widget};
use crate::api::Request;
use crate::components::toast_warnings;
use crate::lang::t;

/// The option that switches to a text field. No identifier has this character.
const NEW_SKILL: &str = "+";

pub(super) fn map(form: SchemaForm, schema: &Value, props: FieldProps) -> AnyView {
    let description = form.description.get_value();
    let (name, resolved) = description.resolve(schema);
    // A step has a display name, so its key is generated and never shown.
    let is_steps = name == "StepDocument";
    let [key_spec, value_spec] = specs::map_columns(props.widget);
    let value = form.read(&props.at).unwrap_or_default();
    let first = if is_steps { form.read("/start") } else { None };
    let first = first.as_ref().and_then(Value::as_str).unwrap_or_default();
    let rows = value.as_object().map(|map| pure::rows(map, first)).unwrap_or_default();
    let keys: Vec<String> = rows.keys().cloned().collect();
    if !keys.is_empty() {
        form.put(&props.at, Some(Value::Object(rows)));
    }
    let rows = keys.iter().map(|key| {
        let at = format!("{}/{}", props.at, key.replace('~', "~0").replace('/', "~1"));
        let remove = remove_button_for(form, at.clone());
        if is_steps {
            let body = fields(form, name, resolved, &at);
            return view! { <li><div class="fields">{body}</div>{remove}</li> }.into_any();
        }
        let others = keys.iter().filter(|other| *other != key);
        let taken = others.map(|other| pure::row_name(other).to_owned()).collect();
        let row = Row { form, map: props.at.clone(), key: key.clone(), taken };
        let value = FieldProps::new(at, value_spec.label().to_owned(), value_spec.widget, true);
        view! { <li>{key_field(row, key_spec)}{field_view(form, schema, value)}{remove}</li> }
            .into_any()
    });
    let rows = rows.collect_view();
    // Tiers and levels start at their lowest.
    let initial = resolved.get("minimum").cloned().unwrap_or_else(|| blank(resolved));
    let at = props.at.clone();
    let add = move |_| {
        form.reshape(|document| {
            let name = if is_steps { unused_step_name(document) } else { String::new() };
            if document.pointer(&at).is_none_or(Value::is_null) {
                pure::put(document, &at, Some(json!({})));
            }
            if let Some(Value::Object(rows)) = document.pointer_mut(&at) {
                pure::push_row(rows, &name, initial.clone());
            }
        });
    };
    if keys.is_empty() {
        return unset_group(form, props, add);
    }
    let class = if is_steps { "items parts" } else { "items pairs" };
    fieldset(form, props, add_button(add), view! { <ul class=class>{rows}</ul> }.into_any())
}

/// A name that the flow does not mention, not even in a link to a removed step.
fn unused_step_name(flow: &Value) -> String {
    let text = flow.to_string();
    let mut names = (1..u32::MAX).map(|count| format!("step-{count}"));
    names.find(|name| !text.contains(&format!("{name}\""))).unwrap_or_default()
}

#[derive(Clone)]
struct Row {
    form: SchemaForm,
    /// The map's pointer.
    map: String,
    key: String,
    /// The names of the other rows.
    taken: Vec<String>,
}

impl Row {
    fn name(&self) -> String {
        pure::row_name(&self.key).to_owned()
    }

    fn is_duplicate(&self) -> bool {
        !self.name().is_empty() && self.taken.contains(&self.name())
    }

    fn rename(&self, name: &str) {
        let to = pure::renamed_row(&self.key, name.trim());
        self.form.reshape(|document| pure::rename(document, &self.map, &self.key, &to));
    }

    fn select(self, mut options: Vec<(String, String)>) -> AnyView {
        options.retain(|(name, _)| !self.taken.contains(name));
        select(String::new(), &json!(self.name()), options, true, "", move |name| {
            self.rename(&name)
        })
    }

    /// `to_name` turns what was typed into the row's name.
    fn input(
        self,
        text: String,
        example: &'static str,
        to_name: fn(SchemaForm, &str) -> String,
    ) -> AnyView {
        // A pattern that never matches prevents the form from being submitted.
        let pattern = self.is_duplicate().then_some("(?!)");
        let rename =
            move |event| self.rename(&to_name(self.form, event_target_value(&event).trim()));
        view! { <input type="text" required prop:value=text pattern=pattern placeholder=example maxlength="128" autocomplete="off" spellcheck="false" on:change=rename/> }
            .into_any()
    }
}

fn key_field(row: Row, spec: &'static FieldSpec) -> AnyView {
    let error = row.is_duplicate().then(|| {
        view! { <small class="wrong" role="alert">{t("名称重复", "Duplicate name")}</small> }
    });
    let (form, name) = (row.form, row.name());
    let input = match spec.widget {
        Widget::Reference(collection) => {
            (move || row.clone().select(form.options(collection))).into_any()
        }
        Widget::Choice(values) => row.select(localised_options(values)),
        Widget::Skill => view! { <SkillPicker row/> }.into_any(),
        Widget::Example(example) => row.input(name, example, |_, text| text.to_owned()),
        _ => row.input(name, "", |_, text| text.to_owned()),
    };
    view! { <div class="field row-key"><label><span class="required">{spec.label()}</span>{input}</label>{error}</div> }
        .into_any()
}

#[component]
fn SkillPicker(row: Row) -> impl IntoView {
    let (form, is_typing) = (row.form, RwSignal::new(row.is_duplicate()));
    move || {
        let (row, name) = (row.clone(), row.name());
        if is_typing.get() {
            let title = untrack(|| form.reference_label("skills", &name));
            return row.input(
                title,
                t("新技能的名称", "Name of the new skill"),
                find_or_create_skill,
            );
        }
        let mut options = skills(form);
        options.retain(|(name, _)| !row.taken.contains(name));
        options.push((NEW_SKILL.to_owned(), t("新建技能…", "New skill…").to_owned()));
        select(String::new(), &json!(name), options, true, "", move |chosen| {
            match chosen.as_str() {
                NEW_SKILL => is_typing.set(true),
                name => row.rename(name),
            }
        })
    }
}

/// The skills that have a display name, and those that agents have without one. Tracked.
fn skills(form: SchemaForm) -> Vec<(String, String)> {
    let mut skills = form.options("skills");
    for agent in form.reference_list("agents").get().unwrap_or_default().resources {
        for (name, _) in agent.document["skills"].as_object().into_iter().flatten() {
            if skills.iter().all(|(listed, _)| listed != name) {
                skills.push((name.clone(), name.clone()));
            }
        }
    }
    skills
}

/// Returns the skill's identifier. A skill works without its document, so nothing waits for that.
fn find_or_create_skill(form: SchemaForm, title: &str) -> String {
    if title.is_empty() {
        return String::new();
    }
    let known = untrack(|| skills(form));
    if let Some((name, _)) = known.iter().find(|(name, label)| label == title || name == title) {
        return name.clone();
    }
    let key = pure::identifier(title, "skill", &|key| known.iter().any(|(name, _)| name == key));
    let document = json!({ "name": key, "title": title });
    let request = Request::<Value>::to("PUT", &format!("/api/v1/skills/{key}"));
    let request = request.header("If-None-Match", "*").json(&document);
    spawn_local(async move {
        if let Err(failure) = request.send().await {
            toast_warnings(&[failure.message()]);
        }
    });
    let loaded = form.reference_list("skills");
    let mut list = loaded.get_untracked().unwrap_or_default();
    list.resources.push(ReferenceItem { key: key.clone(), document });
    loaded.set(list);
    key
}
