//! How multi-leg conversations ended (the `talk` table). Each leg also has its own CDR.
use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::billing::Reservation;
use yunling_domain::conversation::ByeType;
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros, RecordingId, RequestId};

use crate::cdrs::key_list;
use crate::db::{backend, compare};
use crate::entity::conversations::talk::{ActiveModel, Column, Entity, Model};
use crate::{StoreError, attempts};

/// How a conversation ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConversationEnd {
    pub conversation: ConversationId,
    pub application: ApplicationId,
    pub request: RequestId,
    /// The public API's `byeType`.
    pub bye_type: ByeType,
    /// `endedBy`, an extension to the published interface.
    pub ended_by: String,
    /// `hangupReason`, an extension to the published interface.
    pub hangup_reason: String,
    /// When the parties were first connected.
    pub bridged_at: Option<Micros>,
    pub recording: Option<RecordingId>,
    /// When the last leg ended.
    pub ended_at: Micros,
}

/// Stores how a multi-leg conversation ended, and ends the attempts of its other legs. Call this in
/// the transaction of [`attempts::finish_attempt`], and settle the reservations that it returns.
pub async fn finish(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    end: &ConversationEnd,
) -> Result<Vec<Reservation>, StoreError> {
    let released =
        attempts::end_all(tx, account, &end.request, &end.conversation, end.ended_at).await?;
    Entity::insert(row(account, end)).exec_without_returning(tx).await?;
    Ok(released)
}

fn row(account: &AccountId, end: &ConversationEnd) -> ActiveModel {
    ActiveModel {
        conversation_id: Set(end.conversation.to_string()),
        account: Set(account.to_string()),
        application: Set(end.application.to_string()),
        request_id: Set(end.request.to_string()),
        bye_type: Set(end.bye_type.number().into()),
        ended_by: Set(end.ended_by.clone()),
        hangup_reason: Set(end.hangup_reason.clone()),
        bridged_at: Set(end.bridged_at.map(|at| at.0)),
        recording_id: Set(end.recording.as_ref().map(ToString::to_string)),
        ended_at: Set(end.ended_at.0),
    }
}

impl TryFrom<Model> for ConversationEnd {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let number = u8::try_from(row.bye_type).unwrap_or(u8::MAX);
        let bye_type = ByeType::try_from(number)
            .map_err(|detail| StoreError::Undecodable { table: "talk", detail })?;
        Ok(Self {
            conversation: ConversationId::new(row.conversation_id),
            application: ApplicationId::new(row.application),
            request: RequestId::new(row.request_id),
            bye_type,
            ended_by: row.ended_by,
            hangup_reason: row.hangup_reason,
            bridged_at: row.bridged_at.map(Micros),
            recording: row.recording_id.map(RecordingId::new),
            ended_at: Micros(row.ended_at),
        })
    }
}

/// Returns how a conversation ended, or `None` if it has not.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<ConversationEnd>, StoreError> {
    Entity::find_by_id(conversation.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?
        .map(ConversationEnd::try_from)
        .transpose()
}

/// Like [`get_many`], but returns only the conversation ID, `endedBy` and `hangupReason`.
pub async fn reasons(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[ConversationId],
) -> Result<Vec<(String, String, String)>, StoreError> {
    let ids = conversations.iter().map(ConversationId::as_str);
    let (is_among, ids) = key_list::is_among(connection.get_database_backend(), ids);
    // `|| ''` avoids the account index; see `compare::keys_in_account`.
    let sql = format!(
        "SELECT conversation_id, ended_by, hangup_reason FROM talk \
         WHERE conversation_id {is_among} AND account || '' = ?"
    );
    backend::query(connection, &sql, vec![ids, account.as_str().into()]).await
}

/// Returns the ends of those conversations that have ended, unordered.
pub async fn get_many(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[ConversationId],
) -> Result<Vec<ConversationEnd>, StoreError> {
    if conversations.is_empty() {
        return Ok(Vec::new());
    }
    let ids = conversations.iter().map(ConversationId::as_str);
    let keys =
        compare::keys_in_account(Column::ConversationId, ids, Column::Account, account.as_str());
    let rows = Entity::find().filter(keys).all(connection).await?;
    rows.into_iter().map(ConversationEnd::try_from).collect()
}
