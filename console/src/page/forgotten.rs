//! Where whoever forgot their password asks for a link to set another.

use leptos::prelude::*;

use crate::api::operations::request_password_reset;
use crate::api::types::ForgottenPassword;
use crate::lang::t;
use crate::part::{Values, Work, form, text};

/// Asks for the address. What is said then is the same whether or not there is such a user.
pub fn forgotten() -> AnyView {
    let title = t("忘记密码", "Forgot your password?");
    document().set_title(title);
    let (work, asked) = (Work::new(), RwSignal::new(false));
    let content = move || {
        if asked.get() {
            let text = t(
                "如果该邮箱已注册，重置邮件已发出。请通过邮件中的链接设置新密码。",
                "If this email address is registered, we have sent it a password reset link.",
            );
            return view! { <p role="status">{text}</p> }.into_any();
        }
        let email = text("email", t("邮箱", "Email")).required().fill("username").view(Some(work));
        form(work, email, t("发送重置链接", "Send reset link"), move |values: Values| {
            let forgotten = ForgottenPassword { email: values.text("email") };
            let asking = request_password_reset(&forgotten).without_credential().send();
            work.run(asking, move |()| asked.set(true));
        })
    };
    view! {
        <main class="door" id="content">
            <h1>{title}</h1>
            {content}
            <div class="ways"><a href=crate::address::href("/")>{t("返回登录", "Back to sign-in")}</a></div>
        </main>
    }
    .into_any()
}
