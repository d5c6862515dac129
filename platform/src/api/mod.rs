//! The HTTP APIs: the published API under `/Accounts`, the admin API under `/api/v1`, and the
//! OpenAPI document generated from both.

mod admin;
mod body;
mod ctc;
mod dial_link;
mod dial_script;
mod fallback;
pub(crate) mod files;
mod fresh_config;
mod guides;
mod idempotency_key;
mod language;
mod operator;
mod paging;
mod request_log;
mod response;
mod route_names;
mod scalar;
mod soft_version;
mod spec;
mod tags;
#[cfg(test)]
pub(crate) mod tests;
mod user_token;
mod voice;

use std::sync::Arc;

use poem::http::Uri;
use poem::{Endpoint, EndpointExt as _, IntoEndpoint as _, IntoResponse as _, Response, Route};
use poem_openapi::{OpenApi, OpenApiService};
use yunling_app::{App, AppError};
use yunling_domain::Lang;
use yunling_domain::error_code::INTERNAL;

pub(crate) use self::language::{problem_language, with_language};
pub(crate) use self::operator::OperatorToken;
pub(crate) use self::route_names::route_name;
pub(crate) use self::spec::spec;
use crate::http::RequestId;

/// Mounts the APIs and their documentation. Requests that no route can handle get an error in the
/// matching API's format.
pub(crate) fn mount(
    routes: Route,
    app: App,
    operator_token: OperatorToken,
) -> impl Endpoint<Output = Response> + use<> {
    let operations = Arc::new(service().into_endpoint());
    routes
        .at("/openapi.json", spec::document())
        .at("/docs", spec::viewer_page())
        .at("/docs/openapi.json", spec::viewer_document())
        .at("/docs/scalar.js", spec::viewer_script())
        .at("/docs/errors", spec::errors_page())
        .at("/docs/docs.css", spec::docs_style())
        .at("/docs/docs.js", spec::docs_script())
        .nest("/docs/guides", guides::routes())
        .at("/dial.js", dial_script::script())
        .at("/dial-link", poem::get(dial_link::page))
        .at("/dial-link.js", dial_link::script())
        .at("/record/:node/:day/:file", files::recording_link::endpoint())
        .at("/export/:file", files::export_link::endpoint())
        .nest_no_strip("/Accounts", Arc::clone(&operations))
        .nest_no_strip("/api/v1", operations)
        .with(fallback::RenderErrors)
        .with(ctc::AllowOrigins)
        .with(soft_version::StripSoftVersion)
        .around(crate::cluster::forward::middleware)
        .with(request_log::LogRequests(app.clone()))
        .before(fresh_config::refresh)
        .data(app)
        .data(operator_token)
}

/// Builds the response to a request whose handler panicked, in the format of the API that it was
/// for. It identifies the request and reveals nothing else.
pub(crate) fn internal_failure(app: &App, uri: &Uri, id: &RequestId, lang: Lang) -> Response {
    let error = AppError::new(INTERNAL);
    if soft_version::is_click_to_call(uri) {
        ctc::fallback_response(&error).into_response()
    } else if soft_version::is_accounts_api(uri) {
        voice::unhandled_error_response(app, &error).into_response()
    } else {
        admin::Problem(error).response(id, lang)
    }
}

fn service() -> OpenApiService<impl OpenApi, ()> {
    spec::with_metadata(OpenApiService::new(
        (voice::operations(), ctc::CtcApi, admin::operations()),
        // ASCII, because generators derive package names from it.
        "Yunling",
        env!("CARGO_PKG_VERSION"),
    ))
}
