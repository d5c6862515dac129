//! An account's API request log.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadAudit;
use yunling_app::system::request_log;
use yunling_store::requests::api_requests::{ApiRequest, ApiRequestFilter};

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::language::request_language;
use crate::api::spec::operation_summary;
use crate::api::tags::Tags;

/// A logged request and its response. Passwords, tokens, codes and files are removed.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct LoggedRequest {
    /// The response's `x-request-id`.
    id: String,
    at: String,
    method: String,
    /// The path, including the query string.
    path: String,
    /// The HTTP status.
    status: u16,
    /// The published API's `statusCode`, or a problem's `code`.
    code: Option<String>,
    /// The five-digit error code, if the request failed.
    error_code: Option<String>,
    latency_ms: u32,
    /// The credential used. Absent if it was invalid.
    credential: Option<String>,
    /// The label of the API key, if the request used one.
    credential_name: Option<String>,
    /// The operation's summary in this reference, in the language of `Accept-Language`.
    summary: Option<String>,
    /// The client's IP address.
    address: String,
    /// The `requestid` or `conversationSid` returned, which identifies the timeline.
    request_id: Option<String>,
    /// The start of the request body, if it was JSON.
    request_body: Option<String>,
    /// The start of the response body. Omitted for successful reads.
    response_body: Option<String>,
}

/// A page of requests.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct LoggedRequestPage {
    /// Newest first.
    requests: Vec<LoggedRequest>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

impl LoggedRequest {
    fn new((request, credential_name): (ApiRequest, Option<String>)) -> Self {
        Self {
            summary: operation_summary(&request.method, &request.path, request_language())
                .map(str::to_owned),
            credential_name,
            id: request.id,
            at: format_time(request.at),
            method: request.method,
            path: request.path,
            status: request.status,
            code: request.code,
            error_code: request.error_code,
            latency_ms: request.latency_ms,
            credential: request.credential,
            address: request.address,
            request_id: request.request_id,
            request_body: request.request_body,
            response_body: request.response_body,
        }
    }
}

pub(crate) struct RequestsApi;

#[OpenApi]
impl RequestsApi {
    /// List API requests
    ///
    /// Returns the account's recent requests to both APIs, newest first. The operator sets the
    /// retention with `request_log.keep_days`. Console actions are excluded, and only some requests are
    /// logged under heavy load. A request appears within about two seconds. Filters are combined with
    /// AND. Only `requestId` and the time range use an index. Other filters scan up to 50,000 requests
    /// per page, so a short or empty page can still have a `nextCursor`. Requires the `audit:read`
    /// scope.
    #[oai(
        path = "/api/v1/requests",
        method = "get",
        operation_id = "listRequests",
        tag = "Tags::Audit"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_requests(
        &self,
        principal: ScopedPrincipal<ReadAudit>,
        app: Data<&App>,
        /// Filter by path prefix.
        path: Query<Option<String>>,
        /// Filter by HTTP method.
        method: Query<Option<String>>,
        /// Filter by HTTP status.
        status: Query<Option<u16>>,
        /// Filter by `code` or `errorCode`.
        code: Query<Option<String>>,
        /// Filter by `x-request-id`, or by the `requestid` or `conversationSid` returned.
        #[oai(name = "requestId")]
        request_id: Query<Option<String>>,
        /// Received at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Received before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<LoggedRequestPage>, Problem> {
        let filter = ApiRequestFilter {
            path: path.0,
            method: method.0.map(|method| method.to_ascii_uppercase()),
            status: status.0,
            code: code.0,
            request_id: request_id.0,
            at: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let requests = request_log::list(&app, &principal.0, &filter, &page).await?;
        Ok(Json(LoggedRequestPage {
            requests: requests.rows.into_iter().map(LoggedRequest::new).collect(),
            next_cursor: requests.next.map(|cursor| cursor.encode()),
        }))
    }
}
