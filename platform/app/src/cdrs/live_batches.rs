//! Pushes the CDRs of applications with `cdr_batch_s`. A conversation is marked as pending when it
//! ends. One transaction later replaces many marks with one callback, so none is lost or repeated.

use yunling_domain::{AccountId, ApplicationId, IdKind};
use yunling_store::cdrs::calls;
use yunling_store::deliveries::{self, pending_cdrs};
use yunling_store::{StoreError, WritePriority};

use super::compose::{Visibility, compose};
use super::exports::{MAX_RECORDS, batch_callback};
use crate::App;

pub const BATCH_SIZE: usize = MAX_RECORDS;

/// Adds every batch that is full or due to the outbox.
///
/// # Errors
/// A database error. The remaining records stay pending.
pub async fn flush_due(app: &App, batch_size: usize) -> Result<(), StoreError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    loop {
        let mut may_have_more = false;
        for (account, application) in
            pending_cdrs::cross_tenant::due(reader, now, batch_size).await?
        {
            may_have_more |= flush(app, account, application, batch_size).await? == batch_size;
            app.wake().deliveries();
        }
        if !may_have_more {
            return Ok(());
        }
    }
}

/// Adds one batch to the outbox, and returns its size. That is 0 if another node was first.
async fn flush(
    app: &App,
    account: AccountId,
    application: ApplicationId,
    batch_size: usize,
) -> Result<usize, StoreError> {
    let reader = app.store().reader();
    let pending = pending_cdrs::list(reader, &account, &application, batch_size).await?;
    let mut first_legs = calls::for_conversations(reader, &account, &pending, 0).await?;
    first_legs.retain(|call| call.leg == 0);
    first_legs.sort_by_key(|call| call.started_at);
    let records = compose(app, &account, Visibility::CALLBACK, &first_legs).await?;
    let (id, now) = (format!("msg_{}", app.ids().generate(IdKind::Export)), app.clock().now());
    let write = app.store().writer().write(WritePriority::Normal, move |tx| {
        Box::pin(async move {
            let taken = pending_cdrs::take(tx, &account, &pending).await?;
            let (urls, texts): (Vec<&String>, Vec<String>) = records
                .iter()
                .filter_map(|record| Some((taken.get(&record.conversation_sid)?, record.to_json())))
                .unzip();
            if let Some(&url) = urls.last() {
                let callback = batch_callback(id, application, url.clone(), &texts, now);
                deliveries::insert(tx, &account, &callback).await?;
            }
            Ok(texts.len())
        })
    });
    write.await
}
