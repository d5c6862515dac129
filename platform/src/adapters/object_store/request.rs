//! Signs and sends one request, retries server errors, and reads the store's error code.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use bytes::Bytes;
use md5::{Digest as _, Md5};
use reqwest::header::{CONTENT_LENGTH, RANGE};
use reqwest::{RequestBuilder, Response, StatusCode};
use rusty_s3::{Credentials, Method};
use url::Url;
use yunling_app::ports::{Clock as _, ObjectError};

use super::{S3, xml};
use crate::clock::SystemClock;

/// How long a signature is valid.
const SIGNATURE_TTL_S: u64 = 15 * 60;
/// The pauses before the retries of a 5xx or 429 response.
const RETRY_PAUSES_MS: [u64; 3] = [200, 600, 1_800];
/// The most characters of an error response that are logged.
const MAX_MESSAGE_CHARS: usize = 300;

/// An unsigned request. Signing needs the query and the headers sorted by name.
pub(super) struct Request {
    method: Method,
    url: Url,
    query: BTreeMap<&'static str, String>,
    headers: BTreeMap<&'static str, String>,
    range: Option<(u64, u64)>,
    body: Bytes,
}

impl Request {
    pub(super) fn new(method: Method, url: Url) -> Self {
        let (query, headers) = (BTreeMap::new(), BTreeMap::new());
        Self { method, url, query, headers, range: None, body: Bytes::new() }
    }

    pub(super) fn query(mut self, name: &'static str, value: &str) -> Self {
        self.query.insert(name, value.to_owned());
        self
    }

    pub(super) fn content_type(mut self, media_type: &str) -> Self {
        self.headers.insert("content-type", media_type.to_owned());
        self
    }

    pub(super) fn range(mut self, range: Option<(u64, u64)>) -> Self {
        self.range = range;
        self
    }

    /// Sets the body and its checksum, which the store verifies and Object Lock requires.
    pub(super) async fn body(mut self, body: Vec<u8>) -> Result<Self, ObjectError> {
        let hashing =
            tokio::task::spawn_blocking(move || (BASE64.encode(Md5::digest(&body)), body));
        let (checksum, body) =
            hashing.await.map_err(|error| ObjectError::Unavailable(error.to_string()))?;
        self.headers.insert("content-md5", checksum);
        self.body = Bytes::from(body);
        Ok(self)
    }
}

#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("{0}")]
    Transport(String),
    #[error("{status}: {code} {message}")]
    Response { status: StatusCode, code: String, message: String },
}

impl Failure {
    /// Keeps the underlying cause and drops the URL, which carries the signature.
    fn from_transport(error: reqwest::Error) -> Self {
        Self::Transport(format!("{:#}", anyhow::Error::new(error.without_url())))
    }

    /// Keeps only the code and the message: other elements can echo the session token.
    pub(super) fn from_response(status: StatusCode, body: &str) -> Self {
        let truncate = |text: &str| text.trim().chars().take(MAX_MESSAGE_CHARS).collect::<String>();
        let code = truncate(xml::text(body, "Code").as_deref().unwrap_or(body));
        let message = truncate(&xml::text(body, "Message").unwrap_or_default());
        Self::Response { status, code, message }
    }

    /// A 404 alone is not enough: a missing bucket and a wrong endpoint give one too.
    pub(super) fn is_missing_object(&self) -> bool {
        matches!(self, Self::Response { code, .. } if code == "NoSuchKey" || code == "NoSuchVersion")
    }

    /// Whether the store responded with an error that a retry would not change.
    pub(super) fn is_refusal(&self) -> bool {
        matches!(self, Self::Response { status, .. } if !is_transient(*status))
    }
}

impl From<Failure> for ObjectError {
    fn from(failure: Failure) -> Self {
        if failure.is_missing_object() {
            Self::NotFound
        } else {
            Self::Unavailable(failure.to_string())
        }
    }
}

fn is_transient(status: StatusCode) -> bool {
    status == StatusCode::TOO_MANY_REQUESTS
        || (status.is_server_error() && status != StatusCode::NOT_IMPLEMENTED)
}

impl S3 {
    /// Sends a request, retrying transient errors. Returns only a successful response.
    pub(super) async fn send(&self, request: Request) -> Result<Response, Failure> {
        let mut pauses_ms = RETRY_PAUSES_MS.into_iter();
        loop {
            let credentials = self.credentials.current().await;
            let sending = Box::pin(self.build_signed(&request, &credentials).send());
            let response = sending.await.map_err(Failure::from_transport)?;
            let status = response.status();
            if status.is_success() {
                return Ok(response);
            }
            let body = Box::pin(response.text()).await.unwrap_or_default();
            match pauses_ms.next() {
                Some(pause_ms) if is_transient(status) => {
                    tokio::time::sleep(Duration::from_millis(pause_ms)).await;
                }
                _ => return Err(Failure::from_response(status, &body)),
            }
        }
    }

    /// Returns the body of a successful response.
    pub(super) async fn fetch(&self, request: Request) -> Result<String, Failure> {
        let response = self.send(request).await?;
        Box::pin(response.text()).await.map_err(Failure::from_transport)
    }

    fn build_signed(&self, request: &Request, credentials: &Credentials) -> RequestBuilder {
        // The signer takes another library's timestamp type, which parses RFC 3339.
        let now = chrono::DateTime::from_timestamp(SystemClock.now().second(), 0);
        let now = now.expect("the clock is within chrono's range").to_rfc3339();
        let url = rusty_s3::signing::sign(
            &now.parse().expect("chrono writes valid RFC 3339"),
            request.method,
            request.url.clone(),
            credentials.key(),
            credentials.secret(),
            credentials.token(),
            self.bucket.region(),
            SIGNATURE_TTL_S,
            request.query.iter().map(|(name, value)| (*name, value.as_str())),
            request.headers.iter().map(|(name, value)| (*name, value.as_str())),
        );
        let with_body = |builder: RequestBuilder| {
            builder.header(CONTENT_LENGTH, request.body.len()).body(request.body.clone())
        };
        let mut builder = match request.method {
            Method::Head => self.client.head(url),
            Method::Get => self.client.get(url),
            Method::Delete => self.client.delete(url),
            Method::Put => with_body(self.upload_client.put(url)),
            Method::Post => with_body(self.upload_client.post(url)),
        };
        for (name, value) in &request.headers {
            builder = builder.header(*name, value.as_str());
        }
        match request.range {
            Some((first, last)) => builder.header(RANGE, format!("bytes={first}-{last}")),
            None => builder,
        }
    }
}
