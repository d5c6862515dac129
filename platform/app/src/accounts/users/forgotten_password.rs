//! Self-service password reset by an emailed link.

use yunling_domain::error_code::MAIL_NOT_SET_UP;
use yunling_domain::{AccountId, Lang};
use yunling_store::accounts::invitations::InvitationPurpose;
use yunling_store::accounts::{audit, invitations};
use yunling_store::{StoreError, WritePriority};

use super::link::build_link;
use super::mail_link::send_link;
use crate::accounts::sign_in::{ClientInfo, active_user, throttle_link_request};
use crate::config::documents::Email;
use crate::config::snapshot::User;
use crate::requests::fields::bad_field;
use crate::{App, AppError};

/// Emails a reset link for each account in which this address may sign in. Operators get none: they
/// can act in every account, so one mailbox would open them all.
///
/// The work runs after the response, so neither the response nor its timing reveals whether the
/// user exists.
///
/// # Errors
/// `MAIL_NOT_SET_UP`; `BAD_PARAMETER` for an invalid address; `TOO_MANY_SIGN_INS`.
pub fn send_reset_links(
    app: &App,
    email: &str,
    client: &ClientInfo,
    lang: Lang,
) -> Result<(), AppError> {
    if !app.sends_mail() {
        return Err(AppError::new(MAIL_NOT_SET_UP));
    }
    let email = email.parse::<Email>().map_err(|problem| bad_field("email", problem))?.to_string();
    throttle_link_request(app, &email, client)?;
    // A login has no mailbox, and a new link would replace the one from its administrator.
    if super::login_number(&email).is_some() {
        return Ok(());
    }
    let config = app.config();
    let accounts = config.users(&email).iter().map(|user| user.account.clone());
    let accounts: Vec<AccountId> =
        accounts.filter(|account| !account.as_str().is_empty()).collect();
    let (app, actor) = (app.clone(), format!("somebody at {}", client.address));
    tokio::spawn(async move {
        for account in accounts {
            let Some(user) = active_user(&app, &account, &email) else { continue };
            if let Err(error) = send(&app, &user, &actor, lang).await {
                tracing::error!(to = %email, %error, "failed to create a password reset link");
            }
        }
    });
    Ok(())
}

async fn send(app: &App, user: &User, actor: &str, lang: Lang) -> Result<(), StoreError> {
    let recipient = (user.email.to_string(), user.role, user.name.clone());
    let link = build_link(app, (&user.account, actor), InvitationPurpose::PasswordReset, recipient);
    let (row, entry) = (link.row, link.entry);
    let writer = app.store().writer();
    writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                invitations::insert(tx, &row).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    send_link(app, (&user.account, None), InvitationPurpose::PasswordReset, &link.issued, lang)
        .await;
    Ok(())
}
