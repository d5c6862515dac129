//! A drop-down menu. Esc or a click outside closes it.

use leptos::prelude::*;
use leptos::{ev, html};
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlElement, KeyboardEvent, Node};

#[component]
pub fn Menu(
    title: &'static str,
    #[prop(optional)] icon: &'static str,
    children: Children,
) -> impl IntoView {
    let node = NodeRef::<html::Details>::new();
    let close = move || {
        if let Some(details) = node.get_untracked() {
            details.set_open(false);
        }
    };
    let listener = window_event_listener(ev::click, move |click| {
        let target = click.target().and_then(|target| target.dyn_into::<Node>().ok());
        if node.get_untracked().is_some_and(|details| !details.contains(target.as_ref())) {
            close();
        }
    });
    on_cleanup(move || listener.remove());
    let on_keydown = move |event: KeyboardEvent| {
        if event.key() != "Escape" {
            return;
        }
        close();
        // The focused item is now hidden, so focus the menu button.
        let summary =
            node.get_untracked().and_then(|details| details.query_selector("summary").ok()?);
        if let Some(summary) = summary.and_then(|summary| summary.dyn_into::<HtmlElement>().ok()) {
            let _ = summary.focus();
        }
    };
    view! {
        <details class="dropdown" node_ref=node on:keydown=on_keydown>
            <summary class="button">{super::icon(icon)}{title}</summary>
            <div>{children()}</div>
        </details>
    }
}
