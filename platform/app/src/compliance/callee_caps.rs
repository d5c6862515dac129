//! Do-not-call and daily or weekly cap checks for calls that the callee did not request. Notices
//! are checked on arrival; notices and batches are checked just before dialling. Campaigns apply
//! the same list, history and caps in their own decision.

use std::collections::HashMap;

use chrono_tz::Tz;
use yunling_domain::campaign::{Caps, PastCall, Zones};
use yunling_domain::policy::CalleeDetails;
use yunling_domain::{AccountId, CallId, Micros, Number};
use yunling_store::campaigns::cross_tenant::{lock_callees, past_calls};
use yunling_store::cdrs::calls;
use yunling_store::compliance::do_not_call;
use yunling_store::{
    ConnectionTrait, DatabaseTransaction, MergeableWrite, RequestKind, StoreError, Urgency,
    WritePriority, attempts,
};

use crate::App;
use crate::config::snapshot::Account;

/// Returns the callee's do-not-call and cap status for the outbound policy check. Calls that the
/// callee requested are exempt.
///
/// # Errors
/// The database read fails.
pub async fn callee_details(
    app: &App,
    account: &Account,
    kind: RequestKind,
    to: &Number,
    now: Micros,
) -> Result<CalleeDetails, StoreError> {
    let Some(query) = CalleeQuery::new(account, kind, to, now) else {
        return Ok(CalleeDetails::default());
    };
    Ok(run_queries(app.store().reader(), &[query]).await?.pop().unwrap_or_default())
}

/// Like [`callee_details`], for a call that is about to be dialled. The writer merges the queries
/// of all calls in one tick.
///
/// # Errors
/// The database is unavailable.
pub async fn callee_details_at_tick(
    app: &App,
    account: &Account,
    kind: RequestKind,
    to: &Number,
) -> Result<CalleeDetails, StoreError> {
    match CalleeQuery::new(account, kind, to, app.clock().now()) {
        Some(query) => {
            app.store().writer().merge(WritePriority::Live, Urgency::NextTick, query).await
        }
        None => Ok(CalleeDetails::default()),
    }
}

/// A query for one callee's do-not-call and cap status.
struct CalleeQuery {
    account: AccountId,
    to: String,
    cap: Option<CapCheck>,
    now: Micros,
}

impl CalleeQuery {
    fn new(account: &Account, kind: RequestKind, to: &Number, now: Micros) -> Option<Self> {
        kind.is_unsolicited().then(|| Self {
            account: account.id.clone(),
            to: to.stored(),
            cap: CapCheck::new(account, kind, to),
            now,
        })
    }
}

impl MergeableWrite for CalleeQuery {
    type Output = CalleeDetails;

    async fn write_all(
        tx: &DatabaseTransaction,
        queries: &[Self],
    ) -> Result<Vec<CalleeDetails>, StoreError> {
        run_queries(tx, queries).await
    }
}

async fn run_queries(
    connection: &impl ConnectionTrait,
    queries: &[CalleeQuery],
) -> Result<Vec<CalleeDetails>, StoreError> {
    let mut callees: HashMap<&AccountId, Vec<&str>> = HashMap::new();
    let mut checks = Vec::new();
    for query in queries {
        callees.entry(&query.account).or_default().push(&query.to);
        checks.push((query.cap.as_ref(), query.now));
    }
    let mut listed = HashMap::new();
    for (account, callees) in callees {
        listed.insert(account, do_not_call::find_listed(connection, account, &callees).await?);
    }
    let capped = caps_reached(connection, &checks).await?;
    let details = queries.iter().zip(capped).map(|(query, is_capped)| CalleeDetails {
        is_do_not_call: listed[&query.account].contains(&query.to),
        is_capped,
    });
    Ok(details.collect())
}

/// Returns the account's unsolicited calls to these callees since `since`: ended, in progress, or
/// just queued by a campaign.
///
/// # Errors
/// The database read fails.
pub(crate) async fn call_history(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    callees: &[&str],
    since: Micros,
) -> Result<HashMap<String, Vec<PastCall>>, StoreError> {
    let mut past = past_calls(connection, account, callees, since).await?;
    let kinds = [RequestKind::Notice, RequestKind::Batch, RequestKind::Queue, RequestKind::Flow];
    // Read live calls first, so that a call that ends between the two reads is never missed.
    let live = attempts::in_progress_to(connection, account, callees, &kinds).await?;
    let ended = calls::dialled_to(connection, account, callees, &kinds, since).await?;
    let by_call_id: HashMap<CallId, (String, PastCall)> =
        live.into_iter().chain(ended).map(|(id, number, call)| (id, (number, call))).collect();
    for (number, call) in by_call_id.into_values() {
        past.entry(number).or_default().push(call);
    }
    Ok(past)
}

/// The account's caps for one callee. Check them again in the transaction that marks the call as
/// dialled, so that the second of two concurrent calls sees the first.
#[derive(Debug, Clone)]
pub struct CapCheck {
    account: AccountId,
    caps: Caps,
    /// The callee's time zone.
    zone: Tz,
    to: String,
}

impl CapCheck {
    /// Returns `None` if no cap applies: the account has none, the callee requested the call, or a
    /// campaign counted it when queueing it.
    pub fn new(account: &Account, kind: RequestKind, to: &Number) -> Option<Self> {
        let applies = matches!(kind, RequestKind::Notice | RequestKind::Batch | RequestKind::Flow);
        (applies && !account.callee_caps.is_none()).then(|| Self {
            account: account.id.clone(),
            caps: account.callee_caps,
            zone: Zones::with_default(account.zone).zone_for(to),
            to: to.stored(),
        })
    }
}

/// Returns, for each call about to be dialled, whether its callee has reached a cap. Other checks
/// are blocked until the transaction ends.
///
/// # Errors
/// The database write fails.
pub async fn check_with_lock(
    tx: &impl ConnectionTrait,
    calls: &[(Option<&CapCheck>, Micros)],
) -> Result<Vec<bool>, StoreError> {
    if calls.iter().any(|(check, _)| check.is_some()) {
        lock_callees(tx).await?;
    }
    caps_reached(tx, calls).await
}

/// Each call that passes counts against the calls after it.
async fn caps_reached(
    connection: &impl ConnectionTrait,
    calls: &[(Option<&CapCheck>, Micros)],
) -> Result<Vec<bool>, StoreError> {
    let mut callees: HashMap<&AccountId, (Vec<&str>, Micros)> = HashMap::new();
    for &(check, now) in calls {
        let Some(check) = check else { continue };
        let (numbers, earliest) = callees.entry(&check.account).or_insert((Vec::new(), now));
        numbers.push(&check.to);
        *earliest = now.min(*earliest);
    }
    let mut history = HashMap::new();
    for (account, (numbers, now)) in callees {
        history.insert(
            account,
            call_history(connection, account, &numbers, Caps::history_start(now)).await?,
        );
    }
    let reached = calls.iter().map(|&(check, now)| {
        let Some(check) = check else { return false };
        let past = history.entry(&check.account).or_default().entry(check.to.clone()).or_default();
        let is_reached = check.caps.are_reached(check.zone, past, now);
        if !is_reached {
            past.push(PastCall { at: now, from: None });
        }
        is_reached
    });
    Ok(reached.collect())
}
