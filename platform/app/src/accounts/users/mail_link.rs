//! Emails links to their recipients, if mail is configured. The creator receives the link either
//! way.

use yunling_domain::{AccountId, Lang};
use yunling_store::accounts::invitations::InvitationPurpose;

use super::invite::IssuedLink;
use crate::auth::{Granted, ManageUsers};
use crate::config::snapshot::Account;
use crate::ports::OutgoingEmail;
use crate::requests::idempotency::IdempotentOutcome;
use crate::secrets::PlainSecret;
use crate::{App, mail};

/// Emails a link in the language of its creator's request. A replayed request sends nothing. The
/// email is stored before this returns.
pub async fn mail_link(
    app: &App,
    principal: &Granted<ManageUsers>,
    purpose: InvitationPurpose,
    link: &IdempotentOutcome<IssuedLink>,
    lang: Lang,
) {
    if !link.replayed {
        let creator = principal.user().map(|creator| &*creator.user.email);
        send_link(app, (principal.account(), creator), purpose, &link.outcome, lang).await;
    }
}

/// Emails a link. `creator` is the creator's address, if they have one.
pub(super) async fn send_link(
    app: &App,
    (account, creator): (&AccountId, Option<&str>),
    purpose: InvitationPurpose,
    link: &IssuedLink,
    lang: Lang,
) {
    if super::login_number(&link.email).is_some() {
        return;
    }
    let Some(account) = app.config().account(account).cloned() else { return };
    let email = compose_email(&account, creator, purpose, link, lang);
    mail::enqueue(app, &email, link.expires_at).await;
}

fn compose_email(
    account: &Account,
    creator: Option<&str>,
    purpose: InvitationPurpose,
    link: &IssuedLink,
    lang: Lang,
) -> OutgoingEmail {
    let (name, url, zone) = (&account.name, &link.url, account.zone.name());
    let expires = link.expires_at.rfc3339(account.zone);
    let expires = format!("{} {}", &expires[..10], &expires[11..16]);
    let (subject, text) = match (purpose, lang) {
        (InvitationPurpose::Invitation, Lang::Zh) => {
            let creator_text =
                creator.map_or_else(|| "您受邀".to_owned(), |creator| format!("{creator} 邀请您"));
            (
                format!("邀请您加入云铃：{name}"),
                format!(
                    "{creator_text}加入云铃账号“{name}”。\n\n打开链接设置密码，即可登录：\n{url}\n\n链接只能使用一次，有效期至 {expires}（{zone}）。\n"
                ),
            )
        }
        (InvitationPurpose::Invitation, Lang::En) => {
            let creator_text = creator.map_or_else(
                || "You have been invited".to_owned(),
                |creator| format!("{creator} has invited you"),
            );
            (
                format!("Invitation to Yunling: {name}"),
                format!(
                    "{creator_text} to the account {name} on Yunling.\n\nSet a password to accept the invitation:\n{url}\n\nThe link can be used once and expires at {expires} ({zone}).\n"
                ),
            )
        }
        (InvitationPurpose::PasswordReset, Lang::Zh) => {
            let creator_text =
                creator.map_or_else(|| "有人".to_owned(), |creator| format!("{creator} "));
            (
                format!("重设云铃密码：{name}"),
                format!(
                    "{creator_text}申请重设您在云铃账号“{name}”的密码。\n\n打开链接设置新密码：\n{url}\n\n链接只能使用一次，有效期至 {expires}（{zone}）。如不需要，请忽略此邮件，密码不会改变。\n"
                ),
            )
        }
        (InvitationPurpose::PasswordReset, Lang::En) => {
            let creator_text = creator.unwrap_or("Somebody");
            (
                format!("Reset your Yunling password: {name}"),
                format!(
                    "{creator_text} requested a password reset for your user in the account {name} on Yunling.\n\nSet a new password:\n{url}\n\nThe link can be used once and expires at {expires} ({zone}). To keep your current password, ignore this email.\n"
                ),
            )
        }
    };
    OutgoingEmail {
        id: link.id.clone(),
        to: link.email.clone(),
        subject,
        text: PlainSecret::new(text),
    }
}
