//! The batch *feed*: moves each batch's next numbers into the dial queue, adds up results and
//! finishes batches. All state is in the database, so a crash between two steps neither loses nor
//! repeats work.

use std::collections::{BTreeSet, HashMap};

use yunling_domain::batch::{Backlog, CANCELLED_RULE, RATE_WINDOW_MS};
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, CallId, ConversationId, IdKind, Micros, Number, batch};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::batches::cross_tenant::{
    LiveBatch, NEVER, finish, list_live, roll_up, roll_up_status, take_numbers, upcoming,
};
use yunling_store::batches::{Batch, BatchNumber, BatchState};
use yunling_store::{BULK_ROWS, StoreError, WritePriority, attempts};

use crate::App;
use crate::compliance::caller_id_pools;
use crate::outbound::auto_resume;
use crate::outbound::batches;
use crate::requests::control::PlatformPause;

/// The number of a batch's results that one write adds up.
const RESULTS_PER_WRITE: u32 = 2_000;

/// The result of one feed pass.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FeedReport {
    /// All unfinished batches.
    pub batches: Vec<LiveBatch>,
    /// How many numbers were queued.
    pub queued: usize,
}

/// Returns the accounts with a batch that needs resuming, feeding, adding up or finishing.
///
/// # Errors
/// The database cannot be read.
pub async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
    let reader = app.store().reader();
    let batches = list_live(reader, None).await?;
    let mut accounts = auto_resume::accounts_due(app, PlatformPause::of_batches(&batches)).await?;
    for live in batches {
        let is_due = accounts.contains(&live.batch.account) || backlog(app, &live).is_some() || {
            let status = roll_up_status(
                reader,
                &live.batch.request_id,
                rate_window_start(app.clock().now()),
            )
            .await?;
            status.is_complete || status.has_older
        };
        if is_due {
            accounts.insert(live.batch.account);
        }
    }
    Ok(accounts)
}

/// Queues up to `BULK_ROWS` numbers for the batches of one account, or of all accounts.
///
/// # Errors
/// Database errors. The next pass does the remaining work.
pub async fn feed(app: &App, account: Option<&AccountId>) -> Result<FeedReport, StoreError> {
    feed_if(app, account, |_, _| true).await
}

/// Like [`feed`], but writes nothing while every batch's queue is at least three quarters full.
///
/// # Errors
/// Database errors. The next pass does the remaining work.
pub async fn feed_if_low(app: &App, account: Option<&AccountId>) -> Result<FeedReport, StoreError> {
    feed_if(app, account, |backlog, share| backlog.is_cancelled || backlog.queued < 3 * share).await
}

/// Feeds if `is_needed` holds for any batch and the count of numbers that it would queue.
async fn feed_if(
    app: &App,
    account: Option<&AccountId>,
    is_needed: fn(&Backlog, u32) -> bool,
) -> Result<FeedReport, StoreError> {
    let batches = list_live(app.store().reader(), account).await?;
    auto_resume::sweep(app, PlatformPause::of_batches(&batches)).await?;
    let pending: Vec<(Batch, Backlog)> = batches
        .iter()
        .filter_map(|batch| Some((batch.batch.clone(), backlog(app, batch)?)))
        .collect();
    let backlogs: Vec<Backlog> = pending.iter().map(|(_, backlog)| backlog.clone()).collect();
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let shares = batch::feed_counts(&backlogs, max_rows);
    let is_needed = backlogs.iter().zip(&shares).any(|(backlog, share)| is_needed(backlog, *share));
    let accounts_to_interleave: BTreeSet<AccountId> = backlogs
        .into_iter()
        .zip(&shares)
        .filter(|(backlog, share)| backlog.queued == 0 && **share > 0)
        .map(|(backlog, _)| backlog.account)
        .collect();
    let plan: Vec<(Batch, u32)> = pending
        .into_iter()
        .zip(shares)
        .filter(|(_, share)| *share > 0)
        .map(|((batch, _), share)| (batch, share))
        .collect();
    if plan.is_empty() || !is_needed {
        return Ok(FeedReport { batches, queued: 0 });
    }
    let queued = queue(app, plan, accounts_to_interleave).await?;
    if queued > 0 {
        app.wake().dispatcher();
    }
    Ok(FeedReport { batches, queued })
}

/// Returns a batch's unqueued work. `None` while the batch is paused, its account is suspended, or
/// it is outside calling hours.
fn backlog(app: &App, live: &LiveBatch) -> Option<Backlog> {
    let batch = &live.batch;
    let is_cancelled = match batch.state {
        BatchState::Running => {
            let config = app.config();
            if config.account(&batch.account).is_some_and(|account| account.suspended) {
                return None;
            }
            if batches::hours::closed_until(app, &batch.account, app.clock().now()).is_some() {
                return None;
            }
            false
        }
        BatchState::Cancelled => true,
        BatchState::Loading | BatchState::Paused | BatchState::Finished => return None,
    };
    (batch.unqueued > 0).then(|| Backlog {
        account: batch.account.clone(),
        is_cancelled,
        queued: live.queued,
        remaining: batch.unqueued,
    })
}

