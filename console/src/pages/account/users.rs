//! The account's users, their roles and invitations.

use leptos::prelude::*;
use yunling_console_pure::login;

use crate::api::operations::{
    change_user, get_sign_in_options, invite_user, list_invitations, list_users, remove_user,
    remove_user_second_factor, reset_user_password, withdraw_invitation,
};
use crate::api::types::{
    Invitation, InvitationList, NewInvitation, Role, User, UserChange, UserList, UserState,
};
use crate::components::{
    ActionButton, ButtonLink, Column, Confirm, Dialog, EmptyState, Filters, Form, FormValues, Load,
    Mutation, PageHeader, Section, Tone, badge, checkbox, choice, code, column, column_with, icon,
    load, nothing, table, text, toast,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::agents::IssuePasswords;
use crate::{labels, router, session, time};

#[component]
pub fn UsersPage() -> impl IntoView {
    let (users, invitations) = (load(list_users), load(list_invitations));
    let (open, is_editing) = (RwSignal::new(false), RwSignal::new(false));
    let selected_user = RwSignal::new(None::<User>);
    Effect::new(move |_| is_editing.set(selected_user.read().is_some()));
    let pending = invitations.show(move |list| {
        if list.invitations.is_empty() {
            return nothing();
        }
        let rows = table(&list.invitations, &invitation_columns(invitations, users), None);
        view! { <Section title=t("待接受的邀请", "Pending invitations")>{rows}</Section> }
            .into_any()
    });
    let rows =
        users.show(move |list| match shown_users(list, &invitations.get().unwrap_or_default()) {
            users if users.is_empty() => {
                view! { <EmptyState title=t("没有符合条件的用户", "No matching users")/> }
                    .into_any()
            }
            users => table(&users, &columns(selected_user), None),
        });
    let roles = Role::ALL.iter().filter(|role| **role != Role::Operator);
    let roles = roles.map(|role| (role.as_str(), labels::role(*role)));
    let roles: Vec<_> = [("", t("全部", "All"))].into_iter().chain(roles).collect();
    let fields = vec![
        text("q", t("查找用户", "Find users"))
            .placeholder(t("工号、姓名或邮箱", "Number, name, email")),
        choice("withRole", t("角色", "Role"), &roles),
    ];
    view! {
        <PageHeader title=t("用户", "Users") subtitle=t("控制台用户及其角色。", "Console users and their roles.")>
            <ButtonLink to="/user-documents" icon="docs" label="YAML"/>
            <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("邀请", "Invite")}</button>
        </PageHeader>
        <Dialog open title=t("邀请用户", "Invite user")><InviteForm invitations/></Dialog>
        <Dialog open=is_editing title=t("用户", "User")>
            {selected_user.get_untracked().map(|user| view! { <EditForm user open=is_editing users/> })}
        </Dialog>
        <Filters fields/>
        {rows}{pending}
    }
}

/// The users that match the filters, with agents' logins last. Invitees have their own table.
fn shown_users(UserList { mut users }: UserList, pending: &InvitationList) -> Vec<User> {
    let (search, role) = (router::query_param("q").to_lowercase(), router::query_param("withRole"));
    users.retain(|user| {
        let text =
            format!("{} {}", sign_in_name(&user.email), user.name.as_deref().unwrap_or_default());
        text.to_lowercase().contains(&search)
            && (role.is_empty() || user.role.as_str() == role)
            && pending.invitations.iter().all(|invitation| invitation.email != user.email)
    });
    let (mut users, logins): (Vec<_>, Vec<_>) =
        users.into_iter().partition(|user| login::agent_number(&user.email).is_none());
    users.extend(logins);
    users
}

fn sign_in_name(email: &str) -> String {
    login::label(email, t("工号", "Agent"))
}

/// The number of the agent that is linked to this user, tracked.
fn linked_agent(email: &str) -> Option<String> {
    let agents = names::documents(Kind::Agent);
    agents.iter().find(|(_, agent)| agent["user"] == email).map(|(number, _)| number.clone())
}

