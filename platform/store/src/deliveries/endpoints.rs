//! Callback endpoints and their health. A *receiver* is one scheme, host and port of an account.
//! The path is ignored because it may differ for each callback while one server handles them all.
//! An individual URL has a row only if it has been disabled.
use aws_lc_rs::digest::{SHA256, digest};
use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::entity::deliveries::endpoint::{ActiveModel, Column, Entity, Model};

/// A receiver or an individual URL of an account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Endpoint {
    pub id: i64,
    pub account: AccountId,
    /// A receiver's scheme, host and port, or the full URL.
    pub url: String,
    /// `None` while the endpoint is enabled.
    pub disabled_at: Option<Micros>,
    /// Why the endpoint was disabled.
    pub reason: Option<String>,
    /// Attempts that failed since the last success.
    pub consecutive_failures: u32,
    /// When the endpoint was first used.
    pub created_at: Micros,
    /// The time of the first consecutive failure. Receivers only.
    pub failing_since: Option<Micros>,
    /// The latest error of a failing receiver.
    pub last_error: Option<String>,
}

impl From<Model> for Endpoint {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            account: AccountId::new(row.account),
            url: row.url,
            disabled_at: row.disabled_at.map(Micros),
            reason: row.reason,
            consecutive_failures: row.consecutive_failures.unsigned_abs(),
            created_at: Micros(row.created_at),
            failing_since: row.failing_since.map(Micros),
            last_error: row.last_error,
        }
    }
}

async fn ensure_row(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    url_hash: &str,
    url: &str,
    now: Micros,
) -> Result<Endpoint, StoreError> {
    if let Some(found) = find_by_hash(tx, account, url_hash).await? {
        return Ok(found);
    }
    let row = ActiveModel {
        id: NotSet,
        account: Set(account.to_string()),
        url_hash: Set(url_hash.to_owned()),
        url: Set(url.to_owned()),
        disabled_at: Set(None),
        reason: Set(None),
        consecutive_failures: Set(0),
        created_at: Set(now.0),
        failing_since: Set(None),
        last_error: Set(None),
    };
    Entity::insert(row)
        .on_conflict(
            OnConflict::columns([Column::Account, Column::UrlHash]).do_nothing().to_owned(),
        )
        .exec_without_returning(tx)
        .await?;
    find_by_hash(tx, account, url_hash).await?.ok_or(StoreError::NotFound("endpoint"))
}

fn sha256_hex(text: &str) -> String {
    hex::encode(digest(&SHA256, text.as_bytes()))
}

/// Returns the normalised scheme, host and port of a URL. All invalid URLs share one receiver, to
/// which nothing is ever sent.
fn receiver_origin(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return "no address".to_owned() };
    let end = rest.find(['/', '\\', '?', '#']).unwrap_or(rest.len());
    let host = rest[..end].rsplit('@').next().unwrap_or_default().to_ascii_lowercase();
    let scheme = scheme.trim().to_ascii_lowercase();
    let has_port = host.rsplit_once(':').is_some_and(|(_, port)| {
        !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit())
    });
    let host = host.trim_end_matches(':');
    match scheme.as_str() {
        "http" if !has_port => format!("http://{host}:80"),
        "https" if !has_port => format!("https://{host}:443"),
        _ => format!("{scheme}://{host}"),
    }
}

/// Returns the ID of the URL's receiver, creating it if needed, and whether both the receiver and
/// the URL are enabled.
pub(crate) async fn resolve_receiver(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    url: &str,
    now: Micros,
) -> Result<(i64, bool), StoreError> {
    let receiver = receiver_origin(url);
    // The prefix distinguishes this hash from that of a URL without a path.
    let receiver_hash = sha256_hex(&format!("receiver {receiver}"));
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::UrlHash.is_in([receiver_hash.as_str(), &sha256_hex(url)]))
        .all(tx)
        .await?;
    let is_enabled = rows.iter().all(|row| row.disabled_at.is_none());
    if let Some(row) = rows.iter().find(|row| row.url_hash == receiver_hash) {
        return Ok((row.id, is_enabled));
    }
    let created = ensure_row(tx, account, &receiver_hash, &receiver, now).await?;
    Ok((created.id, is_enabled && created.disabled_at.is_none()))
}

async fn find_by_hash(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    url_hash: &str,
) -> Result<Option<Endpoint>, StoreError> {
    Ok(Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::UrlHash.eq(url_hash))
        .one(connection)
        .await?
        .map(Endpoint::from))
}

/// Lists the account's receivers and disabled URLs, in order of first use.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<Endpoint>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(Endpoint::from).collect())
}

