//! What only some kinds of resources have: secrets that are rotated, accounts that one works in.

use leptos::prelude::*;
use serde_json::{Map, Value};

use super::Resource;
use super::kinds::Kind;
use crate::address;
use crate::api::operations::{get_policy, retire_webhook_secret, rotate_webhook_secret};
use crate::lang::t;
use crate::page::keys::once;
use crate::part::{button, confirm, link, load, nothing, section, toast};
use crate::session;

/// Ways on from a resource.
pub fn actions(path: &str, one: &Resource) -> AnyView {
    let key = &one.key;
    match path {
        "accounts" | "sub-accounts" => enter(one),
        "applications" => {
            let media =
                link(&format!("/media?application={key}"), "media", t("语音文件", "Audio files"));
            view! { {crate::page::test_event::button(Some(key))}{media} }.into_any()
        }
        "flows" => crate::page::try_it::inbound_link(),
        "trunk-documents" => link(&format!("/trunks/{key}"), "live", t("实时状态", "Status")),
        _ => nothing(),
    }
}

/// Works in an account from then on.
pub fn enter(one: &Resource) -> AnyView {
    let name = one.document["name"].as_str().unwrap_or_default();
    switch_to(t("进入", "Switch to account"), &one.key, name, "/".to_owned())
}

/// A button that switches to an account and opens one of its pages.
pub fn switch_to(text: &'static str, account: &str, name: &str, page: String) -> AnyView {
    let (account, name) = (account.to_owned(), name.to_owned());
    button("right", text, move |work| {
        let (account, name, page) = (account.clone(), name.clone(), page.clone());
        // An account that names no zone has the node's, which its document does not tell.
        work.run(get_policy().in_account(&account).send(), move |policy| {
            let zone = policy.rules.iter().find(|rule| rule.name == "zone");
            let zone = zone.and_then(|rule| rule.value.as_ref()?.as_str());
            session::act_in(&account, &name, zone.unwrap_or_default());
            address::go(&page);
        });
    })
}

/// Which secrets there are, and for applications their rotation.
pub fn secrets(kind: Kind, key: &str, secrets: &Map<String, Value>) -> AnyView {
    if kind.path != "applications" {
        return nothing();
    }
    // Loaded separately: reloading the whole resource would hide the new secret.
    let (wanted, initial) = (key.to_owned(), secrets.clone());
    let current = load(move || kind.at::<Resource>("GET", &wanted, ""));
    let prints = move || {
        let secrets = current.get().map_or_else(|| initial.clone(), |one| one.secrets);
        let lines = secrets.into_iter().map(|(name, mark)| {
            let print = mark["fingerprint"].as_str().unwrap_or_default().to_owned();
            view! { <p><code>{name}</code>" "<span class="soft">{t("指纹 ", "fingerprint ")}<code>{print}</code></span></p> }.into_any()
        });
        lines.collect::<Vec<AnyView>>()
    };
    let fresh = RwSignal::new(None::<String>);
    let (rotated, retired) = (key.to_owned(), key.to_owned());
    let what = t(
        "将生成新密钥。停用旧密钥前，回调会同时使用新旧密钥签名。",
        "This generates a new secret. Callbacks are signed with both until you retire the old one.",
    );
    let rotate = confirm(t("轮换密钥", "Rotate secret"), what, move |work, open| {
        work.run(rotate_webhook_secret(&rotated).send(), move |made| {
            open.set(false);
            fresh.set(Some(made.secret));
            current.again();
        });
    });
    let what = t(
        "请先确认业务系统已改用新密钥。",
        "Make sure that your system already uses the new secret.",
    );
    let retire = confirm(t("停用旧密钥", "Retire old secret"), what, move |work, open| {
        work.run(retire_webhook_secret(&retired).send(), move |()| {
            open.set(false);
            current.again();
            toast(t("旧密钥已停用", "Old secret retired"));
        });
    });
    let buttons = kind.may_change().then(|| view! { <p class="stack">{rotate}{retire}</p> });
    let content = view! {
        <div class="panel">{prints}
        <p class="soft">{t("用于回调签名。轮换后新旧密钥同时有效，直到停用旧密钥。", "Signs callbacks. After a rotation, both secrets are valid until you retire the old one.")}</p>
        {move || fresh.get().map(|secret| once(&secret))}{buttons}</div>
    };
    section(t("签名密钥", "Signing secret"), content.into_any())
}
