//! The campaign *feed*: moves due numbers and retries into the dial queue, applies ended calls'
//! results, and finishes campaigns. All state is in the database, so a crash between two steps
//! neither loses nor repeats work.

use std::collections::{BTreeSet, HashMap, HashSet};

use yunling_domain::batch::{self, Backlog};
use yunling_domain::campaign::{
    ALLOWED_RULE, CANCELLED_RULE, Caps, Decision, DecisionInput, NumberResult, PAUSED_RULE,
    PastCall, PoolCallerId, Rule, Rules, decide,
};
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, CallId, ConversationId, IdKind, Micros, Number};
use yunling_store::attempts::{self, DialPriority, NewAttempt};
use yunling_store::campaigns::cross_tenant::{
    CountDelta, NewCampaignCall, add_caller_id_usage, add_counts, caller_id_calls, caller_id_usage,
    close, defer, due, due_cutoff, has_due, has_unapplied_results, insert_calls, list_live,
    lock_running, mark_dispatched, queued_counts,
};
use yunling_store::campaigns::{Campaign, CampaignState, DueNumber};
use yunling_store::compliance::do_not_call;
use yunling_store::{BULK_ROWS, DatabaseTransaction, StoreError, WritePriority};

use super::{call_results, pacing, recur};
use crate::compliance::safeguards::{self, Refusal};
use crate::outbound::auto_resume;
use crate::requests::control::PlatformPause;
use crate::{App, compliance};

/// How far back a callee's sticky caller ID is searched, so that monthly or quarterly calls show
/// the same one. The search widens in steps, because half a year of a daily campaign's calls would
/// hold up the writer.
const STICKY_DAYS: [i64; 3] = [16, 48, 180];

/// The result of one feed pass.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CampaignFeedReport {
    /// The number of started, unfinished campaigns.
    pub live: usize,
    /// How many numbers were queued.
    pub queued: usize,
}

/// Returns the reason (the `rule` column) stored with the queued attempts that are withdrawn
/// because their campaign is paused or cancelled.
pub fn withdrawal_rule(campaign: &Campaign) -> Option<&'static str> {
    match campaign.state {
        CampaignState::Paused => Some(PAUSED_RULE),
        CampaignState::Cancelled => Some(CANCELLED_RULE),
        CampaignState::Draft
        | CampaignState::Loading
        | CampaignState::Running
        | CampaignState::Finished => None,
    }
}

/// Returns the accounts for which [`feed_campaigns`] has work now.
///
/// # Errors
/// The database cannot be read.
pub async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let campaigns = list_live(reader, None).await?;
    let mut accounts =
        auto_resume::accounts_due(app, PlatformPause::of_campaigns(&campaigns, now)).await?;
    for campaign in campaigns {
        let changes_state = match (campaign.state, &campaign.cron) {
            (CampaignState::Loading | CampaignState::Cancelled, _) => true,
            (CampaignState::Running, Some(_)) => campaign.next_fire_at.is_none_or(|at| at <= now),
            (_, cron) => cron.is_none() && campaign.done() >= campaign.total,
        };
        if changes_state
            || accounts.contains(&campaign.account)
            || has_unapplied_results(reader, &campaign.id).await?
            || has_numbers_due(app, &campaign, now).await?
        {
            accounts.insert(campaign.account);
        }
    }
    Ok(accounts)
}

async fn has_numbers_due(app: &App, campaign: &Campaign, now: Micros) -> Result<bool, StoreError> {
    // After the end, the remaining numbers are closed even if no agent is free.
    let has_end_passed = campaign.rules.schedule.ends_at.is_some_and(|end| end <= now);
    Ok(is_dialling(app, campaign)
        && !effective_rules(app, campaign).schedule.is_waiting_for_calling_hours(now)
        && has_due(app.store().reader(), &campaign.id, due_cutoff(campaign, now)).await?
        && (has_end_passed
            || pacing::dial_capacity(app, app.store().reader(), campaign).await?.calls > 0))
}