/// `accounts_to_interleave` has the accounts with a batch that has nothing queued yet.
async fn queue(
    app: &App,
    plan: Vec<(Batch, u32)>,
    accounts_to_interleave: BTreeSet<AccountId>,
) -> Result<usize, StoreError> {
    let mut caller_ids = Vec::new();
    for (batch, share) in &plan {
        caller_ids.push(CallerIds::choose(app, batch, *share).await?);
    }
    // Channels may be idle until these rows are queued, and bulk work can wait for eight
    // transactions.
    let priority =
        if accounts_to_interleave.is_empty() { WritePriority::Bulk } else { WritePriority::Normal };
    let tx_app = app.clone();
    app.store()
        .writer()
        .write_with_backpressure(priority, move |tx| {
            Box::pin(async move {
                let mut taken = Vec::new();
                for ((batch, share), caller_ids) in plan.into_iter().zip(caller_ids) {
                    let numbers = take_numbers(tx, &batch, share).await?;
                    taken.push((batch, caller_ids, numbers.into_iter()));
                }
                let now = tx_app.clock().now();
                let attempts = interleave(&tx_app, taken, now);
                if !attempts.is_empty() {
                    attempts::insert(tx, &attempts).await?;
                    for account in &accounts_to_interleave {
                        attempts::interleave(tx, account, now).await?;
                    }
                }
                Ok(attempts.len())
            })
        })
        .await
}

/// Takes numbers from the batches round-robin, so that they are dialled side by side.
fn interleave(
    app: &App,
    mut taken: Vec<(Batch, CallerIds, std::vec::IntoIter<BatchNumber>)>,
    now: Micros,
) -> Vec<NewAttempt> {
    let mut attempts = Vec::new();
    while !taken.is_empty() {
        taken.retain_mut(|(batch, caller_ids, numbers)| match numbers.next() {
            Some(number) => {
                attempts.push(new_attempt(app, batch, caller_ids, number, now));
                true
            }
            None => false,
        });
    }
    attempts
}

fn new_attempt(
    app: &App,
    batch: &Batch,
    caller_ids: &CallerIds,
    number: BatchNumber,
    now: Micros,
) -> NewAttempt {
    let is_cancelled = batch.state == BatchState::Cancelled;
    let rule = if is_cancelled { CANCELLED_RULE } else { Rule::Passed.name() };
    let from_number =
        caller_ids.for_callee(&number.to_number).or_else(|| batch.from_number.clone());
    NewAttempt {
        call_id: CallId::new(app.ids().generate(IdKind::Call)),
        conversation_id: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        request_id: batch.request_id.clone(),
        account: batch.account.clone(),
        application: batch.application.clone(),
        priority: DialPriority::Batch,
        to_number: number.to_number,
        to_as_entered: number.to_as_entered,
        from_number,
        due_at: now,
        // A batch has no deadline. For a cancelled one, the dispatcher only writes results.
        deadline_at: if is_cancelled { now } else { NEVER },
        rule: Some(rule.to_owned()),
        created_at: now,
        info: None,
    }
}

/// Adds up results that are older than the rate window, and finishes batches whose numbers all have
/// a result.
///
/// # Errors
/// Database errors. The next pass does the remaining work.
pub async fn add_up_and_finish(app: &App, batches: &[LiveBatch]) -> Result<(), StoreError> {
    let now = app.clock().now();
    for live in batches {
        let status =
            roll_up_status(app.store().reader(), &live.batch.request_id, rate_window_start(now))
                .await?;
        if status.is_complete || status.has_older {
            let before = if status.is_complete { Micros(i64::MAX) } else { rate_window_start(now) };
            add_up_batch(app, live, before, now).await?;
        }
    }
    Ok(())
}

/// Results from before this time do not count towards a batch's rate.
fn rate_window_start(now: Micros) -> Micros {
    now.plus_ms(-RATE_WINDOW_MS)
}

async fn add_up_batch(
    app: &App,
    live: &LiveBatch,
    before: Micros,
    now: Micros,
) -> Result<(), StoreError> {
    loop {
        let id = live.batch.request_id.clone();
        let (added, finished) = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    let added = roll_up(tx, &id, before, RESULTS_PER_WRITE).await?;
                    Ok((added, finish(tx, &id, now).await?))
                })
            })
            .await?;
        if finished {
            tracing::info!(request = %live.batch.request_id, "batch finished");
        }
        if added < u64::from(RESULTS_PER_WRITE) {
            return Ok(());
        }
    }
}

/// Stored caller IDs by callee, for the next numbers of a batch that uses a pool.
#[derive(Clone, Default)]
struct CallerIds(HashMap<String, String>);

impl CallerIds {
    /// Runs before the feed's transaction, so that reading call history does not hold the writer.
    async fn choose(app: &App, batch: &Batch, count: u32) -> Result<Self, StoreError> {
        let mut chosen = Self::default();
        let (Some(pool), BatchState::Running) = (&batch.from_pool, batch.state) else {
            return Ok(chosen);
        };
        // Another node may have just added the pool.
        app.refresh_in_cluster().await?;
        let config = app.config();
        let Some(account) = config.account(&batch.account) else { return Ok(chosen) };
        let Some(application) = account.applications.get(&batch.application) else {
            return Ok(chosen);
        };
        for callee in upcoming(app.store().reader(), batch, count).await? {
            if let Ok(to) = Number::parse_dialable(&callee)
                && let Some(from) =
                    caller_id_pools::choose(app, account, application, pool, &to).await?
            {
                chosen.0.insert(callee, from.stored());
            }
        }
        Ok(chosen)
    }

    /// If another node took the expected callees first, later ones still get a number from the
    /// pool.
    fn for_callee(&self, callee: &str) -> Option<String> {
        self.0.get(callee).or_else(|| self.0.values().next()).cloned()
    }
}
