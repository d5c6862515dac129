use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Adds the results of satisfaction surveys.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const ID: u32 = 64;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("call_survey")
            .name("conversation_id", ID)
            .name("account", ID)
            .long("started_at")
            .name_or_null("agent", ID)
            .name_or_null("queue", ID)
            .long_or_null("offered_at")
            .long_or_null("reconnected_at")
            .long("excluded_s")
            .small_or_null("score")
            .text_or_null("label")
            .key(&["conversation_id"]);
        manager.create_table(table.statement()).await?;
        manager.create_index(index("call_survey", &["account", "started_at"])).await
    }
}
