//! Search by the dispositions and notes of a conversation's agents.

use sea_orm::ConnectionTrait;
use yunling_domain::AccountId;

use super::CdrFilter;
use super::sql_builder::SqlBuilder;
use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;

/// A disposition with more calls than this is found by a scan of agents' legs.
const MAX_CANDIDATES: usize = 256;

/// Returns the conversations that may have this disposition, or `None` if there are too many.
pub(super) async fn candidates(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    disposition: &str,
) -> Result<Option<Vec<String>>, StoreError> {
    let sql = format!(
        "SELECT conversation_id FROM call_disposition WHERE account = ? AND disposition = ? LIMIT {}",
        MAX_CANDIDATES + 1
    );
    let ids: Vec<String> =
        backend::query(connection, &sql, values![account.as_str(), disposition]).await?;
    Ok(Some(ids).filter(|ids| ids.len() <= MAX_CANDIDATES))
}

impl SqlBuilder {
    /// Appends the conditions on what the agent of the leg `alias` recorded.
    pub(super) fn push_note_conditions(&mut self, alias: &str, filter: &CdrFilter) {
        let is_own =
            format!("n.conversation_id = {alias}.conversation_id AND n.agent = {alias}.agent");
        if let Some(disposition) = &filter.disposition {
            let sql = format!(
                " AND (SELECT n.disposition FROM call_disposition AS n WHERE {is_own} \
                 ORDER BY n.answered_at DESC LIMIT 1) = ?"
            );
            self.push_scanned(&sql, values![disposition.as_str()]);
        }
        if let Some(text) = &filter.note {
            // Otherwise a masked number could be guessed digit by digit.
            let visible = match filter.masked_numbers {
                true => {
                    "COALESCE((SELECT n.masked_note FROM click \
                     WHERE click.conversation_id = n.conversation_id AND click.masked <> 0), n.note)"
                }
                false => "n.note",
            };
            let sql = format!(
                " AND (SELECT LOWER({visible}) FROM call_note AS n WHERE {is_own}) \
                 LIKE LOWER(?) ESCAPE '!'"
            );
            let literal = text.replace('!', "!!").replace('%', "!%").replace('_', "!_");
            self.push_scanned(&sql, values![format!("%{literal}%")]);
        }
    }
}