fn columns(selected_user: RwSignal<Option<User>>) -> Vec<Column<User>> {
    vec![
        column(t("登录名", "Signs in as"), "", |user: &User| {
            sign_in_name(&user.email).into_any()
        }),
        column(t("姓名", "Name"), "", |user| user.name.clone().into_any()),
        column(t("角色", "Role"), "", |user| labels::role(user.role).into_any()),
        column(t("关联坐席", "Linked agent"), "num", |user| {
            let email = user.email.clone();
            let link = |number: String| {
                let url = router::href(&format!("/agents/{number}"));
                view! { <a href=url>{number}</a> }
            };
            (move || linked_agent(&email).map(link)).into_any()
        }),
        column(t("状态", "Status"), "", |user| match user.state {
            UserState::Active => badge(Tone::Good, t("正常", "Active")),
            UserState::Invited => badge(Tone::Busy, t("已邀请", "Invited")),
            UserState::Disabled => badge(Tone::Neutral, t("已停用", "Disabled")),
        }),
        column(t("两步验证", "2FA"), "", |user| {
            if user.second_factor {
                badge(Tone::Good, t("已启用", "Enabled"))
            } else {
                badge(Tone::Neutral, t("未启用", "Disabled"))
            }
        }),
        column(t("最近登录", "Last sign-in"), "num", |user| {
            time::timestamp_opt(user.last_sign_in_at.as_ref())
        }),
        column_with("", "", move |user: &User| {
            if session::me().is_some_and(|me| me.email == user.email) {
                return badge(Tone::Good, t("当前用户", "You"));
            }
            if !can_assign_role(user.role) {
                return nothing();
            }
            let user = user.clone();
            view! { <button type="button" on:click=move |_| selected_user.set(Some(user.clone()))>{icon("settings")}{t("编辑", "Edit")}</button> }.into_any()
        }),
    ]
}

/// Whether the current user may assign this role, and edit a user who has it. Users cannot grant
/// more than they have; a user manager has the scopes of every role, except an owner's
/// `accounts:manage`.
pub fn can_assign_role(role: Role) -> bool {
    match role {
        Role::Operator => false,
        Role::Owner => session::has_scope("accounts:manage"),
        Role::Admin | Role::Analyst | Role::Supervisor | Role::Agent => true,
    }
}

/// The roles that the current user may assign.
fn roles() -> Vec<(&'static str, &'static str)> {
    let roles = Role::ALL.iter().copied().filter(|role| can_assign_role(*role));
    roles.map(|role| (role.as_str(), labels::role(role))).collect()
}

pub fn parse_role(name: &str) -> Option<Role> {
    Role::ALL.iter().copied().find(|role| role.as_str() == name)
}

fn role_descriptions() -> &'static str {
    t(
        "所有者：全部权限，含子账号管理。管理员：本账号的全部权限。分析员：只读。班长：另可发起呼叫、查看完整号码。坐席：仅可呼叫。",
        "Owner: full access, including sub-accounts. Admin: full access to this account. Analyst: read-only. Supervisor: can also place calls and view full numbers. Agent: calls only.",
    )
}

#[component]
fn InviteForm(invitations: Load<InvitationList>) -> impl IntoView {
    let (mutation, email_and_link) = (Mutation::new(), RwSignal::new(None::<(String, String)>));
    let on_submit = move |values: FormValues| {
        let Some(role) = parse_role(&values.text("role")) else { return };
        let invitation =
            NewInvitation { email: values.text("email"), name: values.optional("name"), role };
        mutation.run(invite_user(&invitation).send(), move |created| {
            email_and_link.set(Some((created.email, created.url)));
            invitations.reload();
        });
    };
    let hint = t(
        "坐席无需邀请，可在“坐席”页开通工号登录。",
        "Agents need no invitation: create their logins on the Agents page.",
    );
    move || {
        match email_and_link.get() {
        Some((email, url)) => view! { <ShareableLink email url/> }.into_any(),
        None => view! {
            <Form mutation submit=t("邀请", "Invite") on_submit>
                {text("email", t("邮箱", "Email")).hint(hint).required().view(Some(mutation))}
                {text("name", t("姓名", "Name")).view(Some(mutation))}
                {choice("role", t("角色", "Role"), &roles()).value("analyst").hint(role_descriptions()).required().view(Some(mutation))}
            </Form>
        }
        .into_any(),
    }
    }
}

/// Shows a link to pass on by hand, because not every installation sends email.
#[component]
fn ShareableLink(email: String, url: String) -> impl IntoView {
    let has_mailbox = login::agent_number(&email).is_none();
    let options = load(|| get_sign_in_options().without_credential());
    let mail_note = move || {
        let sends_mail = has_mailbox && options.get().is_some_and(|options| options.mail);
        sends_mail.then(|| view! { <p class="soft">{t("该链接也会通过邮件发送。", "The link is also sent by email.")}</p> })
    };
    view! {
        <p>{t("请将此链接发给 ", "Send this link to ")}<strong>{sign_in_name(&email)}</strong>{t("。链接仅在有效期内可使用一次。", ". It can be used once, before it expires.")}</p>
        {code(&url)}
        {mail_note}
    }
}

