//! Click-to-dial links.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::Dial;
use yunling_app::outbound::click_to_call::link;
use yunling_domain::ApplicationId;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// The call that a link places.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct NewDialLink {
    /// The phone that rings first.
    caller: String,
    /// The number that is called once the caller answers.
    callee: String,
    /// The caller ID that the callee sees.
    callee_cli: Option<String>,
    /// Whether to record from when the callee answers. Default: false.
    record: Option<bool>,
    /// The `userData` for calls placed by the page.
    user_data: Option<String>,
    /// The lifetime in seconds, 1 to 604800. Default: 3600.
    ttl_s: Option<u32>,
}

/// A click-to-dial link.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct DialLink {
    /// The address to link to.
    url: String,
    /// The expiry time.
    expires_at: String,
}

#[derive(ApiResponse)]
enum CreateLinkResponse {
    /// A click-to-dial link.
    #[oai(status = 201)]
    Created(Json<DialLink>),
}

pub(crate) struct DialLinksApi;

#[OpenApi]
impl DialLinksApi {
    /// Create a click-to-dial link
    ///
    /// The link opens a page with a button that connects two fixed numbers. Opening it places no
    /// call. To invalidate it, revoke the API key or rotate the account token that created it.
    /// Requires the `calls:dial` scope.
    #[oai(
        path = "/api/v1/applications/:applicationSid/dial-links",
        method = "post",
        operation_id = "createDialLink",
        tag = "Tags::BrowserTokens"
    )]
    async fn create_dial_link(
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
        body: JsonBody<NewDialLink>,
    ) -> Result<IdempotentResponse<CreateLinkResponse>, Problem> {
        let key = request_key(&idempotency_key, &application_sid.0, &body.0)?;
        let NewDialLink { caller, callee, callee_cli, record, user_data, ttl_s } = body.0;
        let fields = [
            ("caller", Some(caller)),
            ("callee", Some(callee)),
            ("calleeCli", callee_cli),
            ("record", record.map(|record| record.to_string())),
            ("userData", user_data),
        ];
        let fields = fields
            .into_iter()
            .filter_map(|(name, text)| Some((name.to_owned(), text?.into())))
            .collect();
        let application = ApplicationId::new(application_sid.0);
        let created = link::create(&app, &principal.0, &application, fields, ttl_s, key).await?;
        Ok(IdempotentResponse::new(created, |link| {
            let expires_at = format_time(link.expires_at);
            CreateLinkResponse::Created(Json(DialLink { url: link.url, expires_at }))
        }))
    }
}
