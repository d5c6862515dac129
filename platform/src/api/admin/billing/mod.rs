//! Tariffs, balances, statements and revenue.

mod amount;
mod balance;
mod ledger;
mod revenue;
mod statements;
mod tariffs;

pub(crate) use amount::Amount;
use poem_openapi::OpenApi;

pub(super) fn operations() -> impl OpenApi {
    (
        balance::BalanceApi,
        ledger::LedgerApi,
        tariffs::TariffsApi,
        statements::StatementsApi,
        revenue::RevenueApi,
    )
}
