use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::db::backend;

/// The kind of recurring work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CronKind {
    Campaign,
    CdrExport,
}

/// An account's recurring campaign or export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CronSchedule {
    pub kind: CronKind,
    pub id: String,
    pub account: AccountId,
    /// A five-field cron expression.
    pub cron: String,
    pub next_at: Micros,
}

#[derive(FromQueryResult)]
struct Row {
    kind: i32,
    id: String,
    account: String,
    cron: String,
    next_at: i64,
}

/// Returns up to `limit` schedules of all accounts that follow `after`, soonest first.
pub async fn cron_schedules(
    connection: &impl ConnectionTrait,
    after: Option<(Micros, &str)>,
    limit: u64,
) -> Result<Vec<CronSchedule>, StoreError> {
    let sql = "SELECT kind, id, account, cron, next_at FROM (\
               SELECT 0 AS kind, request_id AS id, account, cron, next_fire_at AS next_at \
               FROM campaign WHERE finished_at IS NULL AND state = 'running' AND cron IS NOT NULL \
               AND next_fire_at IS NOT NULL \
               UNION ALL \
               SELECT 1 AS kind, id, account, cron, next_at FROM cdr_export_schedule) AS schedules \
               WHERE (next_at, id) > (?, ?) ORDER BY next_at, id LIMIT ?";
    let (at, id) = after.unwrap_or((Micros(i64::MIN), ""));
    let values = vec![at.0.into(), id.into(), limit.cast_signed().into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let rows = Row::find_by_statement(statement).all(connection).await?;
    Ok(rows
        .into_iter()
        .map(|row| CronSchedule {
            kind: if row.kind == 0 { CronKind::Campaign } else { CronKind::CdrExport },
            id: row.id,
            account: AccountId::new(row.account),
            cron: row.cron,
            next_at: Micros(row.next_at),
        })
        .collect())
}
