//! Error pages: not found, access denied and no account selected.

use leptos::prelude::*;

use crate::components::{empty_state, link, nothing, page_header};
use crate::lang::t;

pub fn not_found() -> AnyView {
    view! {
        {page_header(t("页面不存在", "Page not found"), "", nothing())}
        {empty_state(
            t("该地址没有对应的页面", "There is no page at this URL"),
            t("地址可能有误，或内容已被删除。", "The URL may be incorrect, or the item may have been deleted."),
            link("/", "home", t("返回概览", "Back to Overview")),
        )}
    }
    .into_any()
}

/// Shown when the user's role lacks the page's scope.
pub fn access_denied() -> AnyView {
    view! {
        {page_header(t("无权访问", "Access denied"), "", nothing())}
        {empty_state(
            t("您的角色无权访问此页面", "Your role cannot access this page"),
            t("如需访问，请联系账号所有者或管理员调整角色。", "Ask an account owner or admin to change your role."),
            link("/me", "user", t("查看我的角色", "View your role")),
        )}
    }
    .into_any()
}

/// Shown to an operator who opens an account's page without having chosen an account.
pub fn no_account() -> AnyView {
    view! {
        {page_header(t("请先选择账号", "Select an account"), "", nothing())}
        {empty_state(
            t("此页面需要进入账号后查看", "This page requires an account"),
            t("请在账号列表中选择要进入的账号。", "Switch to an account from the account list."),
            link("/accounts", "account", t("账号", "Accounts")),
        )}
    }
    .into_any()
}
