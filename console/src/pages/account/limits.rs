//! An account's effective limits and defaults and, for operators, the platform's.

use leptos::prelude::*;

use crate::api::operations::{get_policy, list_accounts};
use crate::api::types::{AccountResource, LimitsDocument, PolicyRule, PolicySource};
use crate::components::{
    ButtonLink, Column, EmptyState, Listing, PageHeader, Section, column, cursor, load, nothing,
    table,
};
use crate::lang::t;
use crate::router::encode_component;
use crate::{labels, session};

/// The account's effective rules, each with its source.
#[component]
pub fn LimitsPage() -> impl IntoView {
    let rules = load(get_policy);
    let empty_view = || view! { <EmptyState title=t("暂无规则", "No rules")/> }.into_any();
    view! {
        <PageHeader title=t("限额", "Limits") subtitle=t("当前账号生效的限额和默认值。", "The limits and defaults that apply to this account.")>
            {edit_link()}
        </PageHeader>
        <Listing data=rules rows=|policy| (policy.rules, None) columns>{empty_view()}</Listing>
    }
}

/// A link to the account's settings, for an operator or parent who has switched to it.
fn edit_link() -> AnyView {
    let collection = if session::is_operator() { "accounts" } else { "sub-accounts" };
    session::acting_account().map_or_else(nothing, |account| {
        let to = format!("/{collection}/{}", encode_component(&account));
        view! { <ButtonLink to icon="settings" label=t("修改限额", "Edit limits")/> }.into_any()
    })
}

fn columns() -> Vec<Column<PolicyRule>> {
    vec![
        column(t("规则", "Rule"), "", |rule: &PolicyRule| {
            labels::policy_rule(&rule.name).to_owned().into_any()
        }),
        column(t("值", "Value"), "num", |rule| match &rule.value {
            Some(serde_json::Value::String(text)) => {
                labels::policy_value(text).to_owned().into_any()
            }
            Some(value) => value.to_string().into_any(),
            None => t("不限", "Unlimited").into_any(),
        }),
        column(t("来源", "Source"), "", |rule| match rule.set_by {
            PolicySource::Account => t("本账号设置", "This account").into_any(),
            PolicySource::Node => t("平台默认", "Platform default").into_any(),
            PolicySource::Nobody => "—".into_any(),
        }),
    ]
}

/// The platform's defaults and each account's custom limits.
#[component]
pub fn DefaultLimitsPage() -> impl IntoView {
    let accounts = load(|| list_accounts().param("limit", "50").param("cursor", &cursor()));
    // The API reports policy only per account, so read the defaults from one without custom limits.
    let default_account = Memo::new(move |_| {
        let accounts = accounts.get()?.resources;
        let uses_defaults = |account: &&AccountResource| {
            account.document.limits.is_none() && account.document.cdr_keep_days.is_none()
        };
        let source_account = accounts.iter().find(uses_defaults).or(accounts.first());
        source_account.map(|account| account.key.clone())
    });
    let subtitle = t(
        "未单独设置限额的账号使用平台默认值。",
        "Accounts without custom limits use the platform defaults.",
    );
    let empty_view = || {
        let advice = t(
            "创建账号后即可查看生效的默认值。",
            "Create an account to see the defaults that apply to it.",
        );
        view! {
            <EmptyState title=t("还没有账号", "No accounts yet") advice>
                <ButtonLink to="/accounts" icon="account" label=t("账号", "Accounts")/>
            </EmptyState>
        }
        .into_any()
    };
    let by_account = view! {
        <Listing
            data=accounts
            rows=|page| (page.resources, page.next_cursor)
            columns=limit_columns
            open=|account: &AccountResource| format!("/accounts/{}", encode_component(&account.key))
        >
            {empty_view()}
        </Listing>
    }
    .into_any();
    view! {
        <PageHeader title=t("默认限额", "Default limits") subtitle/>
        {move || default_account.get().map(|account| view! { <PlatformDefaults account/> })}
        <Section title=t("各账号的限额", "Limits by account")>{by_account}</Section>
    }
}

/// The platform's defaults, read from an account's policy without the rules that it overrides.
#[component]
fn PlatformDefaults(account: String) -> impl IntoView {
    let rules = load(move || get_policy().in_account(&account));
    rules.show(|policy| {
        let rules = policy.rules.into_iter();
        let rules: Vec<PolicyRule> =
            rules.filter(|rule| rule.set_by != PolicySource::Account).collect();
        let mut columns = columns();
        columns.push(column(t("配置项", "Configuration key"), "mono", |rule| rule.name.clone().into_any()));
        view! {
            <p class="soft first">{t(
                "默认值在服务器配置文件的 calls: 下设置，可在账号设置中单独覆盖。号码频次、最短保留天数和合成语音标识在 safeguards: 下设置，对所有账号生效。",
                "Defaults are set under calls: in the server configuration file. Edit an account to override them. Limits per number, minimum retention and the speech label are set under safeguards:, for every account.",
            )}</p>
            {table(&rules, &columns, None)}
        }
        .into_any()
    })
}

fn limit_columns() -> Vec<Column<AccountResource>> {
    vec![
        column(t("账号", "Account"), "", |account: &AccountResource| {
            let name = account.document.name.clone().filter(|name| !name.is_empty());
            name.unwrap_or_else(|| account.key.clone()).into_any()
        }),
        column(t("最大并发数", "Max concurrent calls"), "num", |account| {
            custom_limit(account, |limits| limits.max_calls)
        }),
        column(t("每秒呼叫上限（CPS）", "CPS limit"), "num", |account| {
            custom_limit(account, |limits| limits.max_cps)
        }),
        column(t("最大排队数", "Max queued calls"), "num", |account| {
            custom_limit(account, |limits| limits.queue_max_len)
        }),
        column(t("单个被叫每日上限", "Daily limit per callee"), "num", |account| {
            custom_limit(account, |limits| limits.calls_per_callee_a_day)
        }),
        column(t("单个被叫每周上限", "Weekly limit per callee"), "num", |account| {
            custom_limit(account, |limits| limits.calls_per_callee_a_week)
        }),
    ]
}

fn custom_limit(account: &AccountResource, limit: fn(&LimitsDocument) -> Option<i64>) -> AnyView {
    let limit = account.document.limits.as_ref().and_then(limit);
    limit.map_or_else(|| "—".to_owned(), |max| max.to_string()).into_any()
}
