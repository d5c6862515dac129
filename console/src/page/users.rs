//! Who may sign in to the account, and what they may do there.

use leptos::prelude::*;

use crate::api::operations::{
    change_user, get_sign_in_options, invite_user, list_invitations, list_users, remove_user,
    remove_user_second_factor, reset_user_password, withdraw_invitation,
};
use crate::api::types::{
    Invitation, InvitationList, NewInvitation, Role, User, UserChange, UserList, UserState,
};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, Values, Work, badge, button, choice, code, column, column_with, confirm,
    dialog, form, head, icon, link, listing, load, nothing, section, table, text, toast,
};
use crate::{session, time, words};

pub fn page() -> AnyView {
    let (users, invitations) = (load(list_users), load(list_invitations));
    let open = RwSignal::new(false);
    let invite = view! { <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("邀请", "Invite")}</button> };
    let chosen = RwSignal::new(None::<User>);
    let changing = RwSignal::new(false);
    Effect::new(move |_| changing.set(chosen.read().is_some()));
    let files = link("/user-documents", "docs", "YAML");
    view! {
        {head(t("用户", "Users"), t("控制台用户及其角色。", "Console users and their roles."), view! { {files}{invite} }.into_any())}
        {dialog(open, t("邀请用户", "Invite user"), move || invitation(invitations))}
        {dialog(changing, t("用户", "User"), move || {
            chosen.get().map(|user| change(user, changing, users)).into_any()
        })}
        {listing(users, |list| (list.users, None), move || columns(chosen), None, nothing)}
        {invitations.show(move |list| if list.invitations.is_empty() { nothing() } else {
            section(t("待接受的邀请", "Pending invitations"), table(&list.invitations, &invited(invitations), None))
        })}
    }
    .into_any()
}

fn columns(chosen: RwSignal<Option<User>>) -> Vec<Column<User>> {
    vec![
        column(t("邮箱", "Email"), "", |user: &User| user.email.clone().into_any()),
        column(t("姓名", "Name"), "", |user| user.name.clone().into_any()),
        column(t("角色", "Role"), "", |user| words::role(user.role).into_any()),
        column(t("状态", "Status"), "", |user| match user.state {
            UserState::Active => badge(Tone::Good, t("正常", "Active")),
            UserState::Invited => badge(Tone::Busy, t("已邀请", "Invited")),
            UserState::Disabled => badge(Tone::Plain, t("已停用", "Disabled")),
        }),
        column(t("两步验证", "Two-factor authentication"), "", |user| {
            if user.second_factor {
                badge(Tone::Good, t("已启用", "Enabled"))
            } else {
                badge(Tone::Plain, t("未启用", "Disabled"))
            }
        }),
        column(t("最近登录", "Last sign-in"), "num", |user| {
            time::when_some(user.last_sign_in_at.as_ref())
        }),
        column_with("", "", move |user: &User| {
            if session::me().is_some_and(|me| me.email == user.email) {
                return badge(Tone::Good, t("当前用户", "You"));
            }
            if !may_give(user.role) {
                return nothing();
            }
            let user = user.clone();
            view! { <button type="button" on:click=move |_| chosen.set(Some(user.clone()))>{icon("settings")}{t("编辑", "Edit")}</button> }.into_any()
        }),
    ]
}

/// Whether the reader may make somebody this, and change a user who is. Nobody gives more than they have:
/// whoever manages users has what every role has, but for the owners' sub-accounts.
pub fn may_give(role: Role) -> bool {
    match role {
        Role::Operator => false,
        Role::Owner => session::may("accounts:manage"),
        Role::Admin | Role::Analyst | Role::Supervisor | Role::Agent => true,
    }
}

/// The roles that the reader may give.
fn roles() -> Vec<(&'static str, &'static str)> {
    let roles = Role::ALL.iter().copied().filter(|role| may_give(*role));
    roles.map(|role| (role.as_str(), words::role(role))).collect()
}

/// The role that the API calls so.
pub fn role_named(name: &str) -> Option<Role> {
    Role::ALL.iter().copied().find(|role| role.as_str() == name)
}

/// What each role may do, in a sentence.
const fn about_roles() -> (&'static str, &'static str) {
    (
        "所有者：全部权限，含子账号管理。管理员：本账号的全部权限。分析员：只读。班长：另可发起呼叫、查看完整号码。坐席：仅可呼叫。",
        "Owner: full access, including sub-accounts. Admin: full access to this account. Analyst: read-only. Supervisor: can also place calls and view full numbers. Agent: calls only.",
    )
}

