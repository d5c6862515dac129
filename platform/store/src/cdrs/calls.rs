//! Call detail records: exactly one for each leg, written when its attempt ends.
use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use serde_json::Value;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::billing::{Charge, Money};
use yunling_domain::campaign::PastCall;
use yunling_domain::conversation::ByeType;
use yunling_domain::records::call_quality::Mos;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros, RequestId};

use crate::cdrs::{CdrSource, call_counts, columns, key_list, number, rating, revenue};
use crate::db::{backend, compare};
use crate::entity::cdrs::call::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, RequestKind, StoreError, TimeRange};

/// A call detail record.
#[derive(Debug, Clone, PartialEq)]
pub struct Cdr {
    /// The `callid` of the public API.
    pub call_id: CallId,
    pub conversation_id: ConversationId,
    pub request_id: RequestId,
    pub application: ApplicationId,
    pub kind: RequestKind,
    /// The calling number: our caller ID, or the caller's number on an inbound leg.
    pub from_number: String,
    /// The callee, in the form of [`NewAttempt::to_number`](crate::attempts::NewAttempt).
    pub to_number: String,
    /// The last trunk tried.
    pub trunk: Option<String>,
    /// When the leg was first dialled.
    pub started_at: Micros,
    /// When the first 180 or 183 arrived.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    pub ended_at: Micros,
    /// The difference between the answer and end timestamps as they are printed; 0 if unanswered.
    pub duration_s: u32,
    /// 0 if and only if the callee answered.
    pub result: u8,
    /// Why the call was not answered.
    pub reason: Option<u8>,
    /// The `callCause` of the public API.
    pub cause: String,
    /// The party at fault.
    pub fault: Option<String>,
    /// The final SIP status, if any.
    pub sip_code: Option<u16>,
    /// The Q.850 cause, if any.
    pub q850: Option<u8>,
    /// The DTMF key that the callee pressed to confirm.
    pub input_key: Option<String>,
    pub media_stats: Option<Value>,
    /// The outbound policy rule that decided the call.
    pub rule: Option<String>,
    /// The leg's position in the conversation, published as `callSeq`.
    pub leg: u16,
    /// How the conversation ended, if it is multi-leg.
    pub bye_type: Option<ByeType>,
    /// `hangupReason`, an extension to the published interface, for multi-leg conversations.
    pub hangup_reason: Option<String>,
    /// The number of the agent whose phone was called.
    pub agent: Option<String>,
    /// The queue that the call came through.
    pub queue: Option<String>,
    /// The role of a contact-centre leg.
    pub role: Option<String>,
    /// Whether the call was answered but no media arrived.
    pub no_media: bool,
    /// The estimated audio quality.
    pub mos: Option<Mos>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// What the tenant pays, if the leg is billed.
    pub charge: Option<Charge>,
    /// What the operator pays, if the trunk has a cost rate for the leg. Never show it to a tenant.
    pub cost: Option<Money>,
}

impl Cdr {
    /// Whether this is a customer's incoming leg, whose `from_number` is the caller.
    pub fn is_inbound(&self) -> bool {
        self.kind == RequestKind::Inbound && self.leg == 0
    }

    pub(super) const fn is_rated(&self) -> bool {
        self.charge.is_some() || self.cost.is_some()
    }

    /// Whether a phone or trunk was tried. SIP phones and WebPhones have no trunk.
    pub fn was_dialled(&self) -> bool {
        self.trunk.is_some()
            || self.role.is_some()
                && self.agent.is_some()
                && (self.sip_code.is_some() || self.rule.is_none())
    }
}

/// Returns an SQL condition that the leg `alias` has no masked caller in `from_number`.
pub(crate) fn caller_is_visible(alias: &str) -> String {
    format!(
        "({alias}.kind <> 'inbound' OR {alias}.leg <> 0 OR COALESCE((SELECT click.masked FROM click \
         WHERE click.conversation_id = {alias}.conversation_id), 0) = 0)"
    )
}

