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
                "如果有这个用户，邮件已经发出。请打开其中的链接设置新密码。",
                "If there is such a user, a mail is on its way. Set another password by the link in it.",
            );
            return view! { <p role="status">{text}</p> }.into_any();
        }
        let email = text("email", t("邮箱", "E-mail")).required().fill("username").view(Some(work));
        form(work, email, t("发送链接", "Send a link"), move |values: Values| {
            let forgotten = ForgottenPassword { email: values.text("email") };
            let asking = request_password_reset(&forgotten).without_credential().send();
            work.run(asking, move |()| asked.set(true));
        })
    };
    view! {
        <main class="door" id="content">
            <h1>{title}</h1>
            {content}
            <div class="ways"><a href=crate::address::href("/")>{t("返回登录", "Back to signing in")}</a></div>
        </main>
    }
    .into_any()
}
