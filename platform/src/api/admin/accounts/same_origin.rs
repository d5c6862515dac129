//! Identifies the client that signs in, and rejects cross-origin requests.
//!
//! The refresh cookie is `SameSite=Strict`, which stops other sites from using it. This check also
//! covers a hostile sibling domain, and stops another site from signing its visitor in as a
//! different user.

use poem::http::HeaderMap;
use poem::http::header::{HOST, ORIGIN, USER_AGENT};
use poem::{FromRequest, Request, RequestBody, Result};
use yunling_app::accounts::sign_in::ClientInfo;
use yunling_app::{App, AppError};
use yunling_domain::error_code::FOREIGN_PAGE;

use crate::api::admin::Problem;
use crate::http::client_address;

/// The browser's statement of where the request originates.
const SEC_FETCH_SITE: &str = "sec-fetch-site";

/// A client on one of our own pages, or one that is not a browser.
pub(crate) struct SameOrigin(pub(crate) ClientInfo);

impl<'a> FromRequest<'a> for SameOrigin {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        let headers = request.headers();
        let public_url = request.data::<App>().map(|app| app.settings().public_url());
        if !is_same_origin(headers, public_url.as_deref().unwrap_or_default()) {
            return Err(Problem(AppError::new(FOREIGN_PAGE)).into());
        }
        Ok(Self(client_info(request)))
    }
}

/// Returns the request's client address and user agent.
pub(crate) fn client_info(request: &Request) -> ClientInfo {
    let address = client_address(request);
    ClientInfo {
        address: address.map_or_else(String::new, |address| address.to_string()),
        user_agent: header_text(request.headers(), USER_AGENT.as_str())
            .unwrap_or_default()
            .to_owned(),
    }
}

fn header_text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name).map(|value| value.to_str().unwrap_or("?"))
}

/// Browsers set both headers, and a page cannot override them. If only `Origin` is present, it must
/// match `Host` or, behind a proxy, the public URL.
fn is_same_origin(headers: &HeaderMap, public_url: &str) -> bool {
    if let Some(site) = header_text(headers, SEC_FETCH_SITE) {
        return matches!(site, "same-origin" | "none");
    }
    let Some(origin) = header_text(headers, ORIGIN.as_str()) else { return true };
    let host = origin.split_once("://").map(|(_, host)| host);
    host.is_some_and(|host| header_text(headers, HOST.as_str()) == Some(host))
        || url::Url::parse(public_url).is_ok_and(|url| url.origin().ascii_serialization() == origin)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn detects_cross_origin_requests() {
        // (Sec-Fetch-Site, Origin, accepted); the Host header is console.example:8080.
        let cases = [
            ("", "", true),
            ("same-origin", "", true),
            ("same-origin", "https://behind-a-proxy.example", true),
            ("none", "", true),
            ("same-site", "http://console.example:8080", false),
            ("cross-site", "", false),
            ("cross-site", "http://console.example:8080", false),
            ("same-origin, cross-site", "", false),
            ("", "http://console.example:8080", true),
            ("", "https://console.example", true),
            ("", "http://console.example", false),
            ("", "https://console.example.evil", false),
            ("", "http://evil.example", false),
            ("", "null", false),
        ];
        for (site, origin, expected) in cases {
            let mut headers = HeaderMap::new();
            headers.insert(HOST, "console.example:8080".parse().unwrap());
            for (name, value) in [(SEC_FETCH_SITE, site), ("origin", origin)] {
                if !value.is_empty() {
                    headers.insert(name, value.parse().unwrap());
                }
            }
            let actual = is_same_origin(&headers, "https://console.example/");
            assert_eq!(actual, expected, "{site:?} {origin:?}");
        }
    }
}
