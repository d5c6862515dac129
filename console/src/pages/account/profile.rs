//! The user's profile: password, two-factor authentication and sessions.

use leptos::prelude::*;
use yunling_console_pure::login;

use crate::api::operations::{
    begin_second_factor, change_my_password, confirm_second_factor, end_session, get_me,
    list_sessions, remove_second_factor,
};
use crate::api::types::{
    FirstCode, NewPassword, OwnPassword, RecoveryCodes, SecondFactor, Session, SessionList,
};
use crate::components::{
    ActionButton, Form, FormValues, Load, Mutation, PageHeader, Section, Tone, badge, code, column,
    column_with, copy, description_list, id_chip, load, nothing, secret, table, text, toast,
};
use crate::lang::t;
use crate::{labels, session, time};

#[component]
pub fn ProfilePage() -> impl IntoView {
    let Some(me) = session::me() else { return nothing() };
    let email = login::agent_number(&me.email).unwrap_or(&me.email).to_owned();
    let login_label =
        if email == me.email { t("邮箱", "Email") } else { t("坐席工号", "Agent number") };
    let session_list = load(list_sessions);
    let sid = me.account.as_ref().map(|account| id_chip(&account.sid));
    let mut entries = vec![
        (login_label, email.clone().into_any()),
        (t("角色", "Role"), labels::role(me.role).into_any()),
        (t("账号", "Account"), me.account.map(|account| account.name).into_any()),
    ];
    entries.extend(sid.map(|sid| ("AccountSid", sid)));
    view! {
        <PageHeader title=me.name.unwrap_or(email.clone())/>
        <div class="panel">{description_list(entries)}</div>
        <Section title=t("两步验证", "Two-factor authentication")>
            {load(get_me).show(|me| view! { <TwoFactor is_on=me.second_factor/> }.into_any())}
        </Section>
        <Section title=t("密码", "Password")><PasswordForm email session_list/></Section>
        <Section title=t("登录设备", "Active sessions")><Sessions session_list/></Section>
    }
    .into_any()
}

#[component]
fn PasswordForm(email: String, session_list: Load<SessionList>) -> impl IntoView {
    let mutation = Mutation::new();
    let fields = view! {
        // For the browser's password manager.
        <input type="text" hidden autocomplete="username" prop:value=email/>
        {secret("current", t("当前密码", "Current password")).required().view(Some(mutation))}
        {secret("new", t("新密码", "New password")).hint(t("至少 8 个字符，不能是连续、重复的字符或常见密码。", "At least 8 characters. Not a sequence, a repetition or a common password.")).required().autocomplete("new-password").view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
        let password = NewPassword { current: values.raw("current"), new: values.raw("new") };
        mutation.run(change_my_password(&password).send(), move |()| {
            toast(t("密码已修改", "Password changed"));
            // Changing the password ends the other sessions.
            session_list.reload();
        });
    };
    view! { <Form mutation submit=t("修改密码", "Change password") on_submit>{fields}</Form> }
}

/// The stage of two-factor setup. `Codes` holds the recovery codes, which are shown once.
#[derive(Clone)]
enum Stage {
    Off,
    On,
    Unconfirmed(SecondFactor),
    Codes(RecoveryCodes),
}

#[component]
fn TwoFactor(is_on: bool) -> impl IntoView {
    let stage = RwSignal::new(if is_on { Stage::On } else { Stage::Off });
    move || {
        match stage.get() {
        Stage::Off => view! { <EnableForm stage/> }.into_any(),
        Stage::Unconfirmed(secret_setup) => view! { <ConfirmForm secret_setup stage/> }.into_any(),
        Stage::Codes(codes) => view! {
            <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
            <p>{t(
                "请保存这些恢复码，以便在手机丢失时登录。每个恢复码只能使用一次，之后不再显示。",
                "Save these recovery codes in case you lose your phone. Each works once. They will not be shown again.",
            )}</p>
            {code(&codes.recovery_codes.join("\n"))}
        }
        .into_any(),
        Stage::On => view! { <DisableForm stage/> }.into_any(),
    }
    }
}

#[component]
fn EnableForm(stage: RwSignal<Stage>) -> impl IntoView {
    let mutation = Mutation::new();
    let fields = view! {
        <p class="soft">{t(
            "启用后，登录时除密码外还需输入身份验证器中的验证码。",
            "Requires a code from your authenticator app as well as your password to sign in.",
        )}</p>
        {secret("password", t("密码", "Password")).required().view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
        let password = OwnPassword { password: values.raw("password") };
        mutation.run(begin_second_factor(&password).send(), move |secret_setup| {
            stage.set(Stage::Unconfirmed(secret_setup));
        });
    };
    view! { <Form mutation submit=t("启用", "Enable") on_submit>{fields}</Form> }
}

#[component]
fn ConfirmForm(secret_setup: SecondFactor, stage: RwSignal<Stage>) -> impl IntoView {
    let mutation = Mutation::new();
    let fields = view! {
        <p>{t("请用身份验证器扫描二维码，或输入密钥：", "Scan the QR code with your authenticator app, or enter this key:")}</p>
        {crate::components::qr(&secret_setup.uri)}
        <p><code>{secret_setup.secret.clone()}</code>{copy(&secret_setup.secret)}</p>
        {text("code", t("6 位验证码", "6-digit code")).required().autocomplete("one-time-code").view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
        let first_code = FirstCode { code: values.text("code") };
        mutation.run(confirm_second_factor(&first_code).send(), move |codes| {
            stage.set(Stage::Codes(codes))
        });
    };
    view! { <Form mutation submit=t("确认", "Confirm") on_submit>{fields}</Form> }
}

#[component]
fn DisableForm(stage: RwSignal<Stage>) -> impl IntoView {
    let mutation = Mutation::new();
    let fields = view! {
        <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
        {secret("password", t("密码", "Password")).required().view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
        let password = OwnPassword { password: values.raw("password") };
        mutation.run(remove_second_factor(&password).send(), move |()| stage.set(Stage::Off));
    };
    view! { <Form mutation submit=t("停用", "Disable") on_submit>{fields}</Form> }
}

#[component]
fn Sessions(session_list: Load<SessionList>) -> impl IntoView {
    session_list.show(move |list| {
        let columns = vec![
            column(t("浏览器", "Browser"), "wide", |session: &Session| {
                session.user_agent.clone().into_any()
            }),
            column(t("IP 地址", "IP address"), "num", |session| {
                session.address.clone().into_any()
            }),
            column(t("登录时间", "Signed in"), "num", |session| {
                time::timestamp(&session.created_at)
            }),
            column(t("最近使用", "Last used"), "num", |session| {
                time::timestamp(&session.last_used_at)
            }),
            column_with("", "", move |session: &Session| {
                if session.current {
                    return badge(Tone::Good, t("当前设备", "Current session"));
                }
                let id = session.id.clone();
                let on_click = move |mutation: Mutation| {
                    mutation.run(end_session(&id).send(), move |()| {
                        toast(t("已退出", "Signed out"));
                        session_list.reload();
                    });
                };
                view! { <ActionButton icon="out" label=t("退出", "Sign out") on_click/> }.into_any()
            }),
        ];
        table(&list.sessions, &columns, None)
    })
}
