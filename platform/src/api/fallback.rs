//! Renders unhandled errors in the format of the requested API: unknown paths, wrong methods,
//! parameters that poem-openapi rejects, and propagated problems.

use poem::error::{MethodNotAllowedError, NotFoundError};
use poem::http::{StatusCode, header};
use poem::{
    Endpoint, Error, IntoResponse as _, Middleware, PathPattern, Request, Response, Result,
};
use poem_openapi::error::{ParseParamError, ParsePathError};
use yunling_app::{App, AppError};
use yunling_domain::Lang;
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL, METHOD_NOT_ALLOWED, UNKNOWN_PATH};

use super::admin::Problem;
use super::language::problem_language;
use super::spec::paths;
use super::{ctc, voice};
use crate::http::RequestId;

/// Middleware that turns errors into responses.
#[derive(Debug, Clone, Copy)]
pub(super) struct RenderErrors;

impl<E: Endpoint> Middleware<E> for RenderErrors {
    type Output = RenderErrorsEndpoint<E>;

    fn transform(&self, inner: E) -> RenderErrorsEndpoint<E> {
        RenderErrorsEndpoint(inner)
    }
}

pub(super) struct RenderErrorsEndpoint<E>(E);

impl<E: Endpoint> Endpoint for RenderErrorsEndpoint<E> {
    type Output = Response;

    async fn call(&self, request: Request) -> Result<Response> {
        let path = request.uri().path().to_owned();
        let api = ApiKind::from_path(&path);
        let app = request.data::<App>().cloned();
        let id = request.data::<RequestId>().cloned().unwrap_or_default();
        let lang = problem_language(request.headers());
        if url_contains_nul(&request) {
            let app_error =
                AppError::new(BAD_PARAMETER).with_detail("the URL must not contain %00");
            return Ok(api.error_response(app.as_ref(), &id, lang, app_error));
        }
        match self.0.call(request).await {
            Ok(response) => Ok(response.into_response()),
            Err(error) if error.is_from_response() => Ok(error.into_response()),
            Err(error) => {
                let mut response =
                    api.error_response(app.as_ref(), &id, lang, to_app_error(&error, &path));
                if response.status() == StatusCode::METHOD_NOT_ALLOWED
                    && let Some(methods) = paths::allow_header(&path)
                {
                    response.headers_mut().insert(header::ALLOW, methods);
                }
                if let Some(pattern) = error.data::<PathPattern>() {
                    response.set_data(pattern.clone());
                }
                Ok(response)
            }
        }
    }
}

/// The API whose error format applies.
#[derive(Debug, Clone, Copy)]
enum ApiKind {
    Voice,
    ClickToCall,
    Admin,
}

impl ApiKind {
    fn from_path(path: &str) -> Self {
        if ctc::parse_path(path).is_some() {
            Self::ClickToCall
        } else if path.starts_with("/Accounts/") {
            Self::Voice
        } else {
            Self::Admin
        }
    }

    fn error_response(
        self,
        app: Option<&App>,
        id: &RequestId,
        lang: Lang,
        app_error: AppError,
    ) -> Response {
        match (self, app) {
            (Self::ClickToCall, _) => ctc::fallback_response(&app_error).into_response(),
            (Self::Voice, Some(app)) => {
                voice::unhandled_error_response(app, &app_error).into_response()
            }
            (Self::Voice | Self::Admin, _) => Problem(app_error).response(id, lang),
        }
    }
}

/// Whether the path or query contains NUL, which one of the databases cannot store. No valid ID or
/// filter contains it.
fn url_contains_nul(request: &Request) -> bool {
    request.uri().path_and_query().is_some_and(|address| address.as_str().contains("%00"))
}

/// Maps a poem error to one of our error codes.
fn to_app_error(error: &Error, path: &str) -> AppError {
    if let Some(Problem(app_error)) = error.downcast_ref() {
        app_error.clone()
    } else if error.is::<NotFoundError>() || error.is::<poem::error::ParsePathError>() {
        AppError::new(UNKNOWN_PATH)
    } else if error.is::<MethodNotAllowedError>() {
        AppError::new(METHOD_NOT_ALLOWED)
    } else if let Some(ParseParamError { name, reason }) = error.downcast_ref() {
        bad_parameter(path, name, reason)
    } else if let Some(ParsePathError { name, reason }) = error.downcast_ref() {
        bad_parameter(path, name, reason)
    } else if error.status() == StatusCode::NOT_FOUND {
        AppError::new(UNKNOWN_PATH)
    } else if error.status().is_client_error() {
        AppError::new(BAD_PARAMETER).with_detail(error.to_string())
    } else {
        tracing::error!(%error, "internal error while handling a request");
        AppError::new(INTERNAL)
    }
}

/// Says what the parameter accepts, because poem-openapi's `reason` only names its type.
fn bad_parameter(path: &str, name: &str, reason: &str) -> AppError {
    let detail = paths::expected_value(path, name)
        .map_or_else(|| reason.to_owned(), |expected| format!("expected {expected}"));
    AppError::field(BAD_PARAMETER, name, detail)
}
