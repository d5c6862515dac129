//! Error pages: not found, access denied and no account selected.

use leptos::prelude::*;

use crate::components::{ButtonLink, EmptyState, PageHeader};
use crate::lang::t;

#[component]
pub fn NotFound() -> impl IntoView {
    view! {
        <PageHeader title=t("页面不存在", "Page not found")/>
        <EmptyState
            title=t("该地址没有对应的页面", "There is no page at this URL")
            advice=t("地址可能有误，或内容已被删除。", "The URL may be incorrect, or the item may have been deleted.")
        >
            <ButtonLink to="/" icon="home" label=t("返回首页", "Go to the home page")/>
        </EmptyState>
    }
}

/// Shown when the user's role lacks the page's scope.
#[component]
pub fn AccessDenied() -> impl IntoView {
    view! {
        <PageHeader title=t("无权访问", "Access denied")/>
        <EmptyState
            title=t("您的角色无权访问此页面", "Your role cannot access this page")
            advice=t("如需访问，请联系账号所有者或管理员调整角色。", "Ask an account owner or admin to change your role.")
        >
            <ButtonLink to="/me" icon="user" label=t("查看我的角色", "View your role")/>
        </EmptyState>
    }
}

/// Shown to an operator who opens an account's page without having chosen an account.
#[component]
pub fn NoAccount() -> impl IntoView {
    view! {
        <PageHeader title=t("请先选择账号", "Select an account")/>
        <EmptyState
            title=t("此页面需要进入账号后查看", "This page requires an account")
            advice=t("请在账号列表中选择要进入的账号。", "Switch to an account from the account list.")
        >
            <ButtonLink to="/accounts" icon="account" label=t("账号", "Accounts")/>
        </EmptyState>
    }
}
