use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Recent calls to each number, for the operator's per-number limits.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("number_dial")
            .name("number", 32)
            .name("call_id", 64)
            .long("dialled_at")
            .key(&["number", "call_id"]);
        manager.create_table(table.statement()).await?;
        manager.create_index(index("number_dial", &["dialled_at"])).await
    }
}
