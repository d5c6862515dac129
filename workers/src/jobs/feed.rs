//! Jobs that feed an account's batches and campaigns to the dispatcher. They never dial.
//!
//! Time is divided into slots. A job feeds until its slot ends, then enqueues its successor if it
//! queued any numbers. The job key is the account and the slot, so nodes cannot start a second chain.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use yunling_app::{App, batches, campaigns, jobs};
use yunling_domain::AccountId;
use yunling_domain::batch::WINDOW;
use yunling_store::StoreError;

use super::context::{JobContext, Keyed};
use super::worker::Job;

const SLOT_US: i64 = 5_000_000;
const SWEEP_INTERVAL: Duration = Duration::from_millis(500);
/// After a turn that queued this many numbers, the dispatcher may run dry during a pause.
const HURRY_FROM: usize = WINDOW as usize / 2;
/// Batch results are added up every this many turns.
const ADD_UP_TURNS: u32 = 5;

/// A job that takes turns at one account's work.
pub(crate) trait Feed:
    Clone + Default + Serialize + serde::de::DeserializeOwned + Send + Sync + Unpin + 'static
{
    const NAME: &'static str;
    /// The time from the start of one turn to the next. Each turn refills [`WINDOW`].
    const PACE: Duration;

    fn new(account: AccountId) -> Self;
    /// `None` in a job started by an operator, which covers all accounts.
    fn account(&self) -> Option<&AccountId>;
    fn accounts_due(
        app: &App,
    ) -> impl Future<Output = Result<BTreeSet<AccountId>, StoreError>> + Send;
    /// Returns how many numbers were queued.
    fn turn(&self, app: &App, turn: u32) -> impl Future<Output = Result<usize, StoreError>> + Send;
}

/// Queues batch notices and adds up their results.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct FeedBatches {
    account: Option<AccountId>,
}

impl Feed for FeedBatches {
    const NAME: &'static str = jobs::BATCHES_QUEUE;
    const PACE: Duration = Duration::from_millis(200);

    fn new(account: AccountId) -> Self {
        Self { account: Some(account) }
    }

    fn account(&self) -> Option<&AccountId> {
        self.account.as_ref()
    }

    async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
        batches::feed::accounts_due(app).await
    }

    async fn turn(&self, app: &App, turn: u32) -> Result<usize, StoreError> {
        let fed = batches::feed(app, self.account()).await?;
        if turn.is_multiple_of(ADD_UP_TURNS) {
            batches::feed::add_up_and_finish(app, &fed.batches).await?;
        }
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
    const PACE: Duration = Duration::from_millis(250);

    fn new(account: AccountId) -> Self {
        Self { account: Some(account) }
    }

    fn account(&self) -> Option<&AccountId> {
        self.account.as_ref()
    }

    async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
        campaigns::feed::accounts_due(app).await
    }

    async fn turn(&self, app: &App, _: u32) -> Result<usize, StoreError> {
        Ok(campaigns::feed::run(app, self.account()).await?.queued)
    }
}

impl<F: Feed> Job for F {
    const QUEUE: &'static str = F::NAME;
    const POLL: Duration = Duration::from_secs(2);
    /// The jobs of all accounts start together, at the start of a slot.
    const BATCH: usize = 64;

    fn subject(&self) -> String {
        self.account().map(ToString::to_string).unwrap_or_default()
    }

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now_us = context.app().clock().now().0;
        let left = Duration::from_micros((SLOT_US - now_us % SLOT_US).unsigned_abs());
        let (until, mut queued, mut outcome) = (Instant::now() + left, 0, Ok(()));
        for turn in 0.. {
            let guard = context.turn.lock().await;
            let began = Instant::now();
            // No other job can start in this slot, so a failed turn must not end this one.
            let result = self.turn(context.app(), turn).await;
            drop(guard);
            let is_hurried = result.as_ref().is_ok_and(|numbers| *numbers >= HURRY_FROM);
            outcome = outcome.and(result.map(|numbers| queued += numbers));
            let next = began + if is_hurried { F::PACE / 2 } else { F::PACE };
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
    let mut first_key = Some(format!("start-{}", context.app().clock().now().0));
    loop {
        let key = first_key.take().unwrap_or_else(|| slot(context.app()));
        match F::accounts_due(context.app()).await {
            Ok(accounts) => push::<F>(&context, accounts, &key).await,
            Err(error) => tracing::warn!(queue = F::NAME, %error, "failed to look for due work"),
        }
        if context.stopping.run_until_cancelled(tokio::time::sleep(SWEEP_INTERVAL)).await.is_none()
        {
            return;
        }
    }
}

fn slot(app: &App) -> String {
    (app.clock().now().0 / SLOT_US).to_string()
}

async fn push<F: Feed>(
    context: &JobContext,
    accounts: impl IntoIterator<Item = AccountId>,
    key: &str,
) {
    let keyed =
        |account| Keyed { key: format!("{key}-{account}"), job: F::new(account), run_at_s: None };
    let jobs: Vec<_> = accounts.into_iter().map(keyed).collect();
    if jobs.is_empty() {
        return;
    }
    match context.push(jobs).await {
        Ok(()) => context.pushed.notify_one(),
        Err(error) => {
            tracing::warn!(queue = F::NAME, error, "failed to enqueue a job; the sweep will retry")
        }
    }
}
