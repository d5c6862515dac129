//! Builds and sends the typed requests that [`super::operations`] returns.

use std::marker::PhantomData;

use gloo_net::http::{Method, RequestBuilder, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;

use super::Failure;
use crate::lang::t;
use crate::router::encode_component;
use crate::session;

/// The header that selects the account of a request.
const ACCOUNT_HEADER: &str = "Yunling-Account";

/// Marks a response that is not JSON, such as a file or audio. Read it with [`Request::bytes`].
#[derive(Debug, Clone, Default)]
pub struct Raw;

pub struct File {
    pub name: String,
    pub content_type: String,
    pub bytes: Vec<u8>,
}

/// A request whose response is a `T`.
#[derive(Debug, Clone)]
pub struct Request<T> {
    method: &'static str,
    url: String,
    headers: Vec<(&'static str, String)>,
    body: JsValue,
    anonymous: bool,
    response: PhantomData<fn() -> T>,
}

impl<T> Request<T> {
    pub(super) fn new(method: &'static str, url: String) -> Self {
        let mut headers = Vec::new();
        if method == "POST" {
            // A repeat, by the user or the network, takes effect only once.
            headers.push(("Idempotency-Key", format!("console-{}", random_id())));
        }
        Self { method, url, headers, body: JsValue::NULL, anonymous: false, response: PhantomData }
    }

    /// Creates a request for a URL that is built at run time.
    pub fn to(method: &'static str, url: &str) -> Self {
        Self::new(method, url.to_owned())
    }

    /// A POST that changes nothing, so the server need not store an idempotency key.
    pub fn query(url: &str, body: &impl Serialize) -> Self {
        Self { method: "POST", ..Self::to("GET", url) }.json(body)
    }

    /// Changes the response type, for example to a plan.
    pub fn with_response_type<U>(self) -> Request<U> {
        let Self { method, url, headers, body, anonymous, .. } = self;
        Request { method, url, headers, body, anonymous, response: PhantomData }
    }

    /// Sets a JSON body.
    pub fn json(self, body: &impl Serialize) -> Self {
        let text = serde_json::to_string(body).unwrap_or_default();
        self.body(&text.into(), "application/json")
    }

    /// Sets a body that is not JSON, such as text or a file.
    pub fn body(mut self, body: &JsValue, content_type: &str) -> Self {
        self.body = body.clone();
        self.header("Content-Type", content_type)
    }

    /// Omits the session's credential, for requests that obtain one.
    pub fn without_credential(self) -> Self {
        Self { anonymous: true, ..self }
    }

    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }

    /// Targets this account, whichever account the user has switched to.
    pub fn in_account(self, account: &str) -> Self {
        self.header(ACCOUNT_HEADER, account)
    }

    /// Adds a query parameter, unless its value is `""`.
    pub fn param(mut self, name: &str, value: &str) -> Self {
        if !value.is_empty() {
            self.url.push(if self.url.contains('?') { '&' } else { '?' });
            self.url += &format!("{}={}", encode_component(name), encode_component(value));
        }
        self
    }

    /// Copies these parameters from the page's URL.
    pub fn router_params(self, names: &[&str]) -> Self {
        names
            .iter()
            .fold(self, |request, name| request.param(name, &crate::router::query_param(name)))
    }

    /// Copies these `datetime-local` parameters from the page's URL, converted to RFC 3339.
    pub fn router_time_params(self, names: &[&str]) -> Self {
        names.iter().fold(self, |request, name| {
            let instant = crate::time::from_input(&crate::router::query_param(name));
            request.param(name, &instant.unwrap_or_default())
        })
    }

    /// The path and query.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// The body, if it is text.
    pub fn body_text(&self) -> String {
        self.body.as_string().unwrap_or_default()
    }

    /// Returns the equivalent curl command, with placeholder credentials.
    pub fn to_curl(&self) -> String {
        let base = crate::router::base_url();
        let mut curl = format!("curl -u \"$ACCOUNT:$TOKEN\" '{base}{}'", self.url);
        if !matches!(self.method, "GET" | "POST") {
            curl += &format!(" -X {}", self.method);
        }
        if let Some(body) = self.body.as_string() {
            curl += &format!(
                " \\\n  -H 'Content-Type: application/json' \\\n  -d '{}'",
                body.replace('\'', "'\\''")
            );
        }
        curl
    }
}

impl<T: DeserializeOwned> Request<T> {
    /// Sends the request and parses the response.
    ///
    /// # Errors
    /// [`Failure`], in the user's language if the server has a translation.
    pub async fn send(self) -> Result<T, Failure> {
        parse(&self.into_parts().text().await?)
    }

    /// Sends the request, and returns whether the server had already carried it out.
    ///
    /// # Errors
    /// As [`Request::send`].
    pub async fn send_and_detect_replay(self) -> Result<bool, Failure> {
        let replayed = execute(self.into_parts()).await?.headers().get("Idempotent-Replayed");
        Ok(replayed.as_deref() == Some("true"))
    }
}

/// Parses a response body. An empty one is `null`.
///
/// # Errors
/// The body is not a `T`.
pub fn parse<T: DeserializeOwned>(text: &str) -> Result<T, Failure> {
    // Going through `Value` compiles the JSON parser once, not once per type.
    let value = serde_json::from_str(if text.is_empty() { "null" } else { text });
    value.and_then(serde_json::from_value).map_err(|error| unexpected_response(&error))
}

fn unexpected_response(error: &serde_json::Error) -> Failure {
    Failure::new(t("服务器响应异常", "Unexpected server response"), &error.to_string())
}

impl Request<Raw> {
    /// Sends the request and returns the raw response body.
    ///
    /// # Errors
    /// As [`Request::send`].
    pub async fn bytes(self) -> Result<Vec<u8>, Failure> {
        Ok(self.file().await?.bytes)
    }

    /// Sends the request and returns the body with the name and type that the server gave it.
    ///
    /// # Errors
    /// As [`Request::send`].
    pub async fn file(self) -> Result<File, Failure> {
        let response = execute(self.into_parts()).await?;
        let header = |name| response.headers().get(name).unwrap_or_default();
        let disposition = header("Content-Disposition");
        let parameter =
            |prefix| disposition.split(';').find_map(|part| part.trim().strip_prefix(prefix));
        let name = match parameter("filename*=UTF-8''") {
            Some(encoded) => crate::router::decode_component(encoded),
            None => parameter("filename=").unwrap_or_default().trim_matches('"').to_owned(),
        };
        let bytes = response.binary().await.map_err(|_| Failure::unreachable())?;
        Ok(File { name, content_type: header("Content-Type"), bytes })
    }

    /// Sends the request and returns the body as text.
    ///
    /// # Errors
    /// As [`Request::send`].
    pub async fn text(self) -> Result<String, Failure> {
        self.into_parts().text().await
    }
}

/// A request without its response type, so that the sending code is not generic.
pub(super) struct Parts {
    method: &'static str,
    url: String,
    headers: Vec<(&'static str, String)>,
    body: JsValue,
    anonymous: bool,
}

impl Parts {
    async fn text(self) -> Result<String, Failure> {
        execute(self).await?.text().await.map_err(|_| Failure::unreachable())
    }
}

impl<T> Request<T> {
    pub(super) fn into_parts(self) -> Parts {
        Parts {
            method: self.method,
            url: self.url,
            headers: self.headers,
            body: self.body,
            anonymous: self.anonymous,
        }
    }
}

/// Sends a request and returns its successful response. On a 401, renews the token and retries
/// once.
pub(super) async fn execute(parts: Parts) -> Result<Response, Failure> {
    let mut credential = if parts.anonymous { None } else { session::authorization().await };
    for renewed in [false, true] {
        let response = fetch(&parts, credential.as_deref()).await?;
        if response.ok() {
            return Ok(response);
        }
        if response.status() == 401 && !renewed && credential.is_some() {
            credential = session::renew_token().await;
            if credential.is_some() {
                continue;
            }
        }
        let body = response.text().await.unwrap_or_default();
        return Err(Failure::from_response(response.status(), &body));
    }
    Err(Failure::unreachable())
}

async fn fetch(parts: &Parts, credential: Option<&str>) -> Result<Response, Failure> {
    let method = Method::from_bytes(parts.method.as_bytes()).unwrap_or_default();
    let mut request = RequestBuilder::new(&crate::router::href(&parts.url))
        .method(method)
        .header("Accept", "application/json")
        .header("Accept-Language", t("zh", "en"));
    for (name, value) in &parts.headers {
        request = request.header(name, value);
    }
    if let Some(credential) = credential {
        request = request.header("Authorization", credential);
    }
    let has_account = parts.headers.iter().any(|(name, _)| *name == ACCOUNT_HEADER);
    if let Some(account) = session::acting_account().filter(|_| !has_account) {
        request = request.header(ACCOUNT_HEADER, &account);
    }
    let result = if parts.body.is_null() {
        request.send().await
    } else {
        request.body(parts.body.clone()).map_err(|_| Failure::unreachable())?.send().await
    };
    result.map_err(|_| Failure::unreachable())
}

/// Returns 24 hexadecimal digits that are unique, but not secret.
pub fn random_id() -> String {
    let random = || (js_sys::Math::random() * f64::from(u32::MAX)) as u32;
    format!("{:08x}{:08x}{:08x}", random(), random(), random())
}
