//! The user's profile: password, two-factor authentication and sessions.

use leptos::prelude::*;

use crate::api::operations::{
    begin_second_factor, change_my_password, confirm_second_factor, end_session, get_me,
    list_sessions, remove_second_factor,
};
use crate::api::types::{
    FirstCode, NewPassword, OwnPassword, RecoveryCodes, SecondFactor, Session, SessionList,
};
use crate::components::{
    FormValues, Load, Mutation, Tone, badge, button, code, column, column_with, copy,
    description_list, form, id_chip, load, nothing, page_header, secret, section, table, text,
    toast,
};
use crate::lang::t;
use crate::{labels, session, time};

pub fn page() -> AnyView {
    let Some(me) = session::me() else { return nothing() };
    let email = me.email.clone();
    let session_list = load(list_sessions);
    let sid = me.account.as_ref().map(|account| id_chip(&account.sid));
    let mut entries = vec![
        (t("邮箱", "Email"), me.email.clone().into_any()),
        (t("角色", "Role"), labels::role(me.role).into_any()),
        (t("账号", "Account"), me.account.map(|account| account.name).into_any()),
    ];
    entries.extend(sid.map(|sid| ("AccountSid", sid)));
    view! {
        {page_header(&me.name.unwrap_or(me.email), "", nothing())}
        <div class="panel">{description_list(entries)}</div>
        {section(t("两步验证", "Two-factor authentication"), load(get_me).show(|me| second_factor(me.second_factor)))}
        {section(t("密码", "Password"), password_form(email, session_list))}
        {section(t("登录设备", "Active sessions"), sessions(session_list))}
    }
    .into_any()
}

fn password_form(email: String, session_list: Load<SessionList>) -> AnyView {
    let mutation = Mutation::new();
    let fields = view! {
        // For the browser's password manager.
        <input type="email" hidden autocomplete="username" prop:value=email/>
        {secret("current", t("当前密码", "Current password")).required().view(Some(mutation))}
        {secret("new", t("新密码", "New password")).hint(t("至少 8 个字符，不能是连续、重复的字符或常见密码。", "At least 8 characters. Not a sequence, a repetition or a common password.")).required().autocomplete("new-password").view(Some(mutation))}
    };
    form(
        mutation,
        fields.into_any(),
        t("修改密码", "Change password"),
        move |values: FormValues| {
            let password = NewPassword { current: values.raw("current"), new: values.raw("new") };
            mutation.run(change_my_password(&password).send(), move |()| {
                toast(t("密码已修改", "Password changed"));
                // Changing the password ends the other sessions.
                session_list.reload();
            });
        },
    )
}

/// The stage of two-factor setup. `Codes` holds the recovery codes, which are shown once.
#[derive(Clone)]
enum Stage {
    Off,
    On,
    Unconfirmed(SecondFactor),
    Codes(RecoveryCodes),
}

fn second_factor(is_on: bool) -> AnyView {
    let stage = RwSignal::new(if is_on { Stage::On } else { Stage::Off });
    (move || match stage.get() {
        Stage::Off => enable_form(stage),
        Stage::Unconfirmed(secret_setup) => confirm_form(secret_setup, stage),
        Stage::Codes(codes) => view! {
            <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
            <p>{t(
                "请保存这些恢复码，以便在手机丢失时登录。每个恢复码只能使用一次，之后不再显示。",
                "Save these recovery codes in case you lose your phone. Each works once. They will not be shown again.",
            )}</p>
            {code(&codes.recovery_codes.join("\n"))}
        }
        .into_any(),
        Stage::On => disable_form(stage),
    })
    .into_any()
}

fn enable_form(stage: RwSignal<Stage>) -> AnyView {
    let mutation = Mutation::new();
    let fields = view! {
        <p class="soft">{t(
            "启用后，登录时除密码外还需输入身份验证器中的验证码。",
            "Requires a code from your authenticator app as well as your password to sign in.",
        )}</p>
        {secret("password", t("密码", "Password")).required().view(Some(mutation))}
    };
    form(mutation, fields.into_any(), t("启用", "Enable"), move |values: FormValues| {
        let password = OwnPassword { password: values.raw("password") };
        mutation.run(begin_second_factor(&password).send(), move |secret_setup| {
            stage.set(Stage::Unconfirmed(secret_setup));
        });
    })
}

fn confirm_form(secret_setup: SecondFactor, stage: RwSignal<Stage>) -> AnyView {
    let mutation = Mutation::new();
    let fields = view! {
        <p>{t("请用身份验证器扫描二维码，或输入密钥：", "Scan the QR code with your authenticator app, or enter this key:")}</p>
        {crate::components::qr(&secret_setup.uri)}
        <p><code>{secret_setup.secret.clone()}</code>{copy(&secret_setup.secret)}</p>
        {text("code", t("6 位验证码", "6-digit code")).required().autocomplete("one-time-code").view(Some(mutation))}
    };
    form(mutation, fields.into_any(), t("确认", "Confirm"), move |values: FormValues| {
        let first_code = FirstCode { code: values.text("code") };
        mutation.run(confirm_second_factor(&first_code).send(), move |codes| {
            stage.set(Stage::Codes(codes))
        });
    })
}

fn disable_form(stage: RwSignal<Stage>) -> AnyView {
    let mutation = Mutation::new();
    let fields = view! {
        <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
        {secret("password", t("密码", "Password")).required().view(Some(mutation))}
    };
    form(mutation, fields.into_any(), t("停用", "Disable"), move |values: FormValues| {
        let password = OwnPassword { password: values.raw("password") };
        mutation.run(remove_second_factor(&password).send(), move |()| stage.set(Stage::Off));
    })
}

fn sessions(session_list: Load<SessionList>) -> AnyView {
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
                button("out", t("退出", "Sign out"), move |mutation| {
                    mutation.run(end_session(&id).send(), move |()| {
                        toast(t("已退出", "Signed out"));
                        session_list.reload();
                    });
                })
            }),
        ];
        table(&list.sessions, &columns, None)
    })
}
