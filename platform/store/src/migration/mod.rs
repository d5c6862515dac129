//! Schema migrations. A released migration is never edited; append a new one.
use sea_orm::{
    ConnectionTrait, DatabaseConnection, DatabaseTransaction, DbBackend, TransactionTrait,
};
use sea_orm_migration::{MigrationTrait, MigratorTrait, SchemaManager};

use crate::StoreError;
use crate::db::backend;
use crate::db::restore_target::{TABLE_COMMENT, TABLES};

mod m20261124_000001_foundation;
mod m20261124_000002_trunk_states;
mod m20261124_000003_media_library;
mod m20261124_000005_sip_traces;
mod m20261124_000006_conversations;
mod m20261124_000007_recordings;
mod m20261124_000008_batches;
mod m20261124_000009_talk_leg_causes;
mod m20261124_000010_cdrs;
mod m20261124_000011_campaigns;
mod m20261218_000012_sessions;
mod m20261218_000013_users;
mod m20261218_000017_overview;
mod m20261218_000018_api_requests;
mod m20261218_000019_nodes;
mod m20261218_000020_jobs;
mod m20261218_000021_key_addresses;
mod m20261221_000022_letters;
mod m20261223_000023_export_notices;
mod m20261223_000024_delivery_order;
mod m20261223_000025_campaign_retries;
mod m20261224_000026_cdr_agents;
mod m20261225_000027_callback_urls;
mod m20261225_000028_contact_centre;
mod m20261225_000029_user_identities;
mod m20261225_000030_usage_and_search;
mod m20261225_000032_cluster_state;
mod m20261226_000033_receipts_and_pauses;
mod m20261226_000034_quality_and_agent_shares;
mod m20261228_000035_inbound_calls;
mod m20261228_000036_missed_calls;
mod m20261228_000038_reference_tables;
mod m20261228_000039_campaign_columns;
mod m20261228_000040_call_announcements;
mod m20261228_000041_announcement_samples;
mod m20261228_000043_call_notes;
mod m20261228_000044_surveys;
mod m20261228_000045_caller_lists;
mod m20261228_000046_cdr_batches;
mod m20261229_000047_checkpoints;
mod m20261230_000048_balances;
mod m20261230_000049_call_charges;
mod m20261230_000050_funds_pauses;
mod m20261230_000051_content_reviews;
mod m20261230_000052_safeguards;
mod table;

/// An arbitrary number that every Yunling process locks while it migrates on PostgreSQL.
const ADVISORY_LOCK: i64 = 0x0079_756E_6C69_6E67;
/// The table that lists the applied migrations.
const HISTORY_TABLE: &str = "seaql_migrations";

struct Migrator;

impl MigratorTrait for Migrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            Box::new(m20261124_000001_foundation::Migration),
            Box::new(m20261124_000002_trunk_states::Migration),
            Box::new(m20261124_000003_media_library::Migration),
            Box::new(m20261124_000005_sip_traces::Migration),
            Box::new(m20261124_000006_conversations::Migration),
            Box::new(m20261124_000007_recordings::Migration),
            Box::new(m20261124_000008_batches::Migration),
            Box::new(m20261124_000009_talk_leg_causes::Migration),
            Box::new(m20261124_000010_cdrs::Migration),
            Box::new(m20261124_000011_campaigns::Migration),
            Box::new(m20261218_000012_sessions::Migration),
            Box::new(m20261218_000013_users::Migration),
            Box::new(m20261218_000017_overview::Migration),
            Box::new(m20261218_000018_api_requests::Migration),
            Box::new(m20261218_000019_nodes::Migration),
            Box::new(m20261218_000020_jobs::Migration),
            Box::new(m20261218_000021_key_addresses::Migration),
            Box::new(m20261221_000022_letters::Migration),
            Box::new(m20261223_000023_export_notices::Migration),
            Box::new(m20261223_000024_delivery_order::Migration),
            Box::new(m20261223_000025_campaign_retries::Migration),
            Box::new(m20261224_000026_cdr_agents::Migration),
            Box::new(m20261225_000027_callback_urls::Migration),
            Box::new(m20261225_000028_contact_centre::Migration),
            Box::new(m20261225_000029_user_identities::Migration),
            Box::new(m20261225_000030_usage_and_search::Migration),
            Box::new(m20261225_000032_cluster_state::Migration),
            Box::new(m20261226_000033_receipts_and_pauses::Migration),
            Box::new(m20261226_000034_quality_and_agent_shares::Migration),
            Box::new(m20261228_000035_inbound_calls::Migration),
            Box::new(m20261228_000036_missed_calls::Migration),
            Box::new(m20261228_000038_reference_tables::Migration),
            Box::new(m20261228_000039_campaign_columns::Migration),
            Box::new(m20261228_000040_call_announcements::Migration),
            Box::new(m20261228_000041_announcement_samples::Migration),
            Box::new(m20261228_000043_call_notes::Migration),
            Box::new(m20261228_000044_surveys::Migration),
            Box::new(m20261228_000045_caller_lists::Migration),
            Box::new(m20261228_000046_cdr_batches::Migration),
            Box::new(m20261229_000047_checkpoints::Migration),
            Box::new(m20261230_000048_balances::Migration),
            Box::new(m20261230_000049_call_charges::Migration),
            Box::new(m20261230_000050_funds_pauses::Migration),
            Box::new(m20261230_000051_content_reviews::Migration),
            Box::new(m20261230_000052_safeguards::Migration),
        ]
    }
}

