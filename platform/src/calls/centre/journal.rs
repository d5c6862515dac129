//! Stores the contact centre's changes in order, so that no call waits for the database.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use serde_json::Value;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_app::centre::agents::notes::NoteChange;
use yunling_domain::centre::Name;
use yunling_domain::centre::acd::{Activity, SignIn};
use yunling_domain::conversation::centre::QueueVisit;
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::centre::{agents as stored, queue_calls, visits};
use yunling_store::deliveries::NewDelivery;
use yunling_store::{DatabaseTransaction, StoreError, WritePriority, deliveries};

use super::queue_status::TotalsCache;
use crate::cluster::Cluster;

const CAPACITY: usize = 200_000;
const BATCH_SIZE: usize = 100;
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Clone)]
pub(crate) enum Entry {
    Period(Name, Activity, Option<SignIn>, Micros),
    QueueVisit(ConversationId, QueueVisit),
    /// The agent, the conversation, the number of its queue visit, and milliseconds of wrap-up.
    WrapUp(Name, ConversationId, u16, i64),
    Note(NoteChange),
    Audit(AuditEntry),
    Bindings(Name, Value, Micros),
    QueueCallDone(ConversationId),
    Callback(NewDelivery),
    /// The token is cancelled once all earlier entries are stored.
    Flush(CancellationToken),
}

pub(crate) struct Journal {
    sender: mpsc::Sender<(AccountId, Entry)>,
    pub(crate) totals: Arc<TotalsCache>,
}

impl Journal {
    pub(super) fn start(app: App, cluster: Arc<OnceLock<Arc<Cluster>>>) -> Self {
        let (sender, mut entries) = mpsc::channel(CAPACITY);
        let totals = Arc::<TotalsCache>::default();
        let journal = Self { sender, totals: Arc::clone(&totals) };
        tokio::spawn(async move {
            let mut batch = Vec::new();
            while entries.recv_many(&mut batch, BATCH_SIZE).await > 0 {
                if write(&app, cluster.get(), &batch).await.is_err() {
                    // One invalid entry must not lose the others.
                    for entry in batch.chunks(1) {
                        if let Err(error) = write(&app, cluster.get(), entry).await {
                            tracing::error!(%error, "failed to store a contact-centre change");
                        }
                    }
                }
                for (account, entry) in batch.drain(..) {
                    match entry {
                        Entry::Flush(done) => done.cancel(),
                        Entry::Period(agent, ..) => totals.invalidate(&account, &agent),
                        Entry::Callback(_) | Entry::Note(_) => app.wake().deliveries(),
                        _ => {}
                    }
                }
            }
        });
        journal
    }

    pub(crate) fn add(&self, account: &AccountId, entry: Entry) {
        if self.sender.try_send((account.clone(), entry)).is_err() {
            metrics::counter!("yunling_centre_changes_dropped_total").increment(1);
        }
    }

    /// Waits, at most for `timeout`, until all earlier entries are stored.
    pub(crate) async fn flush(&self, timeout: Duration) {
        let done = CancellationToken::new();
        self.add(&AccountId::new(""), Entry::Flush(done.clone()));
        let _ = tokio::time::timeout(timeout, done.cancelled()).await;
    }
}

async fn write(
    app: &App,
    cluster: Option<&Arc<Cluster>>,
    batch: &[(AccountId, Entry)],
) -> Result<(), StoreError> {
    if batch.iter().all(|(_, entry)| matches!(entry, Entry::Flush(_))) {
        return Ok(());
    }
    loop {
        let (batch, cluster, node) = (batch.to_vec(), cluster.cloned(), app.settings().node.0);
        let written =
            app.store().writer().write_with_backpressure(WritePriority::Normal, move |tx| {
                Box::pin(async move {
                    for (account, entry) in batch {
                        if let (Entry::Period(agent, ..), Some(cluster)) = (&entry, &cluster)
                            && !cluster.may_store_agent(tx, &account, agent).await?
                        {
                            continue;
                        }
                        store(tx, &account, node, entry).await?;
                    }
                    Ok(())
                })
            });
        match written.await {
            Err(error) if error.is_transient() => tokio::time::sleep(RETRY_INTERVAL).await,
            result => return result,
        }
    }
}

async fn store(
    tx: &DatabaseTransaction,
    account: &AccountId,
    node: yunling_domain::NodeNumber,
    entry: Entry,
) -> Result<(), StoreError> {
    match entry {
        Entry::Period(agent, activity, sign_in, at) => {
            stored::start_period(tx, account, &agent, activity, sign_in.as_ref(), at).await
        }
        Entry::QueueVisit(id, visit) => visits::put(tx, account, &id, &visit).await,
        Entry::WrapUp(agent, id, visit, ms) => {
            visits::add_wrap_up(tx, account, (&id, visit), &agent, ms).await
        }
        Entry::Note(change) => change.store(tx, account).await,
        Entry::Bindings(agent, bindings, at) => {
            stored::set_bindings(tx, account, &agent, node, bindings, at).await
        }
        Entry::QueueCallDone(id) => queue_calls::delete(tx, account, &id).await,
        Entry::Callback(delivery) => deliveries::insert(tx, account, &delivery).await,
        Entry::Audit(entry) => audit::append(tx, &entry).await,
        Entry::Flush(_) => Ok(()),
    }
}
