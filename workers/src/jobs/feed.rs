//! Jobs that *feed* an account's batches and campaigns: they move numbers into the dial queue, and
//! never dial.
//!
//! Time is divided into slots. A job feeds until its slot ends, then enqueues its successor if it
//! queued any numbers. The job key is the account and the slot, so nodes cannot start a second chain.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use yunling_app::outbound::{batches, campaigns};
use yunling_app::{App, jobs};
use yunling_domain::AccountId;
use yunling_domain::batch::MAX_QUEUED_PER_ACCOUNT;
use yunling_store::StoreError;
use yunling_store::jobs::LiveWork;

use super::context::{JobContext, KeyedJob};
use super::worker::Job;

const SLOT_US: i64 = 5_000_000;
const SWEEP_INTERVAL: Duration = Duration::from_millis(500);
/// After a round that queued this many numbers, the dispatcher may run dry during a full pause.
const SPEED_UP_THRESHOLD: usize = MAX_QUEUED_PER_ACCOUNT as usize / 2;
/// Batch results are added up, and nearly full queues topped up, once in this many rounds.
const ROUNDS_PER_TALLY: u32 = 5;

/// A job that feeds one account's work in repeated rounds.
pub(crate) trait Feed:
    Clone + Default + Serialize + serde::de::DeserializeOwned + Send + Sync + Unpin + 'static
{
    const NAME: &'static str;
    /// The time from the start of one round to the next. A round refills the queue to
    /// [`MAX_QUEUED_PER_ACCOUNT`].
    const ROUND_INTERVAL: Duration;

    fn new(account: AccountId) -> Self;
    /// `None` in a job started by an operator, which covers all accounts.
    fn account(&self) -> Option<&AccountId>;
    /// Whether `work` may include an account that is not among `started`.
    fn has_other_accounts(work: &LiveWork, started: &BTreeSet<AccountId>) -> bool;
    fn accounts_due(
        app: &App,
    ) -> impl Future<Output = Result<BTreeSet<AccountId>, StoreError>> + Send;
    /// Runs one round and returns how many numbers were queued.
    fn feed_round(
        &self,
        app: &App,
        round: u32,
    ) -> impl Future<Output = Result<usize, StoreError>> + Send;
}

/// Queues batch notices and adds up their results.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct FeedBatches {
    account: Option<AccountId>,
}

impl Feed for FeedBatches {
    const NAME: &'static str = jobs::BATCHES_QUEUE;
    const ROUND_INTERVAL: Duration = Duration::from_millis(200);

    fn new(account: AccountId) -> Self {
        Self { account: Some(account) }
    }

    fn account(&self) -> Option<&AccountId> {
        self.account.as_ref()
    }

    fn has_other_accounts(work: &LiveWork, started: &BTreeSet<AccountId>) -> bool {
        work.batches.iter().any(|batch| !started.contains(&batch.account))
    }

    async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
        batches::feed::accounts_due(app).await
    }

    async fn feed_round(&self, app: &App, round: u32) -> Result<usize, StoreError> {
        if !round.is_multiple_of(ROUNDS_PER_TALLY) {
            return Ok(batches::feed::feed_if_low(app, self.account()).await?.queued);
        }
        let fed = batches::feed(app, self.account()).await?;
        batches::feed::add_up_and_finish(app, &fed.batches).await?;
        Ok(fed.queued)
    }
}

/// Queues campaign calls and their retries.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct FeedCampaigns {
    account: Option<AccountId>,
}

impl Feed for FeedCampaigns {
    const NAME: &'static str = jobs::CAMPAIGNS_QUEUE;
    const ROUND_INTERVAL: Duration = Duration::from_millis(250);

    fn new(account: AccountId) -> Self {
        Self { account: Some(account) }
    }

    fn account(&self) -> Option<&AccountId> {
        self.account.as_ref()
    }

    fn has_other_accounts(work: &LiveWork, _: &BTreeSet<AccountId>) -> bool {
        work.has_campaigns
    }