/// Returns an SQL condition that the leg `alias` has no masked callee in `to_number`. It costs a
/// primary-key lookup in `click`.
pub(crate) fn callee_is_visible(alias: &str) -> String {
    format!(
        "NOT EXISTS (SELECT 1 FROM click WHERE click.conversation_id = {alias}.conversation_id \
         AND click.masked <> 0 AND click.caller_call_id <> {alias}.call_id)"
    )
}

/// A filter for listing calls. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct CallFilter {
    /// The callee, in stored form.
    pub to_number: Option<String>,
    /// Whether the reader sees masked numbers only in part. If so, a search by number does not
    /// match them.
    pub masked_numbers: bool,
    /// The caller ID.
    pub from_number: Option<String>,
    pub application: Option<ApplicationId>,
    pub request_id: Option<RequestId>,
    pub result: Option<u8>,
    pub kind: Option<RequestKind>,
    pub announcement: Option<AnnouncementClass>,
    pub agent: Option<String>,
    pub queue: Option<String>,
    /// Whether to return only the customer's leg of a contact-centre call.
    pub customers_only: bool,
    pub started: TimeRange,
}

impl TryFrom<Model> for Cdr {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let charge = row.charge.zip(row.rating.as_deref());
        Ok(Self {
            kind: RequestKind::parse(&row.kind, "call")?,
            call_id: CallId::new(row.call_id),
            conversation_id: ConversationId::new(row.conversation_id),
            request_id: RequestId::new(row.request_id),
            application: ApplicationId::new(row.application),
            from_number: row.from_number,
            to_number: row.to_number,
            trunk: row.trunk,
            started_at: Micros(row.started_at),
            ring_at: row.ring_at.map(Micros),
            answered_at: row.answered_at.map(Micros),
            ended_at: Micros(row.ended_at),
            duration_s: narrow(row.duration_s, "duration_s")?,
            result: narrow(row.result.into(), "result")?,
            reason: row.reason.map(|reason| narrow(reason.into(), "reason")).transpose()?,
            cause: row.cause,
            fault: row.fault,
            sip_code: row.sip_code.map(|code| narrow(code.into(), "sip_code")).transpose()?,
            q850: row.q850.map(|cause| narrow(cause.into(), "q850")).transpose()?,
            input_key: row.input_key,
            media_stats: row.figures,
            rule: row.rule,
            leg: narrow(row.leg.into(), "leg")?,
            bye_type: row.bye_type.map(bye_type).transpose()?,
            hangup_reason: row.hangup_reason,
            agent: row.agent,
            queue: row.queue,
            role: row.role,
            no_media: row.no_media.unwrap_or(false),
            mos: row.mos.map(|mos| narrow(mos.into(), "mos").map(Mos)).transpose()?,
            announcement: row.announcement.as_deref().and_then(AnnouncementClass::parse),
            charge: charge.map(|(amount, text)| rating::decode(amount, text)).transpose()?,
            cost: row.cost.map(Money),
        })
    }
}

fn bye_type(number: i16) -> Result<ByeType, StoreError> {
    let number: u8 = narrow(number.into(), "bye_type")?;
    ByeType::try_from(number).map_err(|detail| StoreError::Undecodable { table: "call", detail })
}

fn narrow<T: TryFrom<i64>>(value: i64, column: &str) -> Result<T, StoreError> {
    T::try_from(value)
        .map_err(|_| StoreError::Undecodable { table: "call", detail: format!("{column} {value}") })
}

/// Inserts CDRs.
///
/// # Errors
/// [`StoreError::Conflict`] if a call already has a CDR.
pub(crate) async fn insert(
    tx: &impl ConnectionTrait,
    records: &[(&AccountId, &Cdr)],
) -> Result<(), StoreError> {
    let mut rows: Vec<_> = records.iter().map(|(account, record)| row(account, record)).collect();
    // Without billing, its columns are left out of the statement.
    if records.iter().any(|(_, record)| record.is_rated()) {
        for (row, (_, record)) in rows.iter_mut().zip(records) {
            row.charge = Set(record.charge.map(|charge| charge.amount.0));
            row.rating = Set(record.charge.as_ref().map(rating::encode));
            row.cost = Set(record.cost.map(|cost| cost.0));
        }
        revenue::add_cdrs(tx, records).await?;
    }
    backend::insert_all(tx, rows).await?;
    call_counts::add_cdrs(tx, records).await
}

