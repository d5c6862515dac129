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
use yunling_store::{
    ConnectionTrait, DatabaseTransaction, Lane, Merge, RequestKind, StoreError, Urgency, attempts,
    calls, do_not_call,
};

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
    let (to, cap) = (to.stored(), CapCheck::of(account, kind, to));
    let question = Question { account: account.id.clone(), to, cap, now };
    if kind == RequestKind::Batch {
        // Asked by the writer, which answers for all calls of a tick at once.
        return app.store().writer().merge(Lane::Live, Urgency::NextTick, question).await;
    }
    Ok(answer(app.store().reader(), &[question]).await?.pop().unwrap_or_default())
}

/// What the gate needs to know of one callee.
struct Question {
    account: AccountId,
    to: String,
    cap: Option<CapCheck>,
    now: Micros,
}

impl Merge for Question {
    type Output = CalleeFacts;

    async fn write_all(
        tx: &DatabaseTransaction,
        questions: &[Self],
    ) -> Result<Vec<CalleeFacts>, StoreError> {
        answer(tx, questions).await
    }
}

async fn answer(
    connection: &impl ConnectionTrait,
    questions: &[Question],
) -> Result<Vec<CalleeFacts>, StoreError> {
    let mut callees: HashMap<&AccountId, Vec<&str>> = HashMap::new();
    let mut checks = Vec::new();
    for question in questions {
        callees.entry(&question.account).or_default().push(&question.to);
        checks.push((question.cap.as_ref(), question.now));
    }
    let mut listed = HashMap::new();
    for (account, callees) in callees {
        listed.insert(account, do_not_call::among(connection, account, &callees).await?);
    }
    let capped = reached(connection, &checks).await?;
    let facts = questions.iter().zip(capped).map(|(question, is_capped)| CalleeFacts {
        is_listed: listed[&question.account].contains(&question.to),
        is_capped,
    });
    Ok(facts.collect())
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
    let others = [RequestKind::Notice, RequestKind::Batch, RequestKind::Queue, RequestKind::Flow];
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
        let holds = matches!(kind, RequestKind::Notice | RequestKind::Batch | RequestKind::Flow);
        (holds && !account.callee_caps.is_none()).then(|| Self {
            account: account.id.clone(),
            caps: account.callee_caps,
            zone: Zones::with_default(account.zone).of(to),
            to: to.stored(),
        })
    }
}

/// For each call that is about to be dialled, whether its callee has had its calls. Until the
/// transaction's end nobody else finds out.
///
/// # Errors
/// Those of a write.
pub async fn refusals(
    tx: &impl ConnectionTrait,
    calls: &[(Option<&CapCheck>, Micros)],
) -> Result<Vec<bool>, StoreError> {
    if calls.iter().any(|(check, _)| check.is_some()) {
        hold_callees(tx).await?;
    }
    reached(tx, calls).await
}

/// Each call that passes counts against the calls after it.
async fn reached(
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
        history.insert(account, past(connection, account, &numbers, Caps::known_since(now)).await?);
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
