//! The page that requests a password reset link.

use leptos::prelude::*;

use crate::api::operations::request_password_reset;
use crate::api::types::ForgottenPassword;
use crate::components::{FormValues, Mutation, form, text};
use crate::lang::t;

/// Shows the same confirmation whether or not the email address belongs to a user.
pub fn forgot_password() -> AnyView {
    let title = t("忘记密码", "Forgot your password?");
    document().set_title(title);
    let (mutation, is_sent) = (Mutation::new(), RwSignal::new(false));
    let content = move || {
        if is_sent.get() {
            let text = t(
                "如果该邮箱已注册，重置邮件已发出。请通过邮件中的链接设置新密码。",
                "If this email address is registered, we have sent it a password reset link.",
            );
            return view! { <p role="status">{text}</p> }.into_any();
        }
        let email = text("email", t("邮箱", "Email"))
            .required()
            .autocomplete("username")
            .view(Some(mutation));
        form(
            mutation,
            email,
            t("发送重置链接", "Send reset link"),
            move |values: FormValues| {
                let body = ForgottenPassword { email: values.text("email") };
                let request = request_password_reset(&body).without_credential().send();
                mutation.run(request, move |()| is_sent.set(true));
            },
        )
    };
    view! {
        <main class="auth-page" id="content">
            <h1>{title}</h1>
            {content}
            <div class="alternatives"><a href=crate::router::href("/")>{t("返回登录", "Back to sign-in")}</a></div>
        </main>
    }
    .into_any()
}
