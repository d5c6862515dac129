//! Monthly statements.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadBilling;
use yunling_app::billing::statement::{self, Statement};
use yunling_app::cdrs::statement_workbook;

use super::Amount;
use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// An account's charges and payments in one calendar month.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MonthlyStatement {
    /// The month, such as `2026-11`.
    month: String,
    /// The account's time zone, which defines the days.
    zone: String,
    /// Absent if the account has no balance of its own.
    opening_balance: Option<Amount>,
    top_ups: Amount,
    adjustments: Amount,
    charges: Amount,
    /// The part of `charges` that came from the parent account's balance.
    paid_by_parent: Amount,
    /// Absent if the account has no balance of its own.
    closing_balance: Option<Amount>,
    /// The number of charged legs.
    legs: u64,
    /// The number of workbooks needed to list every charged leg.
    parts: u64,
    /// Every day of the month, oldest first.
    days: Vec<StatementDay>,
    /// The account and its sub-accounts, if they had charges.
    accounts: Vec<StatementAccount>,
}

/// The ledger's totals on one day.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct StatementDay {
    /// The date, such as `2026-11-24`.
    date: String,
    /// The number of charged legs.
    legs: u64,
    charges: Amount,
    top_ups: Amount,
    adjustments: Amount,
}

/// The charges of one account.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct StatementAccount {
    account: String,
    /// The display name. Absent if it was deleted.
    name: Option<String>,
    /// The number of charged legs.
    legs: u64,
    charges: Amount,
}

impl From<Statement> for MonthlyStatement {
    fn from(statement: Statement) -> Self {
        let days = statement.days.iter().map(|(date, totals)| StatementDay {
            date: date.to_string(),
            legs: totals.legs,
            charges: totals.charges.into(),
            top_ups: totals.top_ups.into(),
            adjustments: totals.adjustments.into(),
        });
        let accounts = statement.accounts.iter().map(|(id, account)| StatementAccount {
            account: id.to_string(),
            name: account.name.clone(),
            legs: account.totals.legs,
            charges: account.totals.charges.into(),
        });
        Self {
            month: statement.month.to_string(),
            zone: statement.month.zone.name().to_owned(),
            opening_balance: statement.opening_balance.map(Amount),
            top_ups: statement.total.top_ups.into(),
            adjustments: statement.total.adjustments.into(),
            charges: statement.total.charges.into(),
            paid_by_parent: statement.paid_by_parent.into(),
            closing_balance: statement.closing_balance().map(Amount),
            legs: statement.total.legs,
            parts: statement.parts(),
            days: days.collect(),
            accounts: accounts.collect(),
        }
    }
}

pub(super) struct StatementsApi;

#[OpenApi]
impl StatementsApi {
    /// Get a monthly statement
    ///
    /// Returns the ledger's totals by day and account. A charge belongs to the day on which its
    /// conversation ended. A sub-account that spends its parent's balance sees only its own
    /// charges. Requires the `billing:read` scope.
    #[oai(
        path = "/api/v1/billing/statement",
        method = "get",
        operation_id = "getStatement",
        tag = "Tags::Billing"
    )]
    async fn get_statement(
        &self,
        principal: ScopedPrincipal<ReadBilling>,
        app: Data<&App>,
        /// A month in the account's time zone, such as `2026-11`. Default: the current month.
        month: Query<Option<String>>,
    ) -> Result<Json<MonthlyStatement>, Problem> {
        Ok(Json(statement::get(&app, &principal.0, month.0.as_deref()).await?.into()))
    }

    /// Download a monthly statement for Excel
    ///
    /// A localised workbook with the month's totals, its top-ups and adjustments, and up to 200,000
    /// charged legs. Requires the `billing:read` scope. Call details also require `calls:read`, and
    /// those of sub-accounts `accounts:manage`.
    #[oai(
        path = "/api/v1/billing/statement.xlsx",
        method = "get",
        operation_id = "downloadStatement",
        tag = "Tags::Billing"
    )]
    async fn download_statement(
        &self,
        principal: ScopedPrincipal<ReadBilling>,
        app: Data<&App>,
        /// A month in the account's time zone, such as `2026-11`. Default: the current month.
        month: Query<Option<String>>,
        /// From 1 to the statement's `parts`. Default: 1.
        part: Query<Option<u32>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let (month, part) = (month.0.as_deref(), part.0.unwrap_or(1).into());
        let lang = FileLanguage::or_default(language.0);
        Ok(statement_workbook::render(&app, &principal.0, month, part, lang).await?.into())
    }
}
