//! Chooses a callback's URL: the request's own, or else the application's current one.

use serde_json::Value;
use yunling_store::deliveries::UrlSource;

use crate::config::snapshot::Application;

/// Returns the application's URL for one kind of callback.
pub fn application_url(application: &Application, source: UrlSource) -> Option<&str> {
    match source {
        UrlSource::Notice => application.notice_url.as_deref(),
        UrlSource::Status => application.status_url.as_deref(),
        UrlSource::Agent => application.agent_url.as_deref(),
        UrlSource::Note => application.note_url.as_deref(),
        UrlSource::Balance => application.balance_url.as_deref(),
        UrlSource::Cdr => application.cdr_url.as_deref(),
        UrlSource::Recording => application.recording_url.as_deref(),
    }
}

/// Returns the keys in a request's stored `urls`: of the URL, and of its inherited flag.
fn keys(source: UrlSource) -> (&'static str, &'static str) {
    match source {
        UrlSource::Notice | UrlSource::Cdr => ("cdr", "cdrInherited"),
        UrlSource::Agent => ("agent", "agentInherited"),
        UrlSource::Note => ("note", "noteInherited"),
        UrlSource::Balance => ("balance", "balanceInherited"),
        UrlSource::Status => ("status", "statusInherited"),
        UrlSource::Recording => ("recording", "recordingInherited"),
    }
}

/// Adds a URL to a request's `urls`. An inherited one is stored too, in case the application
/// loses it before the call ends.
pub(crate) fn store(
    urls: &mut Value,
    source: UrlSource,
    explicit: Option<String>,
    application: &Application,
) {
    let (url_key, inherited_key) = keys(source);
    if explicit.is_none() {
        urls[inherited_key] = true.into();
    }
    urls[url_key] = explicit.as_deref().or(application_url(application, source)).into();
}

/// Returns the URL that the request itself gave.
pub(crate) fn explicit(urls: &Value, source: UrlSource) -> Option<String> {
    let (url_key, inherited_key) = keys(source);
    urls[url_key].as_str().filter(|_| urls[inherited_key] != true).map(str::to_owned)
}

/// Returns the current URL of a request's callback, with its source if it is inherited.
pub(crate) fn resolve(
    urls: &Value,
    source: UrlSource,
    application: Option<&Application>,
) -> Option<(String, Option<UrlSource>)> {
    if let Some(url) = explicit(urls, source) {
        return Some((url, None));
    }
    let current = application.and_then(|application| application_url(application, source));
    Some((current.or(urls[keys(source).0].as_str())?.to_owned(), Some(source)))
}
