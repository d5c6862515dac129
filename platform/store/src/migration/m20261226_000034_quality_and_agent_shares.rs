use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Adds each leg's estimated MOS, and each agent's own time and disposition in a call.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const ID: u32 = 64;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = |name| {
            NewTable::named(name)
                .name("account", ID)
                .name("conversation_id", ID)
                .int("visit")
                .name("agent", ID)
                .key(&["conversation_id", "visit", "agent"])
        };
        for table in [
            table("visit_share")
                .long("entered_at")
                .small("handled")
                .long("talk_ms")
                .long("hold_ms")
                .long("wrap_up_ms"),
            table("call_disposition").long("answered_at").text("disposition"),
        ] {
            manager.create_table(table.statement()).await?;
        }
        // Existing visits have one agent, who is credited with all of the time.
        for sql in [
            "INSERT INTO visit_share (account, conversation_id, visit, agent, entered_at, handled, \
             talk_ms, hold_ms, wrap_up_ms) \
             SELECT account, conversation_id, number, agent, entered_at, 1, talk_ms, hold_ms, \
             wrap_up_ms FROM queue_visit WHERE outcome = 'answered' AND agent IS NOT NULL",
            "INSERT INTO call_disposition (account, conversation_id, visit, agent, answered_at, \
             disposition) \
             SELECT account, conversation_id, number, COALESCE(agent, ''), \
             entered_at + wait_ms * 1000, disposition FROM queue_visit WHERE disposition IS NOT NULL",
            "ALTER TABLE \"call\" ADD COLUMN mos SMALLINT",
            "CREATE INDEX call_account_poor_started_at_call_id \
             ON \"call\" (account, started_at, call_id) WHERE mos < 400",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        manager.create_index(index("visit_share", &["account", "entered_at"])).await?;
        manager.create_index(index("call_disposition", &["account", "answered_at"])).await
    }
}
