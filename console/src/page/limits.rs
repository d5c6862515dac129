//! Limits and usual values: those in force for an account, and for operators those of the platform.

use leptos::prelude::*;

use crate::address::part;
use crate::api::operations::{get_policy, list_accounts};
use crate::api::types::{AccountResource, LimitsDocument, PolicyRule, PolicySource};
use crate::lang::t;
use crate::part::{
    Column, Tone, badge, column, cursor, empty, head, link, listing, load, nothing, section, table,
};
use crate::{session, words};

/// What holds for the account now, each rule with who set it.
pub fn page() -> AnyView {
    let rules = load(get_policy);
    let none = || empty(t("暂无规则", "No rules"), "", nothing());
    view! {
        {head(t("限额", "Limits"), t("当前账号生效的限额和默认值。", "The limits and defaults that apply to this account."), change())}
        {listing(rules, |policy| (policy.rules, None), columns, None, none)}
    }
    .into_any()
}

/// The way to the account's document, for whoever stands above the account.
fn change() -> AnyView {
    let above = if session::is_operator() { "accounts" } else { "sub-accounts" };
    session::acting_in().map_or_else(nothing, |account| {
        let to = format!("/{above}/{}", part(&account));
        link(&to, "settings", t("修改限额", "Edit limits"))
    })
}

fn columns() -> Vec<Column<PolicyRule>> {
    vec![
        column(t("规则", "Rule"), "", |rule: &PolicyRule| {
            view! { <span class="two">{words::rule(&rule.name).to_owned()}<small class="mono faint">{rule.name.clone()}</small></span> }.into_any()
        }),
        column(t("值", "Value"), "num", |rule| match &rule.value {
            Some(serde_json::Value::String(text)) => text.clone().into_any(),
            Some(value) => value.to_string().into_any(),
            None => t("不限", "Unlimited").into_any(),
        }),
        column(t("来源", "Source"), "", |rule| match rule.set_by {
            PolicySource::Account => badge(Tone::Good, t("账号", "Account")),
            PolicySource::Node => badge(Tone::Plain, t("平台", "Platform")),
            PolicySource::Nobody => badge(Tone::Plain, t("未设置", "Not set")),
        }),
    ]
}

/// What the platform gives to every account, and the limits that accounts have of their own.
pub fn defaults() -> AnyView {
    let accounts = load(|| list_accounts().with("limit", "50").with("cursor", &cursor()));
    // The API tells what holds for an account. One without limits of its own shows the platform's.
    let plain = Memo::new(move |_| {
        let accounts = accounts.get()?.resources;
        let is_plain = |one: &&AccountResource| {
            one.document.limits.is_none() && one.document.cdr_keep_days.is_none()
        };
        let found = accounts.iter().find(is_plain).or(accounts.first());
        found.map(|one| one.key.clone())
    });
    let about = t(
        "未单独设置限额的账号使用平台默认值。",
        "Accounts without custom limits use the platform defaults.",
    );
    let none = || {
        let next = t(
            "创建账号后即可查看生效的默认值。",
            "Create an account to see the defaults that apply to it.",
        );
        empty(
            t("还没有账号", "No accounts yet"),
            next,
            link("/accounts", "account", t("账号", "Accounts")),
        )
    };
    let own = listing(
        accounts,
        |page| (page.resources, page.next_cursor),
        limits,
        Some(|one: &AccountResource| format!("/accounts/{}", part(&one.key))),
        none,
    );
    view! {
        {head(t("默认限额", "Default limits"), about, nothing())}
        {move || plain.get().map(usual)}
        {section(t("各账号的限额", "Limits by account"), own)}
    }
    .into_any()
}

/// The platform's own, seen by an account. What that account has set itself says nothing of them.
fn usual(account: String) -> AnyView {
    let rules = load(move || get_policy().in_account(&account));
    rules.show(|policy| {
        let rules = policy.rules.into_iter();
        let rules: Vec<PolicyRule> =
            rules.filter(|rule| rule.set_by != PolicySource::Account).collect();
        view! {
            <p class="soft first">{t(
                "默认值在服务器配置文件的 calls: 下设置，可在账号设置中单独覆盖。",
                "Defaults are set under calls: in the server configuration file. Edit an account to override them.",
            )}</p>
            {table(&rules, &columns(), None)}
        }
        .into_any()
    })
}

fn limits() -> Vec<Column<AccountResource>> {
    vec![
        column(t("账号", "Account"), "", |one: &AccountResource| {
            let name = one.document.name.clone().filter(|name| !name.is_empty());
            name.unwrap_or_else(|| one.key.clone()).into_any()
        }),
        column(t("最大并发数", "Max concurrent calls"), "num", |one| {
            own(one, |limits| limits.max_calls)
        }),
        column(t("每秒呼叫上限（CPS）", "CPS limit"), "num", |one| {
            own(one, |limits| limits.max_cps)
        }),
        column(t("最大排队数", "Max queued calls"), "num", |one| {
            own(one, |limits| limits.queue_max_len)
        }),
        column(t("单个被叫每日上限", "Daily limit per callee"), "num", |one| {
            own(one, |limits| limits.calls_per_callee_a_day)
        }),
        column(t("单个被叫每周上限", "Weekly limit per callee"), "num", |one| {
            own(one, |limits| limits.calls_per_callee_a_week)
        }),
    ]
}

fn own(one: &AccountResource, limit: fn(&LimitsDocument) -> Option<i64>) -> AnyView {
    let limit = one.document.limits.as_ref().and_then(limit);
    limit.map_or_else(|| "—".to_owned(), |most| most.to_string()).into_any()
}
