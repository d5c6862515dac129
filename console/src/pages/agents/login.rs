//! Agents' logins, and their generated passwords.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::login;

use super::roster::selected_count;
use crate::api::operations::{create_agent_logins, get_agent, list_users};
use crate::api::types::{AgentPassword, AgentPasswords, NewAgentLogins, UserList, UserState};
use crate::components::{
    ButtonLink, Callout, Dialog, Form, Load, Mutation, Tone, badge, code, column, copy,
    description_list, icon, load, save_file, table,
};
use crate::lang::t;
use crate::{router, session};

/// The account's users, if the viewer may list them.
#[derive(Clone, Copy)]
pub struct Users {
    load: Option<Load<UserList>>,
    list: Memo<Option<UserList>>,
}

impl Users {
    pub fn load() -> Self {
        let load = session::has_scope("users:manage").then(|| load(list_users));
        Self { load, list: Memo::new(move |_| load?.get()) }
    }

    pub fn reload(self) {
        self.load.into_iter().for_each(Load::reload);
    }

    /// The state of an agent's user, tracked. Without the list, a linked user counts as active.
    pub fn state(self, email: &str) -> Option<UserState> {
        match &*self.list.read() {
            Some(list) => list.users.iter().find(|user| user.email == email).map(|user| user.state),
            None => (!email.is_empty()).then_some(UserState::Active),
        }
    }
}

/// An agent's user, with its state if that prevents sign-in.
pub fn user_view(users: Users, email: &str) -> AnyView {
    let email = email.to_owned();
    (move || {
        let state = match users.state(&email) {
            None => {
                return view! { <span class="soft">{t("未开通", "No login")}</span> }.into_any();
            }
            Some(UserState::Active) => None,
            Some(UserState::Invited) => Some(badge(Tone::Busy, t("已邀请", "Invited"))),
            Some(UserState::Disabled) => Some(badge(Tone::Neutral, t("已停用", "Disabled"))),
        };
        (login::label(&email, t("工号", "Agent")), " ", state).into_any()
    })
    .into_any()
}

/// Shows how one agent signs in, and creates or resets the login.
#[component]
pub fn AgentLogin(number: String, on_change: Callback<()>) -> impl IntoView {
    let (number, users) = (StoredValue::new(number), Users::load());
    let agent = load(move || get_agent(&number.get_value()).with_response_type::<Value>());
    let (open, reset) = (RwSignal::new(false), StoredValue::new(false));
    Effect::new(move |was_open: Option<bool>| {
        if !open.get() && was_open == Some(true) {
            agent.reload();
            users.reload();
            on_change.run(());
        }
        open.get()
    });
    let button = move |is_reset: bool| {
        let click = move |_| {
            reset.set_value(is_reset);
            open.set(true);
        };
        view! { <button type="button" class:main=!is_reset on:click=click>{icon("key")}{action_label(is_reset)}</button> }.into_any()
    };
    let content = agent.show(move |agent| {
        let email = agent["document"]["user"].as_str().unwrap_or_default();
        let (help, action) = if users.state(email).is_none() {
            let help = t(
                "开通后，坐席用工号和密码登录工作台，无需邮箱。",
                "With a login, the agent signs in to the desk by number and needs no email address.",
            );
            (view! { <p class="soft">{help}</p> }.into_any(), button(false))
        } else if login::agent_number(email) == Some(&number.get_value()) {
            (sign_in_link(), button(true))
        } else {
            let manage = view! { <ButtonLink to="/users" label=t("管理用户", "Manage users")/> };
            (().into_any(), manage.into_any())
        };
        let user = description_list(vec![(t("关联用户", "Linked user"), user_view(users, email))]);
        view! { <div class="panel agent-panel">{user}{help}<div>{action}</div></div> }.into_any()
    });
    let on_done = Callback::new(move |()| open.set(false));
    view! {
        {content}
        <Dialog open title=t("登录账号", "Login")><IssuePasswords numbers=vec![number.get_value()] reset=reset.get_value() on_done/></Dialog>
    }
}

fn action_label(reset: bool) -> &'static str {
    if reset { t("重置密码", "Reset password") } else { t("开通登录", "Create login") }
}

