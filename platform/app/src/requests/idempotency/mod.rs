//! `Idempotency-Key`: a repeated request gets the same response and places no second call. Only
//! accepted requests are stored; a rejected one had no effect, so its repeat is evaluated again.

mod once;

pub use once::IdempotentOutcome;
pub(crate) use once::IdempotentRequest;
use serde::Serialize;
use serde::de::DeserializeOwned;
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    BAD_IDEMPOTENCY_KEY, IDEMPOTENCY_CONFLICT, IDEMPOTENCY_IN_PROGRESS, INTERNAL,
};
use yunling_store::requests::idempotency::{IdempotencyKey, KeyState, StoredResponse, lookup};

use crate::{App, AppError};

const MAX_KEY_CHARS: usize = 255;
/// Every API responds to an accepted request with 200.
const RESPONSE_STATUS: u16 = 200;
/// The retry delay for a duplicate of a request that is still in progress.
const IN_PROGRESS_RETRY_S: u32 = 1;

/// An idempotency key and the hash of its request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Idempotency {
    key: String,
    body_sha: String,
}

impl Idempotency {
    /// Takes the header's value and the raw request body.
    ///
    /// # Errors
    /// `BAD_IDEMPOTENCY_KEY` if the key is empty or has more than 255 characters.
    pub fn new(key: &str, body: &[u8]) -> Result<Self, AppError> {
        if !(1..=MAX_KEY_CHARS).contains(&key.chars().count()) {
            let detail = format!("expected 1 to {MAX_KEY_CHARS} characters");
            return Err(AppError::field(BAD_IDEMPOTENCY_KEY, "Idempotency-Key", detail));
        }
        Ok(Self { key: key.to_owned(), body_sha: sha256(body) })
    }

    /// Returns the stored key, which is scoped to an account and an operation.
    fn stored_key(&self, account: &AccountId, route: &str) -> IdempotencyKey {
        IdempotencyKey { account: account.clone(), key: self.key.clone(), route: route.to_owned() }
    }

    /// Builds the response record to commit together with the request.
    pub(crate) fn with_response(
        self,
        account: &AccountId,
        route: &str,
        reply: &impl Serialize,
    ) -> StoredResponse {
        StoredResponse {
            key: self.stored_key(account, route),
            body_sha: self.body_sha,
            status: RESPONSE_STATUS,
            response: serde_json::to_string(reply).expect("a response always serialises to JSON"),
        }
    }
}

fn sha256(text: &[u8]) -> String {
    hex::encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text))
}

/// Returns the response already stored for the key, if any.
pub(crate) async fn find_response<T: DeserializeOwned>(
    app: &App,
    account: &AccountId,
    route: &str,
    idempotency: &Idempotency,
) -> Result<Option<T>, AppError> {
    let key = idempotency.stored_key(account, route);
    replay(lookup(app.store().reader(), &key, &idempotency.body_sha).await?)
}

/// Returns the response of the request that took the key meanwhile.
pub(crate) fn competing_response<T: DeserializeOwned>(key_state: KeyState) -> Result<T, AppError> {
    let earlier = replay(key_state)?;
    Ok(earlier.expect("a key that could not be claimed has a stored response"))
}

/// Converts a key's state to its stored response or an error.
fn replay<T: DeserializeOwned>(key_state: KeyState) -> Result<Option<T>, AppError> {
    match key_state {
        KeyState::New => Ok(None),
        KeyState::BodyMismatch => {
            Err(AppError::field(IDEMPOTENCY_CONFLICT, "Idempotency-Key", IDEMPOTENCY_CONFLICT.en))
        }
        KeyState::InProgress => {
            Err(AppError::new(IDEMPOTENCY_IN_PROGRESS).retry_after(IN_PROGRESS_RETRY_S))
        }
        KeyState::Completed { response, .. } => match serde_json::from_str(&response) {
            Ok(reply) => Ok(Some(reply)),
            Err(error) => {
                tracing::error!(%error, "invalid stored idempotent response");
                Err(AppError::new(INTERNAL))
            }
        },
    }
}
