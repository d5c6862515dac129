//! Links go by mail to those whom they are for, where mail is set up. Whoever made one has it all the
//! same.

use super::invite::Invited;
use crate::auth::{Granted, ManageUsers};
use crate::config::directory::Account;
use crate::ports::Letter;
use crate::requests::idempotency::Once;
use crate::secrets::Plain;
use crate::{App, mail};
use yunling_domain::{AccountId, Lang};
use yunling_store::invitations::Purpose;

/// Sends a link that somebody has made, in the language in which they asked for it. For a repeat of their
/// request nothing is sent again. Whoever has their answer after this has a letter that is stored.
pub async fn mail_link(
    app: &App,
    caller: &Granted<ManageUsers>,
    purpose: Purpose,
    link: &Once<Invited>,
    lang: Lang,
) {
    if !link.replayed {
        let by = caller.user().map(|by| &*by.user.email);
        post(app, (caller.account(), by), purpose, &link.outcome, lang).await;
    }
}

/// The same, made by a user of this address, or by nobody who has one.
pub(super) async fn post(
    app: &App,
    (account, by): (&AccountId, Option<&str>),
    purpose: Purpose,
    link: &Invited,
    lang: Lang,
) {
    let Some(account) = app.directory().account(account).cloned() else { return };
    let letter = letter(&account, by, purpose, link, lang);
    mail::post(app, &letter, link.expires_at).await;
}

fn letter(
    account: &Account,
    by: Option<&str>,
    purpose: Purpose,
    link: &Invited,
    lang: Lang,
) -> Letter {
    let (name, url, zone) = (&account.name, &link.url, account.zone.name());
    let until = link.expires_at.rfc3339(account.zone);
    let until = format!("{} {}", &until[..10], &until[11..16]);
    let (subject, text) = match (purpose, lang) {
        (Purpose::Invitation, Lang::Zh) => {
            let who = by.map_or_else(|| "您受邀".to_owned(), |by| format!("{by} 邀请您"));
            (
                format!("邀请您加入云铃：{name}"),
                format!(
                    "{who}加入云铃账号“{name}”。\n\n打开链接设置密码，即可登录：\n{url}\n\n链接只能使用一次，有效期至 {until}（{zone}）。\n"
                ),
            )
        }
        (Purpose::Invitation, Lang::En) => {
            let who = by.map_or_else(
                || "You have been invited".to_owned(),
                |by| format!("{by} has invited you"),
            );
            (
                format!("Invitation to Yunling: {name}"),
                format!(
                    "{who} to the account {name} on Yunling.\n\nSet a password to accept the invitation:\n{url}\n\nThe link can be used once and expires at {until} ({zone}).\n"
                ),
            )
        }
        (Purpose::PasswordReset, Lang::Zh) => {
            let who = by.map_or_else(|| "有人".to_owned(), |by| format!("{by} "));
            (
                format!("重设云铃密码：{name}"),
                format!(
                    "{who}申请重设您在云铃账号“{name}”的密码。\n\n打开链接设置新密码：\n{url}\n\n链接只能使用一次，有效期至 {until}（{zone}）。如不需要，请忽略此邮件，密码不会改变。\n"
                ),
            )
        }
        (Purpose::PasswordReset, Lang::En) => {
            let who = by.unwrap_or("Somebody");
            (
                format!("Reset your Yunling password: {name}"),
                format!(
                    "{who} requested a password reset for your user in the account {name} on Yunling.\n\nSet a new password:\n{url}\n\nThe link can be used once and expires at {until} ({zone}). To keep your current password, ignore this email.\n"
                ),
            )
        }
    };
    Letter { id: link.id.clone(), to: link.email.clone(), subject, text: Plain::new(text) }
}
