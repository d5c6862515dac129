use futures_util::future::BoxFuture;

use crate::{DatabaseTransaction, StoreError};

/// Opens the writer's connection, at start-up and after one is discarded.
pub(crate) struct Connector(Box<dyn Fn() -> ConnectFuture + Send + Sync>);

type ConnectFuture = BoxFuture<'static, Result<DatabaseTransaction, StoreError>>;

impl Connector {
    pub(crate) fn new(connect: impl Fn() -> ConnectFuture + Send + Sync + 'static) -> Self {
        Self(Box::new(connect))
    }

    pub(crate) async fn connect(&self) -> Result<DatabaseTransaction, StoreError> {
        (self.0)().await
    }
}
