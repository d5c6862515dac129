//! The dispatcher claims due attempts, applies the outbound policy, takes permits and starts
//! conversations. Every call reaches it as an attempt row.

mod claims;
mod funds;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::sync::{Notify, mpsc};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::ConfigSnapshot;
use yunling_domain::contents::SPEECH_RULE;
use yunling_domain::event::EventBody;
use yunling_domain::{Fault, Micros};
use yunling_store::attempts::cross_tenant::{
    Backlog, ClaimRequest, ClaimedAttempts, claim_from_backlog, read_backlog, release,
};
use yunling_store::attempts::{Attempt, DialPriority};
use yunling_store::batches::cross_tenant::requeue_paused;
use yunling_store::config::resources;
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::admission::Blocked;
use super::call_admission::{AdmissionResult, DialGrant, DialRequest};
use super::expiry::{CANCELLED, WAITED_TOO_LONG, expiry};
use super::halted::Halt;
use super::limit_group::LimitGroup;
use super::waiting::{MAX_CLAIM, WaitQueue, WaitingCall};
use crate::calls::context::CallContext;
use crate::calls::runtime::UndialledReason;
use crate::calls::runtime::event_log::EventLog;
use crate::calls::{LEASE_MS, runtime};

const RENEW_INTERVAL: Duration = Duration::from_secs(15);
/// The longest sleep. Wake-ups can be lost, so the calls are polled at least this often.
const SWEEP_INTERVAL_MS: i64 = 1_000;
/// While this many call endings wait for the writer, no calls that may end immediately are claimed.
/// A cancelled batch would otherwise put tens of thousands of endings in memory, and callbacks
/// would wait behind them.
const MAX_PENDING_ENDS: usize = 256;
/// The polling interval while the writer is backlogged, because nothing signals that it has caught
/// up.
const PENDING_ENDS_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The delay after a database failure.
const FAILURE_BACKOFF: Duration = Duration::from_millis(500);

/// The retry delay of a paused call whose batch was resumed before this node noticed.
const RESUMED_RETRY_MS: i64 = 250;
/// The retry delay of a batch call whose account is suspended, or that is outside the calling
/// hours.
const SKIPPED_RETRY_MS: i64 = 15_000;

pub(crate) struct Dispatcher {
    context: Arc<CallContext>,
    wake: Arc<Notify>,
    /// Attempts that were claimed by the transaction that accepted them.
    direct_claims: mpsc::Receiver<Attempt>,
    /// Cancelled when the node drains, which stops all claims.
    draining: CancellationToken,
    running: TaskTracker,
    waiting: WaitQueue,
    /// Calls of paused batches, to be requeued.
    paused: Vec<i64>,
    /// Calls to be requeued because their account is suspended, calling hours are closed, or their
    /// lease has lapsed.
    skipped: Vec<i64>,
    /// When the leases of claimed calls were last renewed.
    renewed_at: Micros,
    /// The configuration version at the last claim. No claimed call was accepted under a later one,
    /// and none is dialled under an earlier one.
    config_version: i64,
    /// The database's queue at the last poll.
    backlog: Backlog,
    /// When to poll again even if nothing in the backlog can be claimed.
    next_poll_at: Instant,
}

impl Dispatcher {
    pub(crate) fn new(
        context: Arc<CallContext>,
        wake: Arc<Notify>,
        draining: CancellationToken,
        running: TaskTracker,
    ) -> Self {
        let (waiting, paused, skipped) = (WaitQueue::default(), Vec::new(), Vec::new());
        let renewed_at = context.app.clock().now();
        Self {
            direct_claims: context.app.direct_claims().open(context.node, LEASE_MS),
            context,
            wake,
            draining,
            running,
            waiting,
            paused,
            skipped,
            renewed_at,
            config_version: 0,
            backlog: Backlog::default(),
            next_poll_at: Instant::now(),
        }
    }

    /// Dispatches until the node drains, then releases the calls that it claimed but did not dial.
    pub(crate) async fn run(mut self) {
        let mut renew = tokio::time::interval(RENEW_INTERVAL);
        renew.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        while !self.draining.is_cancelled() {
            let sleep = match self.round().await {
                Ok(sleep) => sleep,
                Err(error) => {
                    tracing::warn!(%error, "the dispatcher failed to claim attempts");
                    FAILURE_BACKOFF
                }
            };
            tokio::select! {
                () = self.draining.cancelled() => {}
                () = self.wake.notified() => self.next_poll_at = Instant::now(),
                Some(attempt) = self.direct_claims.recv() => self.add_direct_claim(attempt),
                // Wake even if no call waits here: a saturated account may have more calls in the
                // database.
                () = self.context.admission.released.notified() => {}
                () = tokio::time::sleep(sleep) => {}
                _ = renew.tick() => self.renew_leases().await,
            }
        }
        self.release_claims().await;
    }

