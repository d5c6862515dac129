//! Native modal dialogs, which trap focus and close on Esc.

use leptos::html;
use leptos::prelude::*;

use super::{Mutation, icon, nothing, toast_list};
use crate::lang::t;

/// A dialog that is shown while `open` is true. Its content is rebuilt each time it opens.
#[component]
pub fn Dialog(
    open: RwSignal<bool>,
    title: &'static str,
    #[prop(optional)] wide: bool,
    children: ChildrenFn,
) -> impl IntoView {
    let node = NodeRef::<html::Dialog>::new();
    Effect::new(move |_| {
        if let Some(dialog) = node.get() {
            if open.get() { drop(dialog.show_modal()) } else { dialog.close() }
        }
    });
    let body = move || if open.get() { children() } else { nothing() };
    view! {
        <dialog node_ref=node class:wide=wide aria-label=title on:close=move |_| open.set(false)>
            <header>
                <h2>{title}</h2>
                <button type="button" class="ghost" aria-label=t("关闭", "Close") on:click=move |_| open.set(false)>{icon("cross")}</button>
            </header>
            {body}
            {move || open.get().then(toast_list)}
        </dialog>
    }
}

/// A button that confirms an irreversible action first. `message` describes the consequences.
#[component]
pub fn Confirm(
    label: &'static str,
    #[prop(into)] message: String,
    /// Receives the dialog's open state, to close it on success.
    on_confirm: impl Fn(Mutation, RwSignal<bool>) + Send + Sync + 'static,
) -> impl IntoView {
    confirm(label, message, Callback::new(move |(mutation, open)| on_confirm(mutation, open)))
}

fn confirm(
    text: &'static str,
    message: String,
    on_confirm: Callback<(Mutation, RwSignal<bool>)>,
) -> AnyView {
    let open = RwSignal::new(false);
    let content = move || {
        let mutation = Mutation::new();
        view! {
            <p>{message.clone()}</p>
            {mutation.error_view()}
            <footer>
                <button type="button" on:click=move |_| open.set(false)>{t("取消", "Cancel")}</button>
                <button type="button" class="danger" disabled=move || mutation.is_busy() on:click=move |_| on_confirm.run((mutation, open))>{text}</button>
            </footer>
        }
        .into_any()
    };
    view! { <button type="button" class="danger" on:click=move |_| open.set(true)>{text}</button><Dialog open title=text>{content()}</Dialog> }
        .into_any()
}
