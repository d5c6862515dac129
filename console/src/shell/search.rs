//! The search box for phone numbers, user data and IDs.

use leptos::html;
use leptos::prelude::*;

use crate::components::icon;
use crate::lang::t;
use crate::router;

/// The `/` key focuses it.
#[component]
pub fn SearchBox() -> impl IntoView {
    let field = NodeRef::<html::Input>::new();
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        let typing = document().active_element().is_some_and(|element| {
            ["INPUT", "TEXTAREA", "SELECT"].contains(&element.tag_name().as_str())
        });
        if event.key() == "/"
            && !typing
            && let Some(field) = field.get_untracked()
        {
            event.prevent_default();
            let _ = field.focus();
        }
    });
    on_cleanup(move || listener.remove());
    let on_submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let search_text = field.get_untracked().map(|field| field.value()).unwrap_or_default();
        let search_text = search_text.trim();
        if !router::confirm_leave() {
            return;
        }
        if ["CV", "CA", "RQ"].iter().any(|kind| search_text.starts_with(kind)) {
            router::navigate(&format!("/conversations/{}", router::encode_component(search_text)));
        } else if !search_text.is_empty() {
            let filter = if yunling_console_pure::is_phone_number(search_text) {
                "number"
            } else {
                "userData"
            };
            router::navigate(&format!("/calls?{filter}={}", router::encode_component(search_text)));
        }
    };
    view! {
        <form class="search-box" role="search" aria-label=t("全局搜索", "Global search") on:submit=on_submit>
            {icon("search")}
            <input node_ref=field type="search" name="find" autocomplete="off" spellcheck="false"
                placeholder=t("搜索号码、尾号或 ID", "Number or ID")
                aria-label=t("搜索号码、用户数据、通话或请求", "Search by phone number, user data, call ID or request ID")/>
            <kbd aria-hidden="true">"/"</kbd>
        </form>
    }
}