/// A database's migrations compared with this release's, by name, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SchemaState {
    pub applied: Vec<String>,
    /// Migrations that this release would apply.
    pub pending: Vec<String>,
}

impl SchemaState {
    /// The state of a database that does not exist yet.
    pub(crate) fn absent() -> Self {
        Self { applied: Vec::new(), pending: known_migrations() }
    }

    /// Builds the state from the applied migrations.
    ///
    /// # Errors
    /// [`StoreError::Schema`] if one of them is unknown to this release.
    pub fn from_history(applied: Vec<String>) -> Result<Self, StoreError> {
        let known_names = known_migrations();
        if let Some(unknown_name) = applied.iter().find(|name| !known_names.contains(name)) {
            let newest = known_names.last().map_or("none", String::as_str);
            return Err(StoreError::Schema(format!(
                "the database has the migration {unknown_name:?}, and {newest:?} is the newest that this \
                 release ({}) knows: it was written by a newer release; start that one, or restore \
                 a backup from before",
                env!("CARGO_PKG_VERSION")
            )));
        }
        let pending = known_names.into_iter().filter(|name| !applied.contains(name)).collect();
        Ok(Self { applied, pending })
    }
}

fn known_migrations() -> Vec<String> {
    Migrator::migrations().iter().map(|migration| migration.name().to_owned()).collect()
}

/// Reads the schema state without changing anything.
///
/// # Errors
/// [`StoreError::Schema`] if a newer release has migrated the database.
pub(crate) async fn state(connection: &DatabaseConnection) -> Result<SchemaState, StoreError> {
    if !SchemaManager::new(connection).has_table(HISTORY_TABLE).await? {
        return Ok(SchemaState::absent());
    }
    // The migrator's own query first creates the table, which a restricted role may not do.
    let sql = format!("SELECT version FROM {HISTORY_TABLE} ORDER BY version");
    let applied: Vec<(String,)> = backend::query(connection, &sql, Vec::new()).await?;
    SchemaState::from_history(applied.into_iter().map(|(version,)| version).collect())
}

/// Applies pending migrations in one transaction, which also acts as a lock: if several processes
/// start at once, only one migrates.
///
/// # Errors
/// [`StoreError::Schema`] if a newer release has migrated the database.
pub(crate) async fn run(connection: &DatabaseConnection) -> Result<(), StoreError> {
    let tx = connection.begin_with_options(backend::write_transaction()).await?;
    lock(&tx).await?;
    Migrator::install(&tx).await?;
    let applied = Migrator::get_migration_models(&tx).await?;
    let before = SchemaState::from_history(applied.into_iter().map(|row| row.version).collect())?;
    Migrator::up(&tx, None).await?;
    if !before.pending.is_empty() && tx.get_database_backend() == DbBackend::Postgres {
        let comment = |table| format!("COMMENT ON TABLE \"{table}\" IS '{TABLE_COMMENT}';");
        tx.execute_unprepared(&TABLES.iter().map(comment).collect::<String>()).await?;
    }
    tx.commit().await?;
    Ok(())
}

async fn lock(tx: &DatabaseTransaction) -> Result<(), StoreError> {
    // On SQLite BEGIN IMMEDIATE already holds the database's only write lock.
    if tx.get_database_backend() == DbBackend::Postgres {
        tx.execute_unprepared(&format!("SELECT pg_advisory_xact_lock({ADVISORY_LOCK})")).await?;
    }
    Ok(())
}
