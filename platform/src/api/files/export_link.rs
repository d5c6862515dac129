//! `GET /export/{file}?expires=…&signature=…`: serves an export by signed link.

use poem::http::{Method, header};
use poem::{Endpoint, EndpointExt as _, IntoResponse as _, Request, Response, Result, endpoint};
use yunling_app::cdrs::exports;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{INTERNAL, METHOD_NOT_ALLOWED};

use super::download::DownloadResponse;
use super::signed_file::{LinkError, SignedParams, error_page};

pub(crate) fn endpoint() -> impl Endpoint<Output = Response> {
    endpoint::make(|request: Request| async move { serve(request).await }).map_to_response()
}

async fn serve(request: Request) -> Result<Response> {
    let outcome = match request.data::<App>() {
        Some(app) => Box::pin(respond(app, &request)).await,
        None => Err((AppError::new(INTERNAL), None)),
    };
    Ok(outcome.unwrap_or_else(|(error, total_bytes)| error_page(&error, total_bytes)))
}

async fn respond(app: &App, request: &Request) -> Result<Response, LinkError> {
    let without_length = |error| (error, None);
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return Err(without_length(AppError::new(METHOD_NOT_ALLOWED)));
    }
    let name = request.uri().path().trim_start_matches("/export/").to_owned();
    let params: SignedParams = request.params().unwrap_or_default();
    let id =
        exports::check_link(app, &name, params.expires.as_deref(), params.signature.as_deref())
            .map_err(without_length)?;
    let export = exports::find_by_link(app, id, &name).await.map_err(without_length)?;
    let range = request.header(header::RANGE);
    let download = exports::open(app, &export, range)
        .await
        .map_err(|error| (error, Some(export.progress.bytes)))?;
    let download = DownloadResponse(download);
    Ok(if *request.method() == Method::HEAD { download.head() } else { download.into_response() })
}
