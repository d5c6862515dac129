//! Whoever forgot their password sets another by a link that comes by mail, without anybody's help.

use super::link::make;
use super::mail_link::post;
use crate::accounts::sign_in::{Client, entitled, take_link};
use crate::config::directory::User;
use crate::config::documents::Email;
use crate::requests::fields::bad;
use crate::{App, AppError};
use yunling_domain::error_code::MAIL_NOT_SET_UP;
use yunling_domain::{AccountId, Lang};
use yunling_store::invitations::{self, Purpose};
use yunling_store::{Lane, StoreError, audit};

/// Sends a link for each account in which somebody with this address may sign in. Operators get none:
/// they may act in every account, and one mailbox would open them all.
///
/// Whether there is anybody is told neither by the answer nor by the time that it takes: all of it happens
/// after the answer.
///
/// # Errors
/// `MAIL_NOT_SET_UP`; `BAD_PARAMETER`: this is no address; `TOO_MANY_SIGN_INS`.
pub fn send_forgotten(app: &App, email: &str, client: &Client, lang: Lang) -> Result<(), AppError> {
    if !app.sends_mail() {
        return Err(AppError::new(MAIL_NOT_SET_UP));
    }
    let email = email.parse::<Email>().map_err(|problem| bad("email", problem))?.to_string();
    take_link(app, &email, client)?;
    let directory = app.directory();
    let accounts = directory.users(&email).iter().map(|user| user.account.clone());
    let accounts: Vec<AccountId> =
        accounts.filter(|account| !account.as_str().is_empty()).collect();
    let (app, who) = (app.clone(), format!("somebody at {}", client.address));
    tokio::spawn(async move {
        for account in accounts {
            let Some(user) = entitled(&app, &account, &email) else { continue };
            if let Err(error) = send(&app, &user, &who, lang).await {
                tracing::error!(to = %email, %error, "failed to create a password reset link");
            }
        }
    });
    Ok(())
}

async fn send(app: &App, user: &User, who: &str, lang: Lang) -> Result<(), StoreError> {
    let whom = (user.email.to_string(), user.role, user.name.clone());
    let made = make(app, (&user.account, who), Purpose::PasswordReset, whom);
    let (row, entry) = (made.row, made.entry);
    let writer = app.store().writer();
    writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                invitations::insert(tx, &row).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    post(app, (&user.account, None), Purpose::PasswordReset, &made.handed, lang).await;
    Ok(())
}
