//! Stores a single-call request, its attempt, related rows and idempotent response in one
//! transaction.

use serde::de::DeserializeOwned;
use yunling_store::attempts::NewAttempt;
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests::NewRequest;
use yunling_store::requests::idempotency::{KeyState, StoredResponse, store_response};
use yunling_store::requests::trace_contexts::cross_tenant::insert;
use yunling_store::{StoreError, WritePriority, attempts, requests};

use super::idempotency;
use crate::{App, AppError};

/// The rows to store for an accepted request.
pub(crate) struct CallRows {
    pub(crate) request: NewRequest,
    pub(crate) attempt: NewAttempt,
    /// Set for click-to-call.
    pub(crate) conversation_start: Option<ConversationStart>,
    /// Links the call to the client's trace.
    pub(crate) traceparent: Option<String>,
    /// The response to store for the request's `Idempotency-Key`.
    pub(crate) idempotent_response: Option<StoredResponse>,
}

/// Stores the rows. If another request has taken the idempotency key meanwhile, stores nothing and
/// returns that request's response.
///
/// # Errors
/// The write failed, or the key belongs to a different request.
pub(crate) async fn store_call<T: DeserializeOwned>(
    app: &App,
    rows: CallRows,
) -> Result<Option<T>, AppError> {
    let CallRows { request, attempt, conversation_start, traceparent, idempotent_response } = rows;
    let now = request.created_at;
    // This node has reserved the click-to-call's first channel, so no other should claim the row.
    let node_pin =
        (conversation_start.is_some() && app.conversations().is_some() && app.has_other_nodes())
            .then(|| (attempt.call_id.clone(), app.settings().node.0.to_string()));
    let key_state = attempt
        .priority
        .writer(app.store())
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let key_state = store_response(tx, idempotent_response.as_ref(), now).await?;
                if key_state != KeyState::New {
                    return Ok(key_state);
                }
                requests::insert(tx, &request).await?;
                if let Some(conversation_start) = &conversation_start {
                    conversation_starts::insert(tx, conversation_start).await?;
                }
                attempts::insert(tx, &[attempt]).await?;
                if let Some((call, node)) = &node_pin {
                    attempts::pin(tx, &request.account, call, node).await?;
                }
                if let Some(traceparent) = &traceparent {
                    insert(tx, request.id.as_str(), traceparent, now).await?;
                }
                Ok::<_, StoreError>(KeyState::New)
            })
        })
        .await?;
    match key_state {
        KeyState::New => Ok(None),
        taken => idempotency::competing_response(taken).map(Some),
    }
}
