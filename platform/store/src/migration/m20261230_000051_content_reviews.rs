use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// The operator's decisions on tenants' content.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("content_decision")
            .name("account", 64)
            .name("hash", 64)
            .name("status", 16)
            .text_or_null("reason")
            .text("decided_by")
            .long("decided_at")
            .key(&["account", "hash"]);
        manager.create_table(table.statement()).await
    }
}
