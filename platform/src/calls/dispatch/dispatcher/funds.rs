//! Checks a batch's or campaign's call against its payer's funds before it takes a permit.

use std::collections::HashSet;

use yunling_app::billing::funds::{FundsCheck, numbers_to_pay};
use yunling_app::billing::pause::pause_unpaid;
use yunling_app::config::snapshot::Account;
use yunling_domain::{Micros, RequestId};
use yunling_store::attempts::{DialPriority, NewAttempt};

use super::Dispatcher;
use crate::calls::dispatch::funds::{FUNDS_POLL_MS, Unfunded};

impl Dispatcher {
    /// Returns the funds that the call needs, or when to check again. Pauses its batch or campaign
    /// if they are exhausted. `pausing` has those that this round has paused.
    pub(super) fn check_funds(
        &self,
        account: Option<&Account>,
        row: &NewAttempt,
        pausing: &mut HashSet<RequestId>,
        now: Micros,
    ) -> Result<Option<FundsCheck>, Micros> {
        let Some(account) = account.filter(|_| row.priority == DialPriority::Batch) else {
            return Ok(None);
        };
        let app = &self.context.app;
        let queue = row.info.as_ref().and_then(|info| info.queue.as_deref());
        let numbers = numbers_to_pay(app, account, &row.to_number, queue);
        let funds = FundsCheck::new(account, &numbers, now);
        let Some(unfunded) = self.context.halted.balances.check(funds.as_ref()) else {
            return Ok(funds);
        };
        if let Unfunded::Exhausted(shortfall) = unfunded
            && pausing.insert(row.request_id.clone())
        {
            let (app, row) = (app.clone(), row.clone());
            self.running.spawn(async move { pause_unpaid(&app, &row, &numbers, shortfall).await });
        }
        Err(now.plus_ms(FUNDS_POLL_MS))
    }
}
