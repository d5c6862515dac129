//! A speech provider that serves `POST /v1/audio/speech`. The operator sets the address, so the
//! address guard for callback URLs does not apply.

use anyhow::Context as _;
use reqwest::{Client, StatusCode, header};
use serde_json::json;
use yunling_app::config::settings::Speech;
use yunling_app::ports::{Clock as _, SynthesisError};
use yunling_app::secrets::PlainSecret;
use yunling_domain::Lang;
use yunling_domain::time::retry_after;

use super::{MAX_AUDIO_BYTES, MAX_MESSAGE_BYTES, one_line, too_large, unavailable};
use crate::clock::SystemClock;

/// Statuses that reject the request's text, voice or model. Any other failure may be transient.
const REJECTIONS: [StatusCode; 3] =
    [StatusCode::BAD_REQUEST, StatusCode::PAYLOAD_TOO_LARGE, StatusCode::UNPROCESSABLE_ENTITY];

pub(super) struct Endpoint {
    client: Client,
    url: url::Url,
    api_key: Option<PlainSecret>,
}

impl Endpoint {
    pub(super) fn new(url: &url::Url, settings: &Speech) -> anyhow::Result<Self> {
        let api_key = match &settings.api_key_env {
            Some(name) => Some(PlainSecret::new(std::env::var(name).with_context(|| {
                format!("speech.api_key_env: the environment variable {name:?} is not set")
            })?)),
            None => settings.api_key.clone(),
        };
        let client = Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none());
        Ok(Self { client: client.build()?, url: url.clone(), api_key })
    }

    pub(super) async fn synthesise(
        &self,
        settings: &Speech,
        text: &str,
        lang: Lang,
    ) -> Result<Vec<u8>, SynthesisError> {
        let mut body = json!({ "model": settings.model, "input": text, "response_format": "wav" });
        if let Some(voice) = settings.voice_for(lang) {
            body["voice"] = voice.into();
        }
        let mut request = self.client.post(self.url.clone()).json(&body);
        if let Some(key) = &self.api_key {
            request = request.bearer_auth(key.expose());
        }
        // The URL may hold a key.
        let to_error = |error: reqwest::Error| unavailable(error.without_url());
        let mut response = request.send().await.map_err(to_error)?;
        let status = response.status();
        if !status.is_success() {
            let retry_header = response.headers().get(header::RETRY_AFTER);
            let wait_ms = retry_header
                .and_then(|value| retry_after::parse(value.to_str().ok()?, SystemClock.now()));
            let body = response.chunk().await.ok().flatten().unwrap_or_default();
            let reason =
                format!("HTTP {status}: {}", one_line(&body[..body.len().min(MAX_MESSAGE_BYTES)]));
            return Err(if REJECTIONS.contains(&status) {
                SynthesisError::Rejected(reason)
            } else if status == StatusCode::TOO_MANY_REQUESTS || wait_ms.is_some() {
                SynthesisError::Throttled(reason, wait_ms)
            } else {
                SynthesisError::Unavailable(reason)
            });
        }
        let mut audio = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(to_error)? {
            audio.extend_from_slice(&chunk);
            if audio.len() > MAX_AUDIO_BYTES {
                return Err(too_large());
            }
        }
        Ok(audio)
    }
}
