//! Store tests against real databases: SQLite in a temporary directory, or PostgreSQL if
//! `YUNLING_TEST_DATABASE` names a server. Backend-specific behaviour is tested on that backend.
#![expect(clippy::unwrap_used, reason = "tests")]

mod attempts;
mod batches;
mod campaigns;
mod cdrs;
mod claiming;
mod configuration;
mod conversation_ends;
mod database;
mod durability;
mod faults;
mod group_commit;
mod identifiers;
mod leases;
mod lists;
mod locks;
mod lost_commit_responses;
mod merging;
mod other_nodes;
mod outbox;
mod overview_queries;
mod rows;
mod schema;
mod sip_traces;
mod stored_names;
