//! The operator's checks on a called number: the platform's do-not-call list and the per-number
//! limits. They are enforced in the transaction that marks a leg as invited. Requests and campaigns
//! also check earlier, to give a prompt answer.

#[cfg(test)]
mod tests;
mod windows;

use std::collections::HashMap;

use yunling_domain::conversation::Party;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::error_code::{NUMBER_AT_LIMIT, PLATFORM_DO_NOT_CALL};
use yunling_domain::policy::Rule;
use yunling_domain::{CallId, Micros, Number};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::campaigns::cross_tenant::lock_callees;
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::number_dials::cross_tenant as number_dials;
use yunling_store::{ConnectionTrait, DatabaseTransaction, StoreError};

use crate::config::settings::{LimitedCalls, NumberLimits};
use crate::{App, AppError};

/// Why a number is dialled, which decides whether the limits apply. The list always does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LegPurpose {
    /// A notice, verification code, batch, campaign, flow call or queue call.
    Automated,
    /// The callee of a click-to-call or of an agent's call.
    Manual,
    /// An agent's phone, a click-to-call's caller, a third party or a transfer's target. These
    /// take calls all day, and are never limited.
    Staff,
}

impl LegPurpose {
    fn of(priority: DialPriority, role: Option<LegRole>, party: Party) -> Self {
        match (role, party) {
            (Some(LegRole::Customer), Party::FIRST) => Self::Automated,
            (None, _) if priority != DialPriority::Interactive => Self::Automated,
            (Some(LegRole::Customer), _) | (None, Party::CALLEE) => Self::Manual,
            _ => Self::Staff,
        }
    }
}

/// The reason why a number may not be called.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    DoNotCall,
    LimitedUntil(Micros),
}

impl Refusal {
    pub const fn rule(self) -> Rule {
        match self {
            Self::DoNotCall => Rule::PlatformDoNotCall,
            Self::LimitedUntil(_) => Rule::NumberLimit,
        }
    }

    /// Returns the error for a request whose `field` holds the number.
    pub fn to_error(self, field: &str, now: Micros) -> AppError {
        let error = |code| AppError::field(code, field, self.rule().en());
        match self {
            Self::DoNotCall => error(PLATFORM_DO_NOT_CALL),
            Self::LimitedUntil(until) => {
                let wait_s = until.0.abs_diff(now.0).div_ceil(1_000_000);
                error(NUMBER_AT_LIMIT).retry_after(wait_s.try_into().unwrap_or(u32::MAX))
            }
        }
    }
}

/// The checks that apply to one call. Its constructors return `None` if there are none.
#[derive(Debug, Clone)]
pub struct NumberCheck {
    /// In stored form.
    to: String,
    /// Absent for a call that is only requested.
    call: Option<CallId>,
    checks_list: bool,
    limits: Option<NumberLimits>,
}

impl NumberCheck {
    /// Returns the checks for the first try of an outbound trunk leg.
    pub fn new(app: &App, row: &NewAttempt, party: Party) -> Option<Self> {
        let purpose = LegPurpose::of(row.priority, row.info.as_ref().map(|info| info.role), party);
        let check = Self::for_stored(app, &row.to_number, purpose)?;
        Some(Self { call: Some(row.call_id.clone()), ..check })
    }

    pub fn for_request(app: &App, to: &Number, purpose: LegPurpose) -> Option<Self> {
        Self::for_stored(app, &to.stored(), purpose)
    }

    fn for_stored(app: &App, to: &str, purpose: LegPurpose) -> Option<Self> {
        let limits = app.settings().safeguards.number_limits;
        let is_limited = match purpose {
            LegPurpose::Automated => true,
            LegPurpose::Manual => limits.calls == LimitedCalls::All,
            LegPurpose::Staff => false,
        };
        let limits = (is_limited && limits.is_on()).then_some(limits);
        let checks_list = app.config().has_platform_do_not_call();
        (checks_list || limits.is_some()).then(|| Self {
            to: to.to_owned(),
            call: None,
            checks_list,
            limits,
        })
    }

    /// Checks the number without counting a call.
    ///
    /// # Errors
    /// The database read fails.
    pub async fn refusal(
        &self,
        connection: &impl ConnectionTrait,
        now: Micros,
    ) -> Result<Option<Refusal>, StoreError> {
        Ok(refusals(connection, &[(Some(self), now)]).await?.pop().flatten())
    }
}

/// Returns those of a campaign's distinct `numbers`, in stored form, that may not be called now.
///
/// # Errors
/// The database read fails.
pub async fn campaign_refusals(
    app: &App,
    connection: &impl ConnectionTrait,
    numbers: &[&str],
    now: Micros,
) -> Result<HashMap<String, Refusal>, StoreError> {
    let checks: Vec<_> = numbers
        .iter()
        .filter_map(|to| NumberCheck::for_stored(app, to, LegPurpose::Automated))
        .collect();
    let calls: Vec<_> = checks.iter().map(|check| (Some(check), now)).collect();
    let refused = refusals(connection, &calls).await?;
    let by_number = checks.into_iter().zip(refused);
    Ok(by_number.filter_map(|(check, refusal)| Some((check.to, refusal?))).collect())
}

/// Returns the rule, if any, that refuses each call about to be dialled. Other checks of the limits
/// are blocked until the transaction ends.
///
/// # Errors
/// The database write fails.
pub async fn check_with_lock(
    tx: &DatabaseTransaction,
    calls: &[(Option<&NumberCheck>, Micros)],
) -> Result<Vec<Option<Rule>>, StoreError> {
    if calls.iter().any(|(check, _)| check.is_some_and(|check| check.limits.is_some())) {
        lock_callees(tx).await?;
    }
    Ok(refusals(tx, calls).await?.into_iter().map(|refusal| refusal.map(Refusal::rule)).collect())
}

/// Counts calls towards the limits, in the transaction of their [`check_with_lock`].
///
/// # Errors
/// The database write fails.
pub async fn record_dialled(
    tx: &DatabaseTransaction,
    calls: &[(&NumberCheck, Micros)],
) -> Result<(), StoreError> {
    let counted: Vec<_> = calls
        .iter()
        .filter(|(check, _)| check.limits.is_some())
        .filter_map(|(check, at)| Some((check.to.as_str(), check.call.as_ref()?, *at)))
        .collect();
    number_dials::record(tx, &counted).await
}

/// Each call that passes counts against the calls after it.
async fn refusals(
    connection: &impl ConnectionTrait,
    calls: &[(Option<&NumberCheck>, Micros)],
) -> Result<Vec<Option<Refusal>>, StoreError> {
    let (mut screened, mut limited, mut since) = (Vec::new(), Vec::new(), Micros(i64::MAX));
    for &(check, now) in calls {
        let Some(check) = check else { continue };
        if check.checks_list {
            screened.push(check.to.as_str());
        }
        if let Some(limits) = check.limits {
            limited.push(check.to.as_str());
            since = since.min(windows::history_start(limits, now));
        }
    }
    let listed = do_not_call::find_listed(connection, &do_not_call::platform(), &screened).await?;
    let mut history = number_dials::dialled_after(connection, &limited, since).await?;
    let decisions = calls.iter().map(|&(check, now)| {
        let check = check?;
        if listed.contains(&check.to) {
            return Some(Refusal::DoNotCall);
        }
        let (limits, past) = (check.limits?, history.entry(check.to.clone()).or_default());
        let until = windows::limited_until(limits, past, now);
        if until.is_none() {
            past.push(now);
        }
        until.map(Refusal::LimitedUntil)
    });
    Ok(decisions.collect())
}
