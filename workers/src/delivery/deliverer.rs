//! The task that looks at the outbox, claims what may go, and keeps the lanes.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use tokio::sync::Notify;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::platform_side::{self, Due};
use yunling_store::{Lane, StoreError};

use super::attempt::{self, Ended};
use super::claimed_ahead::{ClaimedAhead, FAST_MS};
use super::lanes::Lanes;
use super::sender::Sender;
use super::wakes::Wakes;
use super::{DeliverySettings, claim_ms, millis};

/// Rows of one receiver that one window reads: more than a lane is wide, because first attempts of
/// one conversation wait for each other and must not hide another conversation's.
const WINDOW_PER_ENDPOINT: u64 = 32;
/// The same while a receiver is fast enough for [`ClaimedAhead`].
const WINDOW_PER_FAST_ENDPOINT: u64 = 128;
/// While this many acknowledgements wait to be written, nothing is claimed.
const MAX_UNRECORDED: usize = 4_096;
/// Receivers of one window.
const WINDOW_ENDPOINTS: u64 = 256;
/// Rows that one window reads at most; a body is some 500 bytes.
const WINDOW_ROWS: u64 = 4_096;
/// Windows of one look at most; the next look goes on behind them.
const WINDOWS: usize = 16;
/// How long a stop waits at least for acknowledgements to be written, milliseconds.
const RECORD_AT_STOP_MS: u64 = 1_000;
/// After the database failed, it is looked at again after this time, milliseconds.
const LOOK_AGAIN_MS: u64 = 1_000;

/// The state of the task.
pub(super) struct Deliverer {
    app: App,
    sender: Sender,
    lanes: Lanes,
    ahead: ClaimedAhead,
    wakes: Wakes,
    running: JoinSet<Ended>,
    /// The delivery and the endpoint of each running task.
    tasks: HashMap<Id, (String, i64)>,
    /// Writes acknowledgements, after their seats are free.
    recording: JoinSet<()>,
    /// The delivery of each recording task.
    unrecorded: HashMap<Id, String>,
    /// The receiver behind which the next window begins.
    above: i64,
    /// Whether deliveries are due that had no seat at the last look.
    others_wait: bool,
    /// The next look without a reason.
    sweep_at: Instant,
    sweep_ms: u64,
    finish_ms: u64,
    claim_ms: i64,
}

impl Deliverer {
    pub(super) fn new(
        app: App,
        sender: Sender,
        lanes: Lanes,
        wakes: Wakes,
        settings: &DeliverySettings,
    ) -> Self {
        Self {
            app,
            sender,
            lanes,
            wakes,
            running: JoinSet::new(),
            tasks: HashMap::new(),
            ahead: ClaimedAhead::default(),
            recording: JoinSet::new(),
            unrecorded: HashMap::new(),
            above: 0,
            others_wait: false,
            sweep_at: Instant::now(),
            sweep_ms: settings.sweep_ms.max(1),
            finish_ms: settings.finish_ms,
            claim_ms: claim_ms(settings.callbacks.timeout_ms),
        }
    }