/// Runs one feed pass for the campaigns of one account, or of all accounts.
///
/// # Errors
/// Database errors. The next pass does the remaining work.
pub async fn feed_campaigns(
    app: &App,
    account: Option<&AccountId>,
) -> Result<CampaignFeedReport, StoreError> {
    let campaigns = list_live(app.store().reader(), account).await?;
    if !campaigns.is_empty() {
        // A campaign may use an application or caller ID that another node has just added.
        app.refresh().await?;
    }
    auto_resume::sweep(app, PlatformPause::of_campaigns(&campaigns, app.clock().now())).await?;
    for campaign in &campaigns {
        let advanced = async {
            recur::advance(app, campaign).await?;
            call_results::apply_results(app, campaign).await
        };
        advanced.await.or_else(|error| skip_or_fail(campaign, error))?;
    }
    let mut report = CampaignFeedReport { live: campaigns.len(), queued: 0 };
    // Only campaigns with due numbers share the account's limit on queued attempts.
    let mut due_campaigns = Vec::new();
    for campaign in &campaigns {
        if has_numbers_due(app, campaign, app.clock().now()).await? {
            due_campaigns.push(campaign);
        }
    }
    if due_campaigns.is_empty() {
        return Ok(report);
    }
    let queued_by_campaign = queued_counts(app.store().reader(), account).await?;
    let backlogs: Vec<Backlog> = due_campaigns
        .iter()
        .map(|campaign| Backlog {
            account: campaign.account.clone(),
            is_cancelled: false,
            queued: queued_by_campaign.get(&campaign.id).copied().unwrap_or_default(),
            remaining: campaign.total.saturating_sub(campaign.done()),
        })
        .collect();
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    for (campaign, share) in due_campaigns.into_iter().zip(batch::feed_counts(&backlogs, max_rows))
    {
        if share > 0 {
            let result = queue_due_numbers(app, campaign, share, app.clock().now()).await;
            report.queued += result.or_else(|error| skip_or_fail(campaign, error).map(|()| 0))?;
        }
    }
    if report.queued > 0 {
        app.wake().dispatcher();
    }
    Ok(report)
}

/// Skips a faulty campaign, so that it holds up no other. A database outage fails the whole pass.
fn skip_or_fail(campaign: &Campaign, error: StoreError) -> Result<(), StoreError> {
    if error.is_transient() && !matches!(error, StoreError::TooSlow { .. }) {
        return Err(error);
    }
    tracing::warn!(%error, request = %campaign.id, "skipped a campaign");
    Ok(())
}

/// Whether the campaign dials its numbers now. A suspended account's numbers wait until it is
/// reinstated; a recurring campaign's are dialled by its runs.
fn is_dialling(app: &App, campaign: &Campaign) -> bool {
    let config = app.config();
    let is_active = config.account(&campaign.account).is_some_and(|account| !account.suspended);
    campaign.state == CampaignState::Running && campaign.cron.is_none() && is_active
}

/// Decides up to `limit` due numbers, and returns how many were queued. The call history is read in
/// the same transaction, so the second of two campaigns with one callee sees the first one's call.
pub(super) async fn queue_due_numbers(
    app: &App,
    campaign: &Campaign,
    limit: u32,
    now: Micros,
) -> Result<usize, StoreError> {
    // Outside the transaction, because evaluating 200 caller IDs would hold up live calls.
    let pool = load_pool(app, campaign).await?;
    let (tx_app, campaign) = (app.clone(), campaign.clone());
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                // The campaign may have been paused, changed and resumed since it was read. If so,
                // the next pass handles it.
                let current = lock_running(tx, &campaign.id).await?;
                if current.is_none_or(|current| current.rules != campaign.rules) {
                    return Ok(0);
                }
                let numbers = due(tx, &campaign.id, due_cutoff(&campaign, now), limit).await?;
                let inputs =
                    DecisionInputs::gather(&tx_app, tx, &campaign, &numbers, pool, now).await?;
                apply_decisions(tx, &tx_app, &campaign, numbers, inputs, now).await
            })
        })
        .await
}

/// Returns the campaign's rules, limited by the account's caps and the operator's current hours.
pub(super) fn effective_rules(app: &App, campaign: &Campaign) -> Rules {
    let config = app.config();
    let caps = config.account(&campaign.account).map(|account| account.callee_caps);
    let mut rules = campaign.rules.clone();
    rules.caps = rules.caps.stricter(caps.unwrap_or_default());
    apply_hours(app, &campaign.account, &mut rules);
    rules
}

/// Limits the campaign's calling hours to the platform's `campaign_hours` setting, and loads its
/// working days from the current schedule resource and national holiday calendar.
pub(super) fn apply_hours(app: &App, account: &AccountId, rules: &mut Rules) {
    let hours = &app.settings().calls.campaign_hours;
    rules.schedule.clamp_hours(hours.from, hours.to);
    rules.schedule.load_workdays(&app.config().routing_of(account), app.clock().now());
}