fn invitation(invitations: Load<InvitationList>) -> AnyView {
    let (work, sent) = (Work::new(), RwSignal::new(None::<(String, String)>));
    (move || match sent.get() {
        Some((email, url)) => passed_on(&email, &url),
        None => {
            let (zh, en) = about_roles();
            let fields = view! {
                {text("email", t("邮箱", "Email")).required().view(Some(work))}
                {text("name", t("姓名", "Name")).view(Some(work))}
                {choice("role", t("角色", "Role"), &roles()).value("analyst").hint(t(zh, en)).required().view(Some(work))}
            };
            form(work, fields.into_any(), t("邀请", "Invite"), move |values: Values| {
                let Some(role) = role_named(&values.text("role")) else { return };
                let new = NewInvitation { email: values.text("email"), name: values.some("name"), role };
                work.run(invite_user(&new).send(), move |made| {
                    sent.set(Some((made.email, made.url)));
                    invitations.again();
                });
            })
        }
    })
    .into_any()
}

/// A link that one passes on: not every platform sends mail.
fn passed_on(email: &str, url: &str) -> AnyView {
    let options = load(|| get_sign_in_options().without_credential());
    let mailed = move || {
        let sends_mail = options.get().is_some_and(|options| options.mail);
        sends_mail.then(|| view! { <p class="soft">{t("该链接也会通过邮件发送。", "The link is also sent by email.")}</p> })
    };
    view! {
        <p>{t("请将此链接发给 ", "Send this link to ")}<strong>{email.to_owned()}</strong>{t("。链接仅在有效期内可使用一次。", ". It can be used once, before it expires.")}</p>
        {code(url)}
        {mailed}
    }
    .into_any()
}

fn invited(invitations: Load<InvitationList>) -> Vec<Column<Invitation>> {
    vec![
        column(t("邮箱", "Email"), "", |one: &Invitation| one.email.clone().into_any()),
        column(t("角色", "Role"), "", |one| {
            let role = Role::ALL.iter().copied().find(|role| role.as_str() == one.role.as_str());
            role.map(words::role).into_any()
        }),
        column(t("邀请人", "Invited by"), "", |one| one.invited_by.clone().into_any()),
        column(t("过期时间", "Expires"), "num", |one| time::when(&one.expires_at)),
        column_with("", "", move |one: &Invitation| {
            let id = one.id.clone();
            button("cross", t("撤回", "Revoke"), move |work| {
                work.run(withdraw_invitation(&id).send(), move |()| invitations.again());
            })
        }),
    ]
}

fn change(user: User, open: RwSignal<bool>, users: Load<UserList>) -> AnyView {
    let (work, link) = (Work::new(), RwSignal::new(None::<String>));
    let (email, changed, reset, factor, gone) = (
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
        user.email.clone(),
    );
    let (zh, en) = about_roles();
    let is_active = user.state != UserState::Disabled;
    let fields = view! {
        <p><strong>{email.clone()}</strong></p>
        {text("name", t("姓名", "Name")).value(user.name.as_deref().unwrap_or_default()).view(Some(work))}
        {choice("role", t("角色", "Role"), &roles()).value(user.role.as_str()).hint(t(zh, en)).required().view(Some(work))}
        {crate::part::check("active", t("允许登录", "Allow sign-in")).value(if is_active { "true" } else { "" }).view(Some(work))}
    };
    let send = move |values: Values| {
        let change = UserChange {
            disabled: Some(!values.ticked("active")),
            name: Some(values.text("name")),
            role: role_named(&values.text("role")),
        };
        work.run(change_user(&changed, &change).send(), move |_| {
            open.set(false);
            users.again();
        });
    };
    let new_password =
        button("key", t("生成密码重置链接", "Create password reset link"), move |work| {
            work.run(reset_user_password(&reset).send(), move |made| link.set(Some(made.url)));
        });
    let no_factor = user.second_factor.then(|| {
        button("", t("关闭两步验证", "Disable 2FA"), move |work| {
            work.run(remove_user_second_factor(&factor).send(), move |()| {
                toast(t("两步验证已关闭", "Two-factor authentication disabled"));
                users.again();
            });
        })
    });
    let what = t("该用户将无法再登录。", "This user will no longer be able to sign in.");
    let remove = confirm(t("移除", "Remove"), what, move |work, sure| {
        work.run(remove_user(&gone).send(), move |()| {
            sure.set(false);
            open.set(false);
            users.again();
        });
    });
    view! {
        {form(work, fields.into_any(), t("保存", "Save"), send)}
        {move || link.get().map(|url| passed_on(&email, &url))}
        <p class="further">{new_password}{no_factor}{remove}</p>
    }
    .into_any()
}
