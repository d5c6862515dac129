//! Where an invitation or a link to set another password leads: choose a password, and one is in.

use leptos::prelude::*;

use crate::address;
use crate::api::operations::{accept_link, look_at_link};
use crate::api::types::{Acceptance, LinkPurpose, LinkToken};
use crate::lang::t;
use crate::part::{Values, Work, form, load, secret, text};
use crate::session;

/// The token stands behind `#`, so that it is in no log.
pub fn welcome() -> AnyView {
    let hash = window().location().hash().unwrap_or_default();
    let token = hash.trim_start_matches("#token=").to_owned();
    let asked = LinkToken { token: token.clone() };
    let link = load(move || look_at_link(&asked).without_credential());
    let inside = move |link: crate::api::types::Link| {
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
        let work = Work::new();
        let needs_code = RwSignal::new(false);
        Effect::new(move |_| {
            if work.failure().is_some_and(|failure| failure.is("second_factor_required")) {
                needs_code.set(true);
            }
        });
        let code = move || {
            needs_code.get().then(|| {
                text("code", t("验证码", "Code")).required().fill("one-time-code").view(Some(work))
            })
        };
        let fields = view! {
            {text("email", t("邮箱", "Email")).value(&link.email).fixed().fill("username").view(None)}
            {is_new.then(|| text("name", t("姓名", "Name")).fill("name").view(Some(work)))}
            {secret("password", t("密码", "Password")).hint(t("至少 8 个字符，不能是连续、重复的字符或常见密码。", "At least 8 characters. Not a sequence, a repetition or a common password.")).required().fill("new-password").view(Some(work))}
            {code}
        };
        let token = token.clone();
        let send = move |values: Values| {
            let accepted = Acceptance {
                token: token.clone(),
                password: values.exact("password"),
                name: values.some("name"),
                code: values.some("code"),
            };
            work.run(accept_link(&accepted).without_credential().send(), |given| {
                // Whoever sat here before may have worked in another account.
                session::leave();
                address::go("/");
                session::enter(given);
            });
        };
        view! { <h1>{title}</h1>{account}{form(work, fields.into_any(), t("继续", "Continue"), send)} }.into_any()
    };
    // A link that is used or too old leads no further.
    let back = move || {
        let is_over = link.failure().is_some();
        is_over.then(|| view! { <div class="ways"><a href=address::href("/")>{t("返回登录", "Back to sign-in")}</a></div> })
    };
    view! { <main class="door" id="content">{link.show(inside)}{back}</main> }.into_any()
}
