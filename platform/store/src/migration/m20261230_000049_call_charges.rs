use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// Each leg's charge and cost, and their totals for the operator.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in ["charge BIGINT", "rating TEXT", "cost BIGINT"] {
            let sql = format!("ALTER TABLE \"call\" ADD COLUMN {column}");
            manager.get_connection().execute_unprepared(&sql).await?;
        }
        for table in [
            with_totals(NewTable::named("revenue_tally").serial("id")),
            with_totals(NewTable::named("revenue_total")).key(&["at", "account", "trunk"]),
        ] {
            manager.create_table(table.statement()).await?;
        }
        Ok(())
    }
}

fn with_totals(table: NewTable) -> NewTable {
    table
        .long("at")
        .name("account", 64)
        .name("trunk", 128)
        .long("legs")
        .long("talk_s")
        .long("revenue")
        .long("cost")
        .long("uncosted_legs")
        .long("uncosted_revenue")
}
