//! Balances.

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadBilling;
use yunling_app::billing::balance::{self, BalanceView, Funding, OwnFunds};
use yunling_app::config::snapshot::Billing;
use yunling_domain::billing::Balance;
use yunling_domain::policy::Rule;

use super::Amount;
use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::tags::Tags;

/// `off`: calls are free. `parent`: the parent account pays. `exhausted`, `daily_limit` and
/// `monthly_limit`: too little is left for the cheapest outbound call. `deleted`: the account no
/// longer exists.
#[derive(Debug, Clone, Copy, Default, Enum)]
#[oai(rename_all = "snake_case")]
enum BalanceStatus {
    #[default]
    Off,
    Parent,
    Ok,
    Low,
    Exhausted,
    DailyLimit,
    MonthlyLimit,
    Deleted,
}

/// An account's funds, in yuan. A sub-account whose parent pays has no amounts.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AccountBalance {
    account_sid: String,
    account_name: String,
    /// Whether the account's calls are charged.
    enabled: bool,
    status: BalanceStatus,
    /// The account that pays: this one or its parent.
    payer_sid: Option<String>,
    /// The name of the selling tariff.
    tariff: Option<String>,
    /// The sum of the ledger. Negative for a debt.
    amount: Option<Amount>,
    /// Set aside for live calls.
    reserved: Option<Amount>,
    /// What new calls can spend, given the credit limit, reservations and spending limits.
    available: Option<Amount>,
    /// How far the balance may fall below zero.
    credit_limit: Option<Amount>,
    daily_limit: Option<Amount>,
    monthly_limit: Option<Amount>,
    spent_today: Option<Amount>,
    spent_this_month: Option<Amount>,
    /// The threshold of the low-balance alert.
    low_balance: Option<Amount>,
    /// Whether the balance plus the credit limit is at or below that threshold.
    low: bool,
}

impl AccountBalance {
    fn new(view: BalanceView) -> Self {
        let funds = match &view.funding {
            Funding::Off(None) => Self::default(),
            Funding::Off(Some(balance)) => Self::default().with_totals(balance),
            Funding::Own(funds) => Self::own(funds),
            Funding::Parent(billing) => Self::billed(billing, BalanceStatus::Parent),
            Funding::Deleted(balance) => {
                Self { status: BalanceStatus::Deleted, ..Self::default() }.with_totals(balance)
            }
        };
        Self { account_sid: view.account.to_string(), account_name: view.name, ..funds }
    }

    fn with_totals(self, balance: &Balance) -> Self {
        Self {
            amount: Some(Amount(balance.amount)),
            reserved: Some(Amount(balance.reserved)),
            ..self
        }
    }

    fn billed(billing: &Billing, status: BalanceStatus) -> Self {
        Self {
            enabled: true,
            status,
            payer_sid: Some(billing.payer.to_string()),
            tariff: Some(billing.tariff_name.to_string()),
            ..Self::default()
        }
    }

    fn own(funds: &OwnFunds) -> Self {
        let status = match funds.blocked_by {
            Some(Rule::DailySpend) => BalanceStatus::DailyLimit,
            Some(Rule::MonthlySpend) => BalanceStatus::MonthlyLimit,
            Some(_) => BalanceStatus::Exhausted,
            None if funds.is_low => BalanceStatus::Low,
            None => BalanceStatus::Ok,
        };
        let limits = funds.billing.limits;
        Self {
            available: Some(Amount(funds.available)),
            credit_limit: Some(Amount(limits.credit)),
            daily_limit: limits.daily.map(Amount),
            monthly_limit: limits.monthly.map(Amount),
            spent_today: Some(Amount(funds.spent_today)),
            spent_this_month: Some(Amount(funds.spent_this_month)),
            low_balance: funds.billing.low_balance.map(Amount),
            low: funds.is_low,
            ..Self::billed(&funds.billing, status).with_totals(&funds.balance)
        }
    }
}

/// Every account's balance.
#[derive(Debug, Object)]
struct BalanceList {
    balances: Vec<AccountBalance>,
}

pub(super) struct BalanceApi;

#[OpenApi]
impl BalanceApi {
    /// Get the balance
    ///
    /// Returns the account's funds, limits and spending. It also succeeds while billing is off.
    /// Requires the `billing:read` scope.
    #[oai(
        path = "/api/v1/billing/balance",
        method = "get",
        operation_id = "getBalance",
        tag = "Tags::Billing"
    )]
    async fn get_balance(
        &self,
        principal: ScopedPrincipal<ReadBilling>,
        app: Data<&App>,
    ) -> Result<Json<AccountBalance>, Problem> {
        Ok(Json(AccountBalance::new(balance::get(&app, &principal.0).await?)))
    }

    /// List all balances
    ///
    /// Returns every account, including deleted ones that have funds or a debt. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/system/balances",
        method = "get",
        operation_id = "listBalances",
        tag = "Tags::Billing"
    )]
    async fn list_balances(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<BalanceList>, Problem> {
        let views = balance::list(&app, &operator.0).await?;
        Ok(Json(BalanceList { balances: views.into_iter().map(AccountBalance::new).collect() }))
    }
}