/// The data on which decisions are based.
pub(super) struct DecisionInputs {
    do_not_call_numbers: HashSet<String>,
    /// The numbers that the operator's safeguards block.
    refusals: HashMap<String, Refusal>,
    past_calls: HashMap<String, Vec<PastCall>>,
    /// The campaign's caller IDs.
    pub(super) pool: Vec<PoolCallerId>,
}

impl DecisionInputs {
    pub(super) async fn gather(
        app: &App,
        connection: &impl yunling_store::ConnectionTrait,
        campaign: &Campaign,
        numbers: &[DueNumber],
        pool: Vec<PoolCallerId>,
        now: Micros,
    ) -> Result<Self, StoreError> {
        let account = &campaign.account;
        let mut callees: Vec<&str> =
            numbers.iter().map(|number| number.to_number.as_str()).collect();
        let do_not_call_numbers = do_not_call::find_listed(connection, account, &callees).await?;
        let refusals = safeguards::campaign_refusals(app, connection, &callees, now).await?;
        let mut past_calls = compliance::callee_caps::call_history(
            connection,
            account,
            &callees,
            Caps::history_start(now),
        )
        .await?;
        if campaign.rules.caller_ids.sticky {
            for days in STICKY_DAYS {
                callees.retain(|to| {
                    past_calls.get(*to).into_iter().flatten().all(|call| call.from.is_none())
                });
                let since = now.plus_days(-days);
                past_calls.extend(
                    compliance::callee_caps::call_history(connection, account, &callees, since)
                        .await?,
                );
            }
        }
        Ok(Self { do_not_call_numbers, refusals, past_calls, pool })
    }

    /// Decides whether and when to call a number.
    pub(super) fn decide(
        &self,
        app: &App,
        rules: &Rules,
        to: &Number,
        number: &DueNumber,
        now: Micros,
    ) -> Decision {
        let limited_until = match self.refusals.get(&number.to_number) {
            Some(Refusal::DoNotCall) => return Decision::Never { rule: Rule::PlatformDoNotCall },
            Some(Refusal::LimitedUntil(until)) => Some(*until),
            None => None,
        };
        let past_calls = self.past_calls.get(&number.to_number).map_or(&[][..], Vec::as_slice);
        let area_code =
            rules.caller_ids.local_presence.then(|| app.config().area_code(to)).flatten();
        let input = DecisionInput {
            to,
            area: number.area.as_deref().or(area_code.as_deref()),
            do_not_call: self.do_not_call_numbers.contains(&number.to_number),
            not_before: number.due_at,
            limited_until,
            avoid: number.avoid_caller_id.as_deref(),
            past: past_calls,
            pool: &self.pool,
        };
        decide(rules, &input, now)
    }

    /// Counts one more use of a caller ID.
    pub(super) fn record_use(&mut self, from: &str) {
        if let Some(caller_id) = self.pool.iter_mut().find(|caller_id| caller_id.number == from) {
            caller_id.calls += 1;
        }
    }
}

/// Loads the current state of the caller IDs that the application may still use. If it may use
/// none, returns them all, so that the outbound policy check reports the reason.
pub(super) async fn load_pool(
    app: &App,
    campaign: &Campaign,
) -> Result<Vec<PoolCallerId>, StoreError> {
    let (reader, rules) = (app.store().reader(), &campaign.rules.caller_ids);
    if rules.numbers.is_empty() {
        return Ok(Vec::new());
    }
    let config = app.config();
    let application = config.application(&campaign.account, &campaign.application);
    let ids = application.map_or(&[][..], |application| &application.caller_ids[..]);
    let ids = ids.iter().filter(|id| id.allowed_for_application);
    let allowed: HashSet<String> = ids.map(|id| id.number.stored()).collect();
    let mut numbers: Vec<&String> =
        rules.numbers.iter().filter(|number| allowed.contains(*number)).collect();
    if numbers.is_empty() {
        numbers.extend(&rules.numbers);
    }
    let use_counts = caller_id_usage(reader, &campaign.id).await?;
    let mut pool = Vec::with_capacity(numbers.len());
    for number in numbers {
        let cooldown_until = match rules.cooldown {
            Some(cooldown) => {
                let calls =
                    caller_id_calls(reader, &campaign.account, number, cooldown.sample_size)
                        .await?;
                cooldown.cooldown_until(&calls)
            }
            None => None,
        };
        let calls = use_counts.get(number).copied().unwrap_or_default();
        pool.push(PoolCallerId { number: number.clone(), calls, cooldown_until });
    }
    Ok(pool)
}

