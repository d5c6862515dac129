//! Lays out an object's fields: named sections, and then the advanced settings.

use leptos::prelude::*;
use serde_json::{Map, Value};

use super::SchemaForm;
use super::group::{FieldProps, field_view, one_of};
use super::specs::{self, FieldSpec, Widget};
use crate::lang::t;

/// Headings with their fields. The first fields may have no heading.
type Sections = Vec<(Option<&'static FieldSpec>, Vec<AnyView>)>;

/// Renders a schema's fields in the order of their specs.
pub(super) fn fields(form: SchemaForm, name: &str, schema: &Value, at: &str) -> AnyView {
    let no_properties = Map::new();
    let properties = schema["properties"].as_object().unwrap_or(&no_properties);
    let render =
        |field: &str| field_view(form, &properties[field], props(form, name, schema, at, field));
    if specs::is_one_of(name) {
        let title = properties.contains_key("title").then(|| render("title"));
        let kind = FieldProps::new(at.to_owned(), t("类型", "Type").to_owned(), Widget::Auto, true);
        return view! { {title}{one_of(form, name, schema, kind)} }.into_any();
    }
    let is_shown =
        |field: &str| properties.contains_key(field) && !(at.is_empty() && form.hides(field));
    let (mut common, mut advanced): (Sections, Sections) =
        (vec![(None, vec![])], vec![(None, vec![])]);
    let mut is_open = form.shows_advanced.get_value();
    for spec in specs::for_schema(name) {
        if spec.is_section() {
            common.push((Some(spec), vec![]));
            advanced.push((Some(spec), vec![]));
        } else if is_shown(spec.field) && (form.is_new || !spec.is_create_only) {
            // Open the advanced settings if any of them is set.
            is_open |= spec.is_advanced && form.read(&format!("{at}/{}", spec.field)).is_some();
            let sections = if spec.is_advanced { &mut advanced } else { &mut common };
            if let Some((_, fields)) = sections.last_mut() {
                fields.extend(
                    spec.starts_line.then(|| view! { <div class="line"></div> }.into_any()),
                );
                fields.push(render(spec.field));
            }
        }
    }
    let without_spec =
        properties.keys().filter(|field| specs::find(name, field).is_none() && is_shown(field));
    common.push((None, without_spec.map(|field| render(field)).collect()));
    let (common, advanced) = (lay_out(common, at), lay_out(advanced, at));
    if advanced.is_empty() {
        return common.into_any();
    }
    let toggle = move |event: web_sys::Event| {
        let is_open = event_target::<web_sys::HtmlDetailsElement>(&event).open();
        let _ = form.shows_advanced.try_set_value(is_open);
    };
    view! { {common}<details class="rare" open=is_open on:toggle=toggle><summary>{t("高级设置", "Advanced settings")}</summary><div class="fields">{advanced}</div></details> }
        .into_any()
}

fn lay_out(sections: Sections, at: &str) -> Vec<AnyView> {
    let sections = sections.into_iter().filter(|(_, fields)| !fields.is_empty());
    let sections = sections.map(|(spec, fields)| {
        let Some(spec) = spec else { return fields.into_any() };
        let heading = match at {
            "" => view! { <h2>{spec.label()}</h2> }.into_any(),
            _ => view! { <h3>{spec.label()}</h3> }.into_any(),
        };
        view! {
            <section class="form-section">
                <div class="about">{heading}<small>{t(spec.hint.0, spec.hint.1)}</small></div>
                <div class="fields">{fields}</div>
            </section>
        }
        .into_any()
    });
    sections.collect()
}

fn props(form: SchemaForm, name: &str, schema: &Value, at: &str, field: &str) -> FieldProps {
    let required = schema["required"].as_array().into_iter().flatten().any(|name| name == field);
    let label = specs::field_label(name, field).to_owned();
    let plain = FieldProps::new(format!("{at}/{field}"), label, Widget::Auto, required);
    let Some(spec) = specs::find(name, field) else {
        let description = schema["properties"][field]["description"].as_str().unwrap_or_default();
        return FieldProps { hint: description.replace('`', ""), ..plain };
    };
    // What was stored without a display name can be saved without one.
    let is_untitled = field == "title" && !form.is_new && form.read(&plain.at).is_none();
    let is_derived = matches!(spec.widget, Widget::Identifier);
    FieldProps {
        hint: t(spec.hint.0, spec.hint.1).to_owned(),
        widget: spec.widget,
        required: (required && !is_derived) || (spec.is_required && !is_untitled),
        needs_row: spec.is_required,
        default: specs::default(name, field),
        ..plain
    }
}
