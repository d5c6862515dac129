//! CDRs that wait to be pushed in a batch.

use std::collections::HashMap;

use sea_orm::{ConnectionTrait, Value};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};

use crate::StoreError;
use crate::db::backend::{self, values};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PendingCdr {
    pub conversation: ConversationId,
    pub application: ApplicationId,
    /// The application's URL when the call ended.
    pub url: String,
    /// When the record is sent even if its batch is not full.
    pub due_at: Micros,
}

pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    cdr: &PendingCdr,
) -> Result<(), StoreError> {
    let sql = "INSERT INTO pending_cdr (conversation_id, account, application, url, due_at) \
               VALUES (?, ?, ?, ?, ?)";
    let values = values![
        cdr.conversation.as_str(),
        account.as_str(),
        cdr.application.as_str(),
        cdr.url.as_str(),
        cdr.due_at.0,
    ];
    backend::execute(tx, sql, values).await.map(drop)
}

/// Returns up to `limit` of an application's conversations, earliest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    application: &ApplicationId,
    limit: usize,
) -> Result<Vec<ConversationId>, StoreError> {
    let sql = "SELECT conversation_id FROM pending_cdr WHERE account = ? AND application = ? \
               ORDER BY due_at LIMIT ?";
    let limit = i64::try_from(limit).unwrap_or(i64::MAX);
    let values = values![account.as_str(), application.as_str(), limit];
    let ids: Vec<String> = backend::query(connection, sql, values).await?;
    Ok(ids.into_iter().map(ConversationId::new).collect())
}

/// Removes those of the conversations that no other node has taken. Returns their URLs, by ID.
pub async fn take(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[ConversationId],
) -> Result<HashMap<String, String>, StoreError> {
    let ids = conversations.iter().map(|id| [Value::from(id.as_str())]);
    let (placeholders, mut values) = backend::values_list(ids, &[Value::from("")]);
    values.push(account.as_str().into());
    let sql = format!(
        "DELETE FROM pending_cdr WHERE conversation_id IN ({placeholders}) AND account = ? \
         RETURNING conversation_id, url"
    );
    let rows: Vec<(String, String)> = backend::query(tx, &sql, values).await?;
    Ok(rows.into_iter().collect())
}

pub mod cross_tenant {
    use super::{AccountId, ApplicationId, ConnectionTrait, Micros, StoreError, backend, values};

    /// Returns the applications that have a due record or a full batch.
    pub async fn due(
        connection: &impl ConnectionTrait,
        now: Micros,
        batch_size: usize,
    ) -> Result<Vec<(AccountId, ApplicationId)>, StoreError> {
        let sql = "SELECT account, application FROM pending_cdr GROUP BY account, application \
                   HAVING MIN(due_at) <= ? OR COUNT(*) >= ?";
        let values = values![now.0, i64::try_from(batch_size).unwrap_or(i64::MAX)];
        let rows: Vec<(String, String)> = backend::query(connection, sql, values).await?;
        let ids =
            |(account, application)| (AccountId::new(account), ApplicationId::new(application));
        Ok(rows.into_iter().map(ids).collect())
    }
}
