//! Picks and plays a file from the media library of the document's application.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure as pure;

use super::SchemaForm;
use super::control::{choice, localised_options, select, text_input};
use super::specs::{PHRASES, Widget};
use crate::api::operations::{list_media, preview_media};
use crate::api::types::ReviewKind;
use crate::components::{listen, load};
use crate::lang::t;
use crate::pages::media::review::Reviews;

/// The option that switches to a text field, for names such as `{language}.wav`.
const TYPE_A_NAME: &str = "{";

/// In a prompt item whose `type` is not `voice`, this is a text field.
pub(super) fn picker(form: SchemaForm, at: &str, required: bool, default: &'static str) -> AnyView {
    let text_at = move |at: String| {
        Memo::new(move |_| Some(form.document.read().pointer(&at)?.as_str()?.to_owned()))
    };
    let (application, appid) = (text_at("/application".to_owned()), text_at("/appid".to_owned()));
    let application = Memo::new(move |_| application.get().or(appid.get()));
    let kind = at.strip_suffix("/content").map(|item| text_at(format!("{item}/type")));
    let name = text_at(at.to_owned());
    let is_manual_entry =
        RwSignal::new(name.get_untracked().is_some_and(|name| name.contains('{')));
    let at = StoredValue::new(at.to_owned());
    let value = move || json!(name.get_untracked());
    let text_field = move |example| {
        let schema = json!({ "type": "string" });
        text_input(
            form,
            &schema,
            &at.get_value(),
            &value(),
            Widget::Example(example),
            required,
            default,
        )
    };
    let choose = move |chosen: String| match chosen.as_str() {
        TYPE_A_NAME => is_manual_entry.set(true),
        _ => form.put(&at.get_value(), (!chosen.is_empty()).then(|| json!(chosen))),
    };
    (move || {
        match kind.map(|kind| kind.get().unwrap_or_default()).as_deref() {
            None | Some("voice") => {}
            Some("text") => return super::speech::editor(form, &at.get_value(), required),
            Some("phrase") => {
                let phrases = localised_options(PHRASES);
                return choice(form, &at.get_value(), &value(), phrases, required, default);
            }
            Some("money") => return text_field("12.50"),
            Some("time") => return text_field("2026-01-05 09:30:00"),
            Some(_) => return text_field("123"),
        }
        let Some(application) = application.get().filter(|_| !is_manual_entry.get()) else {
            return text_field("prompt1.wav");
        };
        let application_id = application.clone();
        let files = load(move || list_media(&application_id).param("limit", "500"));
        let list = move || {
            let files = files.get().unwrap_or_default().media.into_iter();
            let other = (TYPE_A_NAME.to_owned(), t("输入文件名…", "Type a name…").to_owned());
            let options = files.map(|file| (file.name.clone(), file.name)).chain([other]);
            select(
                pure::field_path(&at.get_value()),
                &value(),
                options.collect(),
                required,
                default,
                choose,
            )
        };
        let player = move || {
            let application = application.clone();
            let name = name.get()?;
            let status = Reviews::load(ReviewKind::Audio, &name).status(&name, Some(&application));
            Some((listen(move || preview_media(&application, &name)), status))
        };
        view! { <div class="audio">{list}{player}</div> }.into_any()
    })
    .into_any()
}
