//! The sign-in page.

use leptos::prelude::*;

use crate::api::Failure;
use crate::api::operations::get_sign_in_options;
use crate::api::types::{Choices, Credentials};
use crate::components::{self, Form, Mutation, choice, error_view, load, nothing, secret, text};
use crate::lang::t;
use crate::theme::{load_pref, save_pref};
use crate::{router, session};

/// Stores the AccountSid entered for single sign-on, so that the user types it only once.
const PROVIDER_ACCOUNT_KEY: &str = "yunling.provider-account";
/// Stores the account of the last sign-in by agent number.
const COMPANY_KEY: &str = "yunling.company";

/// Prompts for an email address or agent number and a password, and for a code or an account only
/// if the server requires it.
#[component]
pub fn SignInPage() -> impl IntoView {
    document().set_title(t("登录 · 云铃", "Sign in · Yunling"));
    let mutation = Mutation::new();
    // Once shown, a field stays, because the next attempt needs it too.
    let (needs_code, accounts) =
        (RwSignal::new(false), RwSignal::new(Vec::<(String, String)>::new()));
    let (is_number, asks_company) = (RwSignal::new(false), RwSignal::new(false));
    let company = Some(router::query_param("company")).filter(|company| !company.is_empty());
    let company = StoredValue::new(company.or_else(|| load_pref(COMPANY_KEY)));
    Effect::new(move |_| {
        let Some(failure) = mutation.failure() else { return };
        // The remembered account can be the reason for a refusal.
        let is_in_doubt = failure.has_code("sign_in_refused") && company.read_value().is_some();
        if is_in_doubt || failure.field_message("account").is_some() {
            asks_company.set(true);
        }
        if failure.has_code("second_factor_required") {
            needs_code.set(true);
        }
        if failure.has_code("choose_account") {
            let choices: Choices = serde_json::from_str(&failure.body).unwrap_or_default();
            accounts.set(
                choices.accounts.into_iter().map(|account| (account.sid, account.name)).collect(),
            );
        }
    });
    let extra_fields = move || {
        let accounts = accounts.get();
        let options: Vec<(&str, &str)> =
            accounts.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
        view! {
            {needs_code.get().then(|| second_factor(mutation))}
            {(!options.is_empty()).then(|| choice("account", t("账号", "Account"), &options).required().view(Some(mutation)))}
        }
        .into_any()
    };
    mutation.explain_with(Callback::new(move |failure: Failure| {
        Some(match failure.field_message("account") {
            Some(advice) => Failure::new(t("请填写所属企业", "Enter your company"), &advice),
            None if is_number.get_untracked()
                && failure.has_code("sign_in_refused")
                && !needs_code.get_untracked() =>
            {
                Failure::new(
                    if asks_company.get() {
                        t(
                            "坐席工号、密码或所属企业不正确",
                            "Incorrect agent number, password or company",
                        )
                    } else {
                        t("坐席工号或密码不正确", "Incorrect agent number or password")
                    },
                    t("忘记密码请联系管理员重置。", "An admin can reset your password."),
                )
            }
            None => failure,
        })
    }));
    let shows_company = Memo::new(move |_| is_number.get() && asks_company.get());
    let company_field = move || {
        let hint =
            t("企业名称或 AccountSid，可向管理员获取。", "Its name or AccountSid. Ask your admin.");
        let field = text("company", t("所属企业", "Company")).hint(hint);
        shows_company
            .get()
            .then(|| field.value(&company.get_value().unwrap_or_default()).view(None))
    };
    let fields = view! {
        {text("email", t("邮箱或坐席工号", "Email or agent number")).required().autocomplete("username").view(Some(mutation))}
        {secret("password", t("密码", "Password")).required().view(Some(mutation))}
        {company_field}{extra_fields}
    };
    let send = move |values: components::FormValues| {
        let email = values.text("email");
        let by_number = email.chars().all(char::is_numeric);
        let account = match by_number {
            true if shows_company.get_untracked() => values.optional("company"),
            true => company.get_value(),
            // The option for platform operators has an empty SID.
            false => (!accounts.read_untracked().is_empty()).then(|| values.text("account")),
        };
        is_number.set(by_number);
        let (password, code) = (values.raw("password"), values.optional("code"));
        mutation.run(session::sign_in(Credentials { email, password, code, account }), move |()| {
            if by_number && let Some(account) = untrack(session::home_account) {
                save_pref(COMPANY_KEY, &account);
            }
            // Otherwise the error would reappear after signing out.
            if !sso_error_code().is_empty() {
                router::set_query(&[("signInError", "")]);
            }
        });
    };
    view! {
        <main class="auth-page" id="content">
            <h1>{t("登录云铃", "Sign in to Yunling")}</h1>
            {sso_error()}
            <Form mutation submit=t("登录", "Sign in") on_submit=send>{fields}</Form>
            <OtherMethods/>
        </main>
    }
}

fn second_factor(mutation: Mutation) -> AnyView {
    let hint = t(
        "身份验证器中的 6 位验证码，或恢复码。",
        "The 6-digit code from your authenticator app, or a recovery code.",
    );
    text("code", t("验证码", "Code"))
        .hint(hint)
        .required()
        .autocomplete("one-time-code")
        .view(Some(mutation))
}

/// The error code of a failed single sign-on, or `""`.
fn sso_error_code() -> String {
    router::query_param("signInError")
}

/// Explains a failed single sign-on and its remedy.
fn sso_error() -> AnyView {
    let code = sso_error_code();
    let (title, advice) = match code.as_str() {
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
    let mut failure = Failure::new(title, advice);
    failure.problem.code.clone_from(&code);
    failure.problem.error_code = code;
    error_view(&failure, None)
}

/// The single sign-on and password reset links.
#[component]
fn OtherMethods() -> impl IntoView {
    let options = load(|| get_sign_in_options().without_credential());
    let needs_account = sso_error_code() == "choose_account";
    let saved = if needs_account {
        load_pref(PROVIDER_ACCOUNT_KEY).unwrap_or_default()
    } else {
        String::new()
    };
    let account = RwSignal::new(saved);
    let account_field = needs_account.then(|| {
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
            let path = router::href(&format!("/api/v1/oidc/{}/start", router::encode_component(&provider.name)));
            let start_url = move || {
                let account = router::encode_component(account.read().trim());
                if needs_account { format!("{path}?account={account}") } else { path.clone() }
            };
            let leave = move |_| {
                if needs_account {
                    save_pref(PROVIDER_ACCOUNT_KEY, account.read_untracked().trim());
                }
                session::expect_session();
            };
            view! { <a class="button" href=start_url on:click=leave>{t("使用 ", "Continue with ")}{provider.title}</a> }.into_any()
        });
        links.collect_view()
    };
    let forgot_password_link = move || {
        let sends_mail = options.get().is_some_and(|options| options.mail);
        sends_mail.then(|| {
            view! { <a href=router::href("/forgotten")>{t("忘记密码？", "Forgot your password?")}</a> }
        })
    };
    view! { <div class="alternatives">{account_field}{links}{forgot_password_link}</div> }
}
