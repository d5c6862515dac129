use sea_orm_migration::prelude::*;

/// Stores the call that a batch or campaign could not pay for.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for sql in [
            "ALTER TABLE batch ADD COLUMN unpaid_numbers TEXT",
            "ALTER TABLE campaign ADD COLUMN unpaid_numbers TEXT",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
