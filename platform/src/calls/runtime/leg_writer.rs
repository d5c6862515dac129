//! Stores a leg's progress. The invited mark is committed before the INVITE is sent. Ringing and
//! answer are written in the background, so a party that has answered never waits for the disk.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use serde_json::Value;
use tokio::task::{JoinHandle, JoinSet};
use yunling_app::App;
use yunling_app::billing::reserve;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::conversation::{LegOutcome, Party};
use yunling_domain::{AccountId, CallId, Micros, NodeNumber};
use yunling_store::attempts::{self, Attempt, DialPriority, DialProgress, Invite, NewAttempt};
use yunling_store::{
    DatabaseTransaction, MergeableWrite, Store, StoreError, Urgency, WritePriority,
};
use yunling_switch_contract::{Command, DialogState, LegId};

use super::answer_spool::{self, SpooledAnswer};
use super::invitation::{DialChecks, Invitation, InvitedRow, Refusal};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::engine::client::EngineClient;

/// The delay before retrying a failed write.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// How long an ACK waits for the answer to be stored. The callee retransmits its answer after 500
/// ms.
const ACK_TIMEOUT: Duration = Duration::from_millis(350);

type WriteFuture<'t, T = ()> = Pin<Box<dyn Future<Output = Result<T, StoreError>> + Send + 't>>;

/// A row ID, unless the leg was refused.
type Inserted = Result<i64, Refusal>;

/// Writes the progress of one leg.
pub(crate) struct LegWriter {
    app: App,
    node: NodeNumber,
    account: AccountId,
    /// The row ID. An added leg gets one when it is first dialled.
    id: Option<i64>,
    /// The insert of an added leg, if an outage has delayed it.
    pending_insert: Option<JoinHandle<Result<Inserted, StoreError>>>,
    /// The urgency of the ringing and answer writes.
    urgency: Urgency,
    /// The urgency of the other updates. It never changes, which keeps them in order.
    update_urgency: Urgency,
    insert_urgency: Urgency,
    pub(super) ring_at: Option<Micros>,
    pending_writes: JoinSet<Result<(), StoreError>>,
}

impl LegWriter {
    pub(crate) fn new(context: &CallContext, row: &NewAttempt, id: Option<i64>) -> Self {
        let (app, node) = (context.app.clone(), context.node);
        let urgency = if row.is_multi_leg() { Urgency::Now } else { Urgency::NextTick };
        Self {
            app,
            node,
            account: row.account.clone(),
            id,
            pending_insert: None,
            urgency,
            update_urgency: Urgency::Now,
            insert_urgency: Urgency::Now,
            ring_at: None,
            pending_writes: JoinSet::new(),
        }
    }

    /// Makes the leg's writes wait for the writer's ticks. Call it before the first one.
    pub(super) fn write_at_ticks(&mut self, party: Party) {
        (self.urgency, self.update_urgency) = (Urgency::NextTick, Urgency::NextTick);
        // The task waits for each insert, so a tick for every leg would slow down `ring_all`.
        if party == Party::CALLEE {
            self.insert_urgency = Urgency::NextTick;
        }
    }

    /// Commits that an INVITE is about to be sent, unless a check refuses it. After this, the row is
    /// never dialled again.
    ///
    /// # Errors
    /// The write was not committed, so the leg must not be dialled.
    pub(super) async fn mark_invited(
        &mut self,
        at: Micros,
        row: &NewAttempt,
        trunk: &Arc<str>,
        attempt: u8,
        checks: Box<DialChecks>,
    ) -> Result<Option<Refusal>, StoreError> {
        let invite = Invite {
            node: self.node,
            trunk: trunk.to_string(),
            try_no: attempt.saturating_add(1),
            from_number: row.from_number.clone().unwrap_or_default(),
            rule: row.rule.clone(),
            at,
            reservation: checks.funds.as_ref().map(|funds| funds.reservation.clone()),
        };
        let writer = row.priority.writer(self.app.store());
        match self.id {
            Some(id) => {
                let urgency = match row.priority {
                    DialPriority::Batch | DialPriority::Notice => self.urgency,
                    DialPriority::Interactive | DialPriority::Captcha => Urgency::Now,
                };
                let invitation = Invitation {
                    row: InvitedRow::Stored(self.account.clone(), id),
                    invite,
                    checks,
                };
                Ok(writer.merge(WritePriority::Live, urgency, invitation).await??.err())
            }
            None => {
                let invitation =
                    Invitation { row: InvitedRow::New(Box::new(row.clone())), invite, checks };
                self.insert(row, move |tx| {
                    Box::pin(
                        async move { Invitation::write_all(tx, &[invitation]).await?.remove(0) },
                    )
                })
                .await
            }
        }
    }

