//! `GET /record/{node}/{day}/{file}?expires=…&signature=…`: serves a recording by signed link.

use poem::http::{Method, header};
use poem::{Endpoint, EndpointExt as _, IntoResponse as _, Request, Response, Result, endpoint};
use yunling_app::{App, AppError, recordings};
use yunling_domain::error_code::{INTERNAL, METHOD_NOT_ALLOWED};

use super::recording_response::RecordingResponse;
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
    let path = request.uri().path().trim_start_matches("/record/").to_owned();
    let params: SignedParams = request.params().unwrap_or_default();
    let id =
        recordings::check_link(app, &path, params.expires.as_deref(), params.signature.as_deref())
            .map_err(without_length)?;
    let recording = recordings::find_by_link(app, &id, &path).await.map_err(without_length)?;
    let range = request.header(header::RANGE);
    let download = recordings::open(app, &recording, range)
        .await
        .map_err(|error| (error, Some(recording.bytes)))?;
    let download = RecordingResponse(download);
    Ok(if *request.method() == Method::HEAD { download.head() } else { download.into_response() })
}
