//! The reader's own: password, second factor, where they are signed in.

use leptos::prelude::*;

use crate::api::operations::{
    begin_second_factor, change_my_password, confirm_second_factor, end_session, get_me,
    list_sessions, remove_second_factor,
};
use crate::api::types::{
    FirstCode, NewPassword, OwnPassword, RecoveryCodes, SecondFactor, Session, SessionList,
};
use crate::lang::t;
use crate::part::{
    Load, Tone, Values, Work, badge, button, code, column, column_with, copy, facts, form, head,
    id, load, nothing, secret, section, table, text, toast,
};
use crate::{session, time, words};

pub fn page() -> AnyView {
    let Some(me) = session::me() else { return nothing() };
    let email = me.email.clone();
    let places = load(list_sessions);
    let sid = me.account.as_ref().map(|account| id(&account.sid));
    let mut known = vec![
        (t("邮箱", "Email"), me.email.clone().into_any()),
        (t("角色", "Role"), words::role(me.role).into_any()),
        (t("账号", "Account"), me.account.map(|account| account.name).into_any()),
    ];
    known.extend(sid.map(|sid| ("AccountSid", sid)));
    view! {
        {head(&me.name.unwrap_or(me.email), "", nothing())}
        <div class="panel">{facts(known)}</div>
        {section(t("两步验证", "Two-factor authentication"), load(get_me).show(|me| second_factor(me.second_factor)))}
        {section(t("密码", "Password"), password(email, places))}
        {section(t("登录设备", "Active sessions"), sessions(places))}
    }
    .into_any()
}

fn password(email: String, places: Load<SessionList>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        // For the browser's own store of passwords.
        <input type="email" hidden autocomplete="username" prop:value=email/>
        {secret("current", t("当前密码", "Current password")).required().view(Some(work))}
        {secret("new", t("新密码", "New password")).hint(t("至少 8 个字符，不能是连续、重复的字符或常见密码。", "At least 8 characters. Not a sequence, a repetition or a common password.")).required().fill("new-password").view(Some(work))}
    };
    form(work, fields.into_any(), t("修改密码", "Change password"), move |values: Values| {
        let password = NewPassword { current: values.exact("current"), new: values.exact("new") };
        work.run(change_my_password(&password).send(), move |()| {
            toast(t("密码已修改", "Password changed"));
            // It has ended the other sessions.
            places.again();
        });
    })
}

/// Nothing yet, a secret to be confirmed, or the codes that are shown once.
#[derive(Clone)]
enum Stage {
    Off,
    On,
    Begun(SecondFactor),
    Codes(RecoveryCodes),
}

fn second_factor(is_on: bool) -> AnyView {
    let stage = RwSignal::new(if is_on { Stage::On } else { Stage::Off });
    (move || match stage.get() {
        Stage::Off => begin(stage),
        Stage::Begun(begun) => confirm(begun, stage),
        Stage::Codes(codes) => view! {
            <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
            <p>{t(
                "请保存这些恢复码，以便在手机丢失时登录。每个恢复码只能使用一次，之后不再显示。",
                "Save these recovery codes in case you lose your phone. Each works once. They will not be shown again.",
            )}</p>
            {code(&codes.recovery_codes.join("\n"))}
        }
        .into_any(),
        Stage::On => remove(stage),
    })
    .into_any()
}

fn begin(stage: RwSignal<Stage>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        <p class="soft">{t(
            "启用后，登录时除密码外还需输入身份验证器中的验证码。",
            "Requires a code from your authenticator app as well as your password to sign in.",
        )}</p>
        {secret("password", t("密码", "Password")).required().view(Some(work))}
    };
    form(work, fields.into_any(), t("启用", "Enable"), move |values: Values| {
        let password = OwnPassword { password: values.exact("password") };
        work.run(begin_second_factor(&password).send(), move |begun| {
            stage.set(Stage::Begun(begun));
        });
    })
}

fn confirm(begun: SecondFactor, stage: RwSignal<Stage>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        <p>{t("请用身份验证器扫描二维码，或输入密钥：", "Scan the QR code with your authenticator app, or enter this key:")}</p>
        {crate::part::qr(&begun.uri)}
        <p><code>{begun.secret.clone()}</code>{copy(&begun.secret)}</p>
        {text("code", t("6 位验证码", "6-digit code")).required().fill("one-time-code").view(Some(work))}
    };
    form(work, fields.into_any(), t("确认", "Confirm"), move |values: Values| {
        let first = FirstCode { code: values.text("code") };
        work.run(confirm_second_factor(&first).send(), move |codes| stage.set(Stage::Codes(codes)));
    })
}

fn remove(stage: RwSignal<Stage>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        <p>{badge(Tone::Good, t("已启用", "Enabled"))}</p>
        {secret("password", t("密码", "Password")).required().view(Some(work))}
    };
    form(work, fields.into_any(), t("停用", "Disable"), move |values: Values| {
        let password = OwnPassword { password: values.exact("password") };
        work.run(remove_second_factor(&password).send(), move |()| stage.set(Stage::Off));
    })
}

fn sessions(places: Load<SessionList>) -> AnyView {
    places.show(move |found| {
        let columns = vec![
            column(t("浏览器", "Browser"), "wide", |session: &Session| {
                session.user_agent.clone().into_any()
            }),
            column(t("IP 地址", "IP address"), "num", |session| {
                session.address.clone().into_any()
            }),
            column(t("登录时间", "Signed in"), "num", |session| {
                time::when(&session.created_at)
            }),
            column(t("最近使用", "Last used"), "num", |session| {
                time::when(&session.last_used_at)
            }),
            column_with("", "", move |session: &Session| {
                if session.current {
                    return badge(Tone::Good, t("当前设备", "Current session"));
                }
                let wanted = session.id.clone();
                button("out", t("退出", "Sign out"), move |work| {
                    work.run(end_session(&wanted).send(), move |()| {
                        toast(t("已退出", "Signed out"));
                        places.again();
                    });
                })
            }),
        ];
        table(&found.sessions, &columns, None)
    })
}
