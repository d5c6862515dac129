//! Where somebody signs in, and whether the page that asks is one of ours. The refresh cookie is
//! `SameSite=Strict`, and that alone keeps other sites' pages from using it; this holds where a
//! sibling domain is hostile, and keeps a foreign page from signing its visitor in as somebody else.

use poem::http::HeaderMap;
use poem::http::header::{HOST, ORIGIN, USER_AGENT};
use poem::{FromRequest, Request, RequestBody, Result};
use yunling_app::accounts::sign_in::Client;
use yunling_app::{App, AppError};
use yunling_domain::error_code::FOREIGN_PAGE;

use super::Problem;
use crate::http::client_address;

/// What a browser says of the page that asks.
const SEC_FETCH_SITE: &str = "sec-fetch-site";

/// Somebody at one of our own pages, or with no browser at all.
pub(super) struct OwnPage(pub(super) Client);

impl<'a> FromRequest<'a> for OwnPage {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        let headers = request.headers();
        let public_url = request.data::<App>().map(|app| app.settings().public_url());
        if !is_own(headers, public_url.as_deref().unwrap_or_default()) {
            return Err(Problem(AppError::new(FOREIGN_PAGE)).into());
        }
        Ok(Self(client(request)))
    }
}

/// Where the request comes from.
pub(super) fn client(request: &Request) -> Client {
    let address = client_address(request);
    Client {
        address: address.map_or_else(String::new, |address| address.to_string()),
        user_agent: text(request.headers(), USER_AGENT.as_str()).unwrap_or_default().to_owned(),
    }
}

fn text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name).map(|value| value.to_str().unwrap_or("?"))
}

/// Browsers set both headers themselves; no page can. Where only `Origin` is there, it has to be the
/// host that was asked, or the one that we are known by behind a proxy.
fn is_own(headers: &HeaderMap, public_url: &str) -> bool {
    if let Some(site) = text(headers, SEC_FETCH_SITE) {
        return matches!(site, "same-origin" | "none");
    }
    let Some(origin) = text(headers, ORIGIN.as_str()) else { return true };
    let host = origin.split_once("://").map(|(_, host)| host);
    host.is_some_and(|host| text(headers, HOST.as_str()) == Some(host))
        || url::Url::parse(public_url).is_ok_and(|url| url.origin().ascii_serialization() == origin)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn pages_of_other_sites_are_known() {
        // (Sec-Fetch-Site, Origin, ours); the host asked is console.example:8080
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
            let found = is_own(&headers, "https://console.example/");
            assert_eq!(found, expected, "{site:?} {origin:?}");
        }
    }
}
