use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// Adds commit receipts, and the reason why the platform paused a batch or campaign.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let receipts = NewTable::named("commit_receipt")
            .text("token")
            .small("committed")
            .long("written_at")
            .key(&["token"]);
        manager.create_table(receipts.statement()).await?;
        for sql in [
            "ALTER TABLE batch ADD COLUMN pause_reason TEXT",
            "ALTER TABLE campaign ADD COLUMN pause_reason TEXT",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