fn invitation_columns(
    invitations: Load<InvitationList>,
    users: Load<UserList>,
) -> Vec<Column<Invitation>> {
    vec![
        column(t("邮箱", "Email"), "", |invitation: &Invitation| {
            invitation.email.clone().into_any()
        }),
        column(t("角色", "Role"), "", |invitation| {
            let role =
                Role::ALL.iter().copied().find(|role| role.as_str() == invitation.role.as_str());
            role.map(labels::role).into_any()
        }),
        column(t("邀请人", "Invited by"), "", |invitation| {
            super::audit::actor(&invitation.invited_by, None).into_any()
        }),
        column(t("过期时间", "Expires"), "num", |invitation| {
            time::timestamp(&invitation.expires_at)
        }),
        column_with("", "", move |invitation: &Invitation| {
            let id = invitation.id.clone();
            let on_click = move |mutation: Mutation| {
                mutation.run(withdraw_invitation(&id).send(), move |()| {
                    invitations.reload();
                    users.reload();
                });
            };
            view! { <ActionButton icon="cross" label=t("撤回", "Revoke") on_click/> }.into_any()
        }),
    ]
}

#[component]
fn EditForm(user: User, open: RwSignal<bool>, users: Load<UserList>) -> impl IntoView {
    let (mutation, link) = (Mutation::new(), RwSignal::new(None::<String>));
    let (email, is_resetting) = (StoredValue::new(user.email.clone()), RwSignal::new(false));
    let is_active = user.state != UserState::Disabled;
    let fields = view! {
        <p><strong>{sign_in_name(&user.email)}</strong></p>
        {text("name", t("姓名", "Name")).value(user.name.as_deref().unwrap_or_default()).view(Some(mutation))}
        {choice("role", t("角色", "Role"), &roles()).value(user.role.as_str()).hint(role_descriptions()).required().view(Some(mutation))}
        {checkbox("active", t("允许登录", "Allow sign-in")).value(&is_active.to_string()).view(Some(mutation))}
    };
    let close = move || {
        open.set(false);
        users.reload();
    };
    let on_submit = move |values: FormValues| {
        let change = UserChange {
            disabled: Some(!values.is_checked("active")),
            name: Some(values.text("name")),
            role: parse_role(&values.text("role")),
        };
        mutation.run(change_user(&email.get_value(), &change).send(), move |_| close());
    };
    let create_link = move |mutation: Mutation| {
        let request = reset_user_password(&email.get_value());
        mutation.run(request.send(), move |created| link.set(Some(created.url)));
    };
    let number =
        linked_agent(&user.email).filter(|number| login::agent_number(&user.email) == Some(number));
    let reset = number.map(|number| {
        let title = t("重置密码", "Reset password");
        let on_done = Callback::new(move |()| is_resetting.set(false));
        view! {
            <button type="button" on:click=move |_| is_resetting.set(true)>{title}</button>
            <Dialog open=is_resetting title><IssuePasswords numbers=vec![number.clone()] reset=true on_done/></Dialog>
        }
    });
    let disable_2fa = move |mutation: Mutation| {
        mutation.run(remove_user_second_factor(&email.get_value()).send(), move |()| {
            toast(t("两步验证已关闭", "Two-factor authentication disabled"));
            users.reload();
        });
    };
    let message = t("该用户将无法再登录。", "This user will no longer be able to sign in.");
    let on_confirm = move |mutation: Mutation, confirm_open: RwSignal<bool>| {
        mutation.run(remove_user(&email.get_value()).send(), move |()| {
            confirm_open.set(false);
            close();
        });
    };
    view! {
        <Form mutation submit=t("保存", "Save") on_submit>{fields}</Form>
        {move || link.get().map(|url| view! { <ShareableLink email=email.get_value() url/> })}
        <div class="secondary-actions">
            {reset}
            <ActionButton icon="key" label=t("生成密码重置链接", "Create password reset link") on_click=create_link/>
            {user.second_factor.then(|| view! { <ActionButton label=t("关闭两步验证", "Disable 2FA") on_click=disable_2fa/> })}
            <Confirm label=t("移除", "Remove") message on_confirm/>
        </div>
    }
}
