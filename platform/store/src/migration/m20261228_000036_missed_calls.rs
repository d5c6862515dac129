use sea_orm_migration::prelude::*;

/// Adds the follow-up of missed calls, and indexes of the outbound calls between two people.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for sql in [
            "ALTER TABLE inbound_call ADD COLUMN handled_at BIGINT",
            "ALTER TABLE inbound_call ADD COLUMN handled_by TEXT",
            "ALTER TABLE inbound_call ADD COLUMN note TEXT",
            "ALTER TABLE inbound_call ADD COLUMN call_back_id VARCHAR(64)",
            "CREATE INDEX call_account_two_party_started_at ON \"call\" (account, leg, started_at) \
             WHERE kind IN ('click', 'agent', 'queue')",
            "CREATE INDEX call_account_two_party_to_number \
             ON \"call\" (account, to_number, started_at) WHERE kind IN ('click', 'agent', 'queue')",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
