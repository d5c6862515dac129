//! The signed-in user's own password and second factor.

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::{sign_in, users};
use yunling_app::secrets::PlainSecret;

use super::same_origin::SameOrigin;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::UserPrincipal;
use crate::api::tags::Tags;

/// A password change.
#[derive(Debug, Object)]
struct NewPassword {
    /// The current password.
    current: String,
    /// The new password, 8 to 256 characters.
    new: String,
}

/// A two-factor setup that awaits confirmation.
#[derive(Debug, Object)]
struct SecondFactor {
    /// The secret, for manual entry in an authenticator app.
    secret: String,
    /// The URI to show as a QR code.
    uri: String,
}

/// A two-factor confirmation.
#[derive(Debug, Object)]
struct FirstCode {
    /// The six-digit code from the app.
    code: String,
}

/// Recovery codes, for use if the authenticator app is lost.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct RecoveryCodes {
    /// Single-use replacements for a two-factor code. They are returned only once.
    recovery_codes: Vec<String>,
}

/// A password confirmation.
#[derive(Debug, Object)]
struct OwnPassword {
    password: String,
}

#[derive(ApiResponse)]
enum Done {
    /// The change was saved.
    #[oai(status = 204)]
    Done,
}

#[derive(ApiResponse)]
enum SetupResponse {
    /// Setup has started. Confirm it with the app's first code.
    #[oai(status = 201)]
    Started(Json<SecondFactor>),
}

pub(crate) struct MySecretsApi;

#[OpenApi]
impl MySecretsApi {
    /// Change your password
    ///
    /// Also ends your other sessions.
    #[oai(
        path = "/api/v1/me/password",
        method = "put",
        operation_id = "changeMyPassword",
        tag = "Tags::SignIn"
    )]
    async fn change_my_password(
        &self,
        origin: SameOrigin,
        principal: UserPrincipal,
        app: Data<&App>,
        body: JsonBody<NewPassword>,
    ) -> Result<Done, Problem> {
        let (current, new) = (PlainSecret::new(body.0.current), PlainSecret::new(body.0.new));
        users::change_password(&app, &principal.0, current, new, &origin.0).await?;
        Ok(Done::Done)
    }

    /// Set up two-factor authentication
    ///
    /// Returns the secret for an authenticator app (TOTP, RFC 6238). It takes effect once confirmed.
    /// Your password is required, so that a stolen access token cannot lock you out.
    #[oai(
        path = "/api/v1/me/second-factor",
        method = "post",
        operation_id = "beginSecondFactor",
        tag = "Tags::SignIn"
    )]
    async fn begin_second_factor(
        &self,
        origin: SameOrigin,
        principal: UserPrincipal,
        app: Data<&App>,
        body: JsonBody<OwnPassword>,
    ) -> Result<SetupResponse, Problem> {
        let password = PlainSecret::new(body.0.password);
        let setup = sign_in::begin_second_factor(&app, &principal.0, password, &origin.0).await?;
        Ok(SetupResponse::Started(Json(SecondFactor { secret: setup.secret, uri: setup.uri })))
    }

    /// Confirm two-factor authentication
    ///
    /// Send the first code from the app. From then on, sign-in requires a code. Returns ten recovery
    /// codes to use if you lose the app.
    #[oai(
        path = "/api/v1/me/second-factor/confirm",
        method = "post",
        operation_id = "confirmSecondFactor",
        tag = "Tags::SignIn"
    )]
    async fn confirm_second_factor(
        &self,
        principal: UserPrincipal,
        app: Data<&App>,
        body: JsonBody<FirstCode>,
    ) -> Result<Json<RecoveryCodes>, Problem> {
        let codes = sign_in::confirm_second_factor(&app, &principal.0, &body.0.code).await?;
        Ok(Json(RecoveryCodes { recovery_codes: codes }))
    }

    /// Turn off two-factor authentication
    ///
    /// Afterwards, sign-in requires only the password.
    #[oai(
        path = "/api/v1/me/second-factor",
        method = "delete",
        operation_id = "removeSecondFactor",
        tag = "Tags::SignIn"
    )]
    async fn remove_second_factor(
        &self,
        origin: SameOrigin,
        principal: UserPrincipal,
        app: Data<&App>,
        body: JsonBody<OwnPassword>,
    ) -> Result<Done, Problem> {
        let password = PlainSecret::new(body.0.password);
        sign_in::remove_second_factor(&app, &principal.0, password, &origin.0).await?;
        Ok(Done::Done)
    }
}
