//! What is stored of a call while it runs. That it may have been dialled is committed before the
//! INVITE leaves; ringing and answer are written while the call goes on, so that nobody who has
//! picked up waits for a disk.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use serde_json::Value;
use tokio::task::JoinSet;
use yunling_app::App;
use yunling_app::compliance::callee_caps::CapCheck;
use yunling_domain::conversation::LegOutcome;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, CallId, Micros, NodeNumber};
use yunling_store::attempts::{self, AttemptLane, Invite, NewAttempt, Reply};
use yunling_store::{DatabaseTransaction, Lane, StoreError, Urgency};
use yunling_switch_contract::{Command, DialogState, LegId};

use super::answer_spool::{self, Answer};
use super::invitation::{Invitation, NotInvited};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::engine::client::EngineClient;

/// How long to leave the database alone after it refused a fact.
const RETRY: Duration = Duration::from_millis(200);

/// How long an ACK waits for its answer to be stored. The callee repeats its answer after 500 ms.
const ACK_WAIT: Duration = Duration::from_millis(350);

/// A fact on its way into the database.
type Marking<'t> = Pin<Box<dyn Future<Output = Result<(), StoreError>> + Send + 't>>;

/// Writes the facts of one call.
pub(crate) struct LegWriter {
    app: App,
    node: NodeNumber,
    account: AccountId,
    /// The key of its row. A leg that joins gets one when it is first dialled.
    id: Option<i64>,
    /// What is still to be asked before the call leaves.
    cap: Option<CapCheck>,
    /// Of its ringing and answer.
    urgency: Urgency,
    pub(super) ring_at: Option<Micros>,
    writing: JoinSet<Result<(), StoreError>>,
}

impl LegWriter {
    pub(crate) fn new(
        context: &CallContext,
        row: &NewAttempt,
        id: Option<i64>,
        cap: Option<CapCheck>,
    ) -> Self {
        let (app, node) = (context.app.clone(), context.node);
        let urgency = if row.has_legs() { Urgency::Now } else { Urgency::NextTick };
        Self {
            app,
            node,
            account: row.account.clone(),
            id,
            cap,
            urgency,
            ring_at: None,
            writing: JoinSet::new(),
        }
    }

    /// Commits that an INVITE is about to leave; after this the row is never dialled again.
    ///
    /// # Errors
    /// It was not committed, so nothing may be dialled.
    pub(crate) async fn invited(
        &mut self,
        at: Micros,
        row: &NewAttempt,
        trunk: &Arc<str>,
        attempt: u8,
    ) -> Result<(), NotInvited> {
        let account = self.account.clone();
        let invite = Invite {
            node: self.node,
            trunk: trunk.to_string(),
            try_no: attempt.saturating_add(1),
            from_number: row.from_number.clone().unwrap_or_default(),
            rule: row.rule.clone(),
            at,
        };
        let writer = row.lane.writer(self.app.store());
        match self.id {
            Some(id) => {
                // Once it has left, another trunk is no further call.
                let cap = self.cap.take();
                let urgency = match row.lane {
                    AttemptLane::Batch => self.urgency,
                    AttemptLane::Talk | AttemptLane::Captcha | AttemptLane::Notice => Urgency::Now,
                };
                writer.merge(Lane::Live, urgency, Invitation { account, id, invite, cap }).await?
            }
            None => {
                let (new, lease_until) = (row.clone(), at.plus_ms(LEASE_MS));
                let id = writer
                    .write(Lane::Live, move |tx| {
                        Box::pin(async move {
                            attempts::insert_invited(tx, &new, &invite, lease_until).await
                        })
                    })
                    .await?;
                self.id = Some(id);
                Ok(())
            }
        }
    }

    /// Notes the first ringing.
    pub(crate) fn ringing(&mut self, at: Micros) {
        if self.ring_at.is_some() {
            return;
        }
        self.ring_at = Some(at);
        if let Some(write) = self.reply(None) {
            self.spawn(write);
        }
    }

    /// Stores the answer and its dialog, which a restarted node needs to end the call, and then has
    /// the engine send the ACK. If the database is slow, a local file takes its place.
    pub(crate) fn answered(
        &mut self,
        at: Micros,
        dialog: &DialogState,
        engine: &EngineClient,
        leg: &LegId,
    ) {
        let dialog = serde_json::to_value(dialog).unwrap_or(Value::Null);
        let Some(write) = self.reply(Some((at, dialog.clone()))) else { return };
        let (account, call) = (self.account.clone(), CallId::new(leg.as_str()));
        let answer = Answer { account, call, ring_at: self.ring_at, at, dialog };
        let (app, engine) = (self.app.clone(), engine.clone());
        let acknowledge = Command::Acknowledge { leg: leg.clone() };
        self.spawn(async move {
            let mut write = pin!(write);
            if let Ok(written) = tokio::time::timeout(ACK_WAIT, &mut write).await {
                engine.command(acknowledge).await;
                return written;
            }
            let file = answer_spool::save(&app, &answer).await;
            let file = file.inspect_err(|error| tracing::warn!(%error, "failed to save an answer"));
            engine.command(acknowledge).await;
            write.await?;
            if let Ok(file) = file {
                let _ = tokio::fs::remove_file(file).await;
            }
            Ok(())
        });
    }

