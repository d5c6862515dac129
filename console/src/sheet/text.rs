//! A text for text to speech: typed or copied from a template, and played.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure as pure;

use super::Sheet;
use super::control::{framed, line};
use super::group::Place;
use super::words::How;
use crate::lang::t;
use crate::part::Speech;
use crate::session;

/// The place of another field of the same item.
fn beside(at: &str, field: &str) -> String {
    format!("{}/{field}", at.rsplit_once('/').map_or("", |(item, _)| item))
}

fn watched(sheet: Sheet, at: String) -> Memo<Option<String>> {
    Memo::new(move |_| Some(sheet.document.read().pointer(&at)?.as_str()?.to_owned()))
}

pub(super) fn editor(sheet: Sheet, at: &str, required: bool) -> AnyView {
    let text = watched(sheet, at.to_owned());
    let (own, usual) = (watched(sheet, beside(at, "lang")), watched(sheet, "/lang".to_owned()));
    let lang = Signal::derive(move || own.get().or(usual.get()).unwrap_or_else(|| "zh".to_owned()));
    let speech = Speech::new(Signal::derive(move || text.get().unwrap_or_default()), lang);
    let value = sheet.read(at).unwrap_or_default();
    let area = line(sheet, &json!({ "type": "string" }), at, &value, How::Long, required, "");
    let templates =
        (at.ends_with("/content") && session::may("settings:read")).then(|| templates(sheet, at));
    view! { <div class="spoken">{area}{templates}{speech.view()}</div> }.into_any()
}

/// Copies a template's text and language into the item.
fn templates(sheet: Sheet, at: &str) -> AnyView {
    let (list, at) = (sheet.others("message-templates"), StoredValue::new(at.to_owned()));
    let copy = move |event| {
        let name = event_target_value(&event);
        let mut all = list.get_untracked().unwrap_or_default().resources.into_iter();
        let Some(template) = all.find(|one| one.key == name) else { return };
        let (at, field) = (at.get_value(), |name: &str| template.document.get(name).cloned());
        sheet.reshape(|document| {
            pure::put(document, &at, field("text"));
            pure::put(document, &beside(&at, "lang"), field("lang").or(Some(json!("zh"))));
        });
    };
    (move || {
        let found = super::control::listed(list.get());
        let label = t("从模板复制…", "Copy from a template…");
        (!found.is_empty()).then(|| {
            let options = found.into_iter().map(|(name, word)| view! { <option value=name>{word}</option> });
            view! { <select aria-label=label on:change=copy><option value="" prop:selected=true>{label}</option>{options.collect_view()}</select> }
        })
    })
    .into_any()
}

/// The fallback audio file, which only an item of type `text` has.
pub(super) fn fallback(sheet: Sheet, place: Place) -> AnyView {
    let kind = watched(sheet, beside(&place.at, "type"));
    let is_text = Memo::new(move |_| kind.read().as_deref() == Some("text"));
    let at = place.at.clone();
    Effect::new(move |was_text: Option<bool>| {
        if was_text == Some(true) && !is_text.get_untracked() && sheet.read(&at).is_some() {
            sheet.put(&at, None);
        }
        is_text.get()
    });
    (move || {
        is_text.get().then(|| {
            let Place { at, label, hint, default, .. } = place.clone();
            let picker = super::audio::picker(sheet, &at, false, default);
            framed(sheet, at, label, hint, false, picker)
        })
    })
    .into_any()
}
