//! Cancels the unfinished work of deleted accounts.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::{AccountId, RequestId};

use crate::StoreError;
use crate::db::backend;

#[derive(FromQueryResult)]
struct OrphanedRow {
    request_id: String,
    account: String,
}

/// Returns the unfinished rows of `table` whose account was deleted. Skips rows that are still
/// loading, which will soon be dropped or start running.
async fn find_orphaned(
    connection: &impl ConnectionTrait,
    table: &str,
    limit: u32,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    let sql = format!(
        "SELECT b.request_id AS request_id, b.account AS account FROM {table} AS b \
         WHERE b.finished_at IS NULL AND b.state IN ('draft', 'running', 'paused') \
         AND NOT EXISTS (SELECT 1 FROM resource AS r \
                         WHERE r.kind = 'account' AND r.account_sid = b.account) LIMIT ?"
    );
    let values = vec![i64::from(limit).into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = OrphanedRow::find_by_statement(statement).all(connection).await?;
    let to_ids = |row: OrphanedRow| (AccountId::new(row.account), RequestId::new(row.request_id));
    Ok(rows.into_iter().map(to_ids).collect())
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use yunling_domain::Micros;

    use super::{ConnectionTrait, StoreError, find_orphaned};
    use crate::cdrs::export_schedules;
    use crate::config::content_decisions;
    use crate::{batches, campaigns};

    /// Cancels up to `limit` batches and `limit` campaigns of deleted accounts, and deletes their
    /// export schedules and review decisions. Returns the total number affected.
    pub async fn cancel_unfinished(
        tx: &impl ConnectionTrait,
        now: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let mut cancelled = export_schedules::cross_tenant::delete_orphaned(tx).await?;
        cancelled += content_decisions::cross_tenant::delete_orphaned(tx).await?;
        for (account, id) in find_orphaned(tx, "batch", limit).await? {
            let changed = batches::cancel(tx, &account, &id, now).await?;
            cancelled += u64::from(changed == Some(batches::BatchTransition::Applied));
        }
        for (account, id) in find_orphaned(tx, "campaign", limit).await? {
            let changed = campaigns::cancel(tx, &account, &id, now).await?;
            cancelled += u64::from(changed == Some(campaigns::CampaignTransition::Applied));
        }
        Ok(cancelled)
    }
}
