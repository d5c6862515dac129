use sea_orm_migration::prelude::*;

/// Adds the follow-up of missed calls, and indexes of the outbound calls between two people.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        // Without the cast, PostgreSQL rewrites the condition when a dump is restored.
        let is_postgres = manager.get_database_backend() == sea_orm::DbBackend::Postgres;
        let kind = if is_postgres { "kind::text" } else { "kind" };
        let index = |name: &str, columns: &str| {
            format!(
                "CREATE INDEX call_account_two_party_{name} ON \"call\" ({columns}) \
                 WHERE {kind} IN ('click', 'agent', 'queue')"
            )
        };
        for sql in [
            "ALTER TABLE inbound_call ADD COLUMN handled_at BIGINT",
            "ALTER TABLE inbound_call ADD COLUMN handled_by TEXT",
            "ALTER TABLE inbound_call ADD COLUMN note TEXT",
            "ALTER TABLE inbound_call ADD COLUMN call_back_id VARCHAR(64)",
            &index("started_at", "account, leg, started_at"),
            &index("to_number", "account, to_number, started_at"),
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
