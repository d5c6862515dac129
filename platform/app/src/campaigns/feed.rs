//! Settles ended calls, queues due numbers and retries, and finishes campaigns.
//! All state is in the database, so a crash between two steps loses and repeats nothing.

use super::pacing;
use super::{recur, settle};
use crate::{App, compliance};
use std::collections::{BTreeSet, HashMap, HashSet};
use yunling_assets::area;
use yunling_domain::batch::{self, Backlog};
use yunling_domain::campaign::{
    CALLED_RULE, CANCELLED_RULE, Caps, Decision, Facts, Line, NumberResult, PAUSED_RULE, PastCall,
    Rules, decide,
};
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, CallId, ConversationId, IdKind, Micros, Number};
use yunling_store::attempts::{self, AttemptLane, NewAttempt};
use yunling_store::campaigns::platform_side::{
    Counts, NewCall, add_counts, close, count_shown, defer, due, due_by, has_due, has_ended, hold,
    insert_calls, line_calls, lines, live, queued, send_out,
};
use yunling_store::campaigns::{Campaign, CampaignState, DueNumber};
use yunling_store::{BULK_ROWS, DatabaseTransaction, Lane, StoreError, do_not_call};

/// How long a callee's caller ID is remembered: whoever is called once a month, or each quarter, sees the same.
/// It is looked for in these steps, days: half a year of a daily campaign's calls would hold the writer up.
const STICKY_DAYS: [i64; 3] = [16, 48, 180];

/// What was found and done.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Fed {
    /// Campaigns that are started and not finished.
    pub live: usize,
    /// How many numbers were queued.
    pub queued: usize,
}

/// The rule by which the queued numbers of a paused or cancelled campaign are withdrawn.
pub fn halt_rule(campaign: &Campaign) -> Option<&'static str> {
    match campaign.state {
        CampaignState::Paused => Some(PAUSED_RULE),
        CampaignState::Cancelled => Some(CANCELLED_RULE),
        CampaignState::Draft
        | CampaignState::Loading
        | CampaignState::Running
        | CampaignState::Finished => None,
    }
}

/// The accounts for which [`run`] has work now.
///
/// # Errors
/// Those of a read.
pub async fn accounts_due(app: &App) -> Result<BTreeSet<AccountId>, StoreError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let mut accounts = BTreeSet::new();
    for campaign in live(reader, None).await? {
        let changes_state = match (campaign.state, &campaign.cron) {
            (CampaignState::Loading | CampaignState::Cancelled, _) => true,
            (CampaignState::Running, Some(_)) => campaign.next_fire_at.is_none_or(|at| at <= now),
            (_, cron) => cron.is_none() && campaign.done() >= campaign.total,
        };
        if changes_state
            || accounts.contains(&campaign.account)
            || has_ended(reader, &campaign.id).await?
            || has_numbers_due(app, &campaign, now).await?
        {
            accounts.insert(campaign.account);
        }
    }
    Ok(accounts)
}

async fn has_numbers_due(app: &App, campaign: &Campaign, now: Micros) -> Result<bool, StoreError> {
    // After the end, the remaining numbers are closed even if no agent is free.
    let is_over = campaign.rules.schedule.ends_at.is_some_and(|end| end <= now);
    Ok(calls_somebody(app, campaign)
        && !rules_of(app, campaign).schedule.waits_for_hours(now)
        && has_due(app.store().reader(), &campaign.id, due_by(campaign, now)).await?
        && (is_over || pacing::room(app, app.store().reader(), campaign).await? > 0))
}

/// Takes one turn for the campaigns of an account, or of all accounts.
///
/// # Errors
/// Those of the database; whatever was not done is done the next time.
pub async fn run(app: &App, account: Option<&AccountId>) -> Result<Fed, StoreError> {
    let campaigns = live(app.store().reader(), account).await?;
    if !campaigns.is_empty() {
        // A campaign may use an application or caller ID that another node has just added.
        app.refresh().await?;
    }
    for campaign in &campaigns {
        let went_on = async {
            recur::run(app, campaign).await?;
            settle::run(app, campaign).await
        };
        went_on.await.or_else(|error| pass_over(campaign, error))?;
    }
    let mut fed = Fed { live: campaigns.len(), queued: 0 };
    // Only campaigns with due numbers share the account's window.
    let mut calling = Vec::new();
    for campaign in &campaigns {
        if has_numbers_due(app, campaign, app.clock().now()).await? {
            calling.push(campaign);
        }
    }
    if calling.is_empty() {
        return Ok(fed);
    }
    let waiting = queued(app.store().reader(), account).await?;
    let backlogs: Vec<Backlog> = calling
        .iter()
        .map(|campaign| Backlog {
            account: campaign.account.clone(),
            is_cancelled: false,
            queued: waiting.get(&campaign.id).copied().unwrap_or_default(),
            left: campaign.total.saturating_sub(campaign.done()),
        })
        .collect();
    let turn = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    for (campaign, share) in calling.into_iter().zip(batch::shares(&backlogs, turn)) {
        if share > 0 {
            let asked = ask(app, campaign, share, app.clock().now()).await;
            fed.queued += asked.or_else(|error| pass_over(campaign, error).map(|()| 0))?;
        }
    }
    if fed.queued > 0 {
        app.poke().dispatcher();
    }
    Ok(fed)
}

