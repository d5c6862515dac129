//! One request: what operations.rs makes, with a query where there is one, and its way there and back.

use std::marker::PhantomData;

use gloo_net::http::{Method, RequestBuilder, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;

use super::Failure;
use crate::lang::t;
use crate::session;

pub use crate::address::part;

/// Names the account that a request is about.
const ACCOUNT: &str = "Yunling-Account";

/// Stands for an answer that is no JSON: a file, a sound. Taken by [`Request::blob`].
#[derive(Debug, Clone, Default)]
pub struct Raw;

/// A request that is answered with a `T`.
#[derive(Debug, Clone)]
pub struct Request<T> {
    method: &'static str,
    address: String,
    headers: Vec<(&'static str, String)>,
    body: JsValue,
    anonymous: bool,
    answer: PhantomData<fn() -> T>,
}

impl<T> Request<T> {
    pub(super) fn new(method: &'static str, address: String) -> Self {
        let mut headers = Vec::new();
        if method == "POST" {
            // Sent once more by hand or by the network, it still happens once.
            headers.push(("Idempotency-Key", fresh_key()));
        }
        Self {
            method,
            address,
            headers,
            body: JsValue::NULL,
            anonymous: false,
            answer: PhantomData,
        }
    }

    /// A request for one of many addresses that are alike.
    pub fn to(method: &'static str, address: &str) -> Self {
        Self::new(method, address.to_owned())
    }

    /// A POST that changes nothing, so the server need not store an idempotency key.
    pub fn query(address: &str, body: &impl Serialize) -> Self {
        Self { method: "POST", ..Self::to("GET", address) }.json(body)
    }

    /// The same, where it is answered with something else: a plan.
    pub fn answered_with<U>(self) -> Request<U> {
        let Self { method, address, headers, body, anonymous, .. } = self;
        Request { method, address, headers, body, anonymous, answer: PhantomData }
    }

    /// With a body in JSON.
    pub fn json(self, body: &impl Serialize) -> Self {
        let text = serde_json::to_string(body).unwrap_or_default();
        self.body(&text.into(), "application/json")
    }

    /// A body that is no JSON: a text, a file.
    pub fn body(mut self, body: &JsValue, kind: &str) -> Self {
        self.body = body.clone();
        self.header("Content-Type", kind)
    }

    /// Without the session's credential: for what gives one.
    pub fn without_credential(self) -> Self {
        Self { anonymous: true, ..self }
    }

    /// A header besides.
    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }

    /// About this account, whichever the reader works in just now.
    pub fn in_account(self, account: &str) -> Self {
        self.header(ACCOUNT, account)
    }

    /// A parameter of the query; `""` is none.
    pub fn with(mut self, name: &str, value: &str) -> Self {
        if !value.is_empty() {
            self.address.push(if self.address.contains('?') { '&' } else { '?' });
            self.address += &format!("{}={}", part(name), part(value));
        }
        self
    }

    /// Several parameters, as the address bar has them.
    pub fn with_asked(self, names: &[&str]) -> Self {
        names.iter().fold(self, |request, name| request.with(name, &crate::address::asked(name)))
    }

    /// Instants that the address bar has as fields for date and time hold them.
    pub fn with_instants(self, names: &[&str]) -> Self {
        names.iter().fold(self, |request, name| {
            let instant = crate::time::of_field(&crate::address::asked(name));
            request.with(name, &instant.unwrap_or_default())
        })
    }

    /// Path and query.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// The body, if it is text.
    pub fn text(&self) -> String {
        self.body.as_string().unwrap_or_default()
    }

    /// The same as one would type it, with the placeholder of a credential.
    pub fn as_curl(&self) -> String {
        let base = crate::address::base_url();
        let mut curl = format!("curl -u \"$ACCOUNT:$TOKEN\" '{base}{}'", self.address);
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
    /// Sends it and reads the answer.
    ///
    /// # Errors
    /// [`Failure`], in the reader's language where the server has it.
    pub async fn send(self) -> Result<T, Failure> {
        let text = sent(self.parts()).await?.text().await.map_err(|_| Failure::unreachable())?;
        let text = if text.is_empty() { "null" } else { &text };
        serde_json::from_str(text).map_err(|error| {
            let title = t("服务器响应异常", "Unexpected server response");
            Failure::told(title, &error.to_string())
        })
    }
}

impl Request<Raw> {
    /// The answer as the bytes that it is.
    ///
    /// # Errors
    /// As [`Request::send`].
    pub async fn bytes(self) -> Result<Vec<u8>, Failure> {
        sent(self.parts()).await?.binary().await.map_err(|_| Failure::unreachable())
    }
}

/// A request without its type: one way there for all of them.
pub(super) struct Parts {
    method: &'static str,
    address: String,
    headers: Vec<(&'static str, String)>,
    body: JsValue,
    anonymous: bool,
}

impl<T> Request<T> {
    pub(super) fn parts(self) -> Parts {
        Parts {
            method: self.method,
            address: self.address,
            headers: self.headers,
            body: self.body,
            anonymous: self.anonymous,
        }
    }
}

/// The answer to a request that succeeded. A session that has run out is renewed once on the way.
pub(super) async fn sent(parts: Parts) -> Result<Response, Failure> {
    let mut credential = if parts.anonymous { None } else { session::credential().await };
    for renewed in [false, true] {
        let answer = go(&parts, credential.as_deref()).await?;
        if answer.ok() {
            return Ok(answer);
        }
        if answer.status() == 401 && !renewed && credential.is_some() {
            credential = session::renewed().await;
            if credential.is_some() {
                continue;
            }
        }
        let body = answer.text().await.unwrap_or_default();
        return Err(Failure::of_answer(answer.status(), &body));
    }
    Err(Failure::unreachable())
}

async fn go(parts: &Parts, credential: Option<&str>) -> Result<Response, Failure> {
    let method = Method::from_bytes(parts.method.as_bytes()).unwrap_or_default();
    let mut request = RequestBuilder::new(&crate::address::href(&parts.address))
        .method(method)
        .header("Accept", "application/json")
        .header("Accept-Language", t("zh", "en"));
    for (name, value) in &parts.headers {
        request = request.header(name, value);
    }
    if let Some(credential) = credential {
        request = request.header("Authorization", credential);
    }
    let is_named = parts.headers.iter().any(|(name, _)| *name == ACCOUNT);
    if let Some(account) = session::acting_in().filter(|_| !is_named) {
        request = request.header(ACCOUNT, &account);
    }
    let sent = if parts.body.is_null() {
        request.send().await
    } else {
        request.body(parts.body.clone()).map_err(|_| Failure::unreachable())?.send().await
    };
    sent.map_err(|_| Failure::unreachable())
}

fn fresh_key() -> String {
    let chance = || (js_sys::Math::random() * f64::from(u32::MAX)) as u32;
    format!("console-{:08x}{:08x}{:08x}", chance(), chance(), chance())
}
