use sea_orm_migration::prelude::*;

/// Stores the carrier's announcement with calls and with campaigns' numbers. The indexes leave out
/// rows without one, so that other calls do not pay for them.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for sql in [
            "ALTER TABLE \"call\" ADD COLUMN announcement VARCHAR(32)",
            "ALTER TABLE campaign_number ADD COLUMN announcement VARCHAR(32)",
            "ALTER TABLE campaign_number ADD COLUMN announcement_counts TEXT",
            "CREATE INDEX call_announced ON \"call\" (request_id, account, announcement) \
             WHERE announcement IS NOT NULL",
            "CREATE INDEX campaign_number_announced ON campaign_number (request_id, announcement, n) \
             WHERE announcement IS NOT NULL",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
