use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Adds agents' notes, and the indexes for searches by note and disposition.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const ID: u32 = 64;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("call_note")
            .name("account", ID)
            .name("conversation_id", ID)
            .name("agent", ID)
            .long("called_at")
            .text("note")
            .text_or_null("masked_note")
            .key(&["conversation_id", "agent"]);
        manager.create_table(table.statement()).await?;
        manager.create_index(index("call_note", &["account", "called_at"])).await?;
        manager.create_index(index("call_disposition", &["account", "disposition"])).await?;
        let agents_legs = "CREATE INDEX call_account_any_agent_started_at_call_id \
            ON \"call\" (account, started_at, call_id) WHERE agent <> ''";
        manager.get_connection().execute_unprepared(agents_legs).await?;
        Ok(())
    }
}
