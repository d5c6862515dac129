//! API keys and the account token.

use leptos::prelude::*;

use crate::api::operations::{list_api_keys, mint_api_key, revoke_api_key, rotate_account_token};
use crate::api::types::{ApiKey, ApiKeyList, NewApiKey, Scope};
use crate::components::{
    Column, Confirm, Dialog, EmptyState, Form, FormValues, Listing, Load, Mutation, PageHeader,
    Section, Tone, badge, checkbox, code, column, column_with, cursor, icon, load, text, textarea,
};
use crate::lang::t;
use crate::{labels, session, time};

#[component]
pub fn KeysPage() -> impl IntoView {
    let keys = load(|| list_api_keys().param("limit", "50").param("cursor", &cursor()));
    let open = RwSignal::new(false);
    let new_button = view! { <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("新建密钥", "New key")}</button> };
    let empty_view = || {
        view! {
            <EmptyState title=t("还没有密钥", "No API keys yet") advice=t(
                "请为每个业务系统单独创建密钥，并只授予所需的权限。",
                "Create a separate key for each system, with only the permissions it needs.",
            )/>
        }
        .into_any()
    };
    view! {
        <PageHeader title=t("API 密钥", "API keys") subtitle=t("业务系统调用接口的凭证。", "Credentials for calling the API.")>
            {new_button}
        </PageHeader>
        <Dialog open title=t("新建密钥", "New key")><NewKeyForm keys/></Dialog>
        <Listing data=keys rows=|page| (page.api_keys, page.next_cursor) columns=move || columns(keys)>
            {empty_view()}
        </Listing>
        {super::credentials::card(None)}
        <Section title=t("账号令牌", "Account token")><AccountToken/></Section>
    }
}

fn columns(keys: Load<ApiKeyList>) -> Vec<Column<ApiKey>> {
    vec![
        column(t("名称", "Name"), "", |key: &ApiKey| key.label.clone().into_any()),
        column(t("权限", "Permissions"), "wide", |key| {
            let scopes: Vec<&str> = key.scopes.iter().map(|scope| labels::scope(scope)).collect();
            scopes.join(t("、", ", ")).into_any()
        }),
        column(t("IP 白名单", "Allowed IP addresses"), "wide", |key| {
            match &key.allowed_addresses {
                Some(ranges) => ranges.join(t("、", ", ")).into_any(),
                None => t("不限", "Any").into_any(),
            }
        }),
        column(t("创建时间", "Created"), "num", |key| time::timestamp(&key.created_at)),
        column_with("", "", move |key: &ApiKey| {
            if key.revoked_at.is_some() {
                return badge(Tone::Neutral, t("已吊销", "Revoked"));
            }
            let id = key.id.clone();
            let message = t(
                "使用该密钥的业务系统将立即无法访问。此操作无法撤销。",
                "Systems that use this key lose access immediately. This cannot be undone.",
            );
            let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
                mutation.run(revoke_api_key(&id).send(), move |()| {
                    open.set(false);
                    keys.reload();
                });
            };
            view! { <Confirm label=t("吊销", "Revoke") message on_confirm/> }.into_any()
        }),
    ]
}

#[component]
fn NewKeyForm(keys: Load<ApiKeyList>) -> impl IntoView {
    let (mutation, new_key) = (Mutation::new(), RwSignal::new(None::<String>));
    move || match new_key.get() {
        Some(key) => one_time_secret(&key),
        None => {
            let boxes = Scope::ALL.iter().filter(|scope| session::has_scope(scope.as_str()));
            let boxes = boxes
                .map(|scope| checkbox(scope.as_str(), labels::scope(scope.as_str())).view(None));
            let fields = view! {
                {text("label", t("名称", "Name")).hint(t("例如使用该密钥的业务系统名称。", "For example, the system that uses the key.")).required().view(Some(mutation))}
                <fieldset class="scopes"><legend>{t("权限", "Permissions")}</legend>{boxes.collect_view()}</fieldset>
                {textarea("allowedAddresses", t("IP 白名单", "Allowed IP addresses"), 3).placeholder("203.0.113.0/24\n198.51.100.7").hint(t("每行一个 IP 地址或 CIDR 网段，留空表示不限制。", "One IP address or CIDR range per line. Leave empty to allow all.")).view(Some(mutation))}
            };
            let on_submit = move |values: FormValues| {
                let scopes =
                    Scope::ALL.iter().copied().filter(|scope| values.is_checked(scope.as_str()));
                let ranges = values.text("allowedAddresses");
                let ranges = ranges.lines().map(str::trim).filter(|range| !range.is_empty());
                let key = NewApiKey {
                    label: values.text("label"),
                    scopes: scopes.collect(),
                    allowed_addresses: Some(ranges.map(str::to_owned).collect()),
                };
                mutation.run(mint_api_key(&key).send(), move |created| {
                    new_key.set(Some(created.key));
                    keys.reload();
                });
            };
            view! { <Form mutation submit=t("新建", "Create") on_submit>{fields}</Form> }.into_any()
        }
    }
}

/// A secret that is shown only once.
pub fn one_time_secret(secret: &str) -> AnyView {
    view! {
        <p>{t("请立即复制并妥善保存，之后不再显示。", "Copy it now. It will not be shown again.")}</p>
        {code(secret)}
    }
    .into_any()
}

#[component]
fn AccountToken() -> impl IntoView {
    let new_token = RwSignal::new(None::<String>);
    let message = t(
        "当前令牌将立即失效，请更新所有使用它的业务系统。",
        "The current token stops working immediately. Update every system that uses it.",
    );
    let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(rotate_account_token().send(), move |rotated| {
            open.set(false);
            new_token.set(Some(rotated.token));
        });
    };
    let rotate =
        view! { <Confirm label=t("重置令牌", "Reset token") message on_confirm/> }.into_any();
    view! {
        <p class="soft">{t("账号令牌拥有账号的全部权限，建议优先使用 API 密钥。", "The token has full access to the account. Prefer API keys where possible.")}</p>
        {move || new_token.get().map(|token| one_time_secret(&token))}{rotate}
    }
}
