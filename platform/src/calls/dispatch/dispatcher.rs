//! The one that dials: claims rows that are due, asks the gate, takes permits, starts
//! conversations. Everything that is to be called comes to it as a row.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::Directory;
use yunling_domain::contents::SPEECH_RULE;
use yunling_domain::event::EventBody;
use yunling_domain::{Fault, Micros};
use yunling_store::attempts::platform_side::{
    Claim, Claimed, Outlook, claim_seen, look, release, renew_leases,
};
use yunling_store::attempts::{Attempt, AttemptLane};
use yunling_store::batches::platform_side::park;
use yunling_store::{BULK_ROWS, Lane, StoreError, resources};

use super::admission::Full;
use super::expiry::{CANCELLED, WAITED_TOO_LONG, expiry};
use super::gate::{Passed, Verdict, Wanted};
use super::halted::Halt;
use super::origin::Origin;
use super::waiting::{CLAIM, Waiter, Waiting};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::runtime;
use crate::calls::runtime::Undialled;
use crate::calls::runtime::event_log::EventLog;

/// How often leases are renewed.
const RENEW_EVERY: Duration = Duration::from_secs(15);
/// The longest sleep: pokes may be lost, rows are the truth.
const SWEEP_MS: i64 = 1_000;
/// While so many ends of calls wait to be written, no rows are claimed that may be over at once: a cancelled
/// batch would leave ten thousands of them in memory, and callbacks wait behind them.
const ENDS_WAITING: usize = 256;
/// When to look again then: no row tells when they are written.
const ENDS_LOOK: Duration = Duration::from_millis(50);
/// How long to leave the database alone after it failed.
const AFTER_FAILURE: Duration = Duration::from_millis(500);

/// When a row comes again whose batch was resumed before this node has heard of it.
const PARK_LOOK_MS: i64 = 250;
/// When a batch's row comes again whose account is suspended, or that came outside of the hours.
const SUSPENDED_LOOK_MS: i64 = 15_000;

/// The dispatcher of one node.
pub(crate) struct Dispatcher {
    context: Arc<CallContext>,
    poked: Arc<Notify>,
    /// Cancelled when the node drains: nothing is claimed any more.
    draining: CancellationToken,
    running: TaskTracker,
    waiting: Waiting,
    /// Rows of paused batches, on their way back into the queue.
    parked: Vec<i64>,
    /// The same of suspended accounts and outside of the hours, and what was held for longer than its
    /// lease.
    withheld: Vec<i64>,
    /// When the leases of claimed rows were renewed.
    renewed_at: Micros,
    /// The configuration version at the last claim. No claimed row was accepted under a later one,
    /// and none is dialled under an earlier one.
    config_version: i64,
    /// What waited in the database at the last look.
    outlook: Outlook,
    /// When to look again even if nothing of that can be claimed.
    look_at: Instant,
}

impl Dispatcher {
    /// A dispatcher that has claimed nothing yet.
    pub(crate) fn new(
        context: Arc<CallContext>,
        poked: Arc<Notify>,
        draining: CancellationToken,
        running: TaskTracker,
    ) -> Self {
        let (waiting, parked, withheld) = (Waiting::default(), Vec::new(), Vec::new());
        let renewed_at = context.app.clock().now();
        Self {
            context,
            poked,
            draining,
            running,
            waiting,
            parked,
            withheld,
            renewed_at,
            config_version: 0,
            outlook: Outlook::default(),
            look_at: Instant::now(),
        }
    }

    /// Dispatches until the node drains; gives back what it held and did not dial.
    pub(crate) async fn run(mut self) {
        let mut renew = tokio::time::interval(RENEW_EVERY);
        renew.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        while !self.draining.is_cancelled() {
            let sleep = match self.round().await {
                Ok(sleep) => sleep,
                Err(error) => {
                    tracing::warn!(%error, "the dispatcher failed to claim attempts");
                    AFTER_FAILURE
                }
            };
            tokio::select! {
                () = self.draining.cancelled() => {}
                () = self.poked.notified() => self.look_at = Instant::now(),
                // With nobody waiting here too: an account that had enough here has more in the database.
                () = self.context.admission.released.notified() => {}
                () = tokio::time::sleep(sleep) => {}
                _ = renew.tick() => self.renew_leases().await,
            }
        }
        self.give_back().await;
    }

