//! The account's users, their roles and invitations.

use leptos::prelude::*;

use crate::api::operations::{
    change_user, get_sign_in_options, invite_user, list_invitations, list_users, remove_user,
    remove_user_second_factor, reset_user_password, withdraw_invitation,
};
use crate::api::types::{
    Invitation, InvitationList, NewInvitation, Role, User, UserChange, UserList, UserState,
};
use crate::components::{
    Column, FormValues, Load, Mutation, Tone, badge, button, choice, code, column, column_with,
    confirm, dialog, form, icon, link, listing, load, nothing, page_header, section, table, text,
    toast,
};
use crate::lang::t;
use crate::{labels, session, time};

pub fn page() -> AnyView {
    let (users, invitations) = (load(list_users), load(list_invitations));
    let open = RwSignal::new(false);
    let invite = view! { <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("邀请", "Invite")}</button> };
    let selected_user = RwSignal::new(None::<User>);
    let is_editing = RwSignal::new(false);
    Effect::new(move |_| is_editing.set(selected_user.read().is_some()));
    let yaml_link = link("/user-documents", "docs", "YAML");
    view! {
        {page_header(t("用户", "Users"), t("控制台用户及其角色。", "Console users and their roles."), view! { {yaml_link}{invite} }.into_any())}
        {dialog(open, t("邀请用户", "Invite user"), move || invite_form(invitations))}
        {dialog(is_editing, t("用户", "User"), move || {
            selected_user.get().map(|user| edit_form(user, is_editing, users)).into_any()
        })}
        {listing(users, |list| (list.users, None), move || columns(selected_user), None, nothing)}
        {invitations.show(move |list| if list.invitations.is_empty() { nothing() } else {
            section(t("待接受的邀请", "Pending invitations"), table(&list.invitations, &invitation_columns(invitations), None))
        })}
    }
    .into_any()
}

