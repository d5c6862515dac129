//! A campaign's dry run: which numbers would be called now, later or never, and which the outbound
//! policy would reject, assuming that no call is answered. A recurring campaign is evaluated at its
//! next fire time. Nothing is changed.

mod estimate;

use std::collections::BTreeMap;
use std::sync::Arc;

use yunling_domain::campaign::{Decision, Rule, Rules};
use yunling_domain::policy::{self, CalleeDetails, PolicyInput};
use yunling_domain::{AccountId, Micros, Number, RequestId};
use yunling_store::campaigns::{self, Campaign, DueNumber};

pub use self::estimate::Estimate;
use self::estimate::Estimator;
use super::change::first_fire;
use super::feed::{DecisionInputs, effective_rules, load_pool};
use super::{not_found, query};
use crate::auth::{Granted, ReadCalls};
use crate::config::snapshot::Application;
use crate::{App, AppError};

/// The number of rows read at once.
const PAGE_SIZE: u64 = 500;
/// Limit on the numbers that are listed individually.
const MAX_LISTED: usize = 200;
const HOUR_MICROS: i64 = 3_600_000_000;

/// One number of a dry run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DryRunNumber {
    /// The position in the list.
    pub n: u32,
    /// The callee, as callbacks echo it.
    pub to: String,
    pub outcome: DryRunOutcome,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DryRunOutcome {
    /// The number would be called now, with this caller ID.
    Called {
        /// National form.
        from: String,
    },
    /// The number would be deferred.
    Later {
        /// The earliest time for the next decision.
        at: Micros,
        /// The rule that defers it.
        rule: Rule,
    },
    /// The number would not be called again.
    Never { rule: Rule },
    /// The campaign would call the number, but the outbound policy would reject it.
    Refused { rule: policy::Rule },
}

/// The result of a dry run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DryRun {
    /// The time at which the campaign is evaluated.
    pub at: Micros,
    /// The count of pending numbers, all of which were evaluated.
    pub waiting: u32,
    /// Numbers that would be called now, as free channels allow.
    pub now: u32,
    /// Deferred numbers, by hour.
    pub later: BTreeMap<Micros, u32>,
    /// Numbers that would not be called, by rule.
    pub never: BTreeMap<&'static str, u32>,
    /// Numbers that the outbound policy would reject, by rule.
    pub refused: BTreeMap<&'static str, u32>,
    /// The first numbers in detail.
    pub numbers: Vec<DryRunNumber>,
    /// Set if the account is billed.
    pub estimate: Option<Estimate>,
}

/// Evaluates every pending number of a campaign.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn plan_campaign(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<DryRun, AppError> {
    let view = query::get_campaign(app, principal, id).await?;
    let config = app.config();
    let account = config.account(principal.account()).ok_or_else(|| not_found(id))?;
    let mut estimator = Estimator::new(app, account, &view).await?;
    let campaign = view.progress.campaign;
    let application = config.application(principal.account(), &campaign.application).cloned();
    let (now, rules) = (plan_time(&campaign, app.clock().now()), effective_rules(app, &campaign));
    let mut plan = DryRun { at: now, ..DryRun::default() };
    let (reader, mut after) = (app.store().reader(), None);
    let mut pool = load_pool(app, &campaign).await?;
    loop {
        let page = campaigns::upcoming(reader, principal.account(), id, after, PAGE_SIZE).await?;
        let Some(last) = page.last() else { break };
        after = Some(last.n);
        let mut inputs = DecisionInputs::gather(app, reader, &campaign, &page, pool, now).await?;
        for number in page {
            let Ok(to) = Number::parse_dialable(&number.to_number) else {
                return Err(not_found(id));
            };
            let outcome = plan_number(
                app,
                &rules,
                (&account.id, application.as_ref()),
                &mut inputs,
                &to,
                &number,
                now,
            );
            plan.count(&outcome);
            if let Some((estimator, at)) = estimator.as_mut().zip(outcome.priced_at(now)) {
                estimator.add(&to, at);
            }
            if plan.numbers.len() < MAX_LISTED {
                plan.numbers.push(DryRunNumber { n: number.n, to: number.to_as_entered, outcome });
            }
        }
        pool = inputs.pool;
    }
    if let Some(estimator) = estimator {
        let starts_at =
            plan.later.keys().next().filter(|_| plan.now == 0).map_or(now, |at| now.max(*at));
        plan.estimate = Some(estimator.finish(app, starts_at).await?);
    }
    Ok(plan)
}

/// Returns the next fire time of a recurring campaign, or `now` if there is none.
fn plan_time(campaign: &Campaign, now: Micros) -> Micros {
    if campaign.cron.is_none() {
        return now;
    }
    let first = || first_fire(campaign, now).ok().flatten();
    campaign.next_fire_at.filter(|at| *at > now).or_else(first).unwrap_or(now)
}

fn plan_number(
    app: &App,
    rules: &Rules,
    (account, application): (&AccountId, Option<&Arc<Application>>),
    inputs: &mut DecisionInputs,
    to: &Number,
    number: &DueNumber,
    now: Micros,
) -> DryRunOutcome {
    if rules.schedule.is_waiting_for_calling_hours(now) {
        return DryRunOutcome::Never { rule: Rule::CallingWindow };
    }
    let from = match inputs.decide(app, rules, to, number, now) {
        Decision::Later { at, rule } => return DryRunOutcome::Later { at, rule },
        Decision::Never { rule } => return DryRunOutcome::Never { rule },
        Decision::Call { from, .. } => from,
    };
    if let Some(from) = &from {
        inputs.record_use(from);
    }
    let Some(application) = application else {
        return DryRunOutcome::Refused { rule: policy::Rule::CallerIdForApplication };
    };
    let from = from.and_then(|from| Number::parse_dialable(&from).ok());
    let (config, trunks_down) = (app.config(), app.trunks().known_down());
    let policy_input = PolicyInput {
        to,
        from: from.as_ref(),
        caller_ids: &application.caller_ids,
        allowed_classes: &application.allowed_classes,
        routes: config.routes(),
        trunks_down: &trunks_down,
        tariff: config.tariff_of(account),
        // The campaign's own decision has already applied these.
        callee: CalleeDetails::default(),
    };
    match policy::decide(&policy_input, now) {
        policy::Decision::Allow { from, .. } => {
            DryRunOutcome::Called { from: from.national().to_owned() }
        }
        policy::Decision::Refuse { rule, .. } | policy::Decision::Defer { rule, .. } => {
            DryRunOutcome::Refused { rule }
        }
    }
}

impl DryRunOutcome {
    /// Returns when the number's rate would be looked up. `None` if another rule excludes it.
    fn priced_at(&self, now: Micros) -> Option<Micros> {
        match self {
            Self::Later { at, .. } => Some(*at),
            // A call waits for its trunks to come up.
            Self::Called { .. }
            | Self::Refused { rule: policy::Rule::Rated | policy::Rule::TrunksDown } => Some(now),
            Self::Never { .. } | Self::Refused { .. } => None,
        }
    }
}

impl DryRun {
    fn count(&mut self, outcome: &DryRunOutcome) {
        self.waiting += 1;
        match outcome {
            DryRunOutcome::Called { .. } => self.now += 1,
            DryRunOutcome::Later { at, .. } => {
                let hour = Micros(at.0 - at.0.rem_euclid(HOUR_MICROS));
                *self.later.entry(hour).or_default() += 1;
            }
            DryRunOutcome::Never { rule } => *self.never.entry(rule.name()).or_default() += 1,
            DryRunOutcome::Refused { rule } => *self.refused.entry(rule.name()).or_default() += 1,
        }
    }
}
