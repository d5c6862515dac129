//! Stores the contact centre's changes in order, so that no call waits for the database.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_app::centre::agents::notes::NoteChange;
use yunling_domain::centre::Name;
use yunling_domain::centre::acd::{Activity, Exit, SignIn};
use yunling_domain::conversation::centre::QueueVisit;
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::centre::{agents as stored, queue_calls, visits};
use yunling_store::deliveries::NewDelivery;
use yunling_store::{DatabaseTransaction, StoreError, Urgency, WritePriority, deliveries};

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

impl Entry {
    /// Whether a busy node may keep the entry for the writer's next tick. An agent's command that
    /// changes a period is followed by a flush.
    fn may_wait(&self) -> bool {
        match self {
            Self::Period(..) | Self::WrapUp(..) => true,
            // A rescue learns of a promised call-back from its visit.
            Self::QueueVisit(_, visit) => visit.exit != Some(Exit::CallBack),
            _ => false,
        }
    }
}

/// The entries that are not committed yet.
#[derive(Default)]
struct Backlog {
    entries: VecDeque<(AccountId, Entry)>,
    /// The number of entries up to and including the last urgent one.
    urgent: usize,
    is_closed: bool,
}

impl Backlog {
    /// Returns whether the journal's task must wake up.
    fn push(&mut self, account: AccountId, entry: Entry, urgency: Urgency) -> bool {
        let is_urgent = urgency == Urgency::Now || !entry.may_wait();
        self.entries.push_back((account, entry));
        if is_urgent {
            self.urgent = self.entries.len();
        }
        self.entries.len() == 1 || self.urgency() == Urgency::Now
    }

    fn urgency(&self) -> Urgency {
        let may_wait = self.urgent == 0 && self.entries.len() < BATCH_SIZE;
        if may_wait { Urgency::NextTick } else { Urgency::Now }
    }

    fn remove(&mut self, count: usize) -> Vec<(AccountId, Entry)> {
        self.urgent = self.urgent.saturating_sub(count);
        self.entries.drain(..count).collect()
    }
}

pub(crate) struct Journal {
    writer: Arc<JournalWriter>,
    pub(crate) totals: Arc<TotalsCache>,
}

struct JournalWriter {
    app: App,
    cluster: Arc<OnceLock<Arc<Cluster>>>,
    backlog: Mutex<Backlog>,
    changed: Notify,
}

impl Journal {
    pub(super) fn start(app: App, cluster: Arc<OnceLock<Arc<Cluster>>>) -> Self {
        let (backlog, changed) = Default::default();
        let writer = Arc::new(JournalWriter { app, cluster, backlog, changed });
        let totals = Arc::<TotalsCache>::default();
        tokio::spawn(Arc::clone(&writer).run(Arc::clone(&totals)));
        Self { writer, totals }
    }

    pub(crate) fn add(&self, account: &AccountId, entry: Entry) {
        let urgency = self.writer.app.live_event_logs().write_urgency();
        let mut backlog = self.writer.backlog.lock();
        if backlog.entries.len() >= CAPACITY {
            metrics::counter!("yunling_centre_changes_dropped_total").increment(1);
        } else if backlog.push(account.clone(), entry, urgency) {
            self.writer.changed.notify_one();
        }
    }

    /// Waits, at most for `timeout`, until all earlier entries are stored.
    pub(crate) async fn flush(&self, timeout: Duration) {
        let done = CancellationToken::new();
        self.add(&AccountId::new(""), Entry::Flush(done.clone()));
        let _ = tokio::time::timeout(timeout, done.cancelled()).await;
    }
}

impl Drop for Journal {
    fn drop(&mut self) {
        self.writer.backlog.lock().is_closed = true;
        self.writer.changed.notify_one();
    }
}