    /// Runs until `stopping`.
    pub(super) async fn run(mut self, poked: Arc<Notify>, stopping: CancellationToken) {
        loop {
            let wake_at = self.wake_at();
            tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                Some(ended) = self.running.join_next_with_id() => {
                    let mut freed = 1;
                    self.finish(ended);
                    // All that have ended give back their seats before one look fills them.
                    while let Some(ended) = self.running.try_join_next_with_id() {
                        freed += 1;
                        self.finish(ended);
                    }
                    let before = self.lanes.in_flight();
                    self.send_ahead().await;
                    if !self.others_wait || self.lanes.in_flight() >= before + freed {
                        continue;
                    }
                }
                Some(recorded) = self.recording.join_next_with_id() => {
                    self.unrecorded.remove(&recorded.map_or_else(|error| error.id(), |(task, ())| task));
                    if self.unrecorded.len() != MAX_UNRECORDED - 1 {
                        continue;
                    }
                }
                () = poked.notified() => {}
                () = tokio::time::sleep_until(wake_at) => {}
            }
            if let Err(error) = self.look().await {
                tracing::warn!(%error, "failed to read the outbox; retrying in {LOOK_AGAIN_MS} ms");
                self.sweep_at = Instant::now() + millis(LOOK_AGAIN_MS);
            }
        }
        self.wind_down().await;
    }

    fn wake_at(&mut self) -> Instant {
        let near = self.wakes.wait_ms(self.app.clock().now());
        let near = near.map(|wait_ms| Instant::now() + millis(wait_ms));
        near.into_iter().chain(self.ahead.expires_at()).fold(self.sweep_at, Instant::min)
    }

    /// Claims what is due and has a seat, and sends it on its way.
    async fn look(&mut self) -> Result<(), StoreError> {
        if self.sweep_at <= Instant::now() {
            self.sweep_at = Instant::now() + millis(self.sweep_ms);
        }
        self.send_ahead().await;
        self.others_wait = false;
        // Once round all receivers, from where the last look stopped.
        let from = self.above;
        let mut wrapped = from == 0;
        for _ in 0..WINDOWS {
            if !self.lanes.has_room() || self.unrecorded.len() >= MAX_UNRECORDED {
                self.others_wait = true;
                break;
            }
            let next = self.window().await?;
            self.above = next.unwrap_or(0);
            match next {
                None if wrapped => break,
                None => wrapped = true,
                Some(above) if wrapped && from > 0 && above >= from => break,
                Some(_) => {}
            }
        }
        self.show();
        Ok(())
    }

    /// Some receivers' due deliveries. Gives the receiver behind which there are more.
    async fn window(&mut self) -> Result<Option<i64>, StoreError> {
        let now = self.app.clock().now();
        self.lanes.resume(now);
        let per_endpoint =
            if self.ahead.is_any_fast() { WINDOW_PER_FAST_ENDPOINT } else { WINDOW_PER_ENDPOINT };
        let wanted = Due {
            now,
            per_endpoint,
            endpoints: WINDOW_ENDPOINTS,
            limit: WINDOW_ROWS,
            above: self.above,
            exclude: [self.lanes.full(), self.ahead.endpoints()].concat(),
            exclude_accounts: self.lanes.full_accounts(),
        };
        let mut due = platform_side::due(self.app.store().reader(), &wanted).await?;
        if !due.deliveries.is_empty() {
            // Another node may have changed the URL or the signing secret just now.
            self.app.refresh_in_cluster().await?;
        }
        let may_be_more = !wanted.exclude.is_empty()
            || !wanted.exclude_accounts.is_empty()
            || due.go_on_above.is_some()
            || due.deliveries.len() as u64 >= per_endpoint;
        if !due.deliveries.is_empty() {
            // A claim may run out while the database is too slow to take the acknowledgement.
            let unrecorded: HashSet<&String> = self.unrecorded.values().collect();
            due.deliveries.retain(|delivery| !unrecorded.contains(&delivery.caused.id));
        }
        let picked = self.lanes.pick(due.deliveries);
        let waiting = picked.rest.len();
        let rest = picked.rest.into_iter().filter(|one| self.lanes.is_unconstrained(one));
        let ahead = self.ahead.choose(rest);
        self.others_wait |= picked.others_wait && ahead.len() < waiting || may_be_more;
        if !picked.now.is_empty() || !ahead.is_empty() {
            self.claim(picked.now, ahead, now.plus_ms(self.claim_ms)).await?;
        }
        Ok(due.go_on_above)
    }

    /// Claims `picked`, which have seats, and `ahead`, which wait for them.
    async fn claim(
        &mut self,
        picked: Vec<Delivery>,
        ahead: Vec<Delivery>,
        until: Micros,
    ) -> Result<(), StoreError> {
        let began = Instant::now();
        let wanted: Vec<(String, i64)> =
            picked.iter().chain(&ahead).map(|one| (one.caused.id.clone(), one.version)).collect();
        let claimed = self
            .app
            .store()
            .writer()
            .write(Lane::Live, move |tx| {
                Box::pin(async move {
                    let read = wanted.iter().map(|(id, version)| (id.as_str(), *version));
                    platform_side::claim(tx, &read.collect::<Vec<_>>(), until).await
                })
            })
            .await;
        let taken = match claimed {
            Ok(taken) => taken,
            Err(error) => {
                for delivery in &picked {
                    self.lanes.leave(&delivery.caused.id, None);
                }
                self.others_wait = true;
                return Err(error);
            }
        };
        for delivery in picked {
            if taken.contains(&delivery.caused.id) {
                self.send(delivery);
            } else {
                // Another node was faster, or somebody re-sent it this moment.
                self.lanes.leave(&delivery.caused.id, None);
            }
        }
        for delivery in ahead.into_iter().filter(|delivery| taken.contains(&delivery.caused.id)) {
            self.ahead.add(delivery, began);
        }
        self.send_ahead().await;
        Ok(())
    }

    /// Fills free seats with deliveries that are claimed already.
    async fn send_ahead(&mut self) {
        let stale = self.ahead.take_stale(Instant::now());
        self.give_back(stale).await;
        let mut seated = Vec::new();
        for endpoint in self.ahead.endpoints() {
            self.ahead.offer(endpoint, |deliveries| {
                let picked = self.lanes.pick(deliveries);
                seated.extend(picked.now);
                picked.rest
            });
        }
        for delivery in seated {
            self.send(delivery);
        }
    }

    async fn give_back(&mut self, unsent: Vec<Delivery>) {
        if unsent.is_empty() {
            return;
        }
        self.others_wait = true;
        let given = self.app.store().writer().write(Lane::Live, move |tx| {
            Box::pin(async move { platform_side::give_back(tx, &unsent).await })
        });
        if let Err(error) = given.await {
            tracing::warn!(%error, "unsent callbacks wait until their claims expire");
        }
    }

    fn send(&mut self, delivery: Delivery) {
        let of = (delivery.caused.id.clone(), delivery.endpoint_id);
        let task =
            self.running.spawn(attempt::traced(self.app.clone(), self.sender.clone(), delivery));
        self.tasks.insert(task.id(), of);
    }

    /// One delivery's task has ended: its seat is free.
    fn finish(&mut self, ended: Result<(Id, Ended), JoinError>) {
        let task = ended.as_ref().map_or_else(JoinError::id, |(task, _)| *task);
        let (id, endpoint) = self.tasks.remove(&task).unwrap_or_default();
        match ended {
            Ok((_, ended)) => {
                self.lanes.leave(&id, ended.answered);
                let latency_ms =
                    ended.acknowledged.as_ref().map(|record| record.attempt.latency_ms);
                let is_fast = latency_ms.is_some_and(|ms| ms <= FAST_MS);
                self.ahead.answered(endpoint, is_fast, Instant::now());
                if let Some(record) = ended.acknowledged {
                    let app = self.app.clone();
                    let task = self.recording.spawn(async move {
                        // A failure is logged, and the callback is sent again.
                        let _ = attempt::write(&app, &record).await;
                    });
                    self.unrecorded.insert(task.id(), id);
                }
                if let Some((endpoint, until)) = ended.pause {
                    self.lanes.pause(endpoint, until);
                }
                for (endpoint, at) in ended.due_again.into_iter().chain(ended.pause) {
                    self.wakes.add(endpoint, at, self.app.clock().now());
                }
            }
            Err(error) => {
                self.lanes.leave(&id, None);
                metrics::counter!("yunling_delivery_attempts_total", "outcome" => "panicked")
                    .increment(1);
                tracing::error!(delivery = id, %error, "a callback attempt panicked; its claim will expire");
            }
        }
    }

    fn show(&self) {
        metrics::gauge!("yunling_deliveries_in_flight").set(self.lanes.in_flight() as f64);
        metrics::gauge!("yunling_delivery_lanes_busy").set(self.lanes.busy() as f64);
    }

    async fn wind_down(mut self) {
        let until = Instant::now() + millis(self.finish_ms);
        let unsent = self.ahead.take_all();
        let _ = tokio::time::timeout_at(until, self.give_back(unsent)).await;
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
        // These receivers have their callbacks, which must not be sent again.
        let until = until.max(Instant::now() + millis(RECORD_AT_STOP_MS));
        while let Ok(Some(_)) = tokio::time::timeout_at(until, self.recording.join_next()).await {}
    }
}
