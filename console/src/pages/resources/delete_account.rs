//! Deleting an account, which requires typing its name.

use leptos::prelude::*;

use super::kinds::ResourceKind;
use crate::components::{Dialog, Mutation, text};
use crate::lang::t;
use crate::{router, session};

/// The button and its dialog. `name` is the SID if the account has no name.
#[component]
pub fn DeleteAccount(kind: ResourceKind, sid: String, name: String) -> impl IntoView {
    let open = RwSignal::new(false);
    let title = t("删除账号", "Delete account");
    view! {
        <button type="button" class="danger" on:click=move |_| open.set(true)>{title}</button>
        <Dialog open title><Confirmation kind sid=sid.clone() name=name.clone() open/></Dialog>
    }
}

#[component]
fn Confirmation(
    kind: ResourceKind,
    sid: String,
    name: String,
    open: RwSignal<bool>,
) -> impl IntoView {
    let (mutation, is_confirmed) = (Mutation::new(), RwSignal::new(false));
    let (expected, displayed_sid) = (name.clone(), sid.clone());
    let compare = move |event: web_sys::Event| {
        is_confirmed.set(event_target_value(&event).trim() == expected.as_str());
    };
    let delete = move |_| {
        let is_current = untrack(session::acting_account).is_some_and(|current| current == sid);
        mutation.run(kind.item_request::<()>("DELETE", &sid, "").send(), move |()| {
            open.set(false);
            router::navigate(&format!("/{}", kind.path));
            if is_current {
                session::leave_account();
            }
        });
    };
    let is_blocked = move || mutation.is_busy() || !is_confirmed.get();
    let message = t(
        "将删除该账号及其应用、号码、语音文件、用户和其他全部配置。此操作无法撤销。",
        "This deletes the account with its applications, numbers, audio files, users and all other settings. This cannot be undone.",
    );
    let field = text("confirmation", t("输入账号名称以确认", "Type the account name to confirm"));
    view! {
        <div class="form">
            <p><strong>{name}</strong>" "<code>{displayed_sid}</code></p>
            <p>{message}</p>
            <div on:input=compare>{field.view(None)}</div>
        </div>
        {mutation.error_view()}
        <footer>
            <button type="button" on:click=move |_| open.set(false)>{t("取消", "Cancel")}</button>
            <button type="button" class="danger" disabled=is_blocked on:click=delete>{t("删除账号", "Delete account")}</button>
        </footer>
    }
}
