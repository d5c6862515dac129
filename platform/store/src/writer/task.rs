use std::sync::Arc;
use std::time::Duration;

use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::Connector;
use super::batch::{BatchRunner, CommitInDoubt, ConnectionState};
use super::queue::Queue;
use super::receipt::Receipt;
use crate::{DatabaseTransaction, StoreError, Unavailability};

/// The delay after a failure to connect or to begin a transaction: long enough not to spin, and
/// short enough for a quick recovery. Doubles with each consecutive failure, up to [`MAX_BACKOFF`].
const MIN_BACKOFF: Duration = Duration::from_millis(50);
const MAX_BACKOFF: Duration = Duration::from_millis(800);
/// How long to retry checking a commit's outcome, and so the longest that its callers wait.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout for one check of a commit.
const CHECK_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout for closing a connection cleanly.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The running writer tasks: one on SQLite, a few on PostgreSQL.
pub(crate) struct WriterTasks {
    queue: Arc<Queue>,
    handles: Vec<JoinHandle<()>>,
}

impl WriterTasks {
    /// Starts a task for each connector. They run until [`close`](Self::close). `step_timeout`
    /// limits each begin, rollback and commit.
    pub(crate) fn start(
        queue: &Arc<Queue>,
        connectors: Vec<Connector>,
        step_timeout: Duration,
    ) -> Self {
        let handles = connectors
            .into_iter()
            .map(|connector| tokio::spawn(serve(Arc::clone(queue), connector, Some(step_timeout))))
            .collect();
        Self { queue: Arc::clone(queue), handles }
    }

    /// Starts SQLite's writer on its own thread. Its steps have no timeout: a write that a slow disk
    /// has accepted cannot be recalled.
    pub(crate) fn start_thread(queue: &Arc<Queue>, connector: Connector) -> std::io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build()?;
        let serving = serve(Arc::clone(queue), connector, None);
        let (on_end, ended) = oneshot::channel();
        std::thread::Builder::new().name("db-writer".to_owned()).spawn(move || {
            runtime.block_on(serving);
            // The store may have been dropped without being closed.
            let _ = on_end.send(());
        })?;
        let handle = tokio::spawn(async { ended.await.expect("the writer thread does not panic") });
        Ok(Self { queue: Arc::clone(queue), handles: vec![handle] })
    }

    /// Stops accepting operations, runs the queued ones and waits for the tasks to end.
    pub(crate) async fn close(&mut self) {
        self.queue.close();
        for handle in self.handles.drain(..) {
            if let Err(error) = handle.await {
                tracing::error!(%error, "a writer task failed");
            }
        }
    }
}

impl Drop for WriterTasks {
    fn drop(&mut self) {
        // The tasks then end after draining the queue.
        self.queue.close();
    }
}

/// A connection, and whether a transaction has completed on it.
struct OpenConnection {
    connection: DatabaseTransaction,
    has_worked: bool,
}

/// Serves the queue until it is closed and empty. After a database failure it discards the
/// connection, fails the waiting callers and reconnects.
async fn serve(queue: Arc<Queue>, connector: Connector, step_timeout: Option<Duration>) {
    let mut runner = BatchRunner::new(&queue, step_timeout);
    let mut open: Option<OpenConnection> = None;
    let mut backoff = MIN_BACKOFF;
    while queue.ready_or_probe().await {
        if let Some(stale) = open.take_if(|_| connector.is_stale()) {
            discard(stale.connection).await;
        }
        let OpenConnection { connection, has_worked } = match open.take() {
            Some(open) => open,
            None => match queue.availability.watch(connector.connect()).await {
                Ok(connection) => OpenConnection { connection, has_worked: false },
                Err(error) => {
                    fail_queued(&queue, &error);
                    back_off(&mut backoff).await;
                    continue;
                }
            },
        };
        let state = queue.availability.watch(runner.run_one(&connection)).await;
        if !matches!(state, ConnectionState::Reusable) {
            queue.availability.record_failure();
        }
        match state {
            ConnectionState::Reusable => {
                backoff = MIN_BACKOFF;
                open = Some(OpenConnection { connection, has_worked: true });
            }
            ConnectionState::Suspect => discard(connection).await,
            ConnectionState::InDoubt(commit) => {
                discard(connection).await;
                resolve(&queue, &connector, commit).await;
            }
            ConnectionState::CannotWrite(error) => {
                discard(connection).await;
                // A connection that worked before may have been lost while idle. Reconnect without
                // failing any caller.
                if !(has_worked && is_connection_lost(&error)) {
                    fail_queued(&queue, &error);
                    back_off(&mut backoff).await;
                }
            }
        }
    }
    if let Some(OpenConnection { connection, .. }) = open {
        discard(connection).await;
    }
}

fn is_connection_lost(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { reason: Unavailability::NoConnection, .. })
}

async fn back_off(backoff: &mut Duration) {
    sleep(*backoff).await;
    *backoff = (*backoff * 2).min(MAX_BACKOFF);
}

/// Determines the outcome of a commit whose response was lost, and reports it. Other writes fail
/// while the server is unreachable.
async fn resolve(queue: &Queue, connector: &Connector, commit: CommitInDoubt) {
    let (receipt, commit_error) = (commit.receipt.clone(), commit.error.clone());
    tracing::warn!(error = %commit_error, "a commit got no response; checking its outcome");
    let (give_up_at, mut backoff) = (Instant::now() + RESOLVE_TIMEOUT, MIN_BACKOFF);
    while Instant::now() < give_up_at {
        match is_committed(connector, &receipt).await {
            Ok(true) => return commit.resolve(&Ok(())),
            Ok(false) => return commit.resolve(&Err(commit_error)),
            Err(error) => fail_queued(queue, &error),
        }
        back_off(&mut backoff).await;
    }
    tracing::error!("failed to determine the outcome of a commit");
    metrics::counter!("yunling_store_unsettled_commits_total").increment(1);
    let error = StoreError::unavailable(Unavailability::CommitUnknown, commit_error);
    commit.resolve(&Err(error));
}

/// Looks for the receipt: a row with a random key, which exists only if the transaction committed.
async fn is_committed(connector: &Connector, receipt: &Receipt) -> Result<bool, StoreError> {
    let connection = connector.connect().await?;
    let result = timeout(CHECK_TIMEOUT, receipt.is_committed(&connection)).await;
    discard(connection).await;
    result.unwrap_or_else(|_| {
        Err(StoreError::unavailable(Unavailability::NoConnection, "no answer from the server"))
    })
}

fn fail_queued(queue: &Queue, error: &StoreError) {
    queue.availability.record_failure();
    let jobs = queue.drain();
    tracing::error!(%error, operations = jobs.len(), "failed to begin a transaction");
    metrics::counter!("yunling_store_refused_transactions_total").increment(1);
    for job in jobs {
        job.operation.fail(error.clone());
    }
}

async fn discard(connection: DatabaseTransaction) {
    match timeout(CLOSE_TIMEOUT, connection.close()).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "failed to close a database connection"),
        Err(_) => tracing::warn!("dropped a database connection that did not close"),
    }
}
