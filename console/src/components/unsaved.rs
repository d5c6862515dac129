//! Marks a form that has unsaved changes, for [`crate::router::confirm_leave`].

use leptos::prelude::*;

/// Wraps a form. Typing or removing a row sets `is_changed`.
pub fn unsaved(is_changed: RwSignal<bool>, form: AnyView) -> AnyView {
    let click = move |click: web_sys::MouseEvent| {
        let target = event_target::<web_sys::Element>(&click);
        if target.closest(".away").is_ok_and(|button| button.is_some()) {
            is_changed.set(true);
        }
    };
    view! { <div class:unsaved=move || is_changed.get() on:input=move |_| is_changed.set(true) on:click=click>{form}</div> }
        .into_any()
}
