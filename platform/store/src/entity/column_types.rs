//! The type of every entity's columns. SQLite's schema does not tell `i32` from `i64`.

use std::collections::HashMap;
use std::sync::LazyLock;

use sea_orm::{ColumnTrait, ColumnType, EntityTrait, IdenStatic, Iterable};

type Columns = HashMap<&'static str, ColumnType>;

static TABLES: LazyLock<HashMap<&'static str, Columns>> = LazyLock::new(|| {
    HashMap::from([
        table(super::accounts::audit::Entity),
        table(super::accounts::content_decision::Entity),
        table(super::accounts::credential::Entity),
        table(super::accounts::invitation::Entity),
        table(super::accounts::letter::Entity),
        table(super::accounts::session::Entity),
        table(super::accounts::signing_key::Entity),
        table(super::accounts::user_fact::Entity),
        table(super::accounts::user_identity::Entity),
        table(super::announcement_sample::Entity),
        table(super::attempt::Entity),
        table(super::batches::batch::Entity),
        table(super::batches::batch_number::Entity),
        table(super::batches::batch_result::Entity),
        table(super::billing::balance::Entity),
        table(super::billing::ledger_entry::Entity),
        table(super::campaigns::campaign::Entity),
        table(super::campaigns::campaign_call::Entity),
        table(super::campaigns::campaign_line::Entity),
        table(super::campaigns::campaign_number::Entity),
        table(super::campaigns::campaign_rejected::Entity),
        table(super::cdrs::call::Entity),
        table(super::cdrs::call_count::Entity),
        table(super::cdrs::call_tally::Entity),
        table(super::cdrs::cdr_export::Entity),
        table(super::cdrs::cdr_export_schedule::Entity),
        table(super::cdrs::inbound_call::Entity),
        table(super::cdrs::revenue_tally::Entity),
        table(super::cdrs::revenue_total::Entity),
        table(super::centre::agent_period::Entity),
        table(super::centre::call_disposition::Entity),
        table(super::centre::call_note::Entity),
        table(super::centre::call_survey::Entity),
        table(super::centre::flow_version::Entity),
        table(super::centre::listed_caller::Entity),
        table(super::centre::queue_call::Entity),
        table(super::centre::queue_visit::Entity),
        table(super::centre::registration::Entity),
        table(super::centre::visit_share::Entity),
        table(super::centre::voicemail::Entity),
        table(super::cluster_state::Entity),
        table(super::commit_receipt::Entity),
        table(super::conversations::click::Entity),
        table(super::conversations::conversation::Entity),
        table(super::conversations::recording::Entity),
        table(super::conversations::sip_trace::Entity),
        table(super::conversations::talk::Entity),
        table(super::deliveries::delivery::Entity),
        table(super::deliveries::delivery_attempt::Entity),
        table(super::deliveries::endpoint::Entity),
        table(super::do_not_call::Entity),
        table(super::id_mark::Entity),
        table(super::jobs::job_failure::Entity),
        table(super::jobs::job_figure::Entity),
        table(super::jobs::job_run::Entity),
        table(super::media_blob::Entity),
        table(super::meta::Entity),
        table(super::node_lease::Entity),
        table(super::reference_table::Entity),
        table(super::requests::api_request::Entity),
        table(super::requests::idempotency::Entity),
        table(super::requests::request::Entity),
        table(super::requests::trace_context::Entity),
        table(super::resource::Entity),
        table(super::trunk_state::Entity),
    ])
});

fn table<E: EntityTrait>(entity: E) -> (&'static str, Columns) {
    let columns =
        E::Column::iter().map(|column| (column.as_str(), column.def().get_column_type().clone()));
    (entity.table_name(), columns.collect())
}

pub(crate) fn find(table: &str, column: &str) -> Option<&'static ColumnType> {
    TABLES.get(table)?.get(column)
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use crate::db::backend;
    use crate::{OpenOptions, Store};

    #[tokio::test]
    async fn every_column_whose_type_matters_has_an_entity_field() {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}/yunling.db", folder.path().display());
        let store = Store::open(&url, OpenOptions::default()).await.unwrap();
        // Instants are `i64`, which is the default.
        let sql = "SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c \
                   WHERE t.type = 'table' AND c.name NOT GLOB '*_at' \
                   AND lower(c.type) IN ('integer', 'smallint', 'boolean', 'jsonb_text')";
        let mut columns: Vec<(String, String)> =
            backend::query(store.reader(), sql, Vec::new()).await.unwrap();
        assert!(!columns.is_empty());
        columns.retain(|(table, column)| super::find(table, column).is_none());
        assert_eq!(columns, []);
    }
}
