//! What the account's programs sign in with: API keys, and the account's own token.

use leptos::prelude::*;

use crate::api::operations::{list_api_keys, mint_api_key, revoke_api_key, rotate_account_token};
use crate::api::types::{ApiKey, ApiKeyList, NewApiKey, Scope};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, Values, Work, area, badge, check, code, column, column_with, confirm,
    cursor, dialog, empty, form, head, icon, listing, load, nothing, section, text,
};
use crate::{session, time, words};

pub fn page() -> AnyView {
    let keys = load(|| list_api_keys().with("limit", "50").with("cursor", &cursor()));
    let open = RwSignal::new(false);
    let new = view! { <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("新建密钥", "New key")}</button> };
    let none = || {
        empty(
            t("还没有密钥", "No API keys yet"),
            t(
                "请为每个业务系统单独创建密钥，并只授予所需的权限。",
                "Create a separate key for each system, with only the permissions it needs.",
            ),
            nothing(),
        )
    };
    view! {
        {head(t("API 密钥", "API keys"), t("业务系统调用接口的凭证。", "Credentials for calling the API."), new.into_any())}
        {dialog(open, t("新建密钥", "New key"), move || mint(keys))}
        {listing(keys, |page| (page.api_keys, page.next_cursor), move || columns(keys), None, none)}
        {super::credentials::card(None)}
        {section(t("账号令牌", "Account token"), token())}
    }
    .into_any()
}

fn columns(keys: Load<ApiKeyList>) -> Vec<Column<ApiKey>> {
    vec![
        column(t("名称", "Name"), "", |key: &ApiKey| key.label.clone().into_any()),
        column(t("权限", "Permissions"), "wide", |key| {
            let scopes: Vec<&str> = key.scopes.iter().map(|scope| words::scope(scope)).collect();
            scopes.join(t("、", ", ")).into_any()
        }),
        column(t("IP 白名单", "Allowed IP addresses"), "wide", |key| {
            match &key.allowed_addresses {
                Some(ranges) => ranges.join(t("、", ", ")).into_any(),
                None => t("不限", "Any").into_any(),
            }
        }),
        column(t("创建时间", "Created"), "num", |key| time::when(&key.created_at)),
        column_with("", "", move |key: &ApiKey| {
            if key.revoked_at.is_some() {
                return badge(Tone::Plain, t("已吊销", "Revoked"));
            }
            let id = key.id.clone();
            let what = t(
                "使用该密钥的业务系统将立即无法访问。此操作无法撤销。",
                "Systems that use this key lose access immediately. This cannot be undone.",
            );
            confirm(t("吊销", "Revoke"), what, move |work, open| {
                work.run(revoke_api_key(&id).send(), move |()| {
                    open.set(false);
                    keys.again();
                });
            })
        }),
    ]
}

fn mint(keys: Load<ApiKeyList>) -> AnyView {
    let (work, minted) = (Work::new(), RwSignal::new(None::<String>));
    (move || match minted.get() {
        Some(key) => once(&key),
        None => {
            let boxes = Scope::ALL.iter().filter(|scope| session::may(scope.as_str()));
            let boxes = boxes.map(|scope| check(scope.as_str(), words::scope(scope.as_str())).view(None));
            let fields = view! {
                {text("label", t("名称", "Name")).hint(t("例如使用该密钥的业务系统名称。", "For example, the system that uses the key.")).required().view(Some(work))}
                <fieldset class="scopes"><legend>{t("权限", "Permissions")}</legend>{boxes.collect_view()}</fieldset>
                {area("allowedAddresses", t("IP 白名单", "Allowed IP addresses"), 3).example("203.0.113.0/24\n198.51.100.7").hint(t("每行一个 IP 地址或 CIDR 网段，留空表示不限制。", "One IP address or CIDR range per line. Leave empty to allow all.")).view(Some(work))}
            };
            form(work, fields.into_any(), t("新建", "Create"), move |values: Values| {
                let scopes = Scope::ALL.iter().copied().filter(|scope| values.ticked(scope.as_str()));
                let ranges = values.text("allowedAddresses");
                let ranges = ranges.lines().map(str::trim).filter(|range| !range.is_empty());
                let key = NewApiKey {
                    label: values.text("label"),
                    scopes: scopes.collect(),
                    allowed_addresses: Some(ranges.map(str::to_owned).collect()),
                };
                work.run(mint_api_key(&key).send(), move |made| {
                    minted.set(Some(made.key));
                    keys.again();
                });
            })
        }
    })
    .into_any()
}

/// A secret that is shown this once.
pub fn once(secret: &str) -> AnyView {
    view! {
        <p>{t("请立即复制并妥善保存，之后不再显示。", "Copy it now. It will not be shown again.")}</p>
        {code(secret)}
    }
    .into_any()
}

fn token() -> AnyView {
    let fresh = RwSignal::new(None::<String>);
    let what = t(
        "当前令牌将立即失效，请更新所有使用它的业务系统。",
        "The current token stops working immediately. Update every system that uses it.",
    );
    let rotate = confirm(t("重置令牌", "Reset token"), what, move |work, open| {
        work.run(rotate_account_token().send(), move |rotated| {
            open.set(false);
            fresh.set(Some(rotated.token));
        });
    });
    view! {
        <p class="soft">{t("账号令牌拥有账号的全部权限，建议优先使用 API 密钥。", "The token has full access to the account. Prefer API keys where possible.")}</p>
        {move || fresh.get().map(|token| once(&token))}{rotate}
    }
    .into_any()
}
