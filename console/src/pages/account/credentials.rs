//! The identifiers that API requests need.

use leptos::prelude::*;

use crate::components::{Section, copy, description_list, nothing};
use crate::lang::t;
use crate::{router, session};

/// The base URL, the AccountSid and, if given, an application's appid.
pub fn card(appid: Option<&str>) -> AnyView {
    let Some(account) = session::account() else { return nothing() };
    let mut entries = vec![
        (t("接口地址", "Base URL"), copyable(&router::base_url())),
        ("AccountSid", copyable(&account)),
    ];
    entries.extend(appid.map(|appid| ("APPID", copyable(appid))));
    let content = view! { <div class="panel credentials">{description_list(entries)}</div> };
    view! { <Section title=t("接入信息", "API credentials")>{content}</Section> }.into_any()
}

fn copyable(text: &str) -> AnyView {
    view! { <span class="id"><code>{text.to_owned()}</code>{copy(text)}</span> }.into_any()
}
