use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// Clips of carriers' early media.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("announcement_sample")
            .name("id", 64)
            .name_or_null("label", 32)
            .long("length_ms")
            .long("created_at")
            .long_or_null("last_heard_at")
            .json("heard_by_trunk")
            .blob("alaw")
            .key(&["id"]);
        manager.create_table(table.statement()).await
    }
}
