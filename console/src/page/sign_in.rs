//! The first page of everybody who is not signed in.

use leptos::prelude::*;

use crate::address;
use crate::api::Failure;
use crate::api::operations::get_sign_in_options;
use crate::api::types::{Choices, Credentials};
use crate::lang::t;
use crate::look::{keep, recall};
use crate::part::{self, Work, choice, form, load, nothing, secret, text, trouble};
use crate::session;

/// The account that was named for a provider's sign-in: nobody types its number twice.
const ACCOUNT_KEPT_AS: &str = "yunling.provider-account";

/// Asks for address and password, and for a code or an account only where the server does.
pub fn sign_in() -> AnyView {
    document().set_title(t("登录 · 云铃", "Sign in · Yunling"));
    let work = Work::new();
    // Once asked for, a field stays: the next try needs it again.
    let (code, accounts) = (RwSignal::new(false), RwSignal::new(Vec::<(String, String)>::new()));
    Effect::new(move |_| {
        let Some(failure) = work.failure() else { return };
        if failure.is("second_factor_required") {
            code.set(true);
        }
        if failure.is("choose_account") {
            let choices: Choices = serde_json::from_str(&failure.body).unwrap_or_default();
            accounts.set(
                choices.accounts.into_iter().map(|account| (account.sid, account.name)).collect(),
            );
        }
    });
    let further = move || {
        let accounts = accounts.get();
        let options: Vec<(&str, &str)> =
            accounts.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
        view! {
            {code.get().then(|| second_factor(work))}
            {(!options.is_empty()).then(|| choice("account", t("账号", "Account"), &options).required().view(Some(work)))}
        }
        .into_any()
    };
    let fields = view! {
        {text("email", t("邮箱", "Email")).required().fill("username").view(Some(work))}
        {secret("password", t("密码", "Password")).required().view(Some(work))}
        {further}
    };
    let send = move |values: part::Values| {
        let credentials = Credentials {
            email: values.text("email"),
            password: values.exact("password"),
            code: values.some("code"),
            // The platform's own users have an account without a name.
            account: (!accounts.read_untracked().is_empty()).then(|| values.text("account")),
        };
        work.run(session::sign_in(credentials), |()| {
            // Else it would be said once more after signing out.
            if !refusal().is_empty() {
                address::ask(&[("signInError", "")]);
            }
        });
    };
    view! {
        <main class="door" id="content">
            <h1>{t("登录云铃", "Sign in to Yunling")}</h1>
            {refused()}
            {form(work, fields.into_any(), t("登录", "Sign in"), send)}
            {ways()}
        </main>
    }
    .into_any()
}

fn second_factor(work: Work) -> AnyView {
    let hint = t(
        "身份验证器中的 6 位验证码，或恢复码。",
        "The 6-digit code from your authenticator app, or a recovery code.",
    );
    text("code", t("验证码", "Code")).hint(hint).required().fill("one-time-code").view(Some(work))
}

/// What a provider's sign-in came back with, where it came to nothing; `""` else.
fn refusal() -> String {
    address::asked("signInError")
}

/// Why it came to nothing, and what to do then.
fn refused() -> AnyView {
    let code = refusal();
    let (title, next) = match code.as_str() {
        "" => return nothing(),
        "provider_refused" => (
            t("单点登录未能验证您的身份", "Single sign-on could not verify your identity"),
            t(
                "请重试，或请管理员邀请您用于单点登录的邮箱。如果单点登录账号曾重新创建，请重置密码。",
                "Try again, or ask an admin to invite the email address that you use with the provider. If your account at the provider was recreated, reset your password.",
            ),
        ),
        "provider_unreachable" => (
            t("无法连接单点登录服务", "Cannot connect to the single sign-on provider"),
            t("请稍后重试，或使用密码登录。", "Try again later, or sign in with a password."),
        ),
        "choose_account" => (
            t("您的邮箱属于多个账号", "Your email address belongs to several accounts"),
            t("请在下方填写要登录账号的 AccountSid。", "Enter the AccountSid below to continue."),
        ),
        _ => (
            t("登录失败", "Sign-in failed"),
            t(
                "点击下方的错误码查看原因和解决方法。",
                "Open the error code below for the cause and solution.",
            ),
        ),
    };
    let mut failure = Failure::told(title, next);
    failure.problem.code.clone_from(&code);
    failure.problem.error_code = code;
    trouble(&failure, None)
}

/// What helps whoever has no password, or not any more.
fn ways() -> AnyView {
    let options = load(|| get_sign_in_options().without_credential());
    let asks = refusal() == "choose_account";
    let kept = if asks { recall(ACCOUNT_KEPT_AS).unwrap_or_default() } else { String::new() };
    let account = RwSignal::new(kept);
    let which = asks.then(|| {
        let hint = t(
            "可向管理员获取 AccountSid。平台运营人员请留空。",
            "Ask an admin for the AccountSid. Platform operators leave this empty.",
        );
        let field = text("accountSid", "AccountSid").hint(hint).value(&account.get_untracked());
        view! { <div on:input=move |event| account.set(event_target_value(&event))>{field.view(None)}</div> }
    });
    let links = move || {
        let providers = options.get().map(|options| options.oidc).unwrap_or_default();
        let links = providers.into_iter().map(|provider| {
            let path = address::href(&format!("/api/v1/oidc/{}/start", address::part(&provider.name)));
            let start = move || {
                let account = address::part(account.read().trim());
                if asks { format!("{path}?account={account}") } else { path.clone() }
            };
            let leave = move |_| {
                if asks {
                    keep(ACCOUNT_KEPT_AS, account.read_untracked().trim());
                }
                session::expect();
            };
            view! { <a class="button" href=start on:click=leave>{t("使用 ", "Continue with ")}{provider.title}</a> }.into_any()
        });
        links.collect_view()
    };
    let forgotten = move || {
        let sends_mail = options.get().is_some_and(|options| options.mail);
        sends_mail.then(|| {
            view! { <a href=address::href("/forgotten")>{t("忘记密码？", "Forgot your password?")}</a> }
        })
    };
    view! { <div class="ways">{which}{links}{forgotten}</div> }.into_any()
}
