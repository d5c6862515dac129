//! Attempts: the rows that drive dialling. Each has a callee, a due time and a priority.
//!
//! A row goes queued → claimed → invited → answered → ended. Each step is a compare-and-set, so a
//! node that has lost its lease cannot dial.

mod active;
mod backlog;
mod checkpoint;
mod claim;
mod dialling;
mod finish;
mod live;
mod progress;
mod recover;
mod reservation;

pub use active::{
    AccountLoad, account_load, for_conversation, for_live_conversation, list_active,
    unconnected_requests,
};
use backlog::Backlog;
pub use checkpoint::{CheckpointWrite, read_checkpoint};
pub use claim::{insert_claimed, interleave, pin};
pub use dialling::{
    DialProgress, Invite, mark_all_invited, mark_answered, mark_invited, mark_ringing,
};
pub(crate) use finish::end_all;
pub use finish::{
    AttemptEnding, FinishedAttempts, finish_attempt, finish_attempts, finish_attempts_claiming,
};
pub use live::in_progress_to;
pub use progress::{
    discard_undialled, insert_invited, insert_started, insert_undialled, mark_cancelled,
    mark_confirmed, mark_left, request_hangup, set_dialog, set_info,
};
pub use reservation::set_reservation;
use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use serde_json::Value;
use yunling_domain::billing::Reservation;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros, RequestId};

use crate::StoreError;
use crate::db::{backend, compare};
use crate::entity::attempt::{ActiveModel, Column, Entity, Model};

/// Cross-tenant operations for the dispatcher.
pub mod cross_tenant {
    pub use super::active::count_active_calls;
    pub use super::backlog::{Backlog, read_backlog};
    pub use super::claim::{
        ClaimRequest, ClaimedAttempts, claim_due, claim_from_backlog, queue_lengths,
    };
    pub use super::live::{ChannelUsage, channel_usage};
    pub use super::recover::{
        DeadNode, OrphanScope, UNOWNED_PREFIX, adopt_conversations, conversation_holders,
        dead_nodes, disown_conversations, ended_ids, hangup_requests, held_elsewhere,
        is_any_dialled_before, orphans, purge_ended, release, renew_leases, take_over, unfinished,
        unowned_name,
    };
}

/// An attempt's priority, stored in the `lane` column. Lower values are dialled first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[repr(i16)]
pub enum DialPriority {
    /// Click-to-call and contact-centre legs: a person is waiting. Negative because stored rows use
    /// the values from 0 up.
    Interactive = -1,
    /// A verification code: a person is waiting at a login page.
    Captcha = 0,
    /// A single notice.
    Notice = 1,
    /// One number of a batch.
    Batch = 2,
}

impl DialPriority {
    /// All priorities, in dialling order.
    pub const ALL: [Self; 4] = [Self::Interactive, Self::Captcha, Self::Notice, Self::Batch];

