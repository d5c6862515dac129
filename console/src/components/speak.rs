//! Plays a text as callees hear it, with sample values for its variables.

use std::collections::BTreeMap;

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::lists;

use super::{Mutation, error_view, icon, nothing, object_url};
use crate::api::{Failure, Raw, Request};
use crate::lang::t;
use crate::session;

/// Fetches the words that a text is spoken as.
///
/// # Errors
/// The text cannot be spoken.
pub async fn spoken_words(body: Value) -> Result<String, Failure> {
    let response = Request::<Value>::query("/api/v1/speech/words", &body).send().await?;
    Ok(response["words"].as_str().unwrap_or_default().to_owned())
}

/// Shows the words that callees hear, once there are any.
pub fn words_view(words: RwSignal<String>) -> AnyView {
    let line = move || match words.get() {
        words if words.is_empty() => words,
        words => format!("{}{words}", t("实际播报：", "Spoken as: ")),
    };
    view! { <p class="spoken-words" aria-live="polite">{line}</p> }.into_any()
}

/// A text, its language and the sample values.
#[derive(Clone, Copy)]
pub struct Speech {
    text: Signal<String>,
    lang: Signal<String>,
    samples: RwSignal<BTreeMap<String, String>>,
}

impl Speech {
    pub fn new(text: Signal<String>, lang: Signal<String>) -> Self {
        Self { text, lang, samples: RwSignal::default() }
    }

    /// The request for its WAV file.
    pub fn request(self) -> Request<Raw> {
        Request::query("/api/v1/speech", &self.body())
    }

    fn body(self) -> Value {
        let mut variables = self.samples.get_untracked();
        variables.retain(|_, value| !value.is_empty());
        let (text, lang) = (self.text.get_untracked(), self.lang.get_untracked());
        json!({ "text": text, "lang": lang, "variables": variables })
    }

    /// A field for each variable, a button, the player and the spoken words.
    pub fn view(self) -> AnyView {
        if !session::has_scope("media:write") {
            return nothing();
        }
        let (mutation, audio_url) = (Mutation::new(), RwSignal::new(None::<String>));
        let revoke_audio = move || {
            if let Some(Some(address)) = audio_url.try_update(Option::take) {
                super::revoke_object_url(address);
            }
        };
        on_cleanup(revoke_audio);
        let words = RwSignal::new(String::new());
        // The player must not offer audio of an earlier text.
        let inputs = Memo::new(move |_| (self.text.get(), self.lang.get(), self.samples.get()));
        Effect::new(move |_| {
            inputs.track();
            words.set(String::new());
            revoke_audio();
        });
        let names = Memo::new(move |_| lists::columns(std::iter::once(self.text.get().as_str())));
        let sample = move |name: String| {
            let label = format!("{}{name}", t("示例值：", "Sample value: "));
            let value = self.samples.read_untracked().get(&name).cloned().unwrap_or_default();
            let on_input = move |event| {
                let value = event_target_value(&event).trim().to_owned();
                self.samples.update(|samples| drop(samples.insert(name.clone(), value)));
            };
            view! { <input type="text" aria-label=label.clone() placeholder=label autocomplete="off" prop:value=value on:input=on_input/> }
        };
        let listen = move |_| {
            let requested_inputs = inputs.get_untracked();
            revoke_audio();
            let is_current = move || inputs.try_get_untracked().as_ref() == Some(&requested_inputs);
            let (body, audio, are_words_current) =
                (self.body(), self.request(), is_current.clone());
            // The words come first, so that they show even if the provider fails.
            let preview = async move {
                let spoken = spoken_words(body).await?;
                if are_words_current() {
                    words.set(spoken);
                }
                audio.bytes().await
            };
            mutation.run(preview, move |bytes| {
                if is_current() {
                    audio_url.set(Some(object_url(&bytes, "audio/wav")));
                }
            });
        };
        let is_disabled = move || mutation.is_busy() || self.text.read().trim().is_empty();
        view! {
            <div class="speak">
                {move || names.get().into_iter().map(sample).collect_view()}
                <button type="button" disabled=is_disabled aria-busy=move || mutation.is_busy().to_string() on:click=listen>{icon("try")}{t("试听", "Listen")}</button>
                {move || audio_url.get().map(|address| view! { <audio controls autoplay src=address></audio> })}
            </div>
            {words_view(words)}
            {move || mutation.failure().map(|failure| error_view(&failure, None))}
        }
        .into_any()
    }
}
