//! Signed requests whose response a live call waits for. Each is sent once and never stored.

use std::time::Duration;

use yunling_app::App;
use yunling_app::secrets::WebhookSecret;
use yunling_domain::Micros;

use super::guard::AddressGuard;
use super::sender::Sender;

const MAX_WAIT_MS: u32 = 15_000;
const MAX_RESPONSE_BYTES: usize = 32 * 1024;

/// Sends `ask` requests and stream handshakes with the signature and address guard of callbacks.
#[derive(Debug)]
pub struct WebhookClient(Result<Sender, String>);

impl WebhookClient {
    /// Uses the node's `callbacks.allow`.
    pub fn new(app: &App) -> Self {
        let guard =
            AddressGuard::new(app.settings().callbacks.allow.iter().map(|range| range.0).collect());
        Self(Sender::new(guard, MAX_WAIT_MS).map_err(|error| error.to_string()))
    }

    /// Sends the opening request of a WebSocket, to the `http` or `https` form of its URL.
    pub async fn upgrade(
        &self,
        url: &str,
        headers: reqwest::header::HeaderMap,
        id: &str,
        secrets: &[WebhookSecret],
        now: Micros,
    ) -> Result<reqwest::Response, String> {
        let sender = self.0.as_ref()?;
        let url = sender.checked_url(url, Some(secrets)).map_err(|(_, error)| error)?;
        sender.get((url, headers), id, secrets, now).await.map_err(|(_, error)| error)
    }

    /// Posts a message, given as ID and body. Returns the body of a 2xx response, or an error
    /// message.
    pub async fn request(
        &self,
        url: &str,
        message: (&str, &str),
        secrets: &[WebhookSecret],
        wait_s: u32,
        now: Micros,
    ) -> Result<Vec<u8>, String> {
        let sender = self.0.as_ref()?;
        let exchange = async {
            let url = sender.checked_url(url, Some(secrets)).map_err(|(_, error)| error)?;
            let mut response =
                sender.post(url, message, secrets, now).await.map_err(|(_, error)| error)?;
            if !response.status().is_success() {
                return Err(format!("HTTP {}", response.status().as_u16()));
            }
            let mut body = Vec::new();
            while let Some(chunk) = response.chunk().await.map_err(|_| "the reply was cut off")? {
                body.extend_from_slice(&chunk);
                if body.len() > MAX_RESPONSE_BYTES {
                    return Err(format!("the reply is longer than {MAX_RESPONSE_BYTES} bytes"));
                }
            }
            Ok(body)
        };
        tokio::time::timeout(Duration::from_secs(wait_s.into()), exchange)
            .await
            .map_err(|_| format!("no reply within {wait_s} s"))?
    }
}
