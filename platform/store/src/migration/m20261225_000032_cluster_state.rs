use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// What the nodes of a cluster share: addresses, leased channels and contact-centre owners.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let state = NewTable::named("cluster_state")
            .text("kind")
            .text("name")
            .long("version")
            .text("value")
            .key(&["kind", "name"]);
        manager.create_table(state.statement()).await
    }
}
