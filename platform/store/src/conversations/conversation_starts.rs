//! The start of a click-to-call or centre call (the `click` table): its request and who may see it.
//! The row is written with the request, so the conversation can be found before, during and after
//! the call.
use std::collections::BTreeSet;

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros, RequestId};

use crate::db::compare;
use crate::entity::conversations::click::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

/// The stored start of a multi-leg conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConversationStart {
    pub conversation: ConversationId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub request: RequestId,
    /// The caller's leg, whose number is never masked.
    pub caller_call: CallId,
    /// The subject of the browser token that made the request; `None` for other credentials.
    pub subject: Option<String>,
    /// Whether the callees' numbers are masked.
    pub masked: bool,
    pub created_at: Micros,
}

/// A filter for listing click-to-call conversations. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct ConversationStartFilter {
    /// The subject of the browser token that made the request.
    pub subject: Option<String>,
    pub created: TimeRange,
}

impl From<Model> for ConversationStart {
    fn from(row: Model) -> Self {
        Self {
            conversation: ConversationId::new(row.conversation_id),
            account: AccountId::new(row.account),
            application: ApplicationId::new(row.application),
            request: RequestId::new(row.request_id),
            caller_call: CallId::new(row.caller_call_id),
            subject: row.subject,
            masked: row.masked != 0,
            created_at: Micros(row.created_at),
        }
    }
}

/// Stores the start of a conversation.
///
/// # Errors
/// [`StoreError::Conflict`] if the conversation ID exists.
pub async fn insert(
    tx: &impl ConnectionTrait,
    start: &ConversationStart,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        conversation_id: Set(start.conversation.to_string()),
        account: Set(start.account.to_string()),
        application: Set(start.application.to_string()),
        request_id: Set(start.request.to_string()),
        caller_call_id: Set(start.caller_call.to_string()),
        subject: Set(start.subject.clone()),
        masked: Set(i16::from(start.masked)),
        created_at: Set(start.created_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<ConversationStart>, StoreError> {
    let row = Entity::find_by_id(conversation.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?;
    Ok(row.map(ConversationStart::from))
}

/// Returns those of the given conversations whose callees' numbers are masked.
pub async fn list_masked(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &BTreeSet<ConversationId>,
) -> Result<Vec<ConversationStart>, StoreError> {
    if conversations.is_empty() {
        return Ok(Vec::new());
    }
    let rows = Entity::find()
        .filter(compare::keys_in_account(
            Column::ConversationId,
            conversations.iter().map(ConversationId::as_str),
            Column::Account,
            account.as_str(),
        ))
        .filter(Column::Masked.ne(0))
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(ConversationStart::from).collect())
}

/// Lists the application's click-to-call conversations, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    application: &ApplicationId,
    filter: &ConversationStartFilter,
    page: &PageRequest,
) -> Result<Page<ConversationStart>, StoreError> {
    let mut find = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Application.eq(application.as_str()))
        .filter(compare::within(Column::CreatedAt, filter.created));
    // Contact-centre calls have a row too, for masking and cancellation.
    find = find.filter(sea_orm::sea_query::Expr::cust(
        "COALESCE((SELECT kind FROM request WHERE request.id = click.request_id), 'click') = 'click'",
    ));
    if let Some(subject) = &filter.subject {
        find = find.filter(Column::Subject.eq(subject.as_str()));
    }
    let rows = page.select(find, Column::CreatedAt, Column::ConversationId).all(connection).await?;
    let rows = rows.into_iter().map(ConversationStart::from).collect();
    Ok(Page::from_rows(rows, page, |row: &ConversationStart| Cursor {
        at: row.created_at,
        id: row.conversation.to_string(),
    }))
}
