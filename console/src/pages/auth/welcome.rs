//! The page that an invitation or password reset link opens. Setting a password signs the user in.

use leptos::prelude::*;

use crate::api::operations::{accept_link, look_at_link};
use crate::api::types::{Acceptance, LinkPurpose, LinkToken};
use crate::components::{Form, FormValues, Mutation, load, secret, text};
use crate::lang::t;
use crate::{router, session};

/// The token is in the URL fragment, so that it appears in no log.
#[component]
pub fn WelcomePage() -> impl IntoView {
    let hash = window().location().hash().unwrap_or_default();
    let token = hash.trim_start_matches("#token=").to_owned();
    let link_token = LinkToken { token: token.clone() };
    let link = load(move || look_at_link(&link_token).without_credential());
    let content = move |link: crate::api::types::Link| {
        let is_new = link.purpose == LinkPurpose::Invitation;
        let title = if is_new {
            t("欢迎使用云铃", "Welcome to Yunling")
        } else {
            t("设置新密码", "Set a new password")
        };
        document().set_title(title);
        let account = link.account.filter(|_| is_new).map(|account| {
            view! { <p class="soft">{t("您受邀加入 ", "You are invited to ")}<strong>{account}</strong></p> }
        });
        let mutation = Mutation::new();
        let needs_code = RwSignal::new(false);
        Effect::new(move |_| {
            if mutation.failure().is_some_and(|failure| failure.has_code("second_factor_required"))
            {
                needs_code.set(true);
            }
        });
        let code = move || {
            needs_code.get().then(|| {
                text("code", t("验证码", "Code"))
                    .required()
                    .autocomplete("one-time-code")
                    .view(Some(mutation))
            })
        };
        let username = match yunling_console_pure::login::agent_number(&link.email) {
            Some(number) => text("email", t("坐席工号", "Agent number")).value(number),
            None => text("email", t("邮箱", "Email")).value(&link.email),
        };
        let fields = view! {
            {username.read_only().autocomplete("username").view(None)}
            {is_new.then(|| text("name", t("姓名", "Name")).autocomplete("name").view(Some(mutation)))}
            {secret("password", t("密码", "Password")).hint(t("至少 8 个字符，不能是连续、重复的字符或常见密码。", "At least 8 characters. Not a sequence, a repetition or a common password.")).required().autocomplete("new-password").view(Some(mutation))}
            {code}
        };
        let token = token.clone();
        let send = move |values: FormValues| {
            let acceptance = Acceptance {
                token: token.clone(),
                password: values.raw("password"),
                name: values.optional("name"),
                code: values.optional("code"),
            };
            mutation.run(accept_link(&acceptance).without_credential().send(), |signed_in| {
                // The browser's previous user may have switched to another account.
                session::leave_account();
                router::navigate("/");
                session::establish(signed_in);
            });
        };
        view! { <h1>{title}</h1>{account}<Form mutation submit=t("继续", "Continue") on_submit=send>{fields}</Form> }.into_any()
    };
    // A used or expired link offers only a return to sign-in.
    let back = move || {
        let is_invalid = link.failure().is_some();
        is_invalid.then(|| view! { <div class="alternatives"><a href=router::href("/")>{t("返回登录", "Back to sign-in")}</a></div> })
    };
    view! { <main class="auth-page" id="content">{link.show(content)}{back}</main> }.into_any()
}