    /// Stores the first ringing.
    pub(crate) fn mark_ringing(&mut self, at: Micros) {
        if self.ring_at.is_some() {
            return;
        }
        self.ring_at = Some(at);
        if let Some(write) = self.progress_write(None) {
            self.spawn(write);
        }
    }

    /// Stores the answer and its dialog, which a restarted node needs to end the call, and then has
    /// the engine send the ACK. If the database is slow, the dialog is spooled to a local file
    /// first.
    pub(crate) fn mark_answered(
        &mut self,
        at: Micros,
        dialog: &DialogState,
        engine: &EngineClient,
        leg: &LegId,
    ) {
        let dialog = serde_json::to_value(dialog).unwrap_or(Value::Null);
        let Some(write) = self.progress_write(Some((at, dialog.clone()))) else { return };
        let (account, call) = (self.account.clone(), CallId::new(leg.as_str()));
        let answer = SpooledAnswer { account, call, ring_at: self.ring_at, at, dialog };
        let (app, engine) = (self.app.clone(), engine.clone());
        let acknowledge = Command::Acknowledge { leg: leg.clone() };
        self.spawn(async move {
            let mut write = pin!(write);
            if let Ok(written) = tokio::time::timeout(ACK_TIMEOUT, &mut write).await {
                engine.send(acknowledge).await;
                return written;
            }
            let file = answer_spool::save(&app, &answer).await;
            let file = file.inspect_err(
                |error| tracing::warn!(%error, "failed to spool an answered call's dialog"),
            );
            engine.send(acknowledge).await;
            write.await?;
            if let Ok(file) = file {
                let _ = tokio::fs::remove_file(file).await;
            }
            Ok(())
        });
    }

    /// Returns the write that stores ringing and answer, or `None` if the leg's row is not stored
    /// yet.
    fn progress_write(
        &self,
        answer: Option<(Micros, Value)>,
    ) -> Option<impl Future<Output = Result<(), StoreError>> + Send + use<>> {
        let id = self.id?;
        let progress =
            DialProgress { account: self.account.clone(), id, ring_at: self.ring_at, answer };
        let (store, urgency) = (self.app.store().clone(), self.urgency);
        Some(async move {
            if !retry_transient(|| {
                store.writer().merge(WritePriority::Live, urgency, progress.clone())
            })
            .await?
            {
                return Err(StoreError::Conflict(format!("attempt {id} is not under way")));
            }
            Ok(())
        })
    }

    /// Stores the outcome of a leg that has left a conversation, which may continue without it.
    pub(crate) async fn mark_left(&mut self, row: &NewAttempt, outcome: &LegOutcome) {
        let at = outcome.ended_at;
        let outcome_json = serde_json::to_value(outcome).unwrap_or(Value::Null);
        if self.id.is_none() && self.pending_insert.is_none() {
            // Committed before its status callbacks, so that recovery knows every reported leg.
            let row = row.clone();
            let stored = self.app.store().writer().write(WritePriority::Live, move |tx| {
                Box::pin(
                    async move { attempts::insert_undialled(tx, &row, at, outcome_json).await },
                )
            });
            return log_failure(Ok(self.app.store().writer().unless_unavailable(stored).await));
        }
        self.write_in_background(move |tx, account, id| {
            let outcome_json = outcome_json.clone();
            Box::pin(async move { attempts::mark_left(tx, &account, id, at, outcome_json).await })
        });
    }

    /// Stores the DTMF key that confirmed the notice.
    pub(crate) fn mark_confirmed(&mut self, key: char) {
        self.write_in_background(move |tx, account, id| {
            Box::pin(async move { attempts::mark_confirmed(tx, &account, id, key).await })
        });
    }

