//! The database layer. Everything that must survive `kill -9` goes through this crate.
//!
//! [`Store::open`] migrates the schema and provides a read-only pool ([`Store::reader`]) and the
//! single [`Writer`], which commits many operations at once and replies to each after its commit.
//! Each module holds one aggregate. Functions take the account that owns the rows; cross-tenant
//! operations are in the `cross_tenant` modules.
//!
//! Functions that write take a transaction, so that several can be committed together:
//! ```text
//! store
//!     .writer()
//!     .write(WritePriority::Live, move |tx| {
//!         Box::pin(async move {
//!             requests::insert(tx, &request).await?;
//!             attempts::insert(tx, &[attempt]).await
//!         })
//!     })
//!     .await
//! ```
//!
//! Instants are UTC microseconds ([`yunling_domain::Micros`]) and are always passed as arguments:
//! no statement asks the database for the time.

mod entity;
mod migration;
pub mod transition;
mod writer;

pub mod accounts;
pub mod attempts;
pub mod batches;
pub mod billing;
pub mod campaigns;
pub mod cdrs;
pub mod centre;
pub mod cluster;
pub mod compliance;
pub mod config;
pub mod conversations;
pub mod db;
pub mod deliveries;
pub mod jobs;
pub mod requests;

pub use cluster::node_notifier::{NodeNotifier, WakeTarget};
pub use db::cursor::{Cursor, MAX_PAGE_SIZE, Page, PageRequest, TimeRange};
pub use db::error::{StoreError, Unavailability};
pub use db::open::{Migrate, MigrationBackups, OpenOptions};
pub use db::store::{JobPool, Store};
pub use migration::SchemaState;
pub use requests::kind::RequestKind;
pub use sea_orm::{ConnectionTrait, DatabaseConnection};
pub use writer::{
    BULK_ROWS, BulkStopped, DatabaseTransaction, MergeableWrite, Urgency, WritePriority, Writer,
};
