//! Marks a form that has unsaved changes, for [`crate::router::confirm_leave`].

use leptos::prelude::*;

/// Wraps a form. Typing or removing a row sets `changed`.
#[component]
pub fn Unsaved(changed: RwSignal<bool>, children: Children) -> impl IntoView {
    let click = move |click: web_sys::MouseEvent| {
        let target = event_target::<web_sys::Element>(&click);
        if target.closest(".away").is_ok_and(|button| button.is_some()) {
            changed.set(true);
        }
    };
    view! { <div class:unsaved=move || changed.get() on:input=move |_| changed.set(true) on:click=click>{children()}</div> }
}