    /// The write of the ringing and the answer. None before the leg's row is stored.
    fn reply(
        &self,
        answer: Option<(Micros, Value)>,
    ) -> Option<impl Future<Output = Result<(), StoreError>> + Send + use<>> {
        let id = self.id?;
        let reply = Reply { account: self.account.clone(), id, ring_at: self.ring_at, answer };
        let (store, urgency) = (self.app.store().clone(), self.urgency);
        Some(async move {
            if !persist(|| store.writer().merge(Lane::Live, urgency, reply.clone())).await? {
                return Err(StoreError::Conflict(format!("attempt {id} is not under way")));
            }
            Ok(())
        })
    }

    /// Notes that the leg has left a conversation which may go on, and what it came to.
    pub(crate) async fn left(&mut self, row: &NewAttempt, outcome: &LegOutcome) {
        let at = outcome.ended_at;
        let left_as = serde_json::to_value(outcome).unwrap_or(Value::Null);
        if self.id.is_none() {
            // Committed before its status callbacks, so that recovery knows every reported leg.
            let row = row.clone();
            let stored = self.app.store().writer().write(Lane::Live, move |tx| {
                Box::pin(async move { attempts::insert_undialled(tx, &row, at, left_as).await })
            });
            return report(Ok(stored.await));
        }
        self.note(move |tx, account, id| {
            let left_as = left_as.clone();
            Box::pin(async move { attempts::mark_left(tx, &account, id, at, left_as).await })
        });
    }

    /// Notes the confirming key.
    pub(crate) fn confirmed(&mut self, key: char) {
        self.note(move |tx, account, id| {
            Box::pin(async move { attempts::mark_confirmed(tx, &account, id, key).await })
        });
    }

    /// Writes a fact beside the call.
    fn note(
        &mut self,
        mark: impl for<'t> Fn(&'t DatabaseTransaction, AccountId, i64) -> Marking<'t>
        + Clone
        + Send
        + 'static,
    ) {
        // Nothing happens to a leg before its row is stored.
        let Some(id) = self.id else { return };
        let (store, account) = (self.app.store().clone(), self.account.clone());
        self.spawn(persist(move || {
            let (store, mark, account) = (store.clone(), mark.clone(), account.clone());
            async move {
                store.writer().write_patiently(Lane::Live, move |tx| mark(tx, account, id)).await
            }
        }));
    }

    fn spawn(&mut self, write: impl Future<Output = Result<(), StoreError>> + Send + 'static) {
        // A finished task keeps its memory until it is joined, so the future is boxed.
        self.writing.spawn(Box::pin(write));
    }

    /// Waits until none is under way.
    pub(crate) async fn settle_all(&mut self) {
        while let Some(written) = self.writing.join_next().await {
            report(written);
        }
    }

    /// Stores a leg that uses no outbound trunk, unless it is stored already.
    pub(crate) async fn started(&mut self, row: &NewAttempt, dialog: Option<Value>) -> bool {
        if self.id.is_none() {
            let (lease, row) = ((self.node, row.created_at.plus_ms(LEASE_MS)), row.clone());
            let stored = self.app.store().writer().write(Lane::Live, move |tx| {
                Box::pin(
                    async move { attempts::insert_started(tx, &row, lease, None, dialog).await },
                )
            });
            self.id = stored
                .await
                .inspect_err(|error| tracing::warn!(%error, "failed to store a leg"))
                .ok()
                .map(|row| row.id);
        }
        self.id.is_some()
    }

    pub(crate) fn changed(&mut self, info: LegInfo) {
        self.note(move |tx, account, id| {
            let info = info.clone();
            Box::pin(async move { attempts::set_info(tx, &account, id, &info).await })
        });
    }
}

impl Drop for LegWriter {
    /// What was begun is written even where the conversation's task has panicked.
    fn drop(&mut self) {
        self.writing.detach_all();
    }
}

/// Repeats a write while the database is away.
async fn persist<T, F>(write: impl Fn() -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    loop {
        match write().await {
            Err(error) if error.is_transient() => {}
            written => return written,
        }
        tokio::time::sleep(RETRY).await;
    }
}

/// A fact that could not be written is not lost: it is in the call record that ends the call.
fn report(written: Result<Result<(), StoreError>, tokio::task::JoinError>) {
    match written {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "failed to store call progress"),
        Err(error) => tracing::error!(%error, "the task that stores call progress failed"),
    }
}
