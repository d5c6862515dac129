//! The task that polls the outbox, claims due deliveries and manages the endpoint queues. A window
//! is one read of due rows, covering a range of receivers.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use futures_util::FutureExt as _;
use tokio::sync::Notify;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::{self, DueQuery};
use yunling_store::{StoreError, WritePriority};

use super::attempt::{self, AttemptResult};
use super::endpoint_queues::EndpointQueues;
use super::prefetch::{FAST_MS, PrefetchBuffer};
use super::sender::Sender;
use super::wakes::WakeTimers;
use super::{DeliverySettings, claim_ms, millis};

/// Rows read per receiver in one window. This exceeds an endpoint's concurrency limit, because
/// first attempts of one conversation are sent in sequence and must not hide another
/// conversation's.
const WINDOW_PER_ENDPOINT: u64 = 32;
/// Rows read per receiver while any receiver is fast enough for [`PrefetchBuffer`].
const WINDOW_PER_FAST_ENDPOINT: u64 = 128;
/// While this many acknowledgements wait to be written, nothing is claimed.
const MAX_UNRECORDED: usize = 4_096;
/// The maximum number of receivers in one window.
const WINDOW_ENDPOINTS: u64 = 256;
/// The maximum number of rows in one window. A body is about 500 bytes.
const WINDOW_ROWS: u64 = 4_096;
/// The next poll continues after the last window.
const MAX_WINDOWS_PER_POLL: usize = 16;
/// The minimum time that shutdown allows for writing acknowledgements.
const MIN_FLUSH_MS: u64 = 1_000;
/// The delay before the next poll after a database error.
const POLL_RETRY_MS: u64 = 1_000;

pub(super) struct Deliverer {
    app: App,
    sender: Sender,
    queues: EndpointQueues,
    prefetched: PrefetchBuffer,
    wakes: WakeTimers,
    running: JoinSet<AttemptResult>,
    /// The delivery and the endpoint of each running task.
    tasks: HashMap<Id, (String, i64)>,
    /// Tasks that write acknowledgements after their slots are freed.
    recording: JoinSet<()>,
    /// The delivery of each recording task.
    unrecorded: HashMap<Id, String>,
    /// The next window starts after this receiver ID.
    cursor: i64,
    /// Whether the last poll left due deliveries without a slot.
    has_backlog: bool,
    /// When to poll next if there is no wake-up.
    sweep_at: Instant,
    sweep_ms: u64,
    stop_timeout_ms: u64,
    claim_ms: i64,
}

impl Deliverer {
    pub(super) fn new(
        app: App,
        sender: Sender,
        queues: EndpointQueues,
        wakes: WakeTimers,
        settings: &DeliverySettings,
    ) -> Self {
        Self {
            app,
            sender,
            queues,
            wakes,
            running: JoinSet::new(),
            tasks: HashMap::new(),
            prefetched: PrefetchBuffer::default(),
            recording: JoinSet::new(),
            unrecorded: HashMap::new(),
            cursor: 0,
            has_backlog: false,
            sweep_at: Instant::now(),
            sweep_ms: settings.sweep_ms.max(1),
            stop_timeout_ms: settings.stop_timeout_ms,
            claim_ms: claim_ms(settings.callbacks.timeout_ms),
        }
    }

