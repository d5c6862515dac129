//! The ledger, top-ups and adjustments.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{Operator, ReadBilling};
use yunling_app::billing::ledger::{self, Posting};
use yunling_domain::AccountId;
use yunling_store::billing::ledger::{EntryKind, LedgerEntry as StoredEntry, LedgerFilter};

use super::Amount;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::IdempotentResponse;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::tags::Tags;

/// The kind of a ledger entry.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case", remote = "EntryKind")]
enum LedgerEntryKind {
    Charge,
    TopUp,
    Adjustment,
}

/// One change to a balance, in yuan.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct LedgerEntry {
    /// Unique within the ledger.
    id: String,
    at: String,
    kind: LedgerEntryKind,
    /// The account of a charged call, or else the payer.
    account_sid: String,
    /// Negative for a charge or a deduction.
    amount: Amount,
    /// The balance after this entry. Absent for a sub-account whose parent pays.
    balance: Option<Amount>,
    /// A charge's call ID, or the operator's reference.
    reference: String,
    note: Option<String>,
    /// Who posted a top-up or adjustment. Shown only to operators.
    who: Option<String>,
}

impl LedgerEntry {
    fn new(entry: StoredEntry, reader: &AccountId, is_operator: bool) -> Self {
        Self {
            id: entry.at.0.to_string(),
            at: format_time(entry.at),
            kind: entry.kind.into(),
            amount: Amount(entry.amount),
            balance: (entry.payer == *reader).then_some(Amount(entry.balance)),
            account_sid: entry.sub_account.unwrap_or(entry.payer).to_string(),
            reference: entry.reference,
            note: entry.note,
            who: entry.actor.filter(|_| is_operator),
        }
    }
}

/// A page of ledger entries.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct LedgerPage {
    /// Newest first.
    entries: Vec<LedgerEntry>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// A top-up or adjustment.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct NewLedgerEntry {
    /// In yuan. Only an adjustment may be negative.
    amount: Amount,
    /// Your ID for the entry, such as a payment number, of up to 64 characters. A repeat with the
    /// same amount returns the first entry; one with another amount fails with `conflict`.
    reference: String,
    /// Up to 200 characters. The tenant can read it.
    note: Option<String>,
}

#[derive(ApiResponse)]
enum PostResponse {
    /// The entry is in the ledger.
    #[oai(status = 201)]
    Created(Json<LedgerEntry>),
}

async fn post(
    app: &App,
    operator: &Operator,
    sid: String,
    posting: &Posting,
) -> Result<IdempotentResponse<PostResponse>, Problem> {
    let payer = AccountId::new(sid);
    let posted = ledger::post(app, operator, &payer, posting).await?;
    let created = |entry| PostResponse::Created(Json(LedgerEntry::new(entry, &payer, true)));
    Ok(IdempotentResponse::new(posted, created))
}

pub(super) struct LedgerApi;

#[OpenApi]
impl LedgerApi {
    /// List ledger entries
    ///
    /// Returns charges, top-ups and adjustments, newest first. A sub-account whose parent pays sees
    /// only its own charges. Requires the `billing:read` scope.
    #[oai(
        path = "/api/v1/billing/ledger",
        method = "get",
        operation_id = "listLedger",
        tag = "Tags::Billing"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_ledger(
        &self,
        principal: ScopedPrincipal<ReadBilling>,
        app: Data<&App>,
        /// Only entries of this kind.
        kind: Query<Option<LedgerEntryKind>>,
        /// Filter by account.
        #[oai(name = "accountSid")]
        account_sid: Query<Option<String>>,
        /// A charge's call ID, or the operator's reference.
        reference: Query<Option<String>>,
        /// Only changes at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Only changes before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<LedgerPage>, Problem> {
        let given =
            |text: Option<String>| Some(text?.trim().to_owned()).filter(|text| !text.is_empty());
        let filter = LedgerFilter {
            kind: kind.0.map(Into::into),
            account: given(account_sid.0).map(AccountId::new),
            reference: given(reference.0),
            at: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
        };
        let (reader, page) = (&principal.0, parse_page(limit.0, cursor.0.as_deref())?);
        let page = ledger::list(&app, reader, filter, &page).await?;
        let entry = |entry| LedgerEntry::new(entry, reader.account(), reader.is_operator());
        Ok(Json(LedgerPage {
            entries: page.rows.into_iter().map(entry).collect(),
            next_cursor: page.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Top up a balance
    ///
    /// Records a payment. Batches and campaigns that were paused for lack of funds resume. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/system/balances/:sid/top-ups",
        method = "post",
        operation_id = "topUpBalance",
        tag = "Tags::Billing"
    )]
    async fn top_up_balance(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The account.
        sid: Path<String>,
        body: JsonBody<NewLedgerEntry>,
    ) -> Result<IdempotentResponse<PostResponse>, Problem> {
        let NewLedgerEntry { amount, reference, note } = body.0;
        let posting = Posting::top_up(amount.0, &reference, &note.unwrap_or_default())?;
        post(&app, &operator.0, sid.0, &posting).await
    }

    /// Adjust a balance
    ///
    /// Adds or deducts an amount, such as a refund or a correction. It may exceed the credit limit,
    /// and does not count towards spending limits. For platform operators only.
    #[oai(
        path = "/api/v1/system/balances/:sid/adjustments",
        method = "post",
        operation_id = "adjustBalance",
        tag = "Tags::Billing"
    )]
    async fn adjust_balance(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The account.
        sid: Path<String>,
        body: JsonBody<NewLedgerEntry>,
    ) -> Result<IdempotentResponse<PostResponse>, Problem> {
        let NewLedgerEntry { amount, reference, note } = body.0;
        let posting = Posting::adjustment(amount.0, &reference, &note.unwrap_or_default())?;
        post(&app, &operator.0, sid.0, &posting).await
    }
}
