//! The page that requests a password reset link.

use leptos::prelude::*;

use crate::api::operations::request_password_reset;
use crate::api::types::ForgottenPassword;
use crate::components::{Form, FormValues, Mutation, text};
use crate::lang::t;

/// Shows the same confirmation whether or not the email address belongs to a user.
#[component]
pub fn ForgotPasswordPage() -> impl IntoView {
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
        let hint = t(
            "用工号登录的坐席，请联系管理员重置密码。",
            "If you sign in by agent number, ask an admin to reset your password.",
        );
        let email =
            text("email", t("邮箱", "Email")).hint(hint).required().autocomplete("username");
        let on_submit = move |values: FormValues| {
            let body = ForgottenPassword { email: values.text("email") };
            let request = request_password_reset(&body).without_credential().send();
            mutation.run(request, move |()| is_sent.set(true));
        };
        view! { <Form mutation submit=t("发送重置链接", "Send reset link") on_submit>{email.view(Some(mutation))}</Form> }
            .into_any()
    };
    view! {
        <main class="auth-page" id="content">
            <h1>{title}</h1>
            {content}
            <div class="alternatives"><a href=crate::router::href("/")>{t("返回登录", "Back to sign-in")}</a></div>
        </main>
    }
}
