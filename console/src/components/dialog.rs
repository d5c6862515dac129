//! Native modal dialogs, which trap focus and close on Esc.

use leptos::html;
use leptos::prelude::*;

use super::{Mutation, icon, nothing, toast_list};
use crate::lang::t;

/// A dialog that is shown while `open` is true. Its content is rebuilt each time it opens.
pub fn dialog(
    open: RwSignal<bool>,
    title: &'static str,
    content: impl Fn() -> AnyView + Send + Sync + 'static,
) -> AnyView {
    let node = NodeRef::<html::Dialog>::new();
    Effect::new(move |_| {
        if let Some(dialog) = node.get() {
            let _ = if open.get() { dialog.show_modal() } else { Ok(dialog.close()) };
        }
    });
    let body = move || if open.get() { content() } else { nothing() };
    view! {
        <dialog node_ref=node aria-label=title on:close=move |_| open.set(false)>
            <header>
                <h2>{title}</h2>
                <button type="button" class="ghost" aria-label=t("关闭", "Close") on:click=move |_| open.set(false)>{icon("cross")}</button>
            </header>
            {body}
            {move || open.get().then(toast_list)}
        </dialog>
    }
    .into_any()
}

/// A button that confirms an irreversible action first. `message` describes the consequences.
pub fn confirm(
    text: &'static str,
    message: &'static str,
    on_confirm: impl Fn(Mutation, RwSignal<bool>) + Clone + Send + Sync + 'static,
) -> AnyView {
    let open = RwSignal::new(false);
    let content = move || {
        let (mutation, on_confirm) = (Mutation::new(), on_confirm.clone());
        view! {
            <p>{message}</p>
            {mutation.error_view()}
            <footer>
                <button type="button" on:click=move |_| open.set(false)>{t("取消", "Cancel")}</button>
                <button type="button" class="danger" disabled=move || mutation.is_busy() on:click=move |_| on_confirm(mutation, open)>{text}</button>
            </footer>
        }
        .into_any()
    };
    view! { <button type="button" class="danger" on:click=move |_| open.set(true)>{text}</button>{dialog(open, text, content)} }
        .into_any()
}
