//! The `/{SoftVersion}` prefix of voice paths (docs/spec/RESOLUTIONS.md, SoftVersion). It is
//! stripped before routing, so the OpenAPI document lists each operation once.

use poem::http::Uri;
use poem::http::uri::PathAndQuery;
use poem::{Endpoint, FromRequest, Middleware, Request, RequestBody, Result};

use super::ctc;

const MAX_BYTES: usize = 16;

/// The SoftVersion in the request's path, or empty if there was none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct SoftVersion(pub(super) String);

impl<'a> FromRequest<'a> for SoftVersion {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        Ok(request.data::<Self>().cloned().unwrap_or_default())
    }
}

/// Middleware that moves the version from the path to the request's extensions.
#[derive(Debug, Clone, Copy)]
pub(super) struct StripSoftVersion;

impl<E: Endpoint> Middleware<E> for StripSoftVersion {
    type Output = StripSoftVersionEndpoint<E>;

    fn transform(&self, inner: E) -> StripSoftVersionEndpoint<E> {
        StripSoftVersionEndpoint(inner)
    }
}

pub(super) struct StripSoftVersionEndpoint<E>(E);

impl<E: Endpoint> Endpoint for StripSoftVersionEndpoint<E> {
    type Output = E::Output;

    async fn call(&self, mut request: Request) -> Result<E::Output> {
        if let Some((version, uri)) = split_version(request.uri()) {
            *request.uri_mut() = uri;
            request.extensions_mut().insert(SoftVersion(version));
        }
        self.0.call(request).await
    }
}

/// Whether the URI belongs to the `/Accounts` API, with or without a version.
pub(super) fn is_accounts_api(uri: &Uri) -> bool {
    uri.path().starts_with("/Accounts/") || split_version(uri).is_some()
}

/// Whether the URI belongs to the click-to-call API, with or without a version.
pub(super) fn is_click_to_call(uri: &Uri) -> bool {
    match split_version(uri) {
        Some((_, unversioned)) => ctc::parse_path(unversioned.path()).is_some(),
        None => ctc::parse_path(uri.path()).is_some(),
    }
}

/// Returns the version and the URI without it.
fn split_version(uri: &Uri) -> Option<(String, Uri)> {
    let (version, rest) = uri.path().strip_prefix('/')?.split_once('/')?;
    // An account may be named `Accounts`, but a version may not.
    if version == "Accounts" || !is_version(version) || !rest.starts_with("Accounts/") {
        return None;
    }
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(format!("/{rest}{query}")).ok()?);
    Some((version.to_owned(), Uri::from_parts(parts).ok()?))
}

fn is_version(text: &str) -> bool {
    (1..=MAX_BYTES).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_is_stripped_only_before_accounts() {
        let cases = [
            ("/v1/Accounts/a/VoiceNotices", Some(("v1", "/Accounts/a/VoiceNotices"))),
            ("/2013-12-26/Accounts/a/Calls?to=1", Some(("2013-12-26", "/Accounts/a/Calls?to=1"))),
            ("/v1._-/Accounts/", Some(("v1._-", "/Accounts/"))),
            ("/0123456789abcdef/Accounts/a", Some(("0123456789abcdef", "/Accounts/a"))),
            ("/0123456789abcdefg/Accounts/a", None),
            ("/v%31/Accounts/a", None),
            ("/Accounts/a/VoiceNotices", None),
            ("/Accounts/Accounts/VoiceNotices", None),
            ("/v1/accounts/a", None),
            ("/v1/Accounts", None),
            ("//Accounts/a", None),
            ("/api/v1/calls", None),
            ("/", None),
        ];
        for (from, expected) in cases {
            let uri: Uri = from.parse().expect("a valid path");
            let actual = split_version(&uri).map(|(version, uri)| (version, uri.to_string()));
            let expected = expected.map(|(version, uri)| (version.to_owned(), uri.to_owned()));
            assert_eq!(actual, expected, "{from}");
        }
    }
}
