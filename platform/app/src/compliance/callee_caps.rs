//! What the account has noted of a callee who has not asked for the call: whether its do-not-call
//! list has the number, and whether the number has had its calls of the day or the week. Notices ask
//! when they come in, and notices and batches right before they are dialled; campaigns go by the
//! same list, history and caps in their own decision.

use crate::App;
use crate::config::directory::Account;
use chrono_tz::Tz;
use std::collections::HashMap;
use yunling_domain::campaign::{Caps, PastCall, Zones};
use yunling_domain::policy::CalleeFacts;
use yunling_domain::{AccountId, CallId, Micros, Number};
use yunling_store::campaigns::platform_side::{hold_callees, past_calls};
use yunling_store::{ConnectionTrait, RequestKind, StoreError, attempts, calls, do_not_call};

/// The facts for the gate. A call that its callee asks for has none.
///
/// # Errors
/// Those of a read.
pub async fn gather(
    app: &App,
    account: &Account,
    kind: RequestKind,
    to: &Number,
    now: Micros,
) -> Result<CalleeFacts, StoreError> {
    if !kind.is_unasked() {
        return Ok(CalleeFacts::default());
    }
    let reader = app.store().reader();
    let listed = do_not_call::among(reader, &account.id, &[&to.stored()]).await?;
    let is_capped = match CapCheck::of(account, kind, to) {
        Some(check) => check.is_reached(reader, now).await?,
        None => false,
    };
    Ok(CalleeFacts { is_listed: !listed.is_empty(), is_capped })
}

/// Calls of the account to these callees since an instant that they had not asked for: those that are over,
/// those that are under way, and those that a campaign has just sent out.
///
/// # Errors
/// Those of a read.
pub(crate) async fn past(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    callees: &[&str],
    since: Micros,
) -> Result<HashMap<String, Vec<PastCall>>, StoreError> {
    let mut past = past_calls(connection, account, callees, since).await?;
    let others = [RequestKind::Notice, RequestKind::Batch, RequestKind::Queue];
    // In this order: a call that ends between the two reads is in both, and never in neither.
    let live = attempts::under_way_to(connection, account, callees, &others).await?;
    let over = calls::dialled_to(connection, account, callees, &others, since).await?;
    let each: HashMap<CallId, (String, PastCall)> =
        live.into_iter().chain(over).map(|(id, number, call)| (id, (number, call))).collect();
    for (number, call) in each.into_values() {
        past.entry(number).or_default().push(call);
    }
    Ok(past)
}

/// The account's caps for one callee. To be asked once more in the transaction that notes the call as
/// dialled: of two calls at the same moment the second then sees the first.
#[derive(Debug, Clone)]
pub struct CapCheck {
    account: AccountId,
    caps: Caps,
    /// The callee's.
    zone: Tz,
    to: String,
}

impl CapCheck {
    /// Nothing where no cap holds: the account has none, the callee asks for the call, or a campaign
    /// has counted it when it was sent out.
    pub fn of(account: &Account, kind: RequestKind, to: &Number) -> Option<Self> {
        let holds = matches!(kind, RequestKind::Notice | RequestKind::Batch);
        (holds && !account.callee_caps.is_none()).then(|| Self {
            account: account.id.clone(),
            caps: account.callee_caps,
            zone: Zones::with_default(account.zone).of(to),
            to: to.stored(),
        })
    }

    /// Whether the callee has had its calls. Until the transaction's end nobody else finds out.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn refuses(
        &self,
        tx: &impl ConnectionTrait,
        now: Micros,
    ) -> Result<bool, StoreError> {
        hold_callees(tx).await?;
        self.is_reached(tx, now).await
    }

    async fn is_reached(
        &self,
        connection: &impl ConnectionTrait,
        now: Micros,
    ) -> Result<bool, StoreError> {
        let since = Caps::known_since(now);
        let past = past(connection, &self.account, &[&self.to], since).await?;
        let calls = past.get(&self.to).map_or(&[][..], Vec::as_slice);
        Ok(self.caps.are_reached(self.zone, calls, now))
    }
}