fn row(account: &AccountId, record: &Cdr) -> ActiveModel {
    ActiveModel {
        call_id: Set(record.call_id.to_string()),
        conversation_id: Set(record.conversation_id.to_string()),
        request_id: Set(record.request_id.to_string()),
        account: Set(account.to_string()),
        application: Set(record.application.to_string()),
        kind: Set(record.kind.as_str().to_owned()),
        from_number: Set(record.from_number.clone()),
        to_number: Set(record.to_number.clone()),
        trunk: Set(record.trunk.clone()),
        started_at: Set(record.started_at.0),
        ring_at: Set(record.ring_at.map(|at| at.0)),
        answered_at: Set(record.answered_at.map(|at| at.0)),
        ended_at: Set(record.ended_at.0),
        duration_s: Set(record.duration_s.into()),
        result: Set(record.result.into()),
        reason: Set(record.reason.map(i16::from)),
        cause: Set(record.cause.clone()),
        fault: Set(record.fault.clone()),
        // SIP statuses end at 699 (RFC 3261 §21).
        sip_code: Set(record.sip_code.map(|code| i16::try_from(code).unwrap_or(i16::MAX))),
        q850: Set(record.q850.map(i16::from)),
        input_key: Set(record.input_key.clone()),
        figures: Set(record.media_stats.clone()),
        rule: Set(record.rule.clone()),
        leg: Set(record.leg.cast_signed()),
        bye_type: Set(record.bye_type.map(|bye_type| bye_type.number().into())),
        hangup_reason: Set(record.hangup_reason.clone()),
        agent: Set(record.agent.clone()),
        queue: Set(record.queue.clone()),
        role: Set(record.role.clone()),
        no_media: Set(Some(record.no_media)),
        mos: Set(record.mos.map(|mos| mos.0.cast_signed())),
        announcement: Set(record.announcement.map(|class| class.as_str().to_owned())),
        charge: NotSet,
        rating: NotSet,
        cost: NotSet,
    }
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    call: &CallId,
) -> Result<Option<Cdr>, StoreError> {
    Entity::find_by_id(call.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?
        .map(Cdr::try_from)
        .transpose()
}

/// Returns those of the calls that exist, unordered and without media statistics.
pub async fn get_many(
    connection: &impl CdrSource,
    account: &AccountId,
    calls: &[&str],
) -> Result<Vec<Cdr>, StoreError> {
    let database = connection.get_database_backend();
    let (is_among, ids) = key_list::is_among(database, calls.iter().copied());
    let sql = format!(
        "SELECT {} FROM \"call\" AS c WHERE c.call_id {is_among} AND c.account || '' = ?",
        columns::COLUMNS,
    );
    let values = vec![ids, account.as_str().into()];
    connection.read_cdrs(backend::statement(database, &sql, values)).await
}

/// Returns a conversation's calls in dialling order.
pub async fn for_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Vec<Cdr>, StoreError> {
    let rows = Entity::find()
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(compare::eq_unindexed(Column::Account, account.as_str()))
        .order_by_asc(Column::StartedAt)
        .order_by_asc(Column::CallId)
        .all(connection)
        .await?;
    rows.into_iter().map(Cdr::try_from).collect()
}

/// Returns the legs of these conversations from `first_leg` on, in order within each conversation
/// and without media statistics.
pub async fn for_conversations(
    connection: &impl CdrSource,
    account: &AccountId,
    conversations: &[ConversationId],
    first_leg: u16,
) -> Result<Vec<Cdr>, StoreError> {
    if conversations.is_empty() {
        return Ok(Vec::new());
    }
    let database = connection.get_database_backend();
    let (is_among, ids) = key_list::is_among(database, conversations.iter().map(|id| id.as_str()));
    // `|| ''` avoids the account index; see `compare::keys_in_account`.
    let sql = format!(
        "SELECT {} FROM \"call\" AS c WHERE c.conversation_id {is_among} AND c.leg + 0 >= ? \
         AND c.account || '' = ?",
        columns::COLUMNS,
    );
    let values = vec![ids, i32::from(first_leg).into(), account.as_str().into()];
    let mut legs = connection.read_cdrs(backend::statement(database, &sql, values)).await?;
    // They are nearly in order already, but the database would copy every row to sort them.
    legs.sort_unstable_by(|a, b| {
        (&a.conversation_id, a.leg, &a.call_id).cmp(&(&b.conversation_id, b.leg, &b.call_id))
    });
    Ok(legs)
}

/// Returns the ended calls of these kinds to these numbers that were dialled since `since`, each
/// with its ID and callee.
pub async fn dialled_to(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[&str],
    kinds: &[RequestKind],
    since: Micros,
) -> Result<Vec<(CallId, String, PastCall)>, StoreError> {
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let rows: Vec<(String, String, String, i64)> = Entity::find()
        .select_only()
        .columns([Column::CallId, Column::ToNumber, Column::FromNumber, Column::StartedAt])
        .filter(Column::Account.eq(account.as_str()))
        .filter(number::is_among("to_number", numbers))
        .filter(Column::StartedAt.gte(since.0))
        .filter(Column::Kind.is_in(kinds.iter().map(|kind| kind.as_str())))
        // Only calls dialled over a trunk count.
        .filter(Column::Trunk.is_not_null())
        .into_tuple()
        .all(connection)
        .await?;
    let call = |(id, to, from, at): (String, String, String, i64)| {
        let from = Some(from).filter(|from| !from.is_empty());
        (CallId::new(id), to, PastCall { at: Micros(at), from })
    };
    Ok(rows.into_iter().map(call).collect())
}

/// Lists the account's calls, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CallFilter,
    page: &PageRequest,
) -> Result<Page<Cdr>, StoreError> {
    let mut find = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(compare::within(Column::StartedAt, filter.started));
    if let Some(number) = &filter.to_number {
        find = find.filter(number::is_among("to_number", &[number.as_str()]));
        if filter.masked_numbers {
            find = find.filter(Expr::cust(callee_is_visible("\"call\"")));
        }
    }
    if let Some(number) = &filter.from_number {
        find = find.filter(number::is_among("from_number", &[number.as_str()]));
        if filter.masked_numbers {
            find = find.filter(Expr::cust(caller_is_visible("\"call\"")));
        }
    }
    for (column, value) in [
        (Column::Kind, filter.kind.map(RequestKind::as_str)),
        (Column::Agent, filter.agent.as_deref()),
        (Column::Queue, filter.queue.as_deref()),
        (Column::Announcement, filter.announcement.map(AnnouncementClass::as_str)),
    ] {
        if let Some(value) = value {
            find = find.filter(column.eq(value));
        }
    }
    if filter.customers_only {
        find = find.filter(Expr::cust("(role IS NULL OR role = 'customer')"));
    }
    if let Some(application) = &filter.application {
        find = find.filter(Column::Application.eq(application.as_str()));
    }
    if let Some(request) = &filter.request_id {
        find = find.filter(Column::RequestId.eq(request.as_str()));
    }
    if let Some(result) = filter.result {
        find = find.filter(Column::Result.eq(i16::from(result)));
    }
    let rows = page.select(find, Column::StartedAt, Column::CallId).all(connection).await?;
    let rows = rows.into_iter().map(Cdr::try_from).collect::<Result<Vec<_>, _>>()?;
    Ok(Page::from_rows(rows, page, |row| Cursor {
        at: row.started_at,
        id: row.call_id.to_string(),
    }))
}
