use super::edit::{Edit, NewPassword, Place, edit, nobody};
use crate::accounts::sign_in::{Client, confirm_password};
use crate::auth::SignedIn;
use crate::secrets::Plain;
use crate::{App, AppError};
use serde_json::json;

/// Sets another password for the user who asks. Their other sessions end.
///
/// # Errors
/// `SIGN_IN_REFUSED` where `current` is not the password; `BAD_PARAMETER`; `TOO_MANY_SIGN_INS`.
pub async fn change_password(
    app: &App,
    signed_in: &SignedIn,
    current: Plain,
    new: Plain,
    client: &Client,
) -> Result<(), AppError> {
    let user = &signed_in.user;
    confirm_password(app, user, current, client, "current").await?;
    let password = NewPassword::of(app, new, "new").await?;
    let who = signed_in.who();
    let place = Place { account: &user.account, email: &user.email, who: &who };
    let keeps = Some(signed_in.session.to_string());
    edit(app, place, move |stored| {
        let mut doc = stored.ok_or_else(nobody)?;
        password.set(&mut doc);
        Ok(Edit { doc: Some(doc), action: "user.password", detail: json!({}), keeps, uses: None })
    })
    .await
}
