//! Forgotten passwords.

use poem::web::Data;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::users;

use super::Problem;
use super::body::JsonBody;
use super::own_page::OwnPage;
use crate::api::language::Reader;
use crate::api::tags::Tags;

/// Who forgot their password.
#[derive(Debug, Object)]
struct ForgottenPassword {
    /// The address that they sign in with.
    email: String,
}

#[derive(ApiResponse)]
enum Asked {
    /// If there is such a user, a mail is on its way.
    #[oai(status = 202)]
    Accepted,
}

/// The operations.
pub(super) struct PasswordResetsApi;

#[OpenApi]
impl PasswordResetsApi {
    /// Ask for a link to set another password
    ///
    /// For who has forgotten theirs. It comes by mail, in Chinese or as `Accept-Language` says, one for each
    /// account that has the address as a user; it holds for a day and is good once. An address that nobody
    /// has is answered the same. Where the platform sends no mail (`getSignInOptions`) this is refused.
    #[oai(
        path = "/api/v1/password-resets",
        method = "post",
        operation_id = "requestPasswordReset",
        tag = "Tags::SignIn"
    )]
    async fn request_password_reset(
        &self,
        page: OwnPage,
        reader: Reader,
        app: Data<&App>,
        body: JsonBody<ForgottenPassword>,
    ) -> Result<Asked, Problem> {
        users::send_forgotten(&app, &body.0.email, &page.0, reader.0)?;
        Ok(Asked::Accepted)
    }
}
