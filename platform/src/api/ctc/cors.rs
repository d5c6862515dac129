//! CORS (Fetch standard) for click-to-call. Only the application's own `origins` are allowed.

use poem::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_METHOD, ORIGIN,
    VARY,
};
use poem::http::uri::PathAndQuery;
use poem::http::{HeaderValue, Method, StatusCode, Uri};
use poem::{Endpoint, IntoResponse as _, Middleware, Request, Response, Result};
use yunling_app::{App, AppError};
use yunling_domain::error_code::ORIGIN_NOT_ALLOWED;

use super::{auth, fallback_response};

const ALLOWED_METHODS: HeaderValue = HeaderValue::from_static("GET, POST");
const ALLOWED_HEADERS: HeaderValue =
    HeaderValue::from_static("authorization, content-type, idempotency-key");
const EXPOSED_HEADERS: HeaderValue = HeaderValue::from_static("retry-after, x-request-id");
/// How long a browser may cache a preflight, in seconds.
const MAX_AGE: HeaderValue = HeaderValue::from_static("600");

/// Returns the account and application of a click-to-call path.
pub(in crate::api) fn parse_path(path: &str) -> Option<(&str, &str)> {
    let mut parts = path.strip_prefix("/Accounts/")?.split('/');
    let account = parts.next()?;
    if parts.next()? != "Applications" {
        return None;
    }
    let application = parts.next()?;
    (parts.next()? == "ctc").then_some((account, application))
}

/// Middleware that responds to preflights and lets allowed origins read responses.
#[derive(Debug, Clone, Copy)]
pub(in crate::api) struct AllowOrigins;

impl<E: Endpoint<Output = Response>> Middleware<E> for AllowOrigins {
    type Output = AllowOriginsEndpoint<E>;

    fn transform(&self, inner: E) -> AllowOriginsEndpoint<E> {
        AllowOriginsEndpoint(inner)
    }
}

pub(in crate::api) struct AllowOriginsEndpoint<E>(E);

impl<E: Endpoint<Output = Response>> Endpoint for AllowOriginsEndpoint<E> {
    type Output = Response;

    async fn call(&self, mut request: Request) -> Result<Response> {
        let Some((account, application)) = parse_path(request.uri().path()) else {
            return self.0.call(request).await;
        };
        let origin = request.headers().get(ORIGIN).cloned();
        let app = request.data::<App>();
        let allowed_origin = origin.filter(|origin| {
            let origin = origin.to_str().ok();
            app.zip(origin).is_some_and(|(app, origin)| {
                auth::is_origin_allowed(app, account, application, origin)
            })
        });
        let is_preflight = request.method() == Method::OPTIONS
            && request.headers().contains_key(ACCESS_CONTROL_REQUEST_METHOD);
        if let Some(uri) = strip_trailing_slash(request.uri()) {
            *request.uri_mut() = uri;
        }
        let mut response = match (is_preflight, &allowed_origin) {
            (false, _) => self.0.call(request).await?,
            (true, Some(_)) => {
                let mut response = StatusCode::NO_CONTENT.into_response();
                let headers = response.headers_mut();
                headers.insert(ACCESS_CONTROL_ALLOW_METHODS, ALLOWED_METHODS);
                headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, ALLOWED_HEADERS);
                headers.insert(ACCESS_CONTROL_MAX_AGE, MAX_AGE);
                response
            }
            (true, None) => {
                let mut response =
                    fallback_response(&AppError::new(ORIGIN_NOT_ALLOWED)).into_response();
                response.set_status(StatusCode::FORBIDDEN);
                response
            }
        };
        let headers = response.headers_mut();
        headers.append(VARY, HeaderValue::from_static("origin"));
        if let Some(origin) = allowed_origin {
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
            headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED_HEADERS);
        }
        Ok(response)
    }
}

/// The published specification also shows `Conversations/` with a trailing slash.
fn strip_trailing_slash(uri: &Uri) -> Option<Uri> {
    let path = uri.path().strip_suffix('/')?;
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(format!("{path}{query}")).ok()?);
    Uri::from_parts(parts).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_click_to_call_paths() {
        for (path, expected) in [
            ("/Accounts/a/Applications/p/ctc/Conversations", Some(("a", "p"))),
            ("/Accounts/a/Applications/p/ctc/Conversations/CV1/events", Some(("a", "p"))),
            ("/Accounts/a/Applications/p/ctc", Some(("a", "p"))),
            ("/Accounts/a/Applications/p/agents", None),
            ("/Accounts/a/VoiceNotices", None),
            ("/Accounts/ctc", None),
            ("/api/v1/calls", None),
        ] {
            assert_eq!(parse_path(path), expected, "{path}");
        }
    }

    #[test]
    fn strips_a_trailing_slash() {
        let uri: Uri = "/a/Conversations/?limit=1".parse().expect("a valid path");
        let stripped = strip_trailing_slash(&uri).map(|uri| uri.to_string());
        assert_eq!(stripped.as_deref(), Some("/a/Conversations?limit=1"));
        let uri: Uri = "/a/Conversations?x=/".parse().expect("a valid path");
        assert_eq!(strip_trailing_slash(&uri), None);
    }
}