    /// Updates the leg's row in the background.
    fn write_in_background(
        &mut self,
        mark: impl for<'t> Fn(&'t DatabaseTransaction, AccountId, i64) -> WriteFuture<'t>
        + Clone
        + Send
        + Sync
        + 'static,
    ) {
        let (id, pending_insert) = (self.id, self.pending_insert.take());
        let (store, account) = (self.app.store().clone(), self.account.clone());
        let urgency = self.update_urgency;
        self.spawn(async move {
            let id = match (id, pending_insert) {
                (Some(id), _) => id,
                // Only the end of a leg can precede its row.
                (None, Some(insert)) => match insert.await.unwrap_or(Err(StoreError::Closed))? {
                    Ok(id) => id,
                    Err(_refused) => return Ok(()),
                },
                (None, None) => return Ok(()),
            };
            retry_transient(|| {
                let (mark, account) = (mark.clone(), account.clone());
                store.writer().write_with_urgency(WritePriority::Live, urgency, move |tx| {
                    mark(tx, account, id)
                })
            })
            .await
        });
    }

    fn spawn(&mut self, write: impl Future<Output = Result<(), StoreError>> + Send + 'static) {
        // A finished task keeps its memory until it is joined, so the future is boxed.
        self.pending_writes.spawn(Box::pin(write));
    }

    /// Waits for all pending writes.
    pub(crate) async fn flush(&mut self) {
        while let Some(written) = self.pending_writes.join_next().await {
            log_failure(written);
        }
    }

    /// Stores a leg that uses no outbound trunk, unless it is stored already.
    pub(crate) async fn ensure_stored(
        &mut self,
        row: &NewAttempt,
        dialog: Option<Value>,
    ) -> Result<(), StoreError> {
        if self.id.is_some() {
            return Ok(());
        }
        let (lease, new) = ((self.node, row.created_at.plus_ms(LEASE_MS)), row.clone());
        self.insert(row, move |tx| {
            Box::pin(async move {
                Ok(Ok(attempts::insert_started(tx, &new, lease, None, dialog).await?.id))
            })
        })
        .await
        .map(drop)
    }

    /// Inserts the leg's row. During an outage this returns an error, so that the conversation is not
    /// blocked; the insert continues, and the next call waits for it again.
    async fn insert(
        &mut self,
        row: &NewAttempt,
        write: impl for<'t> FnOnce(&'t DatabaseTransaction) -> WriteFuture<'t, Inserted>
        + Clone
        + Send
        + Sync
        + 'static,
    ) -> Result<Option<Refusal>, StoreError> {
        let insert = self.pending_insert.get_or_insert_with(|| {
            let (store, row, urgency) =
                (self.app.store().clone(), row.clone(), self.insert_urgency);
            tokio::spawn(Box::pin(async move {
                let insert = || {
                    store.writer().write_with_urgency(WritePriority::Live, urgency, write.clone())
                };
                insert_with_retries(&store, &row, insert, |row| Ok(row.id)).await
            }))
        });
        let waiting = async { Ok::<_, StoreError>(insert.await) };
        let inserted = self.app.store().writer().unless_unavailable(waiting).await?;
        self.pending_insert = None;
        let inserted = inserted.unwrap_or(Err(StoreError::Closed))?;
        self.id = inserted.ok();
        Ok(inserted.err())
    }

    pub(crate) fn is_waiting_for_database(&self) -> bool {
        self.pending_insert.is_some()
    }

    pub(crate) fn update_dialog(&mut self, dialog: &DialogState) {
        let (node, dialog) = (self.node, serde_json::json!(dialog));
        self.write_in_background(move |tx, account, id| {
            let dialog = dialog.clone();
            Box::pin(async move { attempts::set_dialog(tx, &account, id, node, dialog).await })
        });
    }

    /// Deletes the row if it was stored after another node had taken its conversation.
    pub(crate) fn discard_if_still_ours(&mut self) {
        let node = self.node;
        self.write_in_background(move |tx, account, id| {
            Box::pin(async move {
                let unused = attempts::discard_undialled(tx, &account, id, node).await?;
                reserve::release(tx, &unused).await
            })
        });
    }

    pub(crate) fn update_info(&mut self, info: LegInfo) {
        self.write_in_background(move |tx, account, id| {
            let info = info.clone();
            Box::pin(async move { attempts::set_info(tx, &account, id, &info).await })
        });
    }
}

impl Drop for LegWriter {
    /// Lets pending writes finish even if the conversation's task has panicked.
    fn drop(&mut self) {
        self.pending_writes.detach_all();
    }
}

/// Inserts a leg's row once the database is available. If an earlier try was committed but its
/// response was lost, the result comes from the stored row.
pub(crate) async fn insert_with_retries<T, F>(
    store: &Store,
    row: &NewAttempt,
    insert: impl Fn() -> F,
    from_row: fn(Attempt) -> T,
) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    retry_transient(|| async {
        store.writer().wait_until_available().await;
        match insert().await {
            Err(conflict @ StoreError::Conflict(_)) => {
                let stored = attempts::for_call(store.reader(), &row.account, &row.call_id).await?;
                stored.map(from_row).ok_or(conflict)
            }
            inserted => inserted,
        }
    })
    .await
}

/// Retries a write while its errors are transient.
pub(crate) async fn retry_transient<T, F>(write: impl Fn() -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    loop {
        match write().await {
            Err(error) if error.is_transient() => {}
            written => return written,
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

/// Logs a failed write. The data is not lost, because the CDR includes it.
fn log_failure(written: Result<Result<(), StoreError>, tokio::task::JoinError>) {
    match written {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "failed to store call progress"),
        Err(error) => tracing::error!(%error, "the task that stores call progress failed"),
    }
}
