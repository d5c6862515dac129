//! Pokes for the other nodes on one PostgreSQL server, by NOTIFY: whoever has committed rows that another
//! process waits for has it look at once, and not at its next sweep. As every poke, they carry nothing and
//! may be lost or doubled.
//!
//! One costs the server a round trip on a connection that does nothing else, and no wait for its disk: a
//! transaction that only notifies is not synced.

use std::time::Duration;

use sqlx::{
    PgPool,
    postgres::{PgListener, PgNotification},
};
use tokio::{sync::Notify, time::sleep};

use crate::primary::Reconnects;
use crate::{JobPool, Store, StoreError, Unavailability, backend::in_time, open};

/// Pokes that come within this time of the last one are told as one: nobody notices so little, and the
/// server has at most some hundred a second of each node.
const PAUSE: Duration = Duration::from_millis(5);
/// After so long without a word the server is asked for one: a firewall that has forgotten the connection
/// says nothing.
const QUIET: Duration = Duration::from_secs(30);
/// After a failure, before the server is tried again.
const AGAIN: Duration = Duration::from_secs(1);

/// Who sleeps until rows are due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sleeper {
    /// Whoever dials.
    Dispatcher,
    /// Whoever delivers callbacks.
    Deliveries,
}

impl Sleeper {
    const ALL: [Self; 2] = [Self::Dispatcher, Self::Deliveries];

    /// By which the server tells whom a poke is for.
    const fn channel(self) -> &'static str {
        match self {
            Self::Dispatcher => "yunling_dispatcher",
            Self::Deliveries => "yunling_deliveries",
        }
    }
}

/// The other nodes on a PostgreSQL server.
#[derive(Debug)]
pub struct OtherNodes {
    /// A pool on that server.
    beside: PgPool,
    reconnects: Reconnects,
    /// Pokes that were not told yet: of each kind there is at most one.
    dispatcher: Notify,
    deliveries: Notify,
}

impl OtherNodes {
    /// None where the database is a file.
    pub fn on(store: &Store) -> Option<Self> {
        match store.job_pool() {
            JobPool::Sqlite(_) => None,
            JobPool::Postgres(pool) => Some(Self {
                beside: pool.clone(),
                reconnects: store.reconnects().clone(),
                dispatcher: Notify::new(),
                deliveries: Notify::new(),
            }),
        }
    }

    /// Has a sleeper of theirs poked soon, and waits for nothing. For a node that has no such sleeper: what
    /// it tells comes back to itself, too.
    pub fn poke(&self, sleeper: Sleeper) {
        match sleeper {
            Sleeper::Dispatcher => self.dispatcher.notify_one(),
            Sleeper::Deliveries => self.deliveries.notify_one(),
        }
    }

    /// Tells them of pokes, and tells `poked` of theirs, until it is dropped. When the connection was lost
    /// it makes another one.
    pub async fn exchange(&self, poked: impl Fn(Sleeper) + Send + Sync) {
        let mut is_known = false;
        loop {
            let channels = Sleeper::ALL.map(Sleeper::channel);
            let error = match open::postgres_listener(&self.beside, &channels).await {
                Ok(listener) => {
                    is_known = false;
                    self.serve(listener, &poked).await
                }
                Err(error) => error,
            };
            if !is_known {
                tracing::warn!(%error, "notifications between nodes are unavailable: calls and callbacks may start a few seconds late until the database reconnects");
                is_known = true;
            }
            sleep(AGAIN).await;
        }
    }

    /// Gives why the connection is of no use any more.
    async fn serve(
        &self,
        mut listener: PgListener,
        poked: &(impl Fn(Sleeper) + Send + Sync),
    ) -> StoreError {
        // Whatever was told while nobody listened here.
        Sleeper::ALL.into_iter().for_each(poked);
        let mut reconnects = self.reconnects.subscribe();
        loop {
            let done = tokio::select! {
                _ = reconnects.changed() => {
                    Err(StoreError::unavailable(Unavailability::NoConnection, "the writer has reconnected"))
                }
                told = listener.try_recv() => hear(told, poked),
                () = self.dispatcher.notified() => {
                    self.tell(&mut listener, Sleeper::Dispatcher).await
                }
                () = self.deliveries.notified() => {
                    self.tell(&mut listener, Sleeper::Deliveries).await
                }
                () = sleep(QUIET) => answered(sqlx::query("SELECT 1").execute(&mut listener)).await,
            };
            if let Err(error) = done {
                return error;
            }
        }
    }

    async fn tell(&self, listener: &mut PgListener, sleeper: Sleeper) -> Result<(), StoreError> {
        let notify = sqlx::query("SELECT pg_notify($1, '')").bind(sleeper.channel());
        if let Err(error) = answered(notify.execute(listener)).await {
            // Once more over the next connection.
            self.poke(sleeper);
            return Err(error);
        }
        sleep(PAUSE).await;
        Ok(())
    }
}

/// Passes a poke on.
fn hear(
    told: Result<Option<PgNotification>, sqlx::Error>,
    poked: &impl Fn(Sleeper),
) -> Result<(), StoreError> {
    let told = told.map_err(|error| StoreError::from_sqlx(&error))?.ok_or_else(|| {
        StoreError::unavailable(Unavailability::NoConnection, "the server has closed it")
    })?;
    Sleeper::ALL.into_iter().filter(|sleeper| sleeper.channel() == told.channel()).for_each(poked);
    Ok(())
}

async fn answered<T>(
    statement: impl Future<Output = Result<T, sqlx::Error>>,
) -> Result<(), StoreError> {
    let done = async { statement.await.map_err(|error| StoreError::from_sqlx(&error)) };
    in_time(done).await.map(drop)
}