    /// Starts every call that may start now. Returns how long to sleep.
    async fn round(&mut self) -> Result<Duration, StoreError> {
        let now = self.context.app.clock().now();
        self.context.trunk_monitor.tick(now);
        self.context.conversations.expire();
        self.drop_lapsed_claims(now);
        self.context.app.catch_up(self.config_version).await?;
        let mut more = true;
        while more && !self.draining.is_cancelled() {
            self.start_waiting();
            // When calling hours end, this is every batch's calls, which is too many for one
            // statement.
            if self.paused.len().max(self.skipped.len()) >= BULK_ROWS {
                self.requeue_paused().await?;
            }
            let capacity = self.waiting.claim_capacity(self.context.app.clock().now());
            let claimed = self.claim(capacity).await?;
            let caught_up = self.context.app.catch_up(self.config_version).await;
            more = claimed.expired.len() == MAX_CLAIM
                || capacity.iter().any(|capacity| *capacity > 0 && claimed.due.len() >= *capacity);
            for attempt in claimed.expired {
                let log = self.new_event_log(&attempt);
                if attempt.cancelled_at.is_some() {
                    self.end_cancelled(attempt, log);
                    continue;
                }
                let (rule, fault) = expiry(&attempt);
                self.end_refused(attempt, log, rule, fault);
            }
            for attempt in claimed.due {
                self.add_claimed(attempt);
            }
            // Propagate the error only now, so that the claimed calls stay for the next round.
            caught_up?;
        }
        self.start_waiting();
        if self.requeue_paused().await? {
            // Calls that became due meanwhile are still unclaimed, so retain the earlier due time.
            let before = self.backlog.next_due_at;
            self.refresh_backlog().await?;
            self.backlog.next_due_at = self.backlog.next_due_at.into_iter().chain(before).min();
        }
        self.waiting.reset_if_empty();
        metrics::gauge!("yunling_calls_waiting_for_a_line").set(self.waiting.len() as f64);
        Ok(self.idle_time())
    }

    async fn refresh_backlog(&mut self) -> Result<(), StoreError> {
        let app = self.context.app.clone();
        let reading = read_backlog(app.store().reader(), app.clock().now());
        self.backlog = self.serve_direct_claims_during(reading).await?;
        self.next_poll_at =
            Instant::now() + Duration::from_millis(SWEEP_INTERVAL_MS.unsigned_abs());
        Ok(())
    }

