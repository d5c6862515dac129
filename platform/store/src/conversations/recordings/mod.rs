//! Recording metadata: owner, state and file location. A row outlives its file, so that a link can
//! report that the recording was deleted.

pub mod cross_tenant;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros, RecordingId};

use crate::cdrs::key_list;
use crate::cdrs::number::{Side, tail, tail_sql};
use crate::centre::reports::HANDLED_LEG;
use crate::db::backend::{self, values};
use crate::db::compare;
use crate::db::error::parse_stored;
use crate::entity::conversations::recording::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

/// How the `failure` of a recording begins if its node stopped. Stored rows are matched against it.
pub const INTERRUPTED: &str = "the node stopped during the recording";

/// The state of a recording: writing → ready → deleted, or writing → failed. A failed recording
/// becomes ready if its node returns with the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum RecordingState {
    Writing,
    /// The file is complete and can be downloaded.
    Ready,
    /// No file was produced.
    Failed,
    Deleted,
}

impl RecordingState {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum RecordingLocation {
    /// In the recording node's directory.
    Disk,
    #[strum(serialize = "objects")]
    ObjectStore,
}

impl RecordingLocation {
    /// Returns the stored name.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A recording that is about to start.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRecording {
    pub id: RecordingId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub conversation: ConversationId,
    /// The recording node.
    pub node: String,
    /// The file's path under the directory or bucket prefix: `{node}/{day}/{file}`.
    pub key: String,
    pub created_at: Micros,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recording {
    /// The fields set when the recording started.
    pub initial: NewRecording,
    pub state: RecordingState,
    pub location: RecordingLocation,
    pub ready_at: Option<Micros>,
    pub deleted_at: Option<Micros>,
    pub duration_ms: u64,
    pub bytes: u64,
    /// Audio that could not be written in time and is silent in the file.
    pub lost_ms: u64,
    /// Why the file is missing or incomplete.
    pub failure: Option<String>,
}

/// The row as [`insert`] stores it.
impl From<NewRecording> for Recording {
    fn from(initial: NewRecording) -> Self {
        Self {
            initial,
            state: RecordingState::Writing,
            location: RecordingLocation::Disk,
            ready_at: None,
            deleted_at: None,
            duration_ms: 0,
            bytes: 0,
            lost_ms: 0,
            failure: None,
        }
    }
}

impl Recording {
    /// Whether its node stopped while recording it.
    pub fn is_interrupted(&self) -> bool {
        self.failure.as_ref().is_some_and(|failure| failure.starts_with(INTERRUPTED))
    }
}

/// Selects the recording that a CDR links to, given its conversation's, oldest first. That is the
/// first one, unless it was interrupted and another is complete, or at least playable.
pub fn linked(recordings: Vec<Recording>) -> Option<Recording> {
    let is_split = recordings.first()?.is_interrupted();
    recordings.into_iter().min_by_key(|recording| {
        is_split.then(|| (recording.state != RecordingState::Ready, recording.is_interrupted()))
    })
}

/// The result of a recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingEnd {
    pub at: Micros,
    pub duration_ms: u64,
    /// The file size. 0 means that there is no file and the recording failed.
    pub bytes: u64,
    /// Audio that could not be written in time.
    pub lost_ms: u64,
    pub failure: Option<String>,
}

impl RecordingEnd {
    /// Returns the states in which a recording accepts this result.
    pub fn replaces(&self) -> &'static [RecordingState] {
        match self.bytes {
            0 => &[RecordingState::Writing],
            _ => &[RecordingState::Writing, RecordingState::Failed],
        }
    }
}

/// A filter for listing recordings. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct RecordingFilter {
    pub application: Option<ApplicationId>,
    pub conversation: Option<ConversationId>,
    pub created: TimeRange,
    /// As [`CdrFilter::number`](crate::cdrs::CdrFilter).
    pub number: Option<String>,
    /// Whether masked numbers do not match.
    pub masked_numbers: bool,
    /// An agent who placed the call or talked to the customer.
    pub agent: Option<String>,
}

impl TryFrom<Model> for Recording {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        Ok(Self {
            state: parse_stored(&row.state, "recording", "state")?,
            location: parse_stored(&row.place, "recording", "place")?,
            initial: NewRecording {
                id: RecordingId::new(row.id),
                account: AccountId::new(row.account),
                application: ApplicationId::new(row.application),
                conversation: ConversationId::new(row.conversation_id),
                node: row.node,
                key: row.key,
                created_at: Micros(row.created_at),
            },
            ready_at: row.ready_at.map(Micros),
            deleted_at: row.deleted_at.map(Micros),
            duration_ms: row.duration_ms.unsigned_abs(),
            bytes: row.octets.unsigned_abs(),
            lost_ms: row.lost_ms.unsigned_abs(),
            failure: row.failure,
        })
    }
}

fn from_rows(rows: Vec<Model>) -> Result<Vec<Recording>, StoreError> {
    rows.into_iter().map(Recording::try_from).collect()
}

fn saturating_i64(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// Stores a recording that is about to start.
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &NewRecording) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(new.id.to_string()),
        account: Set(new.account.to_string()),
        application: Set(new.application.to_string()),
        conversation_id: Set(new.conversation.to_string()),
        node: Set(new.node.clone()),
        state: Set(RecordingState::Writing.as_str().to_owned()),
        place: Set(RecordingLocation::Disk.as_str().to_owned()),
        key: Set(new.key.clone()),
        created_at: Set(new.created_at.0),
        ready_at: Set(None),
        deleted_at: Set(None),
        duration_ms: Set(0),
        octets: Set(0),
        lost_ms: Set(0),
        failure: Set(None),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Deletes the row of a recording that never started.
