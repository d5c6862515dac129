//! Contact-centre legs, flow versions, queue visits, call-backs, voicemail, agent state, and the
//! flag for calls without media.

use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const ID: u32 = 64;
const WORD: u32 = 16;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = |name| NewTable::named(name).name("account", ID);
        for table in [
            table("flow_version")
                .name("flow", ID)
                .long("version")
                .json("doc")
                .long("created_at")
                .key(&["account", "flow", "version"]),
            table("queue_visit")
                .name("conversation_id", ID)
                .int("number")
                .name("queue", ID)
                .long("entered_at")
                .name_or_null("outcome", WORD)
                .long("wait_ms")
                .long("within_s")
                .name_or_null("agent", ID)
                .long("talk_ms")
                .long("hold_ms")
                .long("wrap_up_ms")
                .text_or_null("disposition")
                .key(&["conversation_id", "number"]),
            table("queue_call")
                .name("id", ID)
                .name("queue", ID)
                .json("spec")
                .int("tries")
                .long("due_at")
                .long("created_at")
                .key(&["id"]),
            table("voicemail")
                .name("id", ID)
                .name("conversation_id", ID)
                .name("caller", ID)
                .name("called", ID)
                .name("flow", ID)
                .name("step", ID)
                .small("masked")
                .long("created_at")
                .long_or_null("heard_at")
                .key(&["id"]),
            table("agent_period")
                .serial("id")
                .name("agent", ID)
                .name("activity", WORD)
                .json_or_null("sign_in")
                .long("started_at")
                .long_or_null("ended_at"),
            table("registration")
                .name("agent", ID)
                .name("node", 5)
                .json("bindings")
                .long("updated_at")
                .key(&["node", "account", "agent"]),
        ] {
            manager.create_table(table.statement()).await?;
        }
        for index in [
            index("queue_visit", &["account", "entered_at"]),
            index("queue_call", &["account", "created_at", "id"]),
            index("voicemail", &["account", "created_at", "id"]),
            index("agent_period", &["account", "agent", "started_at"]),
            index("agent_period", &["account", "ended_at"]),
        ] {
            manager.create_index(index).await?;
        }
        manager
            .alter_table(
                Table::alter()
                    .table(Alias::new("attempt"))
                    .add_column(ColumnDef::new(Alias::new("info")).json_binary())
                    .to_owned(),
            )
            .await?;
        for sql in [
            "ALTER TABLE \"call\" ADD COLUMN role VARCHAR(16)",
            "ALTER TABLE \"call\" ADD COLUMN no_media BOOLEAN",
            "ALTER TABLE batch ADD COLUMN from_pool TEXT",
            "CREATE INDEX agent_period_open ON agent_period (account, agent) WHERE ended_at IS NULL",
            "INSERT INTO flow_version (account, flow, version, doc, created_at) \
             SELECT account_sid, key, version, doc, updated_at FROM resource WHERE kind = 'flow'",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
