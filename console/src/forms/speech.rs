//! A text for text to speech: typed or copied from a template, and played.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure as pure;

use super::SchemaForm;
use super::control::{labelled, text_input};
use super::group::FieldProps;
use super::specs::Widget;
use crate::components::Speech;
use crate::lang::t;
use crate::session;

/// The pointer to another field of the same item.
fn sibling_pointer(at: &str, field: &str) -> String {
    format!("{}/{field}", at.rsplit_once('/').map_or("", |(item, _)| item))
}

fn watch_string(form: SchemaForm, at: String) -> Memo<Option<String>> {
    Memo::new(move |_| Some(form.document.read().pointer(&at)?.as_str()?.to_owned()))
}

pub(super) fn editor(form: SchemaForm, at: &str, required: bool) -> AnyView {
    let text = watch_string(form, at.to_owned());
    let (item_lang, document_lang) =
        (watch_string(form, sibling_pointer(at, "lang")), watch_string(form, "/lang".to_owned()));
    let lang = Signal::derive(move || {
        item_lang.get().or(document_lang.get()).unwrap_or_else(|| "zh".to_owned())
    });
    let speech = Speech::new(Signal::derive(move || text.get().unwrap_or_default()), lang);
    let value = form.read(at).unwrap_or_default();
    let area =
        text_input(form, &json!({ "type": "string" }), at, &value, Widget::TextArea, required, "");
    let templates = (at.ends_with("/content") && session::has_scope("settings:read"))
        .then(|| templates(form, at));
    view! { <div class="spoken">{area}{templates}{speech.view()}</div> }.into_any()
}

/// Copies a template's text and language into the item.
fn templates(form: SchemaForm, at: &str) -> AnyView {
    let (list, at) = (form.reference_list("message-templates"), StoredValue::new(at.to_owned()));
    let copy = move |event| {
        let name = event_target_value(&event);
        let mut resources = list.get_untracked().unwrap_or_default().resources.into_iter();
        let Some(template) = resources.find(|item| item.key == name) else { return };
        let (at, field) = (at.get_value(), |name: &str| template.document.get(name).cloned());
        form.reshape(|document| {
            pure::put(document, &at, field("text"));
            pure::put(document, &sibling_pointer(&at, "lang"), field("lang").or(Some(json!("zh"))));
        });
    };
    (move || {
        let template_options = form.options("message-templates");
        let label = t("从模板复制…", "Copy from a template…");
        (!template_options.is_empty()).then(|| {
            let options = template_options.into_iter().map(|(name, title)| view! { <option value=name>{title}</option> });
            view! { <select aria-label=label on:change=copy><option value="" prop:selected=true>{label}</option>{options.collect_view()}</select> }
        })
    })
    .into_any()
}

/// The fallback audio file, which only an item of type `text` has.
pub(super) fn fallback(form: SchemaForm, props: FieldProps) -> AnyView {
    let kind = watch_string(form, sibling_pointer(&props.at, "type"));
    let is_text = Memo::new(move |_| kind.read().as_deref() == Some("text"));
    let at = props.at.clone();
    Effect::new(move |was_text: Option<bool>| {
        if was_text == Some(true) && !is_text.get_untracked() && form.read(&at).is_some() {
            form.put(&at, None);
        }
        is_text.get()
    });
    (move || {
        is_text.get().then(|| {
            let FieldProps { at, label, hint, default, .. } = props.clone();
            let picker = super::audio::picker(form, &at, false, default);
            labelled(form, at, label, hint, false, picker)
        })
    })
    .into_any()
}
