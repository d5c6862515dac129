//! An audio player that fetches on demand.

use leptos::prelude::*;

use super::{ActionButton, Mutation};
use crate::api::{Raw, Request};
use crate::lang::t;

/// A button that becomes a player.
pub fn listen(make_request: impl Fn() -> Request<Raw> + Clone + Send + Sync + 'static) -> AnyView {
    listen_then(t("试听", "Listen"), make_request, || ())
}

/// Like [`listen`], with a custom label. Calls `on_start` once the audio has loaded.
pub fn listen_then(
    label: &'static str,
    make_request: impl Fn() -> Request<Raw> + Clone + Send + Sync + 'static,
    on_start: impl Fn() + Copy + Send + Sync + 'static,
) -> AnyView {
    let audio_url = RwSignal::new(None::<String>);
    on_cleanup(move || {
        if let Some(address) = audio_url.get_untracked() {
            super::revoke_object_url(address);
        }
    });
    (move || match audio_url.get() {
        Some(address) => view! { <audio controls autoplay src=address></audio> }.into_any(),
        None => {
            let make_request = make_request.clone();
            let on_click = move |mutation: Mutation| {
                let request = make_request();
                mutation.run(async move { request.bytes().await }, move |bytes| {
                    if !audio_url.is_disposed() {
                        audio_url.set(Some(super::object_url(&bytes, "audio/wav")));
                        on_start();
                    }
                });
            };
            view! { <ActionButton icon="try" label on_click/> }.into_any()
        }
    })
    .into_any()
}
