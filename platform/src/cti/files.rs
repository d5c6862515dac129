//! Serves PhoneKit's files and its archive. They need no credentials.

use std::borrow::Cow;
use std::hash::{DefaultHasher, Hash, Hasher};

use poem::http::{StatusCode, header};
use poem::web::Data;
use poem::{Request, Response, handler};
use yunling_app::App;

/// Returns a file of PhoneKit's build, by its path under `phonekit/dist`.
pub(crate) fn file(path: &str) -> Option<Cow<'static, [u8]>> {
    crate::console::embedded_file(&format!("phonekit{path}"))
}

#[handler]
pub(super) fn serve(request: &Request, app: Data<&App>) -> Response {
    let path = request.uri().path();
    let Some(body) = file(path) else { return StatusCode::NOT_FOUND.into() };
    let mut hasher = DefaultHasher::new();
    body.hash(&mut hasher);
    let tag = format!("\"{:x}\"", hasher.finish());
    let response = Response::builder()
        .header(header::CACHE_CONTROL, "no-cache")
        .header(header::ETAG, &tag)
        .header(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*");
    let response = match path.rsplit('.').next() {
        Some("html") => response.content_type("text/html; charset=utf-8").header(
            header::CONTENT_SECURITY_POLICY,
            format!("frame-ancestors 'self' {}", frame_ancestors(&app, request)),
        ),
        Some("js") => response.content_type("text/javascript; charset=utf-8"),
        Some("css") => response.content_type("text/css; charset=utf-8"),
        Some("wav") => response.content_type("audio/wav"),
        Some("zip") => response.content_type("application/zip"),
        _ => response.content_type("text/plain; charset=utf-8"),
    };
    if request.header(header::IF_NONE_MATCH) == Some(&tag) {
        return response.status(StatusCode::NOT_MODIFIED).finish();
    }
    response.body(body.into_owned())
}

/// Returns the origins of an application that lists the framing page. Listing every tenant's
/// origins would disclose them.
fn frame_ancestors(app: &App, request: &Request) -> String {
    let parent = request
        .header(header::REFERER)
        .and_then(|url| url::Url::parse(url).ok())
        .map(|url| url.origin().ascii_serialization());
    let config = app.config();
    let mut applications = config.accounts().flat_map(|account| account.applications.values());
    let found = parent
        .and_then(|parent| applications.find(|application| application.origins.contains(&parent)));
    found
        .iter()
        .flat_map(|application| application.origins.iter().cloned())
        .collect::<Vec<_>>()
        .join(" ")
}
