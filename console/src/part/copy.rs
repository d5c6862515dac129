//! What one wants to take elsewhere: identifiers, commands, secrets.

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
    let press = move |click: MouseEvent| {
        // It may stand within a link, which is not meant.
        click.prevent_default();
        let button =
            click.current_target().and_then(|button| button.dyn_into::<HtmlElement>().ok());
        let text = text.clone();
        spawn_local(async move {
            if given(&text).await || button.is_some_and(|button| chosen(&text, &button)) {
                toast(t("已复制", "Copied"));
            } else {
                toast::bad(t(
                    "浏览器不允许自动复制，请选中文字后手动复制。",
                    "The browser blocked copying. Select the text and copy it manually.",
                ));
            }
        });
    };
    view! { <button type="button" class="quiet copy" title=t("复制", "Copy") aria-label=t("复制", "Copy") on:click=press>{icon("copy")}</button> }
        .into_any()
}

/// A shortened identifier, with a button that copies all of it.
pub fn id(text: &str) -> AnyView {
    let short = yunling_console_pure::short_id(text);
    view! { <span class="id"><code title=text.to_owned()>{short}</code>{copy(text)}</span> }
        .into_any()
}

/// Gives a text to the clipboard, and tells whether it was taken. Over plain HTTP, but for this very
/// machine, browsers have none for programs.
async fn given(text: &str) -> bool {
    let clipboard = window().navigator().clipboard();
    let is_there = !JsValue::is_undefined(clipboard.as_ref());
    is_there && JsFuture::from(clipboard.write_text(text)).await.is_ok()
}

/// Copies a text as a hand would: it is selected in a field that is there for that moment. The field
/// stands beside the button, since outside an open dialog nothing can be selected.
fn chosen(text: &str, button: &HtmlElement) -> bool {
    let Ok(field) = document().create_element("textarea") else { return false };
    let field: HtmlTextAreaElement = field.unchecked_into();
    field.set_class_name("unseen");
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
