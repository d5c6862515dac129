use sea_orm_migration::prelude::*;

/// Stores the columns of a campaign's list, and lets a draft's message change.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for sql in [
            "ALTER TABLE campaign ADD COLUMN list_columns TEXT",
            "ALTER TABLE campaign ADD COLUMN list_version INTEGER NOT NULL DEFAULT 0",
            "ALTER TABLE campaign_number ADD COLUMN cells TEXT",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