async fn apply_decisions(
    tx: &DatabaseTransaction,
    app: &App,
    campaign: &Campaign,
    numbers: Vec<DueNumber>,
    mut inputs: DecisionInputs,
    now: Micros,
) -> Result<usize, StoreError> {
    let (id, rules) = (&campaign.id, effective_rules(app, campaign));
    let mut counts = CountDelta::default();
    let mut use_counts: HashMap<String, u32> = HashMap::new();
    let (mut rows, mut calls) = (Vec::new(), Vec::new());
    let capacity = pacing::dial_capacity(app, tx, campaign).await?;
    let budget = pacing::AgentBudget::read(app, tx, campaign, now).await?;
    for number in numbers {
        // The same parser accepted this number when the list was uploaded.
        let Ok(to) = Number::parse_dialable(&number.to_number) else {
            // `number_readable` is the stored name of the rule that a number must parse.
            if close(tx, id, number.n, NumberResult::Refused, "number_readable").await? {
                counts.add_result(NumberResult::Refused);
            }
            continue;
        };
        match inputs.decide(app, &rules, &to, &number, now) {
            Decision::Call { from, until } => {
                let ahead = capacity.unconnected + rows.len();
                if rows.len() >= capacity.calls
                    || budget.as_ref().is_some_and(|budget| !budget.allows(&to, ahead, now))
                    || !mark_dispatched(tx, id, number.n).await?
                {
                    continue;
                }
                if let Some(from) = &from {
                    inputs.record_use(from);
                    *use_counts.entry(from.clone()).or_default() += 1;
                }
                let row = new_attempt(app, campaign, &number, from, until, now);
                calls.push(new_call(&row, number.n));
                rows.push(row);
            }
            Decision::Later { at, rule } => defer(tx, id, number.n, at, rule).await?,
            Decision::Never { rule } => {
                let result = number.last_result.unwrap_or(NumberResult::Refused);
                if close(tx, id, number.n, result, rule.name()).await? {
                    counts.add_result(result);
                }
            }
        }
    }
    if !rows.is_empty() {
        let had_nothing_queued =
            !queued_counts(tx, Some(&campaign.account)).await?.contains_key(id);
        attempts::insert(tx, &rows).await?;
        if had_nothing_queued {
            // Otherwise these rows would wait behind all of the account's other queued rows.
            attempts::interleave(tx, &campaign.account, now).await?;
        }
        insert_calls(tx, &calls).await?;
    }
    for (number, uses) in use_counts {
        add_caller_id_usage(tx, id, &number, uses).await?;
    }
    add_counts(tx, id, &counts).await?;
    Ok(rows.len())
}

fn new_attempt(
    app: &App,
    campaign: &Campaign,
    number: &DueNumber,
    from: Option<String>,
    until: Micros,
    now: Micros,
) -> NewAttempt {
    NewAttempt {
        call_id: CallId::new(app.ids().generate(IdKind::Call)),
        conversation_id: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        request_id: campaign.id.clone(),
        account: campaign.account.clone(),
        application: campaign.application.clone(),
        priority: DialPriority::Batch,
        to_number: number.to_number.clone(),
        to_as_entered: number.to_as_entered.clone(),
        from_number: from,
        due_at: now,
        // A number that gets no channel before calling hours end is requeued.
        deadline_at: until,
        rule: Some(ALLOWED_RULE.to_owned()),
        created_at: now,
        info: (campaign.rules.queue.is_some() || campaign.rules.flow.is_some())
            .then(|| LegInfo { queue: campaign.rules.queue.clone(), ..LegInfo::customer(false) }),
    }
}

fn new_call(row: &NewAttempt, n: u32) -> NewCampaignCall {
    NewCampaignCall {
        call_id: row.call_id.clone(),
        account: row.account.clone(),
        request_id: row.request_id.clone(),
        n,
        to_number: row.to_number.clone(),
        from_number: row.from_number.clone(),
        at: row.created_at,
    }
}
