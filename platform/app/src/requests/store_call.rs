//! Stores a single-call request, its attempt, related rows and idempotent response in one
//! transaction.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use yunling_domain::error_code::DO_NOT_CALL;
use yunling_domain::policy::Rule;
use yunling_domain::{Micros, NodeNumber};
use yunling_store::attempts::{Attempt, NewAttempt};
use yunling_store::compliance::do_not_call;
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests::NewRequest;
use yunling_store::requests::idempotency::{KeyState, StoredResponse, store_response};
use yunling_store::requests::trace_contexts::cross_tenant::insert;
use yunling_store::{
    ConnectionTrait, DatabaseTransaction, StoreError, Unavailability, WritePriority, attempts,
    requests,
};

use super::{cache, direct_claims, idempotency};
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

/// A check that runs in the storing transaction, where a statement costs least.
pub(crate) trait Precondition: Clone + Send + Sync + 'static {
    fn refusal(
        &self,
        connection: &impl ConnectionTrait,
    ) -> impl Future<Output = Result<Option<AppError>, StoreError>> + Send;
}

impl Precondition for () {
    async fn refusal(&self, _: &impl ConnectionTrait) -> Result<Option<AppError>, StoreError> {
        Ok(None)
    }
}

enum Stored {
    Queued,
    Claimed(Box<Attempt>),
    /// Nothing was stored, because another request has the idempotency key.
    KeyTaken(KeyState),
    /// Nothing was stored.
    Refused(AppError),
}

/// Stores the rows, and notifies the dispatcher. If another request has taken the idempotency key
/// meanwhile, stores nothing and returns that request's response.
///
/// # Errors
/// The write failed, the key belongs to a different request, the callee of an unsolicited call is
/// on the do-not-call list, or the precondition refuses the request.
pub(crate) async fn store_call<T: DeserializeOwned>(
    app: &App,
    rows: CallRows,
    precondition: impl Precondition,
) -> Result<Option<T>, AppError> {
    // Spawned, because a claimed attempt must reach the dispatcher even if the request is dropped.
    let stored = tokio::spawn(store_and_dispatch(app.clone(), Arc::new(rows), precondition)).await;
    match stored.map_err(|error| StoreError::Panicked(error.to_string()))?? {
        KeyState::New => Ok(None),
        taken => idempotency::competing_response(taken).map(Some),
    }
}

async fn store_and_dispatch(
    app: App,
    rows: Arc<CallRows>,
    precondition: impl Precondition,
) -> Result<KeyState, AppError> {
    let claim = app.direct_claims().grant(&rows.attempt);
    let (lease, permit) = claim.map(|claim| (claim.lease, claim.permit)).unzip();
    // This node has reserved the click-to-call's first channel, so no other should claim the row.
    let is_pinned =
        rows.conversation_start.is_some() && app.conversations().is_some() && app.has_other_nodes();
    let (pin, shared) = (is_pinned.then_some(app.settings().node.0), Arc::clone(&rows));
    let stored = rows
        .attempt
        .priority
        .writer(app.store())
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { insert_rows(tx, &shared, &precondition, lease, pin).await })
        })
        .await;
    if let Err(StoreError::Unavailable { reason: Unavailability::CommitUnknown, .. }) = stored
        && let Some((node, _)) = lease
    {
        tokio::spawn(direct_claims::release_if_stored(app.clone(), node, rows.attempt.clone()));
    }
    match stored? {
        Stored::Queued => app.wake().dispatcher(),
        Stored::Claimed(attempt) => {
            cache::remember(&app, &rows.request);
            permit.expect("a lease comes with a permit").send(*attempt);
        }
        Stored::KeyTaken(state) => return Ok(state),
        Stored::Refused(error) => return Err(error),
    }
    Ok(KeyState::New)
}

async fn insert_rows(
    tx: &DatabaseTransaction,
    rows: &CallRows,
    precondition: &impl Precondition,
    lease: Option<(NodeNumber, Micros)>,
    pin: Option<NodeNumber>,
) -> Result<Stored, StoreError> {
    let CallRows { request, attempt, conversation_start, traceparent, idempotent_response } = rows;
    let (account, now) = (&request.account, request.created_at);
    if request.kind.is_unsolicited()
        && !do_not_call::find_listed(tx, account, &[&attempt.to_number]).await?.is_empty()
    {
        return Ok(Stored::Refused(AppError::new(DO_NOT_CALL).with_detail(Rule::DoNotCall.en())));
    }
    if let Some(error) = precondition.refusal(tx).await? {
        return Ok(Stored::Refused(error));
    }
    let key_state = store_response(tx, idempotent_response.as_ref(), now).await?;
    if key_state != KeyState::New {
        return Ok(Stored::KeyTaken(key_state));
    }
    requests::insert(tx, request).await?;
    if let Some(conversation_start) = conversation_start {
        conversation_starts::insert(tx, conversation_start).await?;
    }
    if let Some(traceparent) = traceparent {
        insert(tx, request.id.as_str(), traceparent, now).await?;
    }
    if let Some(lease) = lease {
        return Ok(Stored::Claimed(Box::new(attempts::insert_claimed(tx, attempt, lease).await?)));
    }
    attempts::insert(tx, std::slice::from_ref(attempt)).await?;
    if let Some(node) = pin {
        attempts::pin(tx, account, &attempt.call_id, &node.to_string()).await?;
    }
    Ok(Stored::Queued)
}