pub async fn discard(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(RecordingState::Writing.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}

/// Changes the start time of a recording to which earlier audio was added.
pub async fn set_start(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    at: Micros,
) -> Result<(), StoreError> {
    Entity::update_many()
        .col_expr(Column::CreatedAt, Expr::value(at.0))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}

/// Stores a recording's result. Returns false, changing nothing, if its state is not among
/// [`RecordingEnd::replaces`].
pub async fn end(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    end: &RecordingEnd,
) -> Result<bool, StoreError> {
    end_from(tx, account, id, end, end.replaces()).await
}

/// Like [`end`], but only from one of these states.
pub async fn end_from(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    end: &RecordingEnd,
    states: &[RecordingState],
) -> Result<bool, StoreError> {
    let state = if end.bytes > 0 { RecordingState::Ready } else { RecordingState::Failed };
    let states: Vec<_> = states.iter().map(|state| state.as_str()).collect();
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(state.as_str()))
        .col_expr(Column::ReadyAt, Expr::value(Some(end.at.0)))
        .col_expr(Column::DurationMs, Expr::value(saturating_i64(end.duration_ms)))
        .col_expr(Column::Octets, Expr::value(saturating_i64(end.bytes)))
        .col_expr(Column::LostMs, Expr::value(saturating_i64(end.lost_ms)))
        .col_expr(Column::Failure, Expr::value(end.failure.clone()))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.is_in(states))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Marks a recording as deleted. Returns false if it was not in the ready state.
pub async fn mark_deleted(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    now: Micros,
) -> Result<bool, StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(RecordingState::Deleted.as_str()))
        .col_expr(Column::DeletedAt, Expr::value(Some(now.0)))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(RecordingState::Ready.as_str()))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Marks a recording as deleted because its file is missing from the node's disk; `reason`
/// describes how this was detected. Returns false, changing nothing, if it has since been moved or
/// deleted.
pub async fn mark_missing(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    now: Micros,
    reason: &str,
) -> Result<bool, StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(RecordingState::Deleted.as_str()))
        .col_expr(Column::DeletedAt, Expr::value(Some(now.0)))
        .col_expr(Column::Failure, Expr::value(Some(reason)))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(RecordingState::Ready.as_str()))
        .filter(Column::Place.eq(RecordingLocation::Disk.as_str()))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Updates the file's location. Returns false, changing nothing, if the recording is not in the
/// ready state, in which case the file is not needed.
pub async fn mark_moved(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    location: RecordingLocation,
) -> Result<bool, StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::Place, Expr::value(location.as_str()))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.eq(RecordingState::Ready.as_str()))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
) -> Result<Option<Recording>, StoreError> {
    Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?
        .map(Recording::try_from)
        .transpose()
}

/// Returns a conversation's [`linked`] recording.
pub async fn for_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<Recording>, StoreError> {
    for_conversations(connection, account, std::slice::from_ref(conversation)).await.map(linked)
}

/// Returns the recordings of these conversations, oldest first.
pub async fn for_conversations(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[ConversationId],
) -> Result<Vec<Recording>, StoreError> {
    if conversations.is_empty() {
        return Ok(Vec::new());
    }
    let ids = conversations.iter().map(ConversationId::as_str);
    let rows = Entity::find()
        .filter(key_list::condition(connection.get_database_backend(), "conversation_id", ids))
        .filter(compare::eq_unindexed(Column::Account, account.as_str()))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    rows.into_iter().map(Recording::try_from).collect()
}

/// Lists the account's recordings, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &RecordingFilter,
    page: &PageRequest,
) -> Result<Page<Recording>, StoreError> {
    let mut find = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(compare::within(Column::CreatedAt, filter.created));
    if let Some(application) = &filter.application {
        find = find.filter(Column::Application.eq(application.as_str()));
    }
    if let Some(conversation) = &filter.conversation {
        find = find.filter(Column::ConversationId.eq(conversation.as_str()));
    }
    let legs = "SELECT c.conversation_id FROM \"call\" AS c WHERE c.account = ?";
    let among = |legs: String, values: Vec<sea_orm::Value>| {
        let sql = format!("conversation_id IN ({legs})");
        let numbered = backend::statement(connection.get_database_backend(), &sql, Vec::new());
        Expr::cust_with_values(numbered.sql, values)
    };
    if let Some(digits) = &filter.number {
        let mut values = Vec::new();
        let sides = Side::BOTH.map(|side| {
            let (matches, pattern) = side.ends_in("c", digits, filter.masked_numbers);
            values.extend([account.as_str().into(), tail(digits).into(), pattern]);
            format!("{legs} AND {} = ? AND {matches}", tail_sql(side.column()))
        });
        find = find.filter(among(sides.join(" UNION ALL "), values));
    }
    if let Some(agent) = &filter.agent {
        let legs = format!("{legs} AND c.agent = ? AND {HANDLED_LEG}");
        find = find.filter(among(legs, values![account.as_str(), agent.as_str()]));
    }
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    Ok(Page::from_rows(from_rows(rows)?, page, |row| Cursor {
        at: row.initial.created_at,
        id: row.initial.id.to_string(),
    }))
}