/// One campaign that something is wrong with holds up nobody else's. A database that is away holds up all.
fn pass_over(campaign: &Campaign, error: StoreError) -> Result<(), StoreError> {
    if error.is_transient() && !matches!(error, StoreError::TooSlow { .. }) {
        return Err(error);
    }
    tracing::warn!(%error, request = %campaign.id, "skipped a campaign");
    Ok(())
}

/// Whether numbers of the campaign are called at all now. Those of a suspended account wait until it
/// is reinstated; a recurring campaign's are called by its runs.
fn calls_somebody(app: &App, campaign: &Campaign) -> bool {
    let directory = app.directory();
    let is_active = directory.account(&campaign.account).is_some_and(|account| !account.suspended);
    campaign.state == CampaignState::Running && campaign.cron.is_none() && is_active
}

/// Asks about the numbers that are due, at most `limit`, in one transaction with the calls that the
/// decision goes by: of two campaigns that have the same callee, the second sees the first one's
/// call. Gives how many were queued.
pub(super) async fn ask(
    app: &App,
    campaign: &Campaign,
    limit: u32,
    now: Micros,
) -> Result<usize, StoreError> {
    // Before the transaction: to judge two hundred caller IDs takes a while, and live calls wait for it.
    let pool = pool(app, campaign).await?;
    let (clerk, campaign) = (app.clone(), campaign.clone());
    app.store()
        .writer()
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move {
                // It may have been paused, changed and resumed since it was read: then the next look asks.
                let stands = hold(tx, &campaign.id).await?;
                if stands.is_none_or(|stands| stands.rules != campaign.rules) {
                    return Ok(0);
                }
                let numbers = due(tx, &campaign.id, due_by(&campaign, now), limit).await?;
                let known = Known::gather(tx, &campaign, &numbers, pool, now).await?;
                carry_out(tx, &clerk, &campaign, numbers, known, now).await
            })
        })
        .await
}

/// The campaign's rules, under the account's own caps, and within the hours that the operator allows today.
pub(super) fn rules_of(app: &App, campaign: &Campaign) -> Rules {
    let directory = app.directory();
    let caps = directory.account(&campaign.account).map(|account| account.callee_caps);
    let mut rules = campaign.rules.clone();
    rules.caps = rules.caps.and(caps.unwrap_or_default());
    apply_hours(app, &campaign.account, &mut rules);
    rules
}

/// Applies the operator's hours, the schedule resource and the national calendar as they are now.
pub(super) fn apply_hours(app: &App, account: &AccountId, rules: &mut Rules) {
    let hours = &app.settings().calls.campaign_hours;
    rules.schedule.keep_within(hours.from, hours.to);
    rules.schedule.load_workdays(&app.directory().routing_of(account), app.clock().now());
}

/// What the decision goes by.
pub(super) struct Known {
    listed: HashSet<String>,
    past: HashMap<String, Vec<PastCall>>,
    /// The campaign's caller IDs.
    pub(super) pool: Vec<Line>,
}

impl Known {
    pub(super) async fn gather(
        connection: &impl yunling_store::ConnectionTrait,
        campaign: &Campaign,
        numbers: &[DueNumber],
        pool: Vec<Line>,
        now: Micros,
    ) -> Result<Self, StoreError> {
        let account = &campaign.account;
        let mut callees: Vec<&str> =
            numbers.iter().map(|number| number.to_number.as_str()).collect();
        let listed = do_not_call::among(connection, account, &callees).await?;
        let mut past =
            compliance::callee_caps::past(connection, account, &callees, Caps::known_since(now))
                .await?;
        if campaign.rules.lines.sticky {
            for days in STICKY_DAYS {
                callees.retain(|to| {
                    past.get(*to).into_iter().flatten().all(|call| call.from.is_none())
                });
                let since = now.plus_days(-days);
                past.extend(
                    compliance::callee_caps::past(connection, account, &callees, since).await?,
                );
            }
        }
        Ok(Self { listed, past, pool })
    }

    /// The decision about a number.
    pub(super) fn decide(
        &self,
        rules: &Rules,
        to: &Number,
        number: &DueNumber,
        now: Micros,
    ) -> Decision {
        let past = self.past.get(&number.to_number).map_or(&[][..], Vec::as_slice);
        let looked_up = rules.lines.local_presence.then(|| area::code_of(to)).flatten();
        let facts = Facts {
            to,
            area: number.area.as_deref().or(looked_up),
            do_not_call: self.listed.contains(&number.to_number),
            not_before: number.due_at,
            avoid: number.avoid.as_deref(),
            past,
            pool: &self.pool,
        };
        decide(rules, &facts, now)
    }

