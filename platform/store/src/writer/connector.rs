use std::time::Instant;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;

use crate::db::primary::Reconnects;
use crate::{DatabaseTransaction, StoreError};

/// Opens the writer's connection, at start-up and after one is discarded.
pub(crate) struct Connector {
    connect: Box<dyn Fn() -> ConnectFuture + Send + Sync>,
    reconnects: Reconnects,
    /// When the last attempt to connect ended.
    tried_at: Mutex<Option<Instant>>,
}

type ConnectFuture = BoxFuture<'static, Result<DatabaseTransaction, StoreError>>;

impl Connector {
    pub(crate) fn new(connect: impl Fn() -> ConnectFuture + Send + Sync + 'static) -> Self {
        Self {
            connect: Box::new(connect),
            reconnects: Reconnects::default(),
            tried_at: Mutex::default(),
        }
    }

    /// Shares the record of reconnects with the node's other sessions.
    pub(crate) fn with_reconnects(self, reconnects: Reconnects) -> Self {
        Self { reconnects, ..self }
    }

    pub(crate) async fn connect(&self) -> Result<DatabaseTransaction, StoreError> {
        let has_tried = self.tried_at.lock().is_some();
        // Replacing a stale connection does not count, or writers would keep replacing each other's.
        let is_reconnect = has_tried && !self.is_stale();
        let connection = (self.connect)().await;
        if is_reconnect && connection.is_ok() {
            self.reconnects.record();
        }
        *self.tried_at.lock() = Some(Instant::now());
        connection
    }

    /// Whether another writer has reconnected since, so this one may be on a former primary.
    pub(super) fn is_stale(&self) -> bool {
        self.tried_at.lock().is_some_and(|at| self.reconnects.is_stale(at.elapsed()))
    }
}