    /// Runs until `stopping` is cancelled.
    pub(super) async fn run(mut self, wake: Arc<Notify>, stopping: CancellationToken) {
        let app = self.app.clone();
        loop {
            if self.has_backlog {
                // New callbacks must not overtake those that wait in the outbox.
                app.handoff().withdraw_all();
            }
            let wake_at = self.wake_at();
            tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                Some(ended) = self.running.join_next_with_id() => {
                    let mut freed = 1;
                    self.finish(ended);
                    // Free the slots of all finished tasks, so that one poll can fill them.
                    while let Some(ended) = self.running.try_join_next_with_id() {
                        freed += 1;
                        self.finish(ended);
                    }
                    let in_flight_before = self.queues.in_flight();
                    self.send_prefetched().await;
                    if !self.has_backlog || self.queues.in_flight() >= in_flight_before + freed {
                        continue;
                    }
                }
                Some(recorded) = self.recording.join_next_with_id() => {
                    self.unrecorded.remove(&recorded.map_or_else(|error| error.id(), |(task, ())| task));
                    if self.unrecorded.len() != MAX_UNRECORDED - 1 {
                        continue;
                    }
                }
                () = app.handoff().arrived() => {
                    self.adopt_handed_off().await;
                    // A steady flow of these must not put off a poll that is due.
                    let is_woken = wake.notified().now_or_never().is_some();
                    if !is_woken && !self.has_backlog && Instant::now() < wake_at {
                        continue;
                    }
                }
                () = wake.notified() => {}
                () = tokio::time::sleep_until(wake_at) => {}
            }
            if let Err(error) = self.poll().await {
                tracing::warn!(%error, "failed to read the outbox; retrying in {POLL_RETRY_MS} ms");
                self.sweep_at = Instant::now() + millis(POLL_RETRY_MS);
            }
        }
        self.shut_down().await;
    }

    fn wake_at(&mut self) -> Instant {
        let next_retry = self.wakes.wait_ms(self.app.clock().now());
        let next_retry = next_retry.map(|wait_ms| Instant::now() + millis(wait_ms));
        next_retry.into_iter().chain(self.prefetched.expires_at()).fold(self.sweep_at, Instant::min)
    }

    /// Claims and sends the due deliveries that get a slot.
    async fn poll(&mut self) -> Result<(), StoreError> {
        if self.sweep_at <= Instant::now() {
            self.sweep_at = Instant::now() + millis(self.sweep_ms);
        }
        self.send_prefetched().await;
        self.has_backlog = false;
        // Visit each receiver once, starting where the last poll stopped.
        let from = self.cursor;
        let mut wrapped = from == 0;
        for _ in 0..MAX_WINDOWS_PER_POLL {
            if !self.queues.has_capacity() || self.unrecorded.len() >= MAX_UNRECORDED {
                self.has_backlog = true;
                break;
            }
            let next = self.poll_window().await?;
            self.cursor = next.unwrap_or(0);
            match next {
                None if wrapped => break,
                None => wrapped = true,
                Some(cursor) if wrapped && from > 0 && cursor >= from => break,
                Some(_) => {}
            }
        }
        self.update_gauges();
        Ok(())
    }

    /// Reads and claims one window of due deliveries. Returns the receiver ID to continue after, if
    /// there are more.
    async fn poll_window(&mut self) -> Result<Option<i64>, StoreError> {
        let now = self.app.clock().now();
        self.queues.resume(now);
        let per_endpoint = if self.prefetched.is_any_fast() {
            WINDOW_PER_FAST_ENDPOINT
        } else {
            WINDOW_PER_ENDPOINT
        };
        let query = DueQuery {
            now,
            per_endpoint,
            max_endpoints: WINDOW_ENDPOINTS,
            limit: WINDOW_ROWS,
            after_endpoint: self.cursor,
            exclude_endpoints: [self.queues.full_endpoints(), self.prefetched.endpoints()].concat(),
            exclude_accounts: self.queues.full_accounts(),
        };
        let mut due = cross_tenant::due(self.app.store().reader(), &query).await?;
        if !due.deliveries.is_empty() {
            // Another node may have changed the URL or the signing secret just now.
            self.app.refresh_in_cluster().await?;
        }
        let may_be_more = !query.exclude_endpoints.is_empty()
            || !query.exclude_accounts.is_empty()
            || due.resume_after.is_some()
            || due.deliveries.len() as u64 >= per_endpoint;
        if !due.deliveries.is_empty() {
            // A claim may expire while a slow database has yet to store the acknowledgement.
            let unrecorded: HashSet<&String> = self.unrecorded.values().collect();
            due.deliveries.retain(|delivery| !unrecorded.contains(&delivery.event.id));
        }
        let picked = self.queues.pick(due.deliveries);
        let waiting = picked.rest.len();
        let rest =
            picked.rest.into_iter().filter(|delivery| self.queues.is_unconstrained(delivery));
        let to_prefetch = self.prefetched.choose(rest);
        self.has_backlog |= picked.has_backlog && to_prefetch.len() < waiting || may_be_more;
        if !picked.ready.is_empty() || !to_prefetch.is_empty() {
            self.claim(picked.ready, to_prefetch, now.plus_ms(self.claim_ms)).await?;
        }
        Ok(due.resume_after)
    }

    /// Claims `picked`, which have slots, and `to_prefetch`, which wait for one.
    async fn claim(
        &mut self,
        picked: Vec<Delivery>,
        to_prefetch: Vec<Delivery>,
        until: Micros,
    ) -> Result<(), StoreError> {
        let started_at = Instant::now();
        let candidates: Vec<(String, i64)> = picked
            .iter()
            .chain(&to_prefetch)
            .map(|delivery| (delivery.event.id.clone(), delivery.version))
            .collect();
        let claimed = self
            .app
            .store()
            .writer()
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let versions = candidates.iter().map(|(id, version)| (id.as_str(), *version));
                    cross_tenant::claim(tx, &versions.collect::<Vec<_>>(), until).await
                })
            })
            .await;
        let claimed_ids = match claimed {
            Ok(claimed_ids) => claimed_ids,
            Err(error) => {
                for delivery in &picked {
                    self.queues.release(&delivery.event.id, None);
                }
                self.has_backlog = true;
                return Err(error);
            }
        };
        for delivery in picked {
            if claimed_ids.contains(&delivery.event.id) {
                self.send(delivery);
            } else {
                // Another node claimed it first, or it has just been resent.
                self.queues.release(&delivery.event.id, None);
            }
        }
        for delivery in
            to_prefetch.into_iter().filter(|delivery| claimed_ids.contains(&delivery.event.id))
        {
            self.prefetched.add(delivery, started_at);
        }
        self.send_prefetched().await;
        Ok(())
    }

    /// Sends the deliveries that were claimed as they were inserted, or releases them.
    async fn adopt_handed_off(&mut self) {
        let handed_off = self.app.handoff().take();
        if handed_off.is_empty() {
            return;
        }
        // Another node may have changed the URL or the signing secret just now.
        let is_current = self.app.refresh_in_cluster().await.is_ok();
        let is_allowed = |delivery: &Delivery| is_current && self.queues.is_unconstrained(delivery);
        for claimed in handed_off {
            self.prefetched.adopt(claimed, is_allowed, Instant::now());
        }
        self.send_prefetched().await;
        self.update_gauges();
    }

    /// Lets new callbacks skip the poll for as long as their receiver and the database keep up.
    fn update_offer(&self, endpoint: i64, is_fast: bool) {
        if !is_fast || self.has_backlog || self.unrecorded.len() >= MAX_UNRECORDED {
            self.app.handoff().withdraw(endpoint);
        } else if !self.prefetched.has_waiting(endpoint) {
            self.app.handoff().offer(endpoint, self.claim_ms, Instant::now());
        }
    }

    /// Fills free slots with deliveries that are already claimed.
    async fn send_prefetched(&mut self) {
        let stale = self.prefetched.take_stale(Instant::now());
        self.release(stale).await;
        let mut ready = Vec::new();
        for endpoint in self.prefetched.endpoints() {
            self.prefetched.offer(endpoint, |deliveries| {
                let picked = self.queues.pick(deliveries);
                ready.extend(picked.ready);
                picked.rest
            });
        }
        for delivery in ready {
            self.send(delivery);
        }
    }

    async fn release(&mut self, unsent: Vec<Delivery>) {
        if unsent.is_empty() {
            return;
        }
        self.has_backlog = true;
        let releasing = self.app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move { cross_tenant::release(tx, &unsent).await })
        });
        if let Err(error) = releasing.await {
            tracing::warn!(%error, "unsent callbacks wait until their claims expire");
        }
    }

    fn send(&mut self, delivery: Delivery) {
        let task_info = (delivery.event.id.clone(), delivery.endpoint_id);
        let task = self.running.spawn(attempt::attempt_traced(
            self.app.clone(),
            self.sender.clone(),
            delivery,
        ));
        self.tasks.insert(task.id(), task_info);
    }

    /// Handles a finished attempt and frees its slot.
    fn finish(&mut self, ended: Result<(Id, AttemptResult), JoinError>) {
        let task = ended.as_ref().map_or_else(JoinError::id, |(task, _)| *task);
        let (id, endpoint) = self.tasks.remove(&task).unwrap_or_default();
        match ended {
            Ok((_, ended)) => {
                self.queues.release(&id, ended.responsive);
                let latency_ms =
                    ended.acknowledged.as_ref().map(|record| record.attempt.latency_ms);
                let is_fast = latency_ms.is_some_and(|ms| ms <= FAST_MS);
                self.prefetched.record_attempt(endpoint, is_fast, Instant::now());
                self.update_offer(endpoint, is_fast);
                if let Some(record) = ended.acknowledged {
                    let app = self.app.clone();
                    let task = self.recording.spawn(async move {
                        // A failure is logged, and the callback is sent again.
                        let _ = attempt::write(&app, &record).await;
                    });
                    self.unrecorded.insert(task.id(), id);
                }
                if let Some((endpoint, until)) = ended.pause {
                    self.queues.pause(endpoint, until);
                }
                for (endpoint, at) in ended.retry.into_iter().chain(ended.pause) {
                    self.wakes.add(endpoint, at, self.app.clock().now());
                }
            }
            Err(error) => {
                self.queues.release(&id, None);
                metrics::counter!("yunling_delivery_attempts_total", "outcome" => "panicked")
                    .increment(1);
                tracing::error!(delivery = id, %error, "a callback attempt panicked; its claim will expire");
            }
        }
    }

    fn update_gauges(&self) {
        metrics::gauge!("yunling_deliveries_in_flight").set(self.queues.in_flight() as f64);
        metrics::gauge!("yunling_delivery_lanes_busy").set(self.queues.busy_endpoints() as f64);
    }

    async fn shut_down(mut self) {
        let until = Instant::now() + millis(self.stop_timeout_ms);
        // With a backlog, the attempts that finish below renew no offer.
        self.has_backlog = true;
        self.app.handoff().withdraw_all();
        let mut unsent = self.prefetched.take_all();
        unsent.extend(self.app.handoff().take().into_iter().flat_map(|claimed| claimed.deliveries));
        let _ = tokio::time::timeout_at(until, self.release(unsent)).await;
        while let Ok(Some(ended)) =
            tokio::time::timeout_at(until, self.running.join_next_with_id()).await
        {
            self.finish(ended);
        }
        if !self.running.is_empty() {
            tracing::warn!(
                dropped = self.running.len(),
                "dropped callback attempts in flight; they will be retried"
            );
        }
        self.running.shutdown().await;
        // Store the pending acknowledgements, so that their callbacks are not sent again.
        let until = until.max(Instant::now() + millis(MIN_FLUSH_MS));
        while let Ok(Some(_)) = tokio::time::timeout_at(until, self.recording.join_next()).await {}
    }
}
