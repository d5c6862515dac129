//! Rotates the account token and callback signing secrets.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::accounts::rotate_webhook_secret::RotationStep;
use yunling_app::auth::ManageKeys;
use yunling_app::{App, AppError, accounts};
use yunling_domain::ApplicationId;
use yunling_domain::error_code::INTERNAL;

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::tags::Tags;

/// A new signing secret.
#[derive(Debug, Object)]
struct RotatedSecret {
    /// `whsec_` followed by Base64 (Standard Webhooks). It is returned only once.
    secret: String,
}

/// A new token.
#[derive(Debug, Object)]
struct RotatedToken {
    /// The AccountToken. It is returned only once.
    token: String,
}

#[derive(ApiResponse)]
enum RetireResponse {
    /// Callbacks are now signed with the newest secret only.
    #[oai(status = 204)]
    Retired,
}

pub(crate) struct SecretsApi;

#[OpenApi]
impl SecretsApi {
    /// Rotate a signing secret
    ///
    /// Creates a new webhook secret for the application. Callbacks carry signatures from both secrets
    /// until you retire the old one, so receivers can switch at any time. Fails with `conflict` while
    /// two secrets are active. Requires the `keys:manage` scope.
    #[oai(
        path = "/api/v1/applications/:appid/webhook-secret/rotate",
        method = "post",
        operation_id = "rotateWebhookSecret",
        tag = "Tags::Secrets"
    )]
    async fn rotate_webhook_secret(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
    ) -> Result<Json<RotatedSecret>, Problem> {
        let application = ApplicationId::new(appid.0);
        let new_secret =
            accounts::rotate_webhook_secret(&app, &principal.0, &application, RotationStep::Begin)
                .await?;
        let secret = new_secret.ok_or_else(|| AppError::new(INTERNAL))?;
        Ok(Json(RotatedSecret { secret: secret.expose().to_owned() }))
    }

    /// Retire the old signing secret
    ///
    /// Completes a rotation: callbacks are then signed with the newest secret only. Has no effect if
    /// there is only one secret. Requires the `keys:manage` scope.
    #[oai(
        path = "/api/v1/applications/:appid/webhook-secret/retire",
        method = "post",
        operation_id = "retireWebhookSecret",
        tag = "Tags::Secrets"
    )]
    async fn retire_webhook_secret(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
    ) -> Result<RetireResponse, Problem> {
        let application = ApplicationId::new(appid.0);
        accounts::rotate_webhook_secret(&app, &principal.0, &application, RotationStep::Finish)
            .await?;
        Ok(RetireResponse::Retired)
    }

    /// Rotate the account token
    ///
    /// The old token stops working immediately. API keys are unaffected. Requires the account token,
    /// because an API key would gain permissions.
    #[oai(
        path = "/api/v1/token/rotate",
        method = "post",
        operation_id = "rotateAccountToken",
        tag = "Tags::Secrets"
    )]
    async fn rotate_account_token(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
    ) -> Result<Json<RotatedToken>, Problem> {
        let token = accounts::rotate_token(&app, &principal.0).await?;
        Ok(Json(RotatedToken { token: token.expose().to_owned() }))
    }
}
