//! Features of particular resource kinds: rotating secrets and switching to accounts.

use leptos::prelude::*;
use serde_json::{Map, Value};

use super::Resource;
use super::kinds::ResourceKind;
use crate::api::operations::{get_policy, retire_webhook_secret, rotate_webhook_secret};
use crate::components::{
    ActionButton, ButtonLink, Confirm, Mutation, Section, load, nothing, toast,
};
use crate::lang::t;
use crate::pages::account::keys::one_time_secret;
use crate::{router, session};

/// The header actions that are specific to a kind.
pub fn actions(path: &str, resource: &Resource) -> AnyView {
    let key = &resource.key;
    match path {
        "accounts" if resource.document["billing"].is_object() => {
            view! { <ButtonLink to=format!("/balances/{key}") icon="usage" label=t("余额与流水", "Balance and ledger")/>{switch_button(resource)} }.into_any()
        }
        "accounts" | "sub-accounts" => switch_button(resource),
        "applications" => {
            let media =
                view! { <ButtonLink to=format!("/media?application={key}") icon="media" label=t("语音文件", "Audio files")/> }.into_any();
            view! { {crate::pages::test_event::button(Some(key))}{media} }.into_any()
        }
        "flows" => crate::pages::try_it::inbound_link(),
        "trunk-documents" => view! { <ButtonLink to=format!("/trunks/{key}") icon="live" label=t("实时状态", "Status")/> }.into_any(),
        _ => nothing(),
    }
}

/// A button that switches to the account.
pub fn switch_button(resource: &Resource) -> AnyView {
    view! { <SwitchAccount label=t("进入", "Switch to account") account=resource.key.clone() name=resource.title() page="/".to_owned()/> }.into_any()
}

/// A button that switches to an account and opens one of its pages.
#[component]
pub fn SwitchAccount(
    label: &'static str,
    account: String,
    name: String,
    page: String,
) -> impl IntoView {
    let on_click = move |mutation: Mutation| {
        let (account, name, page) = (account.clone(), name.clone(), page.clone());
        // Read the zone from the policy: an account without one uses the node's, which its document
        // does not show.
        mutation.run(get_policy().in_account(&account).send(), move |policy| {
            let zone = policy.rules.iter().find(|rule| rule.name == "zone");
            let zone = zone.and_then(|rule| rule.value.as_ref()?.as_str());
            session::switch_account(&account, &name, zone.unwrap_or_default());
            router::navigate(&page);
        });
    };
    view! { <ActionButton icon="right" label on_click/> }
}

/// An application's signing secrets, with buttons to rotate and retire them.
#[component]
pub fn SigningSecrets(
    kind: ResourceKind,
    key: String,
    initial: Map<String, Value>,
) -> impl IntoView {
    // Loaded separately: reloading the whole resource would hide the new secret.
    let resource_key = key.clone();
    let current = load(move || kind.item_request::<Resource>("GET", &resource_key, ""));
    let fingerprints = move || {
        let secrets = current.get().map_or_else(|| initial.clone(), |resource| resource.secrets);
        let lines = secrets.into_values().map(|info| {
            let fingerprint = info["fingerprint"].as_str().unwrap_or_default().to_owned();
            view! { <p>{t("当前密钥", "Current secret")}" "<span class="soft">{t("指纹 ", "fingerprint ")}<code>{fingerprint}</code></span></p> }.into_any()
        });
        lines.collect::<Vec<AnyView>>()
    };
    let new_secret = RwSignal::new(None::<String>);
    let (rotate_key, retire_key) = (key.to_owned(), key.to_owned());
    let message = t(
        "将生成新密钥。停用旧密钥前，回调会同时使用新旧密钥签名。",
        "This generates a new secret. Callbacks are signed with both until you retire the old one.",
    );
    let rotate = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(rotate_webhook_secret(&rotate_key).send(), move |rotated| {
            open.set(false);
            new_secret.set(Some(rotated.secret));
            current.reload();
        });
    };
    let rotate =
        view! { <Confirm label=t("轮换密钥", "Rotate secret") message on_confirm=rotate/> };
    let message = t(
        "请先确认业务系统已改用新密钥。",
        "Make sure that your system already uses the new secret.",
    );
    let retire = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(retire_webhook_secret(&retire_key).send(), move |()| {
            open.set(false);
            current.reload();
            toast(t("旧密钥已停用", "Old secret retired"));
        });
    };
    let retire =
        view! { <Confirm label=t("停用旧密钥", "Retire old secret") message on_confirm=retire/> };
    let buttons = kind.can_edit().then(|| view! { <p class="stack">{rotate}{retire}</p> });
    let content = view! {
        <div class="panel signing-secret">{fingerprints}
        <p class="soft">{t("用于回调签名。轮换后新旧密钥同时有效，直到停用旧密钥。", "Signs callbacks. After a rotation, both secrets are valid until you retire the old one.")}</p>
        {move || new_secret.get().map(|secret| one_time_secret(&secret))}{buttons}</div>
    };
    view! { <Section title=t("签名密钥", "Signing secret")>{content}</Section> }.into_any()
}
