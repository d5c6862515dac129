//! Wakes other nodes through PostgreSQL's NOTIFY, so that they see committed rows at once instead
//! of at their next sweep. Wake-ups carry no data and may be lost or duplicated.
//!
//! Each costs one round trip on a dedicated connection and no disk wait, because a transaction that
//! only notifies is not synced.

use std::time::Duration;

use sqlx::PgPool;
use sqlx::postgres::{PgListener, PgNotification};
use tokio::sync::Notify;
use tokio::time::sleep;

use crate::db::backend::with_read_timeout;
use crate::db::open;
use crate::db::primary::Reconnects;
use crate::{JobPool, Store, StoreError, Unavailability};

/// Wake-ups within this time of the last one are merged. The delay is negligible, and limits each
/// node to a few hundred notifications a second.
const COALESCE_INTERVAL: Duration = Duration::from_millis(5);
/// The idle time after which the server is pinged, because a firewall may drop the connection
/// silently.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(30);
const RECONNECT_DELAY: Duration = Duration::from_secs(1);

/// A task that sleeps until rows are due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WakeTarget {
    Dispatcher,
    /// The callback deliverer.
    Deliveries,
}

impl WakeTarget {
    const ALL: [Self; 2] = [Self::Dispatcher, Self::Deliveries];

    /// Returns the NOTIFY channel.
    const fn channel(self) -> &'static str {
        match self {
            Self::Dispatcher => "yunling_dispatcher",
            Self::Deliveries => "yunling_deliveries",
        }
    }
}

/// Exchanges wake-ups with the other nodes on a PostgreSQL server.
#[derive(Debug)]
pub struct NodeNotifier {
    pool: PgPool,
    reconnects: Reconnects,
    /// Unsent wake-ups, at most one per target.
    dispatcher: Notify,
    deliveries: Notify,
}

impl NodeNotifier {
    /// Returns `None` on SQLite.
    pub fn from_store(store: &Store) -> Option<Self> {
        match store.job_pool() {
            JobPool::Sqlite(_) => None,
            JobPool::Postgres(pool) => Some(Self {
                pool: pool.clone(),
                reconnects: store.reconnects().clone(),
                dispatcher: Notify::new(),
                deliveries: Notify::new(),
            }),
        }
    }

    /// Queues a wake-up for `target` on the other nodes, without waiting. Meant for a node that
    /// does not run `target`, because the sender also receives the notification.
    pub fn wake(&self, target: WakeTarget) {
        match target {
            WakeTarget::Dispatcher => self.dispatcher.notify_one(),
            WakeTarget::Deliveries => self.deliveries.notify_one(),
        }
    }

    /// Sends queued wake-ups and passes received ones to `on_wake`, until dropped. Reconnects if
    /// the connection is lost.
    pub async fn run(&self, on_wake: impl Fn(WakeTarget) + Send + Sync) {
        let mut has_warned = false;
        loop {
            let channels = WakeTarget::ALL.map(WakeTarget::channel);
            let error = match open::postgres_listener(&self.pool, &channels).await {
                Ok(listener) => {
                    has_warned = false;
                    self.serve(listener, &on_wake).await
                }
                Err(error) => error,
            };
            if !has_warned {
                tracing::warn!(%error, "notifications between nodes are unavailable: calls and callbacks may start a few seconds late until the database reconnects");
                has_warned = true;
            }
            sleep(RECONNECT_DELAY).await;
        }
    }

    /// Runs until the connection is unusable, and returns the reason.
    async fn serve(
        &self,
        mut listener: PgListener,
        on_wake: &(impl Fn(WakeTarget) + Send + Sync),
    ) -> StoreError {
        // Covers notifications missed while disconnected.
        WakeTarget::ALL.into_iter().for_each(on_wake);
        let mut reconnects = self.reconnects.subscribe();
        loop {
            let result = tokio::select! {
                _ = reconnects.changed() => {
                    Err(StoreError::unavailable(Unavailability::NoConnection, "the writer has reconnected"))
                }
                notification = listener.try_recv() => handle_notification(notification, on_wake),
                () = self.dispatcher.notified() => {
                    self.send(&mut listener, WakeTarget::Dispatcher).await
                }
                () = self.deliveries.notified() => {
                    self.send(&mut listener, WakeTarget::Deliveries).await
                }
                () = sleep(KEEP_ALIVE_INTERVAL) => execute_with_timeout(sqlx::query("SELECT 1").execute(&mut listener)).await,
            };
            if let Err(error) = result {
                return error;
            }
        }
    }

    async fn send(&self, listener: &mut PgListener, target: WakeTarget) -> Result<(), StoreError> {
        let notify = sqlx::query("SELECT pg_notify($1, '')").bind(target.channel());
        if let Err(error) = execute_with_timeout(notify.execute(listener)).await {
            // Retry on the next connection.
            self.wake(target);
            return Err(error);
        }
        sleep(COALESCE_INTERVAL).await;
        Ok(())
    }
}

fn handle_notification(
    notification: Result<Option<PgNotification>, sqlx::Error>,
    on_wake: &impl Fn(WakeTarget),
) -> Result<(), StoreError> {
    let notification =
        notification.map_err(|error| StoreError::from_sqlx(&error))?.ok_or_else(|| {
            StoreError::unavailable(Unavailability::NoConnection, "the server has closed it")
        })?;
    WakeTarget::ALL
        .into_iter()
        .filter(|target| target.channel() == notification.channel())
        .for_each(on_wake);
    Ok(())
}

async fn execute_with_timeout<T>(
    statement: impl Future<Output = Result<T, sqlx::Error>>,
) -> Result<(), StoreError> {
    let result = async { statement.await.map_err(|error| StoreError::from_sqlx(&error)) };
    with_read_timeout(result).await.map(drop)
}
