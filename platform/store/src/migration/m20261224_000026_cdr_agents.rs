use sea_orm_migration::prelude::*;

/// Call records are found by agent and by queue. The indexes leave out legs that have neither, so that a
/// batch does not pay for them.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in ["agent", "queue"] {
            for sql in [
                format!("ALTER TABLE \"call\" ADD COLUMN {column} VARCHAR(64)"),
                format!(
                    "CREATE INDEX call_account_{column}_started_at_call_id \
                     ON \"call\" (account, {column}, started_at, call_id) WHERE {column} IS NOT NULL"
                ),
            ] {
                manager.get_connection().execute_unprepared(&sql).await?;
            }
        }
        Ok(())
    }
}
