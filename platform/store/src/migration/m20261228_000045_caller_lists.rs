use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Blocked and VIP callers.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("listed_caller")
            .name("account", 64)
            .name("number", 32)
            .name("id", 64)
            .name("list", 16)
            .text("remark")
            .long_or_null("expires_at")
            .text("added_by")
            .long("added_at")
            .key(&["account", "number"]);
        manager.create_table(table.statement()).await?;
        for columns in [&["account", "added_at", "id"][..], &["id"], &["expires_at"]] {
            manager.create_index(index("listed_caller", columns)).await?;
        }
        Ok(())
    }
}
