use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// CDRs that wait to be pushed in a batch.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("pending_cdr")
            .name("conversation_id", 64)
            .name("account", 64)
            .name("application", 64)
            .text("url")
            .long("due_at")
            .key(&["conversation_id"]);
        manager.create_table(table.statement()).await?;
        manager.create_index(index("pending_cdr", &["account", "application", "due_at"])).await
    }
}