    /// Claims due calls, up to the capacity of each priority.
    async fn claim(
        &mut self,
        capacity: [usize; DialPriority::ALL.len()],
    ) -> Result<ClaimedAttempts, StoreError> {
        let now = self.context.app.clock().now();
        let mut claim = ClaimRequest {
            node: self.context.node,
            now,
            lease_until: now.plus_ms(LEASE_MS),
            limits: capacity.map(|capacity| u32::try_from(capacity).unwrap_or(u32::MAX)),
            expired_limit: u32::try_from(MAX_CLAIM).unwrap_or(u32::MAX),
            skip: self.waiting.saturated(),
            skip_requests: self.waiting.waiting_for_speech(),
        };
        if self.is_writer_backlogged() {
            claim.expired_limit = 0;
            let limits = DialPriority::ALL.into_iter().zip(&mut claim.limits);
            limits
                .filter(|(priority, _)| *priority == DialPriority::Batch)
                .for_each(|(_, limit)| *limit = 0);
        }
        // Most rounds follow the end of a call and change nothing in the queue.
        let is_stale = self.next_poll_at <= Instant::now()
            || self.backlog.next_due_at.is_some_and(|at| at <= now)
            || self.wake.notified().now_or_never().is_some();
        if is_stale || claim.has_work(&self.backlog) {
            // If the poll fails, the next round repeats it.
            self.next_poll_at = Instant::now();
            self.refresh_backlog().await?;
        }
        if !claim.has_work(&self.backlog) {
            return Ok(ClaimedAttempts::default());
        }
        claim.now = self.context.app.clock().now();
        let backlog = self.backlog.clone();
        let writer = self.context.app.store().claim_writer().clone();
        let claiming = writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let claimed = claim_from_backlog(tx, &claim, &backlog).await?;
                Ok((claimed, resources::config_version(tx).await?))
            })
        });
        let (claimed, version) = self.serve_direct_claims_during(claiming).await?;
        self.config_version = version;
        Ok(claimed)
    }

    fn is_writer_backlogged(&self) -> bool {
        self.context.app.store().writer().waiting(WritePriority::Normal) >= MAX_PENDING_ENDS
    }

    /// Returns the time until a call can next become due, at most [`SWEEP_INTERVAL_MS`].
    fn idle_time(&self) -> Duration {
        let now = self.context.app.clock().now();
        let next =
            [self.backlog.next_due_at, self.waiting.next_check_at()].into_iter().flatten().min();
        let at = next.map_or(now.plus_ms(SWEEP_INTERVAL_MS), |next| {
            next.min(now.plus_ms(SWEEP_INTERVAL_MS))
        });
        // Add a millisecond, or a timer that fires just before its call is due would spin.
        let ms = at.ms_since(now).clamp(0, SWEEP_INTERVAL_MS) + 1;
        let idle = Duration::from_millis(ms.unsigned_abs());
        let idle = idle.min(self.next_poll_at.saturating_duration_since(Instant::now()));
        if self.is_writer_backlogged() { idle.min(PENDING_ENDS_POLL_INTERVAL) } else { idle }
    }

    /// Tries to start every waiting call, the most urgent first.
    fn start_waiting(&mut self) {
        let config = self.context.app.config();
        let now = self.context.app.clock().now();
        // Calls in the same group meet the same limits, so one blocked result serves the whole
        // round.
        let mut blocked: HashMap<LimitGroup, Blocked> = HashMap::new();
        let mut pausing = HashSet::new();
        for mut call in self.waiting.take_sorted() {
            if call.attempt.cancelled_at.is_some() {
                self.end_cancelled(call.attempt, call.log);
                continue;
            }
            if call.attempt.queued.deadline_at <= now {
                let (rule, fault) = match call.blocked_by {
                    _ if call.speech.is_delaying_notice(&call.attempt.queued) => {
                        (SPEECH_RULE, Fault::Platform)
                    }
                    Some(blocked) => blocked.expiry(),
                    None => WAITED_TOO_LONG,
                };
                self.end_refused(call.attempt, call.log, rule, fault);
                continue;
            }
            if call.attempt.queued.priority == DialPriority::Interactive {
                self.start_click_to_call(call, &config, now);
                continue;
            }
            if call.until.is_some_and(|until| until > now) {
                self.waiting.push(call);
                continue;
            }
            match self.context.halted.get(&call.attempt.queued.request_id) {
                None => {}
                Some(Halt::Paused) => {
                    self.paused.push(call.attempt.id);
                    continue;
                }
                Some(Halt::OutsideHours) => {
                    self.skipped.push(call.attempt.id);
                    continue;
                }
                Some(Halt::Cancelled) => {
                    let (rule, fault) = CANCELLED;
                    self.end_refused(call.attempt, call.log, rule, fault);
                    continue;
                }
                Some(Halt::Withdrawn(rule)) => {
                    self.end_refused(call.attempt, call.log, rule, Fault::Client);
                    continue;
                }
            }
            let queued = &call.attempt.queued;
            let account = config.account(&queued.account);
            // No person is waiting for a batch, so it resumes when its account does.
            if queued.priority == DialPriority::Batch
                && account.is_some_and(|account| account.suspended)
            {
                self.skipped.push(call.attempt.id);
                continue;
            }
            let funds = match self.check_funds(account.map(Arc::as_ref), queued, &mut pausing, now)
            {
                Ok(funds) => funds,
                Err(until) => {
                    call.until = Some(until);
                    self.waiting.push(call);
                    continue;
                }
            };
            // A time in the past would keep the dispatcher from sleeping.
            call.until = None;
            match call.speech.poll_ready(&self.context, queued) {
                Ok(true) => {}
                Ok(false) => {
                    self.waiting.push(call);
                    continue;
                }
                Err((rule, fault)) => {
                    self.end_refused(call.attempt, call.log, rule, fault);
                    continue;
                }
            }
            let group = LimitGroup::new(&call.attempt, &config);
            let result = match blocked.get(&group) {
                Some(limit) => AdmissionResult::Wait(limit.clone()),
                None => self.context.call_admission.admit(
                    &config,
                    DialRequest::from_attempt(&call.attempt.queued),
                    now,
                ),
            };
            match result {
                AdmissionResult::Pass(grant) => {
                    self.context.halted.balances.promise(funds.as_ref());
                    self.waiting.mark_served(&call.attempt.queued.account);
                    self.start(call, grant);
                }
                AdmissionResult::Wait(limit) if limit.is_lease_pending => {
                    call.until = limit.until;
                    blocked.insert(group, limit);
                    self.waiting.push(call);
                }
                AdmissionResult::Wait(limit) => {
                    if call.blocked_by.as_ref().is_none_or(|before| before.limit() != limit.limit())
                    {
                        tracing::debug!(conversation = %call.attempt.queued.conversation_id, limit = limit.limit(), "waiting for a line");
                        call.log.emit(
                            now,
                            None,
                            EventBody::Queued { limit: limit.limit().to_owned() },
                        );
                    }
                    call.until = limit.until;
                    call.blocked_by = Some(limit.clone());
                    blocked.insert(group, limit);
                    self.waiting.push(call);
                }
                AdmissionResult::Defer { rule, until } => {
                    tracing::debug!(conversation = %call.attempt.queued.conversation_id, rule = rule.name(), "deferred by the outbound policy");
                    call.until = Some(until);
                    self.waiting.push(call);
                }
                AdmissionResult::Refuse { code, rule } => {
                    tracing::info!(conversation = %call.attempt.queued.conversation_id, code = code.name, rule, "rejected by the outbound policy when due");
                    self.end_refused(call.attempt, call.log, rule, code.fault);
                }
            }
        }
        self.context.app.direct_claims().set_busy(self.waiting.busy_queues(now));
    }

    /// Requeues the calls of paused batches, due on resume, and the skipped calls. On failure,
    /// the next round tries again. Returns whether there were any.
    async fn requeue_paused(&mut self) -> Result<bool, StoreError> {
        if self.paused.is_empty() && self.skipped.is_empty() {
            return Ok(false);
        }
        let (paused, skipped) = (self.paused.clone(), self.skipped.clone());
        let (node, now) = (self.context.node, self.context.app.clock().now());
        let writer = self.context.app.store().writer();
        writer
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    requeue_paused(tx, node, &paused, now.plus_ms(RESUMED_RETRY_MS)).await?;
                    release(tx, node, &skipped, now.plus_ms(SKIPPED_RETRY_MS)).await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await?;
        self.next_poll_at = Instant::now();
        self.paused.clear();
        self.skipped.clear();
        Ok(true)
    }

    fn new_event_log(&self, attempt: &Attempt) -> EventLog {
        EventLog::new(&attempt.queued, self.context.app.clone())
    }

    fn start(&self, call: WaitingCall, grant: Box<DialGrant>) {
        let registration = self.context.conversations.register(&call.attempt.queued, &call.log);
        self.running.spawn(runtime::supervise(
            Arc::clone(&self.context),
            call.attempt,
            runtime::Launch::Dispatched(grant, call.speech.into_speech()),
            registration,
        ));
    }

    /// Starts a click-to-call conversation on its reserved channel. It does not wait for a channel:
    /// at a limit it ends immediately (docs/spec/RESOLUTIONS.md, at its limit).
    fn start_click_to_call(&mut self, call: WaitingCall, config: &ConfigSnapshot, now: Micros) {
        let WaitingCall { attempt, log, .. } = call;
        if attempt.cancelled_at.is_some() {
            return self.end_cancelled(attempt, log);
        }
        let mut registration = self.context.conversations.register(&attempt.queued, &log);
        let reserved_permit = registration.permit.take();
        let request = DialRequest { reserved_permit, ..DialRequest::from_attempt(&attempt.queued) };
        let (rule, fault) = match self.context.call_admission.admit(config, request, now) {
            AdmissionResult::Pass(grant) => {
                let context = Arc::clone(&self.context);
                let run = runtime::supervise(
                    context,
                    attempt,
                    runtime::Launch::Dispatched(grant, Default::default()),
                    registration,
                );
                self.running.spawn(run);
                return;
            }
            AdmissionResult::Wait(blocked) if blocked.is_lease_pending => {
                self.context.conversations.postpone(&attempt.queued.conversation_id, &registration);
                return self.waiting.push(WaitingCall::new(attempt, log, blocked.until));
            }
            AdmissionResult::Wait(blocked) => (blocked.limit().to_owned(), blocked.expiry().1),
            AdmissionResult::Refuse { code, rule } => (rule.to_owned(), code.fault),
            AdmissionResult::Defer { rule, .. } => (rule.name().to_owned(), Fault::Client),
        };
        tracing::info!(conversation = %attempt.queued.conversation_id, rule, "a click-to-call was rejected when due");
        self.end_refused(attempt, log, &rule, fault);
    }

    /// Ends a click-to-call that was cancelled before it was dialled.
    fn end_cancelled(&self, attempt: Attempt, log: EventLog) {
        let context = Arc::clone(&self.context);
        self.running.spawn(runtime::finish_undialled(
            context,
            attempt,
            log,
            UndialledReason::Cancelled,
        ));
    }

    /// Ends a call without dialling it, recording the rule and fault.
    fn end_refused(&self, attempt: Attempt, log: EventLog, rule: &str, fault: Fault) {
        let context = Arc::clone(&self.context);
        let reason = UndialledReason::Refused(rule.to_owned(), fault);
        self.running.spawn(runtime::finish_undialled(context, attempt, log, reason));
    }
}