    /// Returns the writer that stores attempts of this priority and commits them as invited.
    /// Verification codes use the express writer, so that they do not queue behind a batch's
    /// writes.
    pub fn writer(self, store: &crate::Store) -> &crate::Writer {
        match self {
            Self::Captcha => store.express_writer(),
            Self::Interactive | Self::Notice | Self::Batch => store.writer(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[repr(i16)]
pub enum AttemptState {
    /// Waiting until it is due and there is capacity.
    Queued = 0,
    /// Claimed by a node, but not dialled yet.
    Claimed = 1,
    /// An INVITE may have been sent, so the attempt is never dialled again.
    Invited = 2,
    Answered = 3,
    /// Ended, with its CDR written.
    Ended = 4,
}

/// An attempt to be queued.
#[derive(Debug, Clone, PartialEq)]
pub struct NewAttempt {
    pub call_id: CallId,
    pub conversation_id: ConversationId,
    /// The request, which must be stored first.
    pub request_id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub priority: DialPriority,
    /// The callee, in E.164 form if it has one, and otherwise in national form.
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_as_entered: String,
    /// The caller ID; `None` to choose it when dialling.
    pub from_number: Option<String>,
    /// The earliest time to dial.
    pub due_at: Micros,
    /// From this time on, the attempt is not dialled and ends with result 1, reason 2
    /// (docs/spec/RESOLUTIONS.md, at a limit).
    pub deadline_at: Micros,
    /// The outbound policy rule that allowed the call.
    pub rule: Option<String>,
    pub created_at: Micros,
    /// Present on the legs of contact-centre calls.
    pub info: Option<LegInfo>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Attempt {
    pub id: i64,
    /// The attempt as queued, but with the latest `from_number` and `rule`.
    pub queued: NewAttempt,
    pub state: AttemptState,
    /// The node that claimed the attempt.
    pub node: Option<String>,
    /// Until when that node is presumed alive.
    pub lease_until: Option<Micros>,
    /// When the INVITE was recorded, just before it was sent.
    pub invited_at: Option<Micros>,
    /// The last trunk tried.
    pub trunk: Option<String>,
    /// The number of trunks tried, including the last.
    pub try_no: u8,
    /// When the first 180 or 183 arrived.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    /// For a leg that leaves its conversation early, this is set before the state is
    /// [`AttemptState::Ended`].
    pub ended_at: Option<Micros>,
    /// The SIP dialog state needed to end an answered leg after a crash.
    pub dialog: Option<Value>,
    /// The DTMF key that the callee pressed to confirm.
    pub input_key: Option<char>,
    /// The result of a leg that has left its conversation, as serialised by the conversation
    /// runtime.
    pub leg_result: Option<Value>,
    /// When the attempt was cancelled, or its conversation was asked to end.
    pub cancelled_at: Option<Micros>,
    pub reservation: Option<Box<Reservation>>,
}

impl NewAttempt {
    /// Whether the conversation can have several legs.
    pub fn is_multi_leg(&self) -> bool {
        self.priority == DialPriority::Interactive || self.info.is_some()
    }
}

impl TryFrom<Model> for Attempt {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let undecodable = |detail: String| StoreError::Undecodable { table: "attempt", detail };
        let priority = DialPriority::ALL
            .into_iter()
            .find(|priority| *priority as i16 == row.lane)
            .ok_or_else(|| undecodable(format!("the lane {}", row.lane)))?;
        let state = match row.state {
            0 => AttemptState::Queued,
            1 => AttemptState::Claimed,
            2 => AttemptState::Invited,
            3 => AttemptState::Answered,
            4 => AttemptState::Ended,
            other => return Err(undecodable(format!("the state {other}"))),
        };
        let try_no =
            u8::try_from(row.try_no).map_err(|_| undecodable(format!("try {}", row.try_no)))?;
        Ok(Self {
            id: row.id,
            queued: NewAttempt {
                call_id: CallId::new(row.call_id),
                conversation_id: ConversationId::new(row.conversation_id),
                request_id: RequestId::new(row.request_id),
                account: AccountId::new(row.account),
                application: ApplicationId::new(row.application),
                priority,
                to_number: row.to_number,
                to_as_entered: row.to_shown,
                from_number: row.from_number,
                due_at: Micros(row.due_at),
                deadline_at: Micros(row.deadline_at),
                rule: row.rule,
                created_at: Micros(row.created_at),
                info: row.info.and_then(|info| serde_json::from_value(info).ok()),
            },
            state,
            node: row.node,
            lease_until: row.lease_until.map(Micros),
            invited_at: row.invited_at.map(Micros),
            trunk: row.trunk,
            try_no,
            ring_at: row.ring_at.map(Micros),
            answered_at: row.answered_at.map(Micros),
            ended_at: row.ended_at.map(Micros),
            dialog: row.dialog,
            input_key: row.input_key.and_then(|key| key.chars().next()),
            leg_result: row.left_as,
            cancelled_at: row.cancelled_at.map(Micros),
            reservation: row
                .reservation
                .as_deref()
                .map(reservation::decode)
                .transpose()?
                .map(Box::new),
        })
    }
}

fn from_rows(rows: Vec<Model>) -> Result<Vec<Attempt>, StoreError> {
    rows.into_iter().map(Attempt::try_from).collect()
}

/// Queues attempts. Their request must be stored earlier or in the same transaction.
///
/// # Errors
/// [`StoreError::Conflict`] if a call ID exists or the request is missing.
pub async fn insert(tx: &impl ConnectionTrait, new: &[NewAttempt]) -> Result<(), StoreError> {
    backend::insert_all(tx, new.iter().map(row).collect()).await
}

fn row(new: &NewAttempt) -> ActiveModel {
    ActiveModel {
        id: NotSet,
        call_id: Set(new.call_id.to_string()),
        conversation_id: Set(new.conversation_id.to_string()),
        request_id: Set(new.request_id.to_string()),
        account: Set(new.account.to_string()),
        application: Set(new.application.to_string()),
        lane: Set(new.priority as i16),
        to_number: Set(new.to_number.clone()),
        to_shown: Set(new.to_as_entered.clone()),
        state: Set(AttemptState::Queued as i16),
        due_at: Set(new.due_at.0),
        deadline_at: Set(new.deadline_at.0),
        node: Set(None),
        lease_until: Set(None),
        invited_at: Set(None),
        trunk: Set(None),
        try_no: Set(0),
        from_number: Set(new.from_number.clone()),
        ring_at: Set(None),
        answered_at: Set(None),
        ended_at: Set(None),
        dialog: Set(None),
        input_key: Set(None),
        rule: Set(new.rule.clone()),
        created_at: Set(new.created_at.0),
        left_as: Set(None),
        info: Set(new.info.as_ref().map(|info| serde_json::json!(info))),
        cancelled_at: Set(None),
        reservation: Set(None),
    }
}

/// Returns a request's attempts in the order they were queued.
pub async fn for_request(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
) -> Result<Vec<Attempt>, StoreError> {
    let rows = Entity::find()
        .filter(Column::RequestId.eq(request.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    from_rows(rows)
}

/// Returns those of `requests` that have a dialled attempt, each with the node that dialled it.
pub async fn dialled_requests(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    requests: &[RequestId],
) -> Result<Vec<(RequestId, Option<String>)>, StoreError> {
    if requests.is_empty() {
        return Ok(Vec::new());
    }
    let rows: Vec<(String, Option<String>)> = Entity::find()
        .select_only()
        .columns([Column::RequestId, Column::Node])
        .distinct()
        .filter(compare::keys_in_account(
            Column::RequestId,
            requests.iter().map(RequestId::as_str),
            Column::Account,
            account.as_str(),
        ))
        .filter(Column::InvitedAt.is_not_null())
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|(request, node)| (RequestId::new(request), node)).collect())
}

pub async fn for_call(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    call: &CallId,
) -> Result<Option<Attempt>, StoreError> {
    Entity::find()
        .filter(Column::CallId.eq(call.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?
        .map(Attempt::try_from)
        .transpose()
}

/// Counts the account's queued attempts of one priority.
pub async fn queue_len(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    priority: DialPriority,
) -> Result<u64, StoreError> {
    claim::count_queued(connection, account, priority).await
}
