use sea_orm_migration::prelude::*;

/// The state from which another process continues a conversation.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let sql = "ALTER TABLE attempt ADD COLUMN checkpoint TEXT";
        manager.get_connection().execute_unprepared(sql).await.map(drop)
    }
}