/// Re-enables a receiver or URL, so that its held-back deliveries can be resent.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such endpoint.
pub async fn enable(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
) -> Result<(), StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::DisabledAt, Expr::value(Option::<i64>::None))
        .col_expr(Column::Reason, Expr::value(Option::<String>::None))
        .col_expr(Column::ConsecutiveFailures, Expr::value(0))
        .col_expr(Column::FailingSince, Expr::value(Option::<i64>::None))
        .col_expr(Column::LastError, Expr::value(Option::<String>::None))
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 { Err(StoreError::NotFound("endpoint")) } else { Ok(()) }
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder};

    use super::{AccountId, Column, ConnectionTrait, Endpoint, Entity, Expr, Micros, StoreError};

    /// Disables a receiver or URL by row ID.
    /// [`disable_pending`](crate::deliveries::cross_tenant::disable_pending) then disables its
    /// pending deliveries.
    pub async fn disable(
        tx: &impl ConnectionTrait,
        id: i64,
        reason: &str,
        now: Micros,
    ) -> Result<(), StoreError> {
        Entity::update_many()
            .col_expr(Column::DisabledAt, Expr::value(now.0))
            .col_expr(Column::Reason, Expr::value(reason))
            .filter(Column::Id.eq(id))
            .filter(Column::DisabledAt.is_null())
            .exec(tx)
            .await?;
        Ok(())
    }

    /// Disables one URL after a 410 response. Returns its row ID, or `None` if it was already
    /// disabled.
    pub async fn disable_url(
        tx: &impl ConnectionTrait,
        account: &AccountId,
        url: &str,
        reason: &str,
        now: Micros,
    ) -> Result<Option<i64>, StoreError> {
        let row = super::ensure_row(tx, account, &super::sha256_hex(url), url, now).await?;
        if row.disabled_at.is_some() {
            return Ok(None);
        }
        disable(tx, row.id, reason, now).await?;
        Ok(Some(row.id))
    }

    /// Whether the account has a disabled receiver or URL.
    pub async fn is_any_disabled(
        connection: &impl ConnectionTrait,
        account: &AccountId,
    ) -> Result<bool, StoreError> {
        let query = Entity::find().filter(Column::Account.eq(account.as_str()));
        Ok(query.filter(Column::DisabledAt.is_not_null()).one(connection).await?.is_some())
    }

    /// Re-enables a receiver and one of its URLs. Returns the endpoints that had been disabled.
    pub async fn enable_receiver_and_url(
        tx: &impl ConnectionTrait,
        account: &AccountId,
        receiver: i64,
        url: &str,
    ) -> Result<Vec<Endpoint>, StoreError> {
        let receiver = Entity::find_by_id(receiver).one(tx).await?.map(Endpoint::from);
        let url_endpoint = super::find_by_hash(tx, account, &super::sha256_hex(url)).await?;
        let mut enabled = Vec::new();
        for endpoint in receiver.into_iter().chain(url_endpoint) {
            let is_duplicate = enabled.iter().any(|other: &Endpoint| other.id == endpoint.id);
            if endpoint.disabled_at.is_some() && !is_duplicate {
                super::enable(tx, account, endpoint.id).await?;
                enabled.push(endpoint);
            }
        }
        Ok(enabled)
    }

    /// Deletes up to `limit` enabled endpoints older than `before` that no delivery refers to.
    /// Returns the number deleted.
    pub async fn purge_idle(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM endpoint WHERE id IN (SELECT e.id FROM endpoint e \
                   WHERE e.disabled_at IS NULL AND e.created_at < ? \
                   AND NOT EXISTS (SELECT 1 FROM delivery d \
                                   WHERE d.account = e.account AND d.endpoint_id = e.id) \
                   ORDER BY e.id LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = crate::db::backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }

    /// Lists all disabled receivers and URLs, for alerting.
    pub async fn list_disabled(
        connection: &impl ConnectionTrait,
    ) -> Result<Vec<Endpoint>, StoreError> {
        let rows = Entity::find()
            .filter(Column::DisabledAt.is_not_null())
            .order_by_asc(Column::Id)
            .all(connection)
            .await?;
        Ok(rows.into_iter().map(Endpoint::from).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_of_one_server_share_a_receiver() {
        let cases = [
            ("http://a.example/x?order=1", "http://a.example:80"),
            ("HTTP://A.example:80/y", "http://a.example:80"),
            ("http://a.example?z", "http://a.example:80"),
            ("https://a.example", "https://a.example:443"),
            ("https://user:secret@a.example:8443/#top", "https://a.example:8443"),
            ("https://[2001:db8::1]/x", "https://[2001:db8::1]:443"),
            ("https://[2001:db8::1]:8443/x", "https://[2001:db8::1]:8443"),
            ("nonsense", "no address"),
        ];
        for (url, receiver) in cases {
            assert_eq!(receiver_origin(url), receiver, "{url}");
        }
    }
}