fn columns(selected_user: RwSignal<Option<User>>) -> Vec<Column<User>> {
    vec![
        column(t("邮箱", "Email"), "", |user: &User| user.email.clone().into_any()),
        column(t("姓名", "Name"), "", |user| user.name.clone().into_any()),
        column(t("角色", "Role"), "", |user| labels::role(user.role).into_any()),
        column(t("状态", "Status"), "", |user| match user.state {
            UserState::Active => badge(Tone::Good, t("正常", "Active")),
            UserState::Invited => badge(Tone::Busy, t("已邀请", "Invited")),
            UserState::Disabled => badge(Tone::Neutral, t("已停用", "Disabled")),
        }),
        column(t("两步验证", "Two-factor authentication"), "", |user| {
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

const fn role_descriptions() -> (&'static str, &'static str) {
    (
        "所有者：全部权限，含子账号管理。管理员：本账号的全部权限。分析员：只读。班长：另可发起呼叫、查看完整号码。坐席：仅可呼叫。",
        "Owner: full access, including sub-accounts. Admin: full access to this account. Analyst: read-only. Supervisor: can also place calls and view full numbers. Agent: calls only.",
    )
}

fn invite_form(invitations: Load<InvitationList>) -> AnyView {
    let (mutation, email_and_link) = (Mutation::new(), RwSignal::new(None::<(String, String)>));
    (move || match email_and_link.get() {
        Some((email, url)) => shareable_link(&email, &url),
        None => {
            let (zh, en) = role_descriptions();
            let fields = view! {
                {text("email", t("邮箱", "Email")).required().view(Some(mutation))}
                {text("name", t("姓名", "Name")).view(Some(mutation))}
                {choice("role", t("角色", "Role"), &roles()).value("analyst").hint(t(zh, en)).required().view(Some(mutation))}
            };
            form(mutation, fields.into_any(), t("邀请", "Invite"), move |values: FormValues| {
                let Some(role) = parse_role(&values.text("role")) else { return };
                let invitation = NewInvitation { email: values.text("email"), name: values.optional("name"), role };
                mutation.run(invite_user(&invitation).send(), move |created| {
                    email_and_link.set(Some((created.email, created.url)));
                    invitations.reload();
                });
            })
        }
    })
    .into_any()
}

/// Shows a link to pass on by hand, because not every installation sends email.
fn shareable_link(email: &str, url: &str) -> AnyView {
    let options = load(|| get_sign_in_options().without_credential());
    let mail_note = move || {
        let sends_mail = options.get().is_some_and(|options| options.mail);
        sends_mail.then(|| view! { <p class="soft">{t("该链接也会通过邮件发送。", "The link is also sent by email.")}</p> })
    };
    view! {
        <p>{t("请将此链接发给 ", "Send this link to ")}<strong>{email.to_owned()}</strong>{t("。链接仅在有效期内可使用一次。", ". It can be used once, before it expires.")}</p>
        {code(url)}
        {mail_note}
    }
    .into_any()
}

fn invitation_columns(invitations: Load<InvitationList>) -> Vec<Column<Invitation>> {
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
            invitation.invited_by.clone().into_any()
        }),
        column(t("过期时间", "Expires"), "num", |invitation| {
            time::timestamp(&invitation.expires_at)
        }),
        column_with("", "", move |invitation: &Invitation| {
            let id = invitation.id.clone();
            button("cross", t("撤回", "Revoke"), move |mutation| {
                mutation.run(withdraw_invitation(&id).send(), move |()| invitations.reload());
            })
        }),
    ]
}

fn edit_form(user: User, open: RwSignal<bool>, users: Load<UserList>) -> AnyView {
    let (mutation, link) = (Mutation::new(), RwSignal::new(None::<String>));
    let (email, change_email, reset_email, factor_email, remove_email) = (
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
    );
    let (zh, en) = role_descriptions();
    let is_active = user.state != UserState::Disabled;
    let fields = view! {
        <p><strong>{email.clone()}</strong></p>
        {text("name", t("姓名", "Name")).value(user.name.as_deref().unwrap_or_default()).view(Some(mutation))}
        {choice("role", t("角色", "Role"), &roles()).value(user.role.as_str()).hint(t(zh, en)).required().view(Some(mutation))}
        {crate::components::checkbox("active", t("允许登录", "Allow sign-in")).value(if is_active { "true" } else { "" }).view(Some(mutation))}
    };
    let send = move |values: FormValues| {
        let change = UserChange {
            disabled: Some(!values.is_checked("active")),
            name: Some(values.text("name")),
            role: parse_role(&values.text("role")),
        };
        mutation.run(change_user(&change_email, &change).send(), move |_| {
            open.set(false);
            users.reload();
        });
    };
    let new_password = button(
        "key",
        t("生成密码重置链接", "Create password reset link"),
        move |mutation| {
            mutation.run(reset_user_password(&reset_email).send(), move |created| {
                link.set(Some(created.url))
            });
        },
    );
    let disable_2fa = user.second_factor.then(|| {
        button("", t("关闭两步验证", "Disable 2FA"), move |mutation| {
            mutation.run(remove_user_second_factor(&factor_email).send(), move |()| {
                toast(t("两步验证已关闭", "Two-factor authentication disabled"));
                users.reload();
            });
        })
    });
    let message = t("该用户将无法再登录。", "This user will no longer be able to sign in.");
    let remove = confirm(t("移除", "Remove"), message, move |mutation, confirm_open| {
        mutation.run(remove_user(&remove_email).send(), move |()| {
            confirm_open.set(false);
            open.set(false);
            users.reload();
        });
    });
    view! {
        {form(mutation, fields.into_any(), t("保存", "Save"), send)}
        {move || link.get().map(|url| shareable_link(&email, &url))}
        <p class="secondary-actions">{new_password}{disable_2fa}{remove}</p>
    }
    .into_any()
}
