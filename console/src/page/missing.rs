//! Addresses that show this reader nothing, and what to do then.

use leptos::prelude::*;

use crate::lang::t;
use crate::part::{empty, head, link, nothing};

/// An address that leads nowhere.
pub fn page() -> AnyView {
    view! {
        {head(t("页面不存在", "Page not found"), "", nothing())}
        {empty(
            t("该地址没有对应的页面", "There is no page at this URL"),
            t("地址可能有误，或内容已被删除。", "The URL may be incorrect, or the item may have been deleted."),
            link("/", "home", t("返回概览", "Back to Overview")),
        )}
    }
    .into_any()
}

/// A page whose scope the reader's role has not.
pub fn not_for_role() -> AnyView {
    view! {
        {head(t("无权访问", "Access denied"), "", nothing())}
        {empty(
            t("您的角色无权访问此页面", "Your role cannot access this page"),
            t("如需访问，请联系账号所有者或管理员调整角色。", "Ask an account owner or admin to change your role."),
            link("/me", "user", t("查看我的角色", "View your role")),
        )}
    }
    .into_any()
}

/// A page of an account's, for an operator who has chosen none.
pub fn no_account() -> AnyView {
    view! {
        {head(t("请先选择账号", "Select an account"), "", nothing())}
        {empty(
            t("此页面需要进入账号后查看", "This page requires an account"),
            t("请在账号列表中选择要进入的账号。", "Switch to an account from the account list."),
            link("/accounts", "account", t("账号", "Accounts")),
        )}
    }
    .into_any()
}
