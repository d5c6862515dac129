//! The database layer. Everything that must survive `kill -9` goes through this crate.
//!
//! [`Store::open`] migrates the schema and provides a read-only pool ([`Store::reader`]) and the
//! single [`Writer`], which commits many operations at once and replies to each after its commit.
//! Each module holds one aggregate. Functions take the account that owns the rows; cross-tenant
//! operations are in the `platform_side` modules.
//!
//! Functions that write take a transaction, so that several can be committed together:
//! ```text
//! store
//!     .writer()
//!     .write(Lane::Live, move |tx| {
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

mod backend;
mod compare;
mod cursor;
mod deflated;
mod entity;
mod error;
mod kind;
mod migration;
mod node_notifier;
mod open;
mod postgres_url;
mod statistics;
mod store;
pub mod transition;
mod writer;

pub mod api_requests;
pub mod attempts;
pub mod audit;
pub mod backup;
pub mod batches;
pub mod call_counts;
pub mod caller_ids;
pub mod calls;
pub mod campaigns;
pub mod cdrs;
pub mod centre;
pub mod cluster_state;
pub mod conversation_ends;
pub mod conversation_starts;
pub mod conversations;
pub mod credentials;
pub mod deleted_accounts;
pub mod deliveries;
pub mod do_not_call;
pub mod emails;
pub mod endpoints;
pub mod export_schedules;
pub mod exports;
pub mod idempotency;
pub mod ids;
pub mod invitations;
pub mod jobs;
pub mod key_checks;
pub mod lease;
pub mod media_blobs;
pub mod prerequisites;
mod primary;
pub mod recordings;
pub mod requests;
pub mod resources;
pub mod restore_target;
pub mod sessions;
pub mod signing_keys;
pub mod sip_traces;
pub mod test_database;
pub mod trace_contexts;
pub mod trunk_states;
pub mod user_auth;
pub mod user_identities;

pub use cursor::{Cursor, MAX_PAGE_SIZE, Page, PageRequest, TimeRange};
pub use error::{StoreError, Unavailability};
pub use kind::RequestKind;
pub use migration::SchemaState;
pub use node_notifier::{NodeNotifier, WakeTarget};
pub use open::{Migrate, MigrationBackups, OpenOptions};
pub use sea_orm::{ConnectionTrait, DatabaseConnection, DatabaseTransaction};
pub use store::{JobPool, Store};
pub use writer::{BULK_ROWS, BulkStopped, Lane, Merge, Urgency, Writer};