    /// Counts that a caller ID is shown once more.
    pub(super) fn shown(&mut self, from: &str) {
        if let Some(line) = self.pool.iter_mut().find(|line| line.number == from) {
            line.calls += 1;
        }
    }
}

/// The caller IDs as they stand now, without those that the application may not show any more: the others
/// do their work. Where none is left the gate says why.
pub(super) async fn pool(app: &App, campaign: &Campaign) -> Result<Vec<Line>, StoreError> {
    let (reader, rules) = (app.store().reader(), &campaign.rules.lines);
    if rules.numbers.is_empty() {
        return Ok(Vec::new());
    }
    let directory = app.directory();
    let application = directory.application(&campaign.account, &campaign.application);
    let ids = application.map_or(&[][..], |application| &application.caller_ids[..]);
    let ids = ids.iter().filter(|id| id.allowed_for_application);
    let allowed: HashSet<String> = ids.map(|id| id.number.stored()).collect();
    let mut numbers: Vec<&String> =
        rules.numbers.iter().filter(|number| allowed.contains(*number)).collect();
    if numbers.is_empty() {
        numbers.extend(&rules.numbers);
    }
    let shown = lines(reader, &campaign.id).await?;
    let mut pool = Vec::with_capacity(numbers.len());
    for number in numbers {
        let rests_until = match rules.rest {
            Some(rest) => {
                let calls = line_calls(reader, &campaign.account, number, rest.over_calls).await?;
                rest.rests_until(&calls)
            }
            None => None,
        };
        let calls = shown.get(number).copied().unwrap_or_default();
        pool.push(Line { number: number.clone(), calls, rests_until });
    }
    Ok(pool)
}

async fn carry_out(
    tx: &DatabaseTransaction,
    app: &App,
    campaign: &Campaign,
    numbers: Vec<DueNumber>,
    mut known: Known,
    now: Micros,
) -> Result<usize, StoreError> {
    let (id, rules) = (&campaign.id, rules_of(app, campaign));
    let mut counts = Counts::default();
    let mut shown: HashMap<String, u32> = HashMap::new();
    let (mut rows, mut calls) = (Vec::new(), Vec::new());
    let room = pacing::room(app, tx, campaign).await?;
    for number in numbers {
        // It was read by the same grammar when the list was taken in.
        let Ok(to) = Number::parse_dialable(&number.to_number) else {
            if close(tx, id, number.n, NumberResult::Refused, "number_readable").await? {
                counts.done(NumberResult::Refused);
            }
            continue;
        };
        match known.decide(&rules, &to, &number, now) {
            Decision::Call { from, until } => {
                if rows.len() >= room || !send_out(tx, id, number.n).await? {
                    continue;
                }
                if let Some(from) = &from {
                    known.shown(from);
                    *shown.entry(from.clone()).or_default() += 1;
                }
                let row = attempt(app, campaign, &number, from, until, now);
                calls.push(call(&row, number.n));
                rows.push(row);
            }
            Decision::Later { at, rule } => defer(tx, id, number.n, at, rule).await?,
            Decision::Never { rule } => {
                let result = number.last_result.unwrap_or(NumberResult::Refused);
                if close(tx, id, number.n, result, rule.name()).await? {
                    counts.done(result);
                }
            }
        }
    }
    if !rows.is_empty() {
        let is_joining = !queued(tx, Some(&campaign.account)).await?.contains_key(id);
        attempts::insert(tx, &rows).await?;
        if is_joining {
            attempts::interleave(tx, &campaign.account, now).await?;
        }
        insert_calls(tx, &calls).await?;
    }
    for (number, more) in shown {
        count_shown(tx, id, &number, more).await?;
    }
    add_counts(tx, id, &counts).await?;
    Ok(rows.len())
}

fn attempt(
    app: &App,
    campaign: &Campaign,
    number: &DueNumber,
    from: Option<String>,
    until: Micros,
    now: Micros,
) -> NewAttempt {
    NewAttempt {
        call_id: CallId::new(app.ids().mint(IdKind::Call)),
        conversation_id: ConversationId::new(app.ids().mint(IdKind::Conversation)),
        request_id: campaign.id.clone(),
        account: campaign.account.clone(),
        application: campaign.application.clone(),
        lane: AttemptLane::Batch,
        to_number: number.to_number.clone(),
        to_shown: number.to_shown.clone(),
        from_number: from,
        due_at: now,
        // A number that finds no line before the hours are over is put back.
        deadline_at: until,
        rule: Some(CALLED_RULE.to_owned()),
        created_at: now,
        info: (campaign.rules.queue.is_some() || campaign.rules.flow.is_some())
            .then(|| LegInfo { queue: campaign.rules.queue.clone(), ..LegInfo::customer(false) }),
    }
}

fn call(row: &NewAttempt, n: u32) -> NewCall {
    NewCall {
        call_id: row.call_id.clone(),
        account: row.account.clone(),
        request_id: row.request_id.clone(),
        n,
        to_number: row.to_number.clone(),
        from_number: row.from_number.clone(),
        at: row.created_at,
    }
}
