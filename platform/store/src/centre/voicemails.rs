//! Voicemail. The audio is the recording with the same ID.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, ConversationId, Micros, RecordingId};

use crate::db::backend;
use crate::db::backend::values;
use crate::{Cursor, Page, PageRequest, StoreError};

/// The origin of a voicemail.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewVoicemail {
    pub conversation: ConversationId,
    /// In national form; empty if withheld.
    pub caller: String,
    /// In national form.
    pub called: String,
    pub flow: String,
    /// The voicemail step.
    pub step: String,
    /// Whether the caller's number is masked.
    pub is_masked: bool,
}

/// Marks a recording as a voicemail.
pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    new: NewVoicemail,
    at: Micros,
) -> Result<(), StoreError> {
    let sql = "INSERT INTO voicemail (account, id, conversation_id, caller, called, flow, step, \
               masked, created_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
    backend::execute(
        tx,
        sql,
        values![
            account.as_str(),
            id.as_str(),
            new.conversation.as_str(),
            new.caller,
            new.called,
            new.flow,
            new.step,
            i16::from(new.is_masked),
            at.0
        ],
    )
    .await
    .map(drop)
}

/// A stored message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Voicemail {
    /// The ID of the recording.
    pub id: RecordingId,
    pub origin: NewVoicemail,
    /// When recording began.
    pub created_at: Micros,
    /// When it was marked as heard.
    pub heard_at: Option<Micros>,
}

/// A message is in the inbox once its audio can be played.
const IS_READY: &str =
    "EXISTS (SELECT 1 FROM recording AS r WHERE r.id = v.id AND r.state = 'ready')";

async fn select(
    connection: &impl ConnectionTrait,
    condition: &str,
    values: Vec<sea_orm::Value>,
) -> Result<Vec<Voicemail>, StoreError> {
    type Row = (String, String, String, String, String, String, i16, i64, Option<i64>);
    let sql = format!(
        "SELECT id, conversation_id, caller, called, flow, step, masked, created_at, heard_at \
         FROM voicemail AS v WHERE account = ? AND {condition}"
    );
    let read = |(id, conversation, caller, called, flow, step, masked, at, heard_at): Row| {
        let conversation = ConversationId::new(conversation);
        Voicemail {
            id: RecordingId::new(id),
            origin: NewVoicemail {
                conversation,
                caller,
                called,
                flow,
                step,
                is_masked: masked != 0,
            },
            created_at: Micros(at),
            heard_at: heard_at.map(Micros),
        }
    };
    Ok(backend::query(connection, &sql, values).await?.into_iter().map(read).collect())
}

/// Returns a message, even while it is being recorded.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<Option<Voicemail>, StoreError> {
    Ok(select(connection, "id = ?", values![account.as_str(), id.as_str()]).await?.pop())
}

/// Returns a page of the inbox, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    only_unheard: bool,
    page: &PageRequest,
) -> Result<Page<Voicemail>, StoreError> {
    let unheard = if only_unheard { "AND heard_at IS NULL" } else { "" };
    let (at, id) =
        page.after.as_ref().map_or((i64::MAX, ""), |after| (after.at.0, after.id.as_str()));
    let condition = format!(
        "(created_at, id) < (?, ?) {unheard} AND {IS_READY} \
         ORDER BY created_at DESC, id DESC LIMIT {}",
        page.rows() + 1
    );
    let rows = select(connection, &condition, values![account.as_str(), at, id]).await?;
    Ok(Page::from_rows(rows, page, |row| Cursor { at: row.created_at, id: row.id.to_string() }))
}

/// Counts the unheard messages in the inbox.
pub async fn count_unheard(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<i64, StoreError> {
    let sql = format!(
        "SELECT COUNT(*) FROM voicemail AS v WHERE account = ? AND heard_at IS NULL AND {IS_READY}"
    );
    Ok(backend::query::<i64>(connection, &sql, values![account.as_str()]).await?.pop().unwrap_or(0))
}

/// Marks a message as heard, or as unheard.
pub async fn set_heard(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    at: Option<Micros>,
) -> Result<(), StoreError> {
    let sql = "UPDATE voicemail SET heard_at = ? WHERE id = ? AND account = ?";
    backend::execute(tx, sql, values![at.map(|at| at.0), id.as_str(), account.as_str()])
        .await
        .map(drop)
}

/// Removes a recording's message, if it has one.
pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<(), StoreError> {
    let sql = "DELETE FROM voicemail WHERE id = ? AND account = ?";
    backend::execute(tx, sql, values![id.as_str(), account.as_str()]).await.map(drop)
}
