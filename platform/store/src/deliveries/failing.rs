//! Failing callbacks: being retried, given up or disabled. The overview, the list and bulk resend
//! share this definition.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::AccountId;

use crate::StoreError;
use crate::db::backend;

/// Must match the condition of the index `delivery_failing`.
pub(super) const FAILING: &str = "state <> 1 AND (state <> 0 OR tries > 0)";
/// How many of the newest failing callbacks are examined.
const MAX_CALLBACKS: u32 = 10_000;
const MAX_URLS: u32 = 20;

/// A URL that has failing callbacks.
#[derive(Debug, Clone, PartialEq, Eq, FromQueryResult)]
pub struct FailingUrl {
    pub url: String,
    /// When the oldest failing callback was created, in microseconds.
    pub since: i64,
    /// The last error of the newest callback that was attempted.
    pub last_error: Option<String>,
    /// Whether any callbacks are disabled because their URL is.
    pub disabled: bool,
}

/// Returns the account's URLs with the most failing callbacks.
pub async fn failing_urls(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<FailingUrl>, StoreError> {
    let sql = format!(
        "WITH failing AS (SELECT id, url, state, tries, created_at FROM delivery \
             WHERE account = ? AND {FAILING} ORDER BY created_at DESC LIMIT {MAX_CALLBACKS}), \
         urls AS (SELECT url, MIN(created_at) AS since, MAX(state) = 3 AS disabled, COUNT(*) AS total \
             FROM failing GROUP BY url ORDER BY total DESC, url LIMIT {MAX_URLS}) \
         SELECT url, since, disabled, \
             (SELECT COALESCE(error, 'HTTP ' || status) FROM delivery_attempt WHERE delivery_id = \
                 (SELECT id FROM failing WHERE failing.url = urls.url AND tries > 0 \
                  ORDER BY created_at DESC LIMIT 1) \
              ORDER BY n DESC LIMIT 1) AS last_error \
         FROM urls ORDER BY total DESC, url"
    );
    let values = vec![account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(FailingUrl::find_by_statement(statement).all(connection).await?)
}
