use serde_json::json;

use super::edit::{Edit, EditTarget, NewPassword, edit, user_not_found};
use crate::accounts::sign_in::{ClientInfo, confirm_password};
use crate::auth::SignedIn;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// Changes the caller's password and ends their other sessions.
///
/// # Errors
/// `SIGN_IN_REFUSED` if `current` is wrong; `BAD_PARAMETER`; `TOO_MANY_SIGN_INS`.
pub async fn change_password(
    app: &App,
    signed_in: &SignedIn,
    current: PlainSecret,
    new: PlainSecret,
    client: &ClientInfo,
) -> Result<(), AppError> {
    let user = &signed_in.user;
    confirm_password(app, user, current, client, "current").await?;
    let password = NewPassword::new(app, new, "new").await?;
    let actor = signed_in.actor();
    let target = EditTarget { account: &user.account, email: &user.email, actor: &actor };
    let keep_session = Some(signed_in.session.to_string());
    edit(app, target, move |stored| {
        let mut doc = stored.ok_or_else(user_not_found)?;
        password.store_in(&mut doc);
        Ok(Edit {
            doc: Some(doc),
            action: "user.password",
            detail: json!({}),
            keep_session,
            used_link: None,
        })
    })
    .await
}