    /// Starts whatever may start now; says how long there is nothing to do.
    async fn round(&mut self) -> Result<Duration, StoreError> {
        let now = self.context.app.clock().now();
        self.context.monitor.tick(now);
        self.context.conversations.expire();
        self.let_go_of_lapsed(now);
        self.context.app.catch_up(self.config_version).await?;
        let mut more = true;
        while more && !self.draining.is_cancelled() {
            self.start_waiting();
            // At the end of the hours these are all batches' rows: more than one statement takes.
            if self.parked.len().max(self.withheld.len()) >= BULK_ROWS {
                self.park().await?;
            }
            let room = self.waiting.room(self.context.app.clock().now());
            let claimed = self.claim(room).await?;
            let caught_up = self.context.app.catch_up(self.config_version).await;
            more = claimed.expired.len() == CLAIM
                || room.iter().any(|room| *room > 0 && claimed.due.len() >= *room);
            for attempt in claimed.expired {
                let log = self.log_of(&attempt);
                if attempt.cancelled_at.is_some() {
                    self.end_cancelled(attempt, log);
                    continue;
                }
                let (rule, fault) = expiry(&attempt);
                self.drop_row(attempt, log, rule, fault);
            }
            let now = self.context.app.clock().now();
            for attempt in claimed.due {
                let log = self.log_of(&attempt);
                self.waiting.claimed(Waiter::new(attempt, log, None), now);
            }
            // Only now, so that the claimed rows are kept for the next round.
            caught_up?;
        }
        self.start_waiting();
        if self.park().await? {
            // What became due meanwhile is seen as due now, and nobody has claimed it.
            let before = self.outlook.next_due_at;
            self.look().await?;
            self.outlook.next_due_at = self.outlook.next_due_at.into_iter().chain(before).min();
        }
        self.waiting.settle();
        metrics::gauge!("yunling_calls_waiting_for_a_line").set(self.waiting.len() as f64);
        Ok(self.idle_for())
    }

    async fn look(&mut self) -> Result<(), StoreError> {
        let app = &self.context.app;
        self.outlook = look(app.store().reader(), app.clock().now()).await?;
        self.look_at = Instant::now() + Duration::from_millis(SWEEP_MS.unsigned_abs());
        Ok(())
    }

    /// Claims what waits, where it may.
    async fn claim(
        &mut self,
        room: [usize; AttemptLane::ALL.len()],
    ) -> Result<Claimed, StoreError> {
        let now = self.context.app.clock().now();
        let mut claim = Claim {
            node: self.context.node,
            now,
            lease_until: now.plus_ms(LEASE_MS),
            limits: room.map(|room| u32::try_from(room).unwrap_or(u32::MAX)),
            expired_limit: u32::try_from(CLAIM).unwrap_or(u32::MAX),
            skip: self.waiting.saturated(),
            skip_requests: self.waiting.waiting_for_speech(),
        };
        if self.is_record_behind() {
            claim.expired_limit = 0;
            let lanes = AttemptLane::ALL.into_iter().zip(&mut claim.limits);
            lanes.filter(|(lane, _)| *lane == AttemptLane::Batch).for_each(|(_, limit)| *limit = 0);
        }
        // Most rounds follow the end of a call and change nothing in the queue.
        let is_stale = self.look_at <= Instant::now()
            || self.outlook.next_due_at.is_some_and(|at| at <= now)
            || self.poked.notified().now_or_never().is_some();
        if is_stale || claim.is_worth_it(&self.outlook) {
            // If the look fails, the next round repeats it.
            self.look_at = Instant::now();
            self.look().await?;
        }
        if !claim.is_worth_it(&self.outlook) {
            return Ok(Claimed::default());
        }
        claim.now = self.context.app.clock().now();
        let outlook = self.outlook.clone();
        let writer = self.context.app.store().express_writer();
        let (claimed, version) = writer
            .write(Lane::Live, move |tx| {
                Box::pin(async move {
                    let claimed = claim_seen(tx, &claim, &outlook).await?;
                    Ok((claimed, resources::config_version(tx).await?))
                })
            })
            .await?;
        self.config_version = version;
        Ok(claimed)
    }

    fn is_record_behind(&self) -> bool {
        self.context.app.store().writer().waiting(Lane::Record) >= ENDS_WAITING
    }

    /// How long nothing can become due, at most [`SWEEP_MS`].
    fn idle_for(&self) -> Duration {
        let now = self.context.app.clock().now();
        let next = [self.outlook.next_due_at, self.waiting.next_at()].into_iter().flatten().min();
        let at = next.map_or(now.plus_ms(SWEEP_MS), |next| next.min(now.plus_ms(SWEEP_MS)));
        // A millisecond more: a timer that fires just before its row is due would spin.
        let ms = at.ms_since(now).clamp(0, SWEEP_MS) + 1;
        let idle = Duration::from_millis(ms.unsigned_abs());
        let idle = idle.min(self.look_at.saturating_duration_since(Instant::now()));
        if self.is_record_behind() { idle.min(ENDS_LOOK) } else { idle }
    }

