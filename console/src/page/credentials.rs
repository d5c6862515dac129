//! The identifiers that API requests need.

use leptos::prelude::*;

use crate::lang::t;
use crate::part::{copy, facts, nothing, section};
use crate::{address, session};

/// The base URL, the AccountSid and, if given, an application's appid.
pub fn card(appid: Option<&str>) -> AnyView {
    let Some(account) = session::account() else { return nothing() };
    let mut known = vec![
        (t("接口地址", "Base URL"), copyable(&address::base_url())),
        ("AccountSid", copyable(&account)),
    ];
    known.extend(appid.map(|appid| ("APPID", copyable(appid))));
    let content = view! { <div class="panel credentials">{facts(known)}</div> };
    section(t("接入信息", "API credentials"), content.into_any())
}

fn copyable(text: &str) -> AnyView {
    view! { <span class="id"><code>{text.to_owned()}</code>{copy(text)}</span> }.into_any()
}
