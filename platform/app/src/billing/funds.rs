//! Checks that calls can be paid for before they are accepted or dispatched. This reserves nothing:
//! each leg does that when it is dialled.

use std::sync::Arc;

use yunling_domain::billing::{Balance, Direction, Money, Shortfall};
use yunling_domain::centre::PhoneType;
use yunling_domain::centre::acd::AgentView;
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Micros, Number};
use yunling_store::billing::balances;
use yunling_store::{ConnectionTrait, StoreError};

use crate::config::snapshot::{Account, Billing};
use crate::{App, AppError};

/// The suggested retry delay while live calls have reserved the funds.
const RETRY_AFTER_S: u32 = 30;

/// The funds that a conversation needs to start.
#[derive(Debug, Clone)]
pub struct FundsCheck {
    billing: Arc<Billing>,
    needed: Money,
    at: Micros,
}

/// When an accepted call is dialled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialling {
    Now,
    /// It can wait for live calls to release their reservations.
    Later,
}

impl FundsCheck {
    /// Prices one outbound leg to each number. Returns `None` if there is nothing to pay. Numbers
    /// without a rate are left to the outbound policy.
    pub fn new<'a>(
        account: &Account,
        numbers: impl IntoIterator<Item = &'a Number>,
        at: Micros,
    ) -> Option<Self> {
        let billing = account.billing.as_ref()?;
        let rates =
            numbers.into_iter().filter_map(|to| billing.tariff.find(Direction::Outbound, to, at));
        let needed = rates.map(|rate| rate.opening_amount()).sum();
        (needed > Money::ZERO).then(|| Self { billing: Arc::clone(billing), needed, at })
    }

    pub fn payer(&self) -> &AccountId {
        &self.billing.payer
    }

    pub fn needed(&self) -> Money {
        self.needed
    }

    /// Returns why the payer's balance is not enough once `promised` more is reserved, if it is not.
    pub fn shortfall(&self, balance: &Balance, promised: Money) -> Option<Shortfall> {
        let balance = Balance { reserved: balance.reserved + promised, ..*balance };
        balance.check(self.needed, &self.billing.limits, self.at).err()
    }

    /// Returns the error for a request that cannot be paid for. It does not state the balance, which
    /// the client may not be allowed to read.
    pub(crate) async fn refusal(
        &self,
        connection: &impl ConnectionTrait,
        dialling: Dialling,
    ) -> Result<Option<AppError>, StoreError> {
        let balance = balances::get(connection, self.payer()).await?;
        let Some(shortfall) = self.shortfall(&balance, Money::ZERO) else { return Ok(None) };
        let error = AppError::new(shortfall.code());
        if shortfall.is_temporary {
            let error = error.with_detail("calls in progress have reserved the remaining funds");
            return Ok((dialling == Dialling::Now).then(|| error.retry_after(RETRY_AFTER_S)));
        }
        Ok(Some(error.with_detail(if shortfall.rule == Rule::DailySpend {
            "the call's first minute would exceed the daily spending limit"
        } else if shortfall.rule == Rule::MonthlySpend {
            "the call's first minute would exceed the monthly spending limit"
        } else {
            "the balance does not cover the call's first minute"
        })))
    }
}

/// Returns the numbers that must be paid for before a customer is dialled: the customer's and, for
/// a queue, that of its most expensive reachable agent on an outside line.
pub fn numbers_to_pay(
    app: &App,
    account: &Account,
    customer: &str,
    queue: Option<&str>,
) -> Vec<Number> {
    if account.billing.is_none() {
        return Vec::new();
    }
    let agent = queue.and_then(|queue| {
        dearest_agent(account, &app.centre()?.agents(&account.id), queue, app.clock().now())
    });
    Number::parse_dialable(customer).ok().into_iter().chain(agent).collect()
}

/// Returns the outside line that costs most to call among a queue's reachable agents.
pub fn dearest_agent(
    account: &Account,
    agents: &[AgentView],
    queue: &str,
    now: Micros,
) -> Option<Number> {
    agents
        .iter()
        .filter(|view| view.sign_in.is_some() || view.agent.reached_off_duty)
        .filter(|view| view.agent.queues.contains_key(queue))
        .filter_map(outside_line)
        .max_by_key(|number| FundsCheck::new(account, [*number], now).map(|funds| funds.needed()))
        .cloned()
}

/// Returns the number that a call to the agent would ring, if it goes over a trunk.
pub fn outside_line(view: &AgentView) -> Option<&Number> {
    view.agent.pstn_number.as_ref().filter(|_| view.phone == Some(PhoneType::Pstn))
}
