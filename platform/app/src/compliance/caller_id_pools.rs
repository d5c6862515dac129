//! Chooses a caller ID from a pool for calls outside campaigns, by the rules that campaigns use.

use std::collections::{HashMap, HashSet};

use parking_lot::Mutex;
use yunling_domain::campaign::{CallerIdChoice, CallerIdRules, PastCall, PoolCallerId};
use yunling_domain::error_code::CALLER_ID_NOT_FOR_APPLICATION;
use yunling_domain::{AccountId, Micros, Number};
use yunling_store::StoreError;
use yunling_store::compliance::caller_ids;

use crate::config::snapshot::{Account, Application};
use crate::requests::fields::{FieldText, bad_field, optional};
use crate::{App, AppError};

/// How long a sticky pool remembers a callee's caller ID.
const STICKY_DAYS: i64 = 180;

/// The round-robin position at which this node last chose each caller ID, by account and pool. It
/// is held in memory so that concurrent calls rotate without a write.
#[derive(Default)]
pub(crate) struct Rotation(Mutex<HashMap<AccountId, HashMap<String, LastUsed>>>);

type LastUsed = HashMap<String, u64>;

/// Chooses the caller ID for a call to `to`. Returns `None` if the pool does not exist or has no
/// number that the application may use. If every number is in cooldown, that is ignored: the call
/// is never deferred.
///
/// # Errors
/// The database read fails.
pub async fn choose(
    app: &App,
    account: &Account,
    application: &Application,
    pool: &str,
    to: &Number,
) -> Result<Option<Number>, StoreError> {
    let Some(rules) = account.caller_id_pools.get(pool) else { return Ok(None) };
    let (reader, now) = (app.store().reader(), app.clock().now());
    let mut candidates = allowed_caller_ids(application, rules);
    let (writer, mut last_call) = (app.store().writer(), None);
    if rules.sticky {
        let since = now.plus_days(-STICKY_DAYS);
        let to = to.stored();
        let read = caller_ids::last_call_from_any(reader, &account.id, &rules.numbers, &to, since);
        last_call = writer.unless_unavailable(Box::pin(read)).await?;
    }
    let area = rules.local_presence.then(|| app.config().area_code(to)).flatten();
    let call = PoolCall { account, pool, rules, to, area: area.as_deref(), last_call, now };
    // Only the chosen number's history is read, so the usual cost is one query for any pool size.
    let chosen = loop {
        let Some(index) = app.rotation().next(&call, &mut candidates) else {
            candidates = allowed_caller_ids(application, rules);
            break app.rotation().next(&call, &mut candidates);
        };
        let Some(cooldown) = rules.cooldown else { break Some(index) };
        let candidate = &mut candidates[index];
        let read =
            caller_ids::latest_calls(reader, &account.id, &candidate.number, cooldown.sample_size);
        let calls = writer.unless_unavailable(Box::pin(read)).await?;
        candidate.cooldown_until = cooldown.cooldown_until(&calls).filter(|until| *until > now);
        if candidate.cooldown_until.is_none() {
            break Some(index);
        }
    };
    Ok(chosen.and_then(|index| Number::parse_dialable(&candidates[index].number).ok()))
}

/// Reads the pool field that may replace the caller-ID field `field`: `fromPool` for `from`.
pub(crate) fn read_name(
    field: &str,
    number: &FieldText,
    pool: &FieldText,
) -> Result<Option<String>, AppError> {
    let pool_field = format!("{field}Pool");
    let Some(name) = optional(&pool_field, pool)? else { return Ok(None) };
    if optional(field, number)?.is_some() {
        return Err(bad_field(
            &pool_field,
            format!("expected either {field} or {pool_field}, not both"),
        ));
    }
    Ok(Some(name.trim().to_owned()))
}

/// Checks the pool that a request names in `field`, and returns its first usable number.
pub(crate) fn check(
    account: &Account,
    application: &Application,
    field: &str,
    pool: &str,
) -> Result<Number, AppError> {
    let rules = account.caller_id_pools.get(pool);
    let rules = rules.ok_or_else(|| bad_field(field, "caller ID pool not found"))?;
    let first = allowed_caller_ids(application, rules).into_iter().next();
    first.and_then(|candidate| Number::parse_dialable(&candidate.number).ok()).ok_or_else(|| {
        let detail = "the application is not allowed to use any caller ID in this pool";
        AppError::field(CALLER_ID_NOT_FOR_APPLICATION, field, detail)
    })
}

/// Checks the pool that a request names, if any, and chooses from it.
pub(crate) async fn choose_requested(
    app: &App,
    account: &Account,
    application: &Application,
    (field, pool): (&str, Option<&str>),
    to: &Number,
) -> Result<Option<Number>, AppError> {
    let Some(pool) = pool else { return Ok(None) };
    check(account, application, field, pool)?;
    Ok(Box::pin(choose(app, account, application, pool, to)).await?)
}

fn allowed_caller_ids(application: &Application, rules: &CallerIdRules) -> Vec<PoolCallerId> {
    let ids = application.caller_ids.iter().filter(|id| id.allowed_for_application);
    let ids: HashSet<String> = ids.map(|id| id.number.stored()).collect();
    let numbers = rules.numbers.iter().filter(|number| ids.contains(*number));
    numbers
        .map(|number| PoolCallerId { number: number.clone(), calls: 0, cooldown_until: None })
        .collect()
}

struct PoolCall<'a> {
    account: &'a Account,
    pool: &'a str,
    rules: &'a CallerIdRules,
    to: &'a Number,
    area: Option<&'a str>,
    last_call: Option<PastCall>,
    now: Micros,
}

impl Rotation {
    /// Returns the index of the caller ID to use, and moves it to the back of the rotation.
    fn next(&self, call: &PoolCall<'_>, candidates: &mut [PoolCallerId]) -> Option<usize> {
        let mut accounts = self.0.lock();
        let pools = accounts.entry(call.account.id.clone()).or_default();
        pools.retain(|name, _| call.account.caller_id_pools.contains_key(name));
        let last_used = pools.entry(call.pool.to_owned()).or_default();
        if last_used.len() > call.rules.numbers.len() {
            last_used.retain(|number, _| call.rules.numbers.contains(number));
        }
        // Use positions, not call totals: a new or resumed number must not take every call until it
        // catches up.
        for candidate in &mut *candidates {
            candidate.calls = last_used.get(&candidate.number).copied().unwrap_or_default();
        }
        let choice = call.rules.choose(
            candidates,
            call.to,
            call.area,
            call.last_call.as_slice(),
            None,
            call.now,
        );
        let CallerIdChoice::Use(Some(number)) = choice else { return None };
        let position = last_used.values().max().map_or(1, |last| last + 1);
        last_used.insert(number.to_owned(), position);
        candidates.iter().position(|candidate| candidate.number == number)
    }
}
