use sea_orm::DbBackend;
use sea_orm_migration::prelude::*;

/// Callbacks record which URL of their application they inherited, and failing ones get an index.
///
/// Earlier rows do not say where their URL came from. One that equals the application's counts as
/// inherited.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const KINDS_BY_SOURCE: [(&str, &str); 4] = [
    ("notice_url", "'notice.result', 'captcha.result'"),
    ("status_url", "'click.status'"),
    ("cdr_url", "'click.cdr', 'cdr.batch', 'cdr.export'"),
    ("recording_url", "'recording.ready'"),
];

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let application_url = |table: &str, source: &str| {
            format!(
                "(SELECT r.doc ->> '{source}' FROM resource r WHERE r.kind = 'application' \
                 AND r.account_sid = {table}.account AND r.key = {table}.application)"
            )
        };
        let marked = match manager.get_database_backend() {
            DbBackend::Postgres => r#"urls || '{"cdrInherited": true}'"#,
            _ => "json_set(urls, '$.cdrInherited', json('true'))",
        };
        let mut statements = vec![
            "ALTER TABLE delivery ADD COLUMN url_source VARCHAR(16)".to_owned(),
            "CREATE INDEX delivery_failing ON delivery (account, created_at, id) \
             WHERE state <> 1 AND (state <> 0 OR tries > 0)"
                .to_owned(),
            format!(
                "UPDATE request SET urls = {marked} \
                 WHERE kind IN ('batch', 'campaign') AND urls ->> 'cdr' = {}",
                application_url("request", "notice_url")
            ),
        ];
        statements.extend(KINDS_BY_SOURCE.map(|(source, kinds)| {
            format!(
                "UPDATE delivery SET url_source = '{source}' \
                 WHERE state <> 1 AND kind IN ({kinds}) AND url = {}",
                application_url("delivery", source)
            )
        }));
        for sql in statements {
            manager.get_connection().execute_unprepared(&sql).await?;
        }
        Ok(())
    }
}