    async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
        campaigns::feed::accounts_due(app).await
    }

    async fn feed_round(&self, app: &App, _: u32) -> Result<usize, StoreError> {
        Ok(campaigns::feed::feed_campaigns(app, self.account()).await?.queued)
    }
}

impl<F: Feed> Job for F {
    const QUEUE: &'static str = F::NAME;
    /// The jobs of all accounts start together, at the start of a slot.
    const BATCH_SIZE: usize = 64;

    fn subject(&self) -> String {
        self.account().map(ToString::to_string).unwrap_or_default()
    }

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now_us = context.app().clock().now().0;
        let remaining = Duration::from_micros((SLOT_US - now_us % SLOT_US).unsigned_abs());
        let (until, mut queued, mut outcome) = (Instant::now() + remaining, 0, Ok(()));
        for round in 0.. {
            let guard = context.db_lock.lock().await;
            let started_at = Instant::now();
            // No other job can start in this slot, so a failed round must not end this one.
            let result = self.feed_round(context.app(), round).await;
            drop(guard);
            let should_speed_up =
                result.as_ref().is_ok_and(|numbers| *numbers >= SPEED_UP_THRESHOLD);
            outcome = outcome.and(result.map(|numbers| queued += numbers));
            let next = started_at
                + if should_speed_up { F::ROUND_INTERVAL / 2 } else { F::ROUND_INTERVAL };
            let pause = tokio::time::sleep_until(until.min(next));
            if context.stopping.run_until_cancelled(pause).await.is_none()
                || Instant::now() >= until
            {
                break;
            }
        }
        if queued > 0 && !context.stopping.is_cancelled() {
            push::<F>(&context, self.account().cloned(), &slot(context.app())).await;
        }
        outcome
    }
}

/// Starts a job for each account with due work: a submit, a resume, a due retry or a lost job.
pub(super) async fn sweep<F: Feed>(context: JobContext) {
    // After a restart, the key of the current slot may belong to a job of the previous process.
    let mut key = format!("start-{}", context.app().clock().now().0);
    // The accounts that already have a job with this key.
    let mut started = BTreeSet::new();
    let mut since = Instant::now();
    loop {
        match new_accounts_due::<F>(context.app(), &started, since).await {
            Ok(accounts) => {
                if push::<F>(&context, accounts.clone(), &key).await {
                    started.extend(accounts);
                }
            }
            Err(error) => tracing::warn!(queue = F::NAME, %error, "failed to look for due work"),
        }
        let tick = context.app().live_work().tick(SWEEP_INTERVAL);
        let Some(at) = context.stopping.run_until_cancelled(tick).await else { return };
        since = at;
        let current = slot(context.app());
        if current != key {
            key = current;
            started.clear();
        }
    }
}

async fn new_accounts_due<F: Feed>(
    app: &App,
    started: &BTreeSet<AccountId>,
    since: Instant,
) -> Result<BTreeSet<AccountId>, StoreError> {
    let work = app.live_work().read(app.store(), since).await?;
    if !F::has_other_accounts(&work, started) {
        return Ok(BTreeSet::new());
    }
    Ok(&F::accounts_due(app).await? - started)
}

fn slot(app: &App) -> String {
    (app.clock().now().0 / SLOT_US).to_string()
}

/// Returns false if the jobs could not be stored.
async fn push<F: Feed>(
    context: &JobContext,
    accounts: impl IntoIterator<Item = AccountId>,
    key: &str,
) -> bool {
    let keyed = |account| KeyedJob {
        key: format!("{key}-{account}"),
        job: F::new(account),
        run_at_s: None,
    };
    let jobs: Vec<_> = accounts.into_iter().map(keyed).collect();
    if jobs.is_empty() {
        return true;
    }
    let pushed = context.push(jobs).await;
    match &pushed {
        Ok(()) => context.pushed.notify_one(),
        Err(error) => {
            tracing::warn!(queue = F::NAME, error, "failed to enqueue a job; the sweep will retry")
        }
    }
    pushed.is_ok()
}