impl JournalWriter {
    async fn run(self: Arc<Self>, totals: Arc<TotalsCache>) {
        // How many entries to write singly, so that an invalid one does not lose the others.
        let mut suspects: usize = 0;
        loop {
            self.wait_until(|backlog| backlog.is_closed || !backlog.entries.is_empty()).await;
            if self.backlog.lock().entries.is_empty() {
                return;
            }
            let count = match self.write(if suspects > 0 { 1 } else { BATCH_SIZE }).await {
                Ok(count) => count,
                Err(error) if error.is_transient() => {
                    tokio::time::sleep(RETRY_INTERVAL).await;
                    continue;
                }
                Err(_) if suspects == 0 => {
                    let mut backlog = self.backlog.lock();
                    backlog.urgent = backlog.entries.len();
                    suspects = backlog.urgent.min(BATCH_SIZE);
                    continue;
                }
                Err(error) => {
                    tracing::error!(%error, "failed to store a contact-centre change");
                    1
                }
            };
            suspects = suspects.saturating_sub(count);
            let written = self.backlog.lock().remove(count);
            for (account, entry) in written {
                match entry {
                    Entry::Flush(done) => done.cancel(),
                    Entry::Period(agent, ..) => totals.invalidate(&account, &agent),
                    Entry::Callback(_) | Entry::Note(_) => self.app.wake().deliveries(),
                    _ => {}
                }
            }
        }
    }

    async fn wait_until(&self, condition: fn(&Backlog) -> bool) {
        while !condition(&self.backlog.lock()) {
            self.changed.notified().await;
        }
    }

    /// Commits up to `limit` of the oldest entries, and returns their number.
    async fn write(self: &Arc<Self>, limit: usize) -> Result<usize, StoreError> {
        if matches!(self.backlog.lock().entries.front(), Some((_, Entry::Flush(_)))) {
            return Ok(1);
        }
        let urgency = self.backlog.lock().urgency();
        let (writer, this) = (self.app.store().writer(), Arc::clone(self));
        let written = writer.write_with_urgency(WritePriority::Normal, urgency, move |tx| {
            Box::pin(async move { this.store_oldest(tx, limit).await })
        });
        let mut written = pin!(written);
        if urgency == Urgency::NextTick {
            tokio::select! {
                biased;
                written = &mut written => return written,
                () = self.wait_until(|backlog| backlog.urgency() == Urgency::Now) => {}
            }
            // An immediate write releases those of its priority that wait for their tick.
            let _ = writer.write(WritePriority::Normal, |_| Box::pin(async { Ok(()) })).await;
        }
        written.await
    }

    /// The entries are chosen inside the transaction, to include those added while it waited.
    async fn store_oldest(
        &self,
        tx: &DatabaseTransaction,
        limit: usize,
    ) -> Result<usize, StoreError> {
        let batch: Vec<_> = self.backlog.lock().entries.iter().take(limit).cloned().collect();
        let count = batch.len();
        for (account, entry) in batch {
            if let (Entry::Period(agent, ..), Some(cluster)) = (&entry, self.cluster.get())
                && !cluster.may_store_agent(tx, &account, agent).await?
            {
                continue;
            }
            store(tx, &account, self.app.settings().node.0, entry).await?;
        }
        Ok(count)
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

#[cfg(test)]
mod tests {
    use super::*;

    fn push_period(backlog: &mut Backlog, urgency: Urgency) -> bool {
        let period = Entry::Period("1001".into(), Activity::Ready, None, Micros(0));
        backlog.push(AccountId::new("AC"), period, urgency)
    }

    #[test]
    fn history_waits_only_on_a_busy_node_and_until_a_batch_is_full() {
        let mut backlog = Backlog::default();
        push_period(&mut backlog, Urgency::Now);
        assert_eq!(backlog.urgency(), Urgency::Now);
        backlog.remove(1);
        let wakes = (1..=BATCH_SIZE).filter(|_| push_period(&mut backlog, Urgency::NextTick));
        assert_eq!(wakes.collect::<Vec<_>>(), [1, BATCH_SIZE]);
        assert_eq!(backlog.urgency(), Urgency::Now);
    }

    #[test]
    fn a_flush_hurries_only_the_entries_before_it() {
        let mut backlog = Backlog::default();
        push_period(&mut backlog, Urgency::NextTick);
        let flush = Entry::Flush(CancellationToken::new());
        assert!(backlog.push(AccountId::new(""), flush, Urgency::NextTick));
        push_period(&mut backlog, Urgency::NextTick);
        for expected in [Urgency::Now, Urgency::Now, Urgency::NextTick] {
            assert_eq!(backlog.urgency(), expected);
            backlog.remove(1);
        }
    }
}
