use sea_orm_migration::prelude::*;

use super::table::{NewTable, index};

/// Balances, their ledger, and each leg's reservation.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let balance = NewTable::named("balance")
            .name("account", 64)
            .long("amount")
            .long("reserved")
            .long("last_entry_at")
            .long("day_charges")
            .long("month_charges")
            .long("alerted")
            .key(&["account"]);
        manager.create_table(balance.statement()).await?;
        let ledger = NewTable::named("ledger_entry")
            .name("account", 64)
            .long("at")
            .name("kind", 16)
            .name("reference", 128)
            .long("amount")
            .long("balance")
            .name_or_null("sub_account", 64)
            .text_or_null("note")
            .text_or_null("actor")
            .key(&["account", "at"]);
        manager.create_table(ledger.statement()).await?;
        let mut references = index("ledger_entry", &["account", "kind", "reference"]);
        manager.create_index(references.unique().take()).await?;
        for sql in [
            "CREATE INDEX ledger_entry_postings ON ledger_entry (account, kind, at) \
             WHERE kind <> 'charge'",
            "CREATE INDEX ledger_entry_sub_accounts ON ledger_entry (account, sub_account, at) \
             WHERE sub_account IS NOT NULL",
            "ALTER TABLE attempt ADD COLUMN reservation TEXT",
        ] {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}
