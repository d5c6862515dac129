use sea_orm_migration::prelude::*;

use super::table::NewTable;

/// Call counts get an application, a call type and billable minutes. User data gets indexes.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for sql in BEFORE {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        let counts = NewTable::named("call_count")
            .name("account", 64)
            .long("at")
            .name("application", 64)
            .name("kind", 16)
            .long("calls")
            .long("answered")
            .long("talk_s")
            .long("billable_min")
            .key(&["account", "at", "application", "kind"]);
        manager.create_table(counts.statement()).await?;
        for sql in AFTER {
            manager.get_connection().execute_unprepared(sql).await?;
        }
        Ok(())
    }
}

const BEFORE: [&str; 8] = [
    "ALTER TABLE call_tally ADD COLUMN application VARCHAR(64) NOT NULL DEFAULT ''",
    "ALTER TABLE call_tally ADD COLUMN kind VARCHAR(16) NOT NULL DEFAULT ''",
    "ALTER TABLE call_tally ADD COLUMN billable_min BIGINT NOT NULL DEFAULT 0",
    "CREATE TABLE call_count_old AS SELECT account, at, calls, answered, talk_s FROM call_count \
     UNION ALL SELECT account, at, calls, answered, talk_s FROM call_tally",
    "DELETE FROM call_tally",
    "DROP TABLE call_count",
    "CREATE INDEX request_userdata ON request (account, substr(userdata, 1, 64)) \
     WHERE userdata IS NOT NULL",
    "CREATE INDEX campaign_number_userdata ON campaign_number (request_id, substr(userdata, 1, 64)) \
     WHERE userdata IS NOT NULL",
];

const AFTER: [&str; 3] = [
    // Recounts the stored records by the rules of `call_counts::note`.
    "INSERT INTO call_count (account, at, application, kind, calls, answered, talk_s, billable_min) \
     SELECT account, at, application, kind, SUM(counted), \
     SUM(CASE WHEN result = 0 THEN counted ELSE 0 END), SUM(counted * duration_s), \
     SUM((duration_s + 59) / 60) \
     FROM (SELECT account, started_at - started_at % 900000000 AS at, application, kind, result, \
           duration_s, CASE WHEN role IS NULL OR role = 'customer' THEN 1 ELSE 0 END AS counted \
           FROM \"call\" WHERE role IS NULL OR role = 'customer' OR trunk IS NOT NULL) AS legs \
     GROUP BY account, at, application, kind",
    // Calls whose records were deleted stay counted, without an application or type.
    "INSERT INTO call_count (account, at, application, kind, calls, answered, talk_s, billable_min) \
     SELECT account, at, '', '', SUM(calls), SUM(answered), SUM(talk_s), \
     (CAST(SUM(talk_s) AS BIGINT) + 59) / 60 \
     FROM (SELECT account, at, calls, answered, talk_s FROM call_count_old \
           UNION ALL SELECT account, at, -calls, -answered, -talk_s FROM call_count) AS rest \
     GROUP BY account, at HAVING SUM(calls) > 0",
    "DROP TABLE call_count_old",
];
