//! Voicemail. The audio is the recording with the same ID.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter, Select};
use yunling_domain::{AccountId, ConversationId, Micros, RecordingId};

use crate::entity::centre::voicemail::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// The origin of a voicemail.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoicemailOrigin {
    pub conversation: ConversationId,
    /// In national form; empty if withheld.
    pub caller: String,
    /// In national form.
    pub called: String,
    pub flow: String,
    /// The flow step that recorded the message.
    pub step: String,
    /// Whether the caller's number is masked.
    pub is_masked: bool,
}

/// Marks a recording as a voicemail.
pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    origin: VoicemailOrigin,
    created_at: Micros,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        account: Set(account.to_string()),
        id: Set(id.to_string()),
        conversation_id: Set(origin.conversation.to_string()),
        caller: Set(origin.caller),
        called: Set(origin.called),
        flow: Set(origin.flow),
        step: Set(origin.step),
        masked: Set(i16::from(origin.is_masked)),
        created_at: Set(created_at.0),
        heard_at: Set(None),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// A stored message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Voicemail {
    /// The ID of the recording.
    pub id: RecordingId,
    pub origin: VoicemailOrigin,
    /// When recording began.
    pub created_at: Micros,
    /// When it was marked as heard.
    pub heard_at: Option<Micros>,
}

impl From<Model> for Voicemail {
    fn from(row: Model) -> Self {
        Self {
            id: RecordingId::new(row.id),
            origin: VoicemailOrigin {
                conversation: ConversationId::new(row.conversation_id),
                caller: row.caller,
                called: row.called,
                flow: row.flow,
                step: row.step,
                is_masked: row.masked != 0,
            },
            created_at: Micros(row.created_at),
            heard_at: row.heard_at.map(Micros),
        }
    }
}

/// Selects the account's inbox: the messages whose audio can be played.
fn inbox(account: &AccountId) -> Select<Entity> {
    let is_ready =
        "EXISTS (SELECT 1 FROM recording AS r WHERE r.id = voicemail.id AND r.state = 'ready')";
    Entity::find().filter(Column::Account.eq(account.as_str())).filter(Expr::cust(is_ready))
}

/// Returns a message, even while it is being recorded.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<Option<Voicemail>, StoreError> {
    let row = Entity::find_by_id(id.to_string())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?;
    Ok(row.map(Voicemail::from))
}

/// Returns a page of the inbox, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    only_unheard: bool,
    page: &PageRequest,
) -> Result<Page<Voicemail>, StoreError> {
    let mut find = inbox(account);
    if only_unheard {
        find = find.filter(Column::HeardAt.is_null());
    }
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    let rows: Vec<_> = rows.into_iter().map(Voicemail::from).collect();
    Ok(Page::from_rows(rows, page, |row| Cursor { at: row.created_at, id: row.id.to_string() }))
}

/// Counts the unheard messages in the inbox.
pub async fn count_unheard(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<i64, StoreError> {
    Ok(inbox(account).filter(Column::HeardAt.is_null()).count(connection).await?.cast_signed())
}

/// Marks a message as heard, or as unheard.
pub async fn set_heard(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    heard_at: Option<Micros>,
) -> Result<(), StoreError> {
    Entity::update_many()
        .col_expr(Column::HeardAt, Expr::value(heard_at.map(|at| at.0)))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}

/// Removes a recording's message, if it has one.
pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use super::{
        Column, ColumnTrait, ConnectionTrait, Entity, EntityTrait, Expr, Micros, QueryFilter,
        StoreError,
    };

    /// Removes the messages from before `before` whose node never returned with their audio.
    pub async fn delete_stranded(
        tx: &impl ConnectionTrait,
        before: Micros,
    ) -> Result<(), StoreError> {
        Entity::delete_many()
            .filter(Expr::cust("id IN (SELECT r.id FROM recording AS r WHERE r.state = 'failed')"))
            .filter(Column::CreatedAt.lt(before.0))
            .exec(tx)
            .await?;
        Ok(())
    }
}
