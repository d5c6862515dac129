//! Writes a batch to the database.

use std::sync::{Arc, Weak};

use yunling_domain::error_code::INTERNAL;
use yunling_domain::{AccountId, IdKind, Micros, Number, RequestId};
use yunling_store::batches::{self, BatchNumber, NewBatch};
use yunling_store::requests::NewRequest;
use yunling_store::requests::idempotency::{KeyState, StoredResponse, store_response};
use yunling_store::requests::trace_contexts::cross_tenant::insert;
use yunling_store::{RequestKind, StoreError, WritePriority, requests};

use super::numbers::Numbers;
use super::{AcceptedBatch, BatchPermit, OPERATION_ID, discard};
use crate::config::snapshot::{Account, Application};
use crate::outbound::notices::submit::RequestMetadata;
use crate::outbound::notices::submit::accept::urls_to_store;
use crate::outbound::notices::submit::validate::ValidatedNotice;
use crate::requests::idempotency;
use crate::{App, AppError};

/// The data written by the last commit.
struct FinalCommit {
    account: AccountId,
    id: RequestId,
    /// The response to store under the idempotency key.
    response: Option<StoredResponse>,
    traceparent: Option<String>,
    now: Micros,
}

/// The context of a batch request, apart from its fields.
pub(super) struct SubmitContext {
    pub(super) metadata: RequestMetadata,
    /// Held until the batch is stored.
    pub(super) permit: BatchPermit,
}

/// Writes a batch and makes it ready, unless the client has disconnected by then and so may have
/// sent it again.
pub(super) async fn store_batch(
    app: &App,
    account: &Account,
    application: &Application,
    validated: ValidatedNotice<Numbers>,
    SubmitContext { metadata, permit }: SubmitContext,
) -> Result<AcceptedBatch, AppError> {
    let now = app.clock().now();
    let id = RequestId::new(app.ids().generate(IdKind::Request));
    let accepted = AcceptedBatch { request_id: id.clone(), replayed: false };
    let request = NewRequest {
        id: id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        kind: RequestKind::Batch,
        spec: serde_json::to_value(&validated.spec).expect("a spec always serialises to JSON"),
        // Every call reads its request, so the request must not carry all the numbers.
        to_raw: String::new(),
        userdata: validated.userdata,
        // A request keeps the URLs that it was accepted with.
        urls: urls_to_store(validated.cdr_url, validated.status_url, application),
        from_number: validated.from.as_ref().map(|from| from.national().to_owned()),
        api_version: metadata.api_version,
        created_at: now,
    };
    let batch = NewBatch {
        request_id: id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        node: app.settings().node.0,
        // If none is given, it is chosen at dial time, because the account's caller IDs may change.
        from_number: validated.from.as_ref().map(Number::stored),
        from_pool: validated.from_pool,
        total: validated.to.total(),
        duplicates: validated.to.duplicates,
        created_at: now,
    };
    let final_commit = FinalCommit {
        account: account.id.clone(),
        id,
        response: metadata
            .idempotency
            .map(|key| key.with_response(&account.id, OPERATION_ID, &accepted)),
        traceparent: metadata.traceparent,
        now,
    };
    let (app, numbers) = (app.clone(), validated.to.entries);
    // Dropped with the request if its connection breaks.
    let client_guard = Arc::new(());
    let client = Arc::downgrade(&client_guard);
    // Spawned, so that a partial batch is cleaned up even if the request is dropped.
    let loading = tokio::spawn(async move {
        let _permit = permit;
        let (account, id) = (final_commit.account.clone(), final_commit.id.clone());
        let loaded = load(&app, request, batch, numbers, final_commit, client).await;
        match loaded {
            Ok(None) => {
                tracing::info!(request = %id, "dropped a batch because the client disconnected");
                discard::discard_batch(&app, &account, &id).await;
                Err(AppError::new(INTERNAL))
            }
            Ok(Some(KeyState::New)) => Ok(accepted),
            Ok(Some(key_state)) => {
                discard::discard_batch(&app, &account, &id).await;
                let earlier: AcceptedBatch = idempotency::competing_response(key_state)?;
                Ok(AcceptedBatch { replayed: true, ..earlier })
            }
            Err(error) => {
                discard::discard_batch(&app, &account, &id).await;
                Err(error.into())
            }
        }
    });
    let result = loading.await;
    drop(client_guard);
    result.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to store a batch");
        Err(AppError::new(INTERNAL))
    })
}

/// Returns the idempotency key's final state: [`KeyState::New`] if the batch is ready, or `None` if
/// the client has disconnected.
async fn load(
    app: &App,
    request: NewRequest,
    batch: NewBatch,
    numbers: Vec<BatchNumber>,
    final_commit: FinalCommit,
    client: Weak<()>,
) -> Result<Option<KeyState>, StoreError> {
    let writer = app.store().writer();
    writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                batches::begin(tx, &batch).await
            })
        })
        .await?;
    let id = final_commit.id.clone();
    writer
        .write_rows(numbers, move |tx, chunk| {
            let id = id.clone();
            Box::pin(async move { batches::add(tx, &id, &chunk).await })
        })
        .await
        .map_err(|stopped| stopped.error)?;
    writer
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move {
                if client.strong_count() == 0 {
                    return Ok(None);
                }
                let key_state =
                    store_response(tx, final_commit.response.as_ref(), final_commit.now).await?;
                if key_state != KeyState::New {
                    return Ok(Some(key_state));
                }
                batches::make_ready(tx, &final_commit.account, &final_commit.id).await?;
                if let Some(traceparent) = &final_commit.traceparent {
                    insert(tx, final_commit.id.as_str(), traceparent, final_commit.now).await?;
                }
                Ok(Some(KeyState::New))
            })
        })
        .await
}
