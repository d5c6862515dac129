//! A sound that is fetched when somebody wants to hear it.

use leptos::prelude::*;
use web_sys::Url;

use super::button;
use crate::api::{Raw, Request};
use crate::lang::t;

/// A button that becomes a player.
pub fn listen(ask: impl Fn() -> Request<Raw> + Clone + Send + Sync + 'static) -> AnyView {
    listen_then(t("试听", "Listen"), ask, || ())
}

/// The same with its own label. Calls `started` once the audio has loaded.
pub fn listen_then(
    label: &'static str,
    ask: impl Fn() -> Request<Raw> + Clone + Send + Sync + 'static,
    started: impl Fn() + Copy + Send + Sync + 'static,
) -> AnyView {
    let sound = RwSignal::new(None::<String>);
    on_cleanup(move || {
        if let Some(address) = sound.get_untracked() {
            let _ = Url::revoke_object_url(&address);
        }
    });
    (move || match sound.get() {
        Some(address) => view! { <audio controls autoplay src=address></audio> }.into_any(),
        None => {
            let ask = ask.clone();
            button("try", label, move |work| {
                let request = ask();
                work.run(async move { request.bytes().await }, move |bytes| {
                    if !sound.is_disposed() {
                        sound.set(Some(super::object_url(&bytes, "audio/wav")));
                        started();
                    }
                });
            })
        }
    })
    .into_any()
}