/// The link names the account, because other accounts can have the same agent numbers.
fn sign_in_link() -> AnyView {
    let account = session::account().unwrap_or_default();
    let url = format!("{}/desk?company={account}", router::base_url());
    view! { <div class="sign-in-link"><p class="soft">{t("坐席登录地址", "Sign-in link for agents")}</p>{code(&url)}</div> }.into_any()
}

/// Asks for confirmation, creates or resets the logins, and shows their passwords.
#[component]
pub fn IssuePasswords(numbers: Vec<String>, reset: bool, on_done: Callback<()>) -> impl IntoView {
    let (mutation, result) = (Mutation::new(), RwSignal::new(None::<AgentPasswords>));
    let subject = match numbers.as_slice() {
        [number] => format!("{} {number}", t("坐席", "Agent")),
        _ => selected_count(numbers.len()),
    };
    let (consequence, skipped) = if reset {
        (
            t(
                "将生成新的工号登录密码。原密码立即失效，已登录的坐席需要重新登录。未开通的坐席将同时开通。",
                "This generates a new password for sign-in by number. The old one stops working, and its sessions end. An agent without a login gets one.",
            ),
            t(
                "没有可重置的密码。用邮箱登录的坐席，请在“用户”中生成密码重置链接。",
                "No password was reset. For agents who sign in by email, create a reset link under Users.",
            ),
        )
    } else {
        (
            t(
                "将为未开通的坐席生成初始密码，用工号即可登录。",
                "Each agent without a login gets an initial password and signs in by number.",
            ),
            t("所选坐席均已开通登录。", "These agents already have logins."),
        )
    };
    let logins = StoredValue::new(NewAgentLogins { agent_nos: numbers, reset: Some(reset) });
    let on_submit = move |_| {
        let request = create_agent_logins(&logins.get_value());
        mutation.run(request.send(), move |generated| result.set(Some(generated)));
    };
    move || {
        match (result.get(), subject.clone()) {
        (Some(generated), _) => {
            let note = generated.passwords.is_empty().then(|| view! { <p role="status">{skipped}</p> });
            view! { <div class="agent-panel">{note}<Passwords generated on_done/></div> }.into_any()
        }
        (None, subject) => view! {
            <Form mutation submit=action_label(reset) on_submit><strong>{subject}</strong><p>{consequence}</p></Form>
        }
        .into_any(),
    }
    }
}

#[component]
pub fn Passwords(generated: AgentPasswords, on_done: Callback<()>) -> impl IntoView {
    let AgentPasswords { passwords, workbook } = generated;
    let mut columns = vec![
        column(t("坐席工号", "Agent number"), "num", |row: &AgentPassword| {
            row.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |row| row.name.clone().into_any()),
        column(t("初始密码", "Initial password"), "mono", |row| {
            copyable(row.password.as_deref())
        }),
    ];
    if passwords.iter().any(|row| row.sip_password.is_some()) {
        let title = t("SIP 话机密码", "SIP phone password");
        columns.push(column(title, "mono", |row| copyable(row.sip_password.as_deref())));
    }
    let warning = t(
        "密码只显示这一次，请下载或复制后分别发给坐席。",
        "Passwords are shown only once. Download or copy them, and give each agent their own.",
    );
    let list = (!passwords.is_empty()).then(|| view! {
        <Callout tone=Tone::Warn>{warning}</Callout>
        <section aria-label=t("初始密码", "Initial passwords")>{table(&passwords, &columns, None)}</section>
        {sign_in_link()}
    });
    let download = workbook.map(|workbook| {
        let save = move |_| {
            let binary = window().atob(&workbook).unwrap_or_default();
            let bytes: Vec<u8> = binary.chars().map(|byte| byte as u8).collect();
            let name = t("坐席初始密码.xlsx", "agent-passwords.xlsx");
            save_file(name, &bytes, "application/octet-stream");
        };
        view! { <button type="button" class="main" on:click=save>{icon("export")}{t("下载密码表", "Download passwords")}</button> }
    });
    view! {
        {list}
        <footer>{download}<button type="button" on:click=move |_| on_done.run(())>{t("完成", "Done")}</button></footer>
    }
}

fn copyable(password: Option<&str>) -> AnyView {
    password.map(|password| (password.to_owned(), copy(password))).into_any()
}
