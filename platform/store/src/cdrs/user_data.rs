//! Search by user data, which is stored with the request or with a campaign's row.

use sea_orm::{ConnectionTrait, Value};
use yunling_domain::AccountId;

use super::sql_builder::SqlBuilder;
use crate::StoreError;

/// A value with more calls than this is found by a scan.
const MAX_CANDIDATES: usize = 256;
/// The indexes hold this many characters, because PostgreSQL limits the size of an entry.
const INDEXED_CHARS: usize = 64;

/// The user data of the leg `c`. A campaign row's own value belongs to leg 0.
pub(super) const SQL: &str = "COALESCE(CASE WHEN c.kind = 'campaign' THEN \
    (SELECT n.userdata FROM \"call\" AS head CROSS JOIN campaign_call AS k \
    CROSS JOIN campaign_number AS n WHERE head.conversation_id = c.conversation_id \
    AND head.leg = 0 AND k.call_id = head.call_id AND n.request_id = k.request_id AND n.n = k.n \
    LIMIT 1) END, (SELECT r.userdata FROM request AS r WHERE r.id = c.request_id))";

/// Returns the conversations that may have this user data, or `None` if there are too many.
pub(super) async fn candidates(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    text: &str,
) -> Result<Option<Vec<String>>, StoreError> {
    let statement = lookup(account, text).statement(connection.get_database_backend());
    let rows = connection.query_all_raw(statement).await?;
    if rows.len() > MAX_CANDIDATES {
        return Ok(None);
    }
    let ids: Result<Vec<String>, _> = rows.iter().map(|row| row.try_get_by_index(0)).collect();
    Ok(Some(ids?))
}

/// `CROSS JOIN` fixes the order of the tables on SQLite.
pub(super) fn lookup(account: &AccountId, text: &str) -> SqlBuilder {
    let prefix: String = text.chars().take(INDEXED_CHARS).collect();
    let matches = |row: &str| {
        format!(
            "{row}.userdata IS NOT NULL AND substr({row}.userdata, 1, {INDEXED_CHARS}) = ? \
             AND {row}.userdata || '' = ?"
        )
    };
    let sql = format!(
        "SELECT c.conversation_id FROM request AS r CROSS JOIN \"call\" AS c \
         WHERE r.account = ? AND {} AND c.account = r.account AND c.request_id = r.id \
         UNION ALL SELECT c.conversation_id FROM campaign AS p CROSS JOIN campaign_number AS n \
         CROSS JOIN campaign_call AS k CROSS JOIN \"call\" AS c \
         WHERE p.account = ? AND n.request_id = p.request_id AND {} \
         AND k.account = p.account AND k.to_number = n.to_number \
         AND k.request_id || '' = n.request_id AND k.n = n.n AND c.call_id = k.call_id LIMIT {}",
        matches("r"),
        matches("n"),
        MAX_CANDIDATES + 1,
    );
    let values = [account.as_str(), prefix.as_str(), text];
    let mut lookup = SqlBuilder::default();
    lookup.push(&sql, values.into_iter().chain(values).map(Value::from));
    lookup
}
