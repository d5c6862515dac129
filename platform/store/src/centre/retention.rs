//! Expires contact-centre history together with an account's call records.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;

/// Deletes old queue visits, dispositions, notes and agent periods and clears old voicemail
/// callers, up to `limit` rows of each. Returns the number of rows changed. Voicemail audio expires
/// with the recordings.
pub async fn purge(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    before: Micros,
    limit: u32,
) -> Result<u64, StoreError> {
    let mut changed = 0;
    for sql in [
        "DELETE FROM queue_visit WHERE (conversation_id, number) IN (SELECT conversation_id, number \
         FROM queue_visit WHERE account = ? AND entered_at < ? LIMIT ?)",
        "DELETE FROM visit_share WHERE (conversation_id, visit, agent) IN (SELECT conversation_id, \
         visit, agent FROM visit_share WHERE account = ? AND entered_at < ? LIMIT ?)",
        "DELETE FROM call_disposition WHERE (conversation_id, visit, agent) IN (SELECT \
         conversation_id, visit, agent FROM call_disposition \
         WHERE account = ? AND answered_at < ? LIMIT ?)",
        "DELETE FROM call_note WHERE (conversation_id, agent) IN (SELECT conversation_id, agent \
         FROM call_note WHERE account = ? AND called_at < ? LIMIT ?)",
        "DELETE FROM agent_period WHERE id IN \
         (SELECT id FROM agent_period WHERE account = ? AND ended_at < ? LIMIT ?)",
        "UPDATE voicemail SET caller = '' WHERE id IN \
         (SELECT id FROM voicemail WHERE account = ? AND created_at < ? AND caller <> '' LIMIT ?)",
    ] {
        changed += backend::execute(tx, sql, values![account.as_str(), before.0, i64::from(limit)])
            .await?;
    }
    Ok(changed)
}
