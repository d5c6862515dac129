use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// The national calendar and the mobile-area table.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("reference_table")
            .name("name", 64)
            .long("version")
            .long("updated_at")
            .blob("data")
            .key(&["name"]);
        manager.create_table(table.statement()).await
    }
}
