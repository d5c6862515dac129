//! Password resets.

use poem::web::Data;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::users;

use super::same_origin::SameOrigin;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::language::UserLanguage;
use crate::api::tags::Tags;

/// A password reset request.
#[derive(Debug, Object)]
struct ForgottenPassword {
    /// The user's email address.
    email: String,
}

#[derive(ApiResponse)]
enum ResetResponse {
    /// If the user exists, an email is sent.
    #[oai(status = 202)]
    Accepted,
}

pub(crate) struct PasswordResetsApi;

#[OpenApi]
impl PasswordResetsApi {
    /// Request a password reset
    ///
    /// Emails one reset link for each account that the address belongs to, in the `Accept-Language`
    /// language (Chinese by default). A link is valid for one day and one use. The response is the same
    /// for an unknown address. Fails if email is not configured (see `getSignInOptions`).
    #[oai(
        path = "/api/v1/password-resets",
        method = "post",
        operation_id = "requestPasswordReset",
        tag = "Tags::SignIn"
    )]
    async fn request_password_reset(
        &self,
        origin: SameOrigin,
        language: UserLanguage,
        app: Data<&App>,
        body: JsonBody<ForgottenPassword>,
    ) -> Result<ResetResponse, Problem> {
        users::send_reset_links(&app, &body.0.email, &origin.0, language.0)?;
        Ok(ResetResponse::Accepted)
    }
}
