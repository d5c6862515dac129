//! The checks of a call request that read the database: the operator's safeguards, then funds. They
//! give the client an early answer, and each leg is checked again when it is dialled.

use yunling_domain::{Micros, Number};
use yunling_store::{ConnectionTrait, StoreError};

use super::safeguards::{LegPurpose, NumberCheck};
use crate::billing::funds::{Dialling, FundsCheck};
use crate::config::snapshot::Account;
use crate::requests::store_call::Precondition;
use crate::{App, AppError};

/// A leg over a trunk: the request's field, the number in it, and why it is called.
pub(crate) type RequestedLeg<'a> = (&'static str, &'a Number, LegPurpose);

/// Checks a request's legs together, so that no party is rung for a call that cannot continue.
pub(crate) async fn check(
    app: &App,
    account: &Account,
    legs: &[RequestedLeg<'_>],
    dialling: Dialling,
) -> Result<(), AppError> {
    RequestGate::new(app, account, legs, dialling)
        .refusal(app.store().reader())
        .await?
        .map_or(Ok(()), Err)
}

/// A [`check`] that can run in the transaction that stores the request.
#[derive(Clone)]
pub(crate) struct RequestGate {
    numbers: Vec<(&'static str, NumberCheck)>,
    funds: Option<FundsCheck>,
    dialling: Dialling,
    now: Micros,
}

impl RequestGate {
    pub(crate) fn new(
        app: &App,
        account: &Account,
        legs: &[RequestedLeg<'_>],
        dialling: Dialling,
    ) -> Self {
        let now = app.clock().now();
        let numbers = legs.iter().filter_map(|&(field, to, purpose)| {
            Some((field, NumberCheck::for_request(app, to, purpose)?))
        });
        let funds = FundsCheck::new(account, legs.iter().map(|&(_, to, _)| to), now);
        Self { numbers: numbers.collect(), funds, dialling, now }
    }
}

impl Precondition for RequestGate {
    async fn refusal(
        &self,
        connection: &impl ConnectionTrait,
    ) -> Result<Option<AppError>, StoreError> {
        for (field, number) in &self.numbers {
            if let Some(refusal) = number.refusal(connection, self.now).await? {
                return Ok(Some(refusal.to_error(field, self.now)));
            }
        }
        match &self.funds {
            Some(funds) => funds.refusal(connection, self.dialling).await,
            None => Ok(None),
        }
    }
}
