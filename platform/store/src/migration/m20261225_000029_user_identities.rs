use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// The OpenID Connect subjects that users are bound to.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let identity = NewTable::named("user_identity")
            .text("account")
            .text("email")
            .text("issuer")
            .text("client_id")
            .text("subject")
            .key(&["account", "email", "issuer", "client_id"]);
        manager.create_table(identity.statement()).await
    }
}