    /// Tries every row that waits, the most urgent first.
    fn start_waiting(&mut self) {
        let directory = self.context.app.directory();
        let now = self.context.app.clock().now();
        // Rows of the same origin meet the same limits: asking once a round is enough.
        let mut full: HashMap<Origin, Full> = HashMap::new();
        for mut row in self.waiting.take() {
            if row.attempt.cancelled_at.is_some() {
                self.end_cancelled(row.attempt, row.log);
                continue;
            }
            if row.attempt.queued.deadline_at <= now {
                let (rule, fault) = match row.waited_for {
                    _ if row.texts.delay_notice(&row.attempt.queued) => {
                        (SPEECH_RULE, Fault::Platform)
                    }
                    Some(full) => full.expiry(),
                    None => WAITED_TOO_LONG,
                };
                self.drop_row(row.attempt, row.log, rule, fault);
                continue;
            }
            if row.attempt.queued.lane == AttemptLane::Talk {
                self.start_click_to_call(row, &directory, now);
                continue;
            }
            if row.until.is_some_and(|until| until > now) {
                self.waiting.put(row);
                continue;
            }
            match self.context.halted.of(&row.attempt.queued.request_id) {
                None => {}
                Some(Halt::Paused) => {
                    self.parked.push(row.attempt.id);
                    continue;
                }
                Some(Halt::Closed) => {
                    self.withheld.push(row.attempt.id);
                    continue;
                }
                Some(Halt::Cancelled) => {
                    let (rule, fault) = CANCELLED;
                    self.drop_row(row.attempt, row.log, rule, fault);
                    continue;
                }
                Some(Halt::Withdrawn(rule)) => {
                    self.drop_row(row.attempt, row.log, rule, Fault::Client);
                    continue;
                }
            }
            let queued = &row.attempt.queued;
            let account = directory.account(&queued.account);
            // Nobody waits for it: a batch goes on when its account does.
            if queued.lane == AttemptLane::Batch && account.is_some_and(|account| account.suspended)
            {
                self.withheld.push(row.attempt.id);
                continue;
            }
            match row.texts.are_ready(&self.context, queued) {
                Ok(true) => {}
                Ok(false) => {
                    self.waiting.put(row);
                    continue;
                }
                Err((rule, fault)) => {
                    self.drop_row(row.attempt, row.log, rule, fault);
                    continue;
                }
            }
            let origin = Origin::of(&row.attempt, &directory);
            let verdict = match full.get(&origin) {
                Some(known) => Verdict::Wait(known.clone()),
                None => self.context.gate.ask(&directory, Wanted::by_row(&row.attempt.queued), now),
            };
            match verdict {
                Verdict::Pass(passed) => {
                    self.waiting.served(&row.attempt.queued.account);
                    self.start(row, passed);
                }
                Verdict::Wait(limit) if limit.is_leasing => {
                    row.until = limit.until;
                    full.insert(origin, limit);
                    self.waiting.put(row);
                }
                Verdict::Wait(limit) => {
                    if row.waited_for.as_ref().is_none_or(|before| before.limit() != limit.limit())
                    {
                        tracing::debug!(conversation = %row.attempt.queued.conversation_id, limit = limit.limit(), "waiting for a line");
                        row.log.emit(
                            now,
                            None,
                            EventBody::Queued { limit: limit.limit().to_owned() },
                        );
                    }
                    row.until = limit.until;
                    row.waited_for = Some(limit.clone());
                    full.insert(origin, limit);
                    self.waiting.put(row);
                }
                Verdict::Defer { rule, until } => {
                    tracing::debug!(conversation = %row.attempt.queued.conversation_id, rule = rule.name(), "deferred by the outbound policy");
                    row.until = Some(until);
                    self.waiting.put(row);
                }
                Verdict::Refuse { code, rule } => {
                    tracing::info!(conversation = %row.attempt.queued.conversation_id, code = code.name, rule, "rejected by the outbound policy when due");
                    self.drop_row(row.attempt, row.log, rule, code.fault);
                }
            }
        }
    }

