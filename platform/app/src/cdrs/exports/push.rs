//! Pushes a range of records again, with up to 500 in each callback (docs/spec/RESOLUTIONS.md, CDR
//! push, re-push, batch push, query).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_store::cdrs::exports::{Export, LeaseHolder, Progress, cross_tenant};
use yunling_store::deliveries::{self, DeliveryState, NewDelivery, UrlSource};
use yunling_store::{Cursor, StoreError, WritePriority};

use super::pages::PageReader;
use super::worker::{self, ExportLimits, SliceError, SliceOutcome};
use crate::App;

/// Limit on the records in one callback.
pub(crate) const MAX_RECORDS: usize = 500;
/// A push waits for its receiver once this many of its callbacks are undelivered.
const MAX_PENDING_CALLBACKS: u32 = 20;
/// How often a waiting push checks its receiver's progress.
const POLL_INTERVAL_MS: i64 = 5_000;

/// The state from which a push resumes. It is stored, so it must stay compatible with older rows.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Checkpoint {
    after: Option<Cursor>,
    /// The number of callbacks so far.
    callbacks: u32,
}

pub(super) async fn write_slice(
    app: &App,
    export: &Export,
    holder: &mut LeaseHolder,
    limits: &ExportLimits,
) -> Result<SliceOutcome, SliceError> {
    let mut progress = export.progress.clone();
    let stored = progress.checkpoint.clone();
    let mut checkpoint: Checkpoint =
        stored.and_then(|stored| serde_json::from_value(stored).ok()).unwrap_or_default();
    let request = &export.request;
    let limits =
        ExportLimits { page_records: limits.page_records.min(MAX_RECORDS as u64), ..*limits };
    let mut pages = None;
    for _ in 0..limits.pages_per_slice {
        let now = app.clock().now();
        if app.is_draining() {
            return Ok(SliceOutcome::Continue(now));
        }
        if is_backlogged(app, export, checkpoint.callbacks).await? {
            return Ok(SliceOutcome::Continue(now.plus_ms(POLL_INTERVAL_MS)));
        }
        let start = || {
            PageReader::spawn(app, request, checkpoint.after.clone(), limits, 1, |records| {
                records.collect::<Vec<_>>()
            })
        };
        let page = pages.get_or_insert_with(start).next().await?;
        let mut callbacks = Vec::new();
        for (application, records) in by_application(&page.content) {
            let Some(url) = push_url(app, &request.account, &application) else { continue };
            progress.records += records.len() as u64;
            checkpoint.callbacks += 1;
            let id = callback_id(&request.id, checkpoint.callbacks);
            callbacks.push(batch_callback(id, application, url, &records, now));
        }
        progress.reached_at = page.reached_at.or(progress.reached_at);
        checkpoint.after = page.next;
        progress.checkpoint = serde_json::to_value(&checkpoint).ok();
        if !save_checkpoint(app, export, holder, &progress, callbacks).await? {
            return Ok(SliceOutcome::LeaseLost);
        }
        app.wake().deliveries();
        if checkpoint.after.is_none() {
            let final_progress = Progress { checkpoint: None, ..progress };
            return Ok(SliceOutcome::Complete { final_progress, in_object_store: false });
        }
    }
    Ok(SliceOutcome::Continue(app.clock().now()))
}

/// Builds a `cdr.batch` callback with these records, each as JSON.
pub(crate) fn batch_callback(
    id: String,
    application: ApplicationId,
    url: String,
    records: &[String],
    now: Micros,
) -> NewDelivery {
    NewDelivery {
        id,
        application,
        conversation_id: None,
        seq: 0,
        kind: "cdr.batch".to_owned(),
        url,
        url_source: Some(UrlSource::Cdr),
        body: format!("{{\"cdrs\":[{}]}}", records.join(",")),
        created_at: now,
    }
}

/// Returns the URL to which an application's records are pushed. Without one, a push skips them.
pub(crate) fn push_url(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
) -> Option<String> {
    let config = app.config();
    let application = config.application(account, application)?;
    application.cdr_url.as_deref().map(str::to_owned)
}

/// Groups records as JSON by application, preserving their order.
pub(crate) fn by_application(records: &[CdrObject]) -> BTreeMap<ApplicationId, Vec<String>> {
    let mut groups: BTreeMap<ApplicationId, Vec<String>> = BTreeMap::new();
    for record in records {
        let application = ApplicationId::new(record.app_sid.as_str());
        groups.entry(application).or_default().push(record.to_json());
    }
    groups
}

fn callback_id(export: &str, n: u32) -> String {
    format!("msg_{export}_{n}")
}

/// Whether the callback [`MAX_PENDING_CALLBACKS`] before the latest is still undelivered.
async fn is_backlogged(app: &App, export: &Export, callbacks: u32) -> Result<bool, StoreError> {
    let Some(n) = callbacks.checked_sub(MAX_PENDING_CALLBACKS).filter(|n| *n > 0) else {
        return Ok(false);
    };
    let id = callback_id(&export.request.id, n);
    let found = deliveries::get(app.store().reader(), &export.request.account, &id).await?;
    Ok(found.is_some_and(|(delivery, _)| delivery.state == DeliveryState::Pending))
}

async fn save_checkpoint(
    app: &App,
    export: &Export,
    holder: &mut LeaseHolder,
    progress: &Progress,
    callbacks: Vec<NewDelivery>,
) -> Result<bool, StoreError> {
    worker::extend_lease(app, holder);
    let (request, holder, progress) = (export.request.clone(), holder.clone(), progress.clone());
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                if !cross_tenant::save_progress(tx, &request.id, &holder, &progress).await? {
                    return Ok(false);
                }
                for callback in &callbacks {
                    deliveries::insert(tx, &request.account, callback).await?;
                }
                Ok(true)
            })
        })
        .await
}
