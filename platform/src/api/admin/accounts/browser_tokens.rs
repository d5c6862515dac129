//! Browser tokens.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::browser_token;
use yunling_app::accounts::browser_token::BrowserTokenRequest;
use yunling_app::auth::Dial;
use yunling_domain::ApplicationId;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// Restrictions for a browser token. All fields are optional.
#[derive(Debug, Object)]
#[oai(rename = "NewBrowserToken", rename_all = "camelCase")]
struct NewToken {
    /// The token's user, such as an agent ID in your system. Tokens with the same subject can read and
    /// end the same conversations. If omitted, the token shares its conversations with no other.
    #[oai(validator(max_length = 64))]
    subject: Option<String>,
    /// The only caller number that the page can use.
    caller: Option<String>,
    /// The `userData` for calls placed by the page.
    user_data: Option<String>,
    /// The lifetime in seconds, 1 to 3600. Default: 600.
    ttl_s: Option<u32>,
    /// Lets the page pass the token to PhoneKit as this agent, in place of `pwd`.
    agent_no: Option<String>,
}

/// A new token.
#[derive(Debug, Object)]
#[oai(rename = "BrowserToken", rename_all = "camelCase")]
struct Token {
    /// For `Authorization: Bearer`.
    token: String,
    /// The token's subject.
    subject: String,
    /// The expiry time.
    expires_at: String,
}

#[derive(ApiResponse)]
enum CreateTokenResponse {
    /// The token. It is returned only once.
    #[oai(status = 201)]
    Created(Json<Token>),
}

pub(crate) struct BrowserTokensApi;

#[OpenApi]
impl BrowserTokensApi {
    /// Create a browser token
    ///
    /// Your backend creates the token, and a web page sends it as a bearer token. It can only place
    /// calls in one application, and cancel, read and stream its subject's conversations. To invalidate
    /// it, revoke the API key or rotate the account token that created it. Requires the `calls:dial`
    /// scope.
    #[oai(
        path = "/api/v1/applications/:applicationSid/browser-tokens",
        method = "post",
        operation_id = "mintBrowserToken",
        tag = "Tags::BrowserTokens"
    )]
    async fn mint_browser_token(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewToken>,
    ) -> Result<IdempotentResponse<CreateTokenResponse>, Problem> {
        let key = request_key(&idempotency_key, &application_sid.0, &body.0)?;
        let NewToken { subject, caller: from, user_data, ttl_s, agent_no } = body.0;
        let non_empty = |text: Option<String>| text.filter(|text| !text.is_empty());
        let request = BrowserTokenRequest {
            subject: non_empty(subject),
            caller: non_empty(from),
            agent_no: non_empty(agent_no),
            user_data: non_empty(user_data),
            ttl_s,
        };
        let application = ApplicationId::new(application_sid.0);
        let issued = browser_token::issue(&app, &principal.0, &application, &request, key).await?;
        Ok(IdempotentResponse::new(issued, |issued| {
            CreateTokenResponse::Created(Json(Token {
                token: issued.token,
                subject: issued.subject,
                expires_at: format_time(issued.expires_at),
            }))
        }))
    }
}