    /// Puts rows of paused batches back, due when the batch goes on, and those of suspended accounts
    /// and outside of the hours. Where that fails they are tried again with the next round. Gives
    /// whether there were any.
    async fn park(&mut self) -> Result<bool, StoreError> {
        if self.parked.is_empty() && self.withheld.is_empty() {
            return Ok(false);
        }
        let (parked, withheld) = (self.parked.clone(), self.withheld.clone());
        let (node, now) = (self.context.node, self.context.app.clock().now());
        let writer = self.context.app.store().writer();
        writer
            .write(Lane::Live, move |tx| {
                Box::pin(async move {
                    park(tx, node, &parked, now.plus_ms(PARK_LOOK_MS)).await?;
                    release(tx, node, &withheld, now.plus_ms(SUSPENDED_LOOK_MS)).await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await?;
        self.look_at = Instant::now();
        self.parked.clear();
        self.withheld.clear();
        Ok(true)
    }

    /// The beginning of a row's story.
    fn log_of(&self, attempt: &Attempt) -> EventLog {
        EventLog::of(&attempt.queued, self.context.app.clone())
    }

    fn start(&self, row: Waiter, passed: Box<Passed>) {
        let registration = self.context.conversations.begin(&row.attempt.queued, &row.log);
        self.running.spawn(runtime::supervise(
            Arc::clone(&self.context),
            row.attempt,
            runtime::Launch::Dispatched(passed, row.texts.into_speech()),
            registration,
        ));
    }

    /// Starts a click's conversation with the line that was reserved for it. It waits for none: at a
    /// limit it is ended at once (RESOLUTIONS, at its limit).
    fn start_click_to_call(&mut self, row: Waiter, directory: &Directory, now: Micros) {
        let Waiter { attempt, log, .. } = row;
        if attempt.cancelled_at.is_some() {
            return self.end_cancelled(attempt, log);
        }
        let mut registration = self.context.conversations.begin(&attempt.queued, &log);
        let held = registration.permit.take();
        let wanted = Wanted { held, ..Wanted::by_row(&attempt.queued) };
        let (rule, fault) = match self.context.gate.ask(directory, wanted, now) {
            Verdict::Pass(passed) => {
                let context = Arc::clone(&self.context);
                let run = runtime::supervise(
                    context,
                    attempt,
                    runtime::Launch::Dispatched(passed, Default::default()),
                    registration,
                );
                self.running.spawn(run);
                return;
            }
            Verdict::Wait(full) if full.is_leasing => {
                self.context.conversations.postpone(&attempt.queued.conversation_id, &registration);
                return self.waiting.put(Waiter::new(attempt, log, full.until));
            }
            Verdict::Wait(full) => (full.limit().to_owned(), full.expiry().1),
            Verdict::Refuse { code, rule } => (rule.to_owned(), code.fault),
            Verdict::Defer { rule, .. } => (rule.name().to_owned(), Fault::Client),
        };
        tracing::info!(conversation = %attempt.queued.conversation_id, rule, "a click-to-call was rejected when due");
        self.drop_row(attempt, log, &rule, fault);
    }

    /// Ends a click that was cancelled before anybody was dialled.
    fn end_cancelled(&self, attempt: Attempt, log: EventLog) {
        let context = Arc::clone(&self.context);
        self.running.spawn(runtime::never_dialled(context, attempt, log, Undialled::Cancelled));
    }

    /// Ends a row that no call is made for.
    fn drop_row(&self, attempt: Attempt, log: EventLog, rule: &str, fault: Fault) {
        let context = Arc::clone(&self.context);
        let why = Undialled::Refused(rule.to_owned(), fault);
        self.running.spawn(runtime::never_dialled(context, attempt, log, why));
    }

    /// Waits for nothing any more whose lease may have run out, because the node or the database was away:
    /// another node may dial it by now. What is still this one's comes again.
    fn let_go_of_lapsed(&mut self, now: Micros) {
        if now > self.renewed_at.plus_ms(LEASE_MS) {
            self.withheld.extend(self.waiting.take().into_iter().map(|row| row.attempt.id));
            self.renewed_at = now;
        }
    }

    async fn renew_leases(&mut self) {
        let node = self.context.node;
        let now = self.context.app.clock().now();
        self.let_go_of_lapsed(now);
        let until = now.plus_ms(LEASE_MS);
        let writer = self.context.app.store().writer();
        let renewed = writer
            .write(Lane::Live, move |tx| {
                Box::pin(async move { renew_leases(tx, node, until).await })
            })
            .await;
        match renewed {
            Ok(_) => self.renewed_at = now,
            Err(error) => {
                tracing::warn!(%error, "failed to renew the leases of active calls");
            }
        }
    }

    /// Puts what was claimed and not dialled back into the queue. Where that fails, the next start
    /// finds the rows as this node's orphans.
    async fn give_back(&mut self) {
        let mut ids: Vec<i64> = self.waiting.take().iter().map(|row| row.attempt.id).collect();
        ids.append(&mut self.parked);
        ids.append(&mut self.withheld);
        let node = self.context.node;
        let now = self.context.app.clock().now();
        let writer = self.context.app.store().writer();
        let released = writer
            .write(Lane::Live, move |tx| {
                Box::pin(async move { release(tx, node, &ids, now).await })
            })
            .await;
        if let Err(error) = released {
            tracing::warn!(%error, "failed to release claimed attempts");
        }
    }
}
