//! Copy buttons for identifiers, commands and secrets.

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{HtmlDocument, HtmlElement, HtmlTextAreaElement, MouseEvent};

use super::{icon, toast};
use crate::lang::t;

/// A button that copies a text.
pub fn copy(text: &str) -> AnyView {
    let text = text.to_owned();
    let on_click = move |click: MouseEvent| {
        // The button may be inside a link, which must not be followed.
        click.prevent_default();
        let button =
            click.current_target().and_then(|button| button.dyn_into::<HtmlElement>().ok());
        let text = text.clone();
        spawn_local(async move {
            if write_clipboard(&text).await
                || button.is_some_and(|button| copy_by_selection(&text, &button))
            {
                toast(t("已复制", "Copied"));
            } else {
                toast::error(t(
                    "浏览器不允许自动复制，请选中文字后手动复制。",
                    "The browser blocked copying. Select the text and copy it manually.",
                ));
            }
        });
    };
    view! { <button type="button" class="ghost copy" title=t("复制", "Copy") aria-label=t("复制", "Copy") on:click=on_click>{icon("copy")}</button> }
        .into_any()
}

/// A shortened identifier, with a button that copies all of it.
pub fn id_chip(text: &str) -> AnyView {
    let short = yunling_console_pure::short_id(text);
    view! { <span class="id"><code title=text.to_owned()>{short}</code>{copy(text)}</span> }
        .into_any()
}

/// Writes to the clipboard and returns whether it succeeded. Browsers have no clipboard API over
/// plain HTTP, except on localhost.
async fn write_clipboard(text: &str) -> bool {
    let clipboard = window().navigator().clipboard();
    let is_available = !JsValue::is_undefined(clipboard.as_ref());
    is_available && JsFuture::from(clipboard.write_text(text)).await.is_ok()
}

/// The fallback: selects the text in a temporary field and copies it. The field is placed beside
/// the button, because nothing outside an open dialog can be selected.
fn copy_by_selection(text: &str, button: &HtmlElement) -> bool {
    let Ok(field) = document().create_element("textarea") else { return false };
    let field: HtmlTextAreaElement = field.unchecked_into();
    field.set_class_name("sr-only");
    field.set_value(text);
    if button.after_with_node_1(&field).is_err() {
        return false;
    }
    field.select();
    let is_copied = document().unchecked_into::<HtmlDocument>().exec_command("copy");
    field.remove();
    let _ = button.focus();
    is_copied.unwrap_or(false)
}
