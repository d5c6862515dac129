//! An account's dashboard: live calls, calls by hour, failing callbacks and recent failures.
//! Automated calls come from stored counts, so a large batch does not slow it.

use std::collections::HashSet;

use yunling_domain::i18n::{FailedCall, LocalisedText, describe_failure};
use yunling_domain::{ApplicationId, ConversationId, Micros};
use yunling_store::attempts::{self, AccountLoad};
use yunling_store::cdrs::call_counts;
use yunling_store::cdrs::call_counts::CallCount;
use yunling_store::cdrs::calls::{CallFilter, Cdr};
use yunling_store::centre::traffic;
use yunling_store::deliveries::FailingUrl;
use yunling_store::{PageRequest, RequestKind, TimeRange, deliveries};

use crate::auth::{Granted, ReadCalls, Scope};
use crate::{App, AppError, cdrs};

/// One month.
pub const MAX_HOURS: u32 = 31 * 24;
/// Counting of pending callbacks stops at this limit.
pub const MAX_PENDING: u32 = 100_000;

const HOUR_MS: i64 = 3_600_000;
const MAX_RECENT_FAILURES: usize = 10;
const MAX_LEGS_READ: u32 = 30;

#[derive(Debug, Clone)]
pub struct Overview {
    /// The calls in progress.
    pub live: AccountLoad,
    /// The account's concurrent call limit.
    pub max_calls: Option<u32>,
    /// Every call, counted as for billing.
    pub all: Traffic,
    pub inbound: Traffic,
    pub outbound: Traffic,
    /// Callbacks awaiting delivery; `None` without the scope to read them.
    pub pending: Option<u64>,
    /// URLs that have failing callbacks.
    pub failing: Vec<FailingUrl>,
    /// Newest first.
    pub recent_failures: Vec<RecentFailure>,
}

#[derive(Debug, Clone)]
pub struct Traffic {
    /// The requested hours, oldest first and ending with the current one. They are aligned to whole
    /// hours in the account's zone.
    pub hours: Vec<CallCount>,
    /// Today so far, in the account's zone.
    pub today: CallCount,
}

#[derive(Debug, Clone, PartialEq)]
pub struct RecentFailure {
    pub conversation: ConversationId,
    pub kind: RequestKind,
    pub application: ApplicationId,
    /// The number that was not reached, as stored or masked.
    pub to: String,
    /// When the call ended.
    pub at: Micros,
    pub reason: LocalisedText,
}

/// Returns the overview for the last `hours`, clamped to between 1 and [`MAX_HOURS`].
///
/// # Errors
/// The database cannot be read.
pub async fn get_overview(
    app: &App,
    principal: &Granted<ReadCalls>,
    hours: u32,
) -> Result<Overview, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let account_config = app.config();
    let account_config = account_config.account(account);
    let zone = account_config.map_or(app.settings().zone.0, |account| account.zone);
    let now = app.clock().now();
    let back_ms = i64::from(hours.clamp(1, MAX_HOURS) - 1) * HOUR_MS;
    let (first_hour, today) = (now.plus_ms(-back_ms).hour_start(zone), now.day_start(zone));
    let since = first_hour.min(today);
    let range = TimeRange { from: Some(since), to: None };
    let summarise = |counts: Vec<CallCount>| Traffic {
        hours: by_hour(&counts, first_hour, now, zone),
        today: sum(today, counts.iter().filter(|count| count.at >= today)),
    };
    let (pending, failing) = match principal.scopes().includes(Scope::ReadDeliveries) {
        true => {
            let pending = deliveries::count_pending(reader, account, MAX_PENDING).await?;
            (
                Some(pending),
                deliveries::failing_urls(app.store().reader(), principal.account()).await?,
            )
        }
        false => (None, Vec::new()),
    };
    Ok(Overview {
        live: attempts::account_load(reader, account).await?,
        max_calls: account_config.and_then(|account| account.limits.max_calls),
        all: summarise(call_counts::list(reader, account, range).await?),
        inbound: summarise(traffic::inbound(reader, account, since).await?),
        outbound: summarise(traffic::outbound(reader, account, since).await?),
        pending,
        failing,
        recent_failures: recent_failures(app, principal).await?,
    })
}

/// Sums the counts for every hour from `first` to now, including hours without calls.
fn by_hour(
    counts: &[CallCount],
    first: Micros,
    now: Micros,
    zone: chrono_tz::Tz,
) -> Vec<CallCount> {
    let mut hours = Vec::new();
    let mut start = first;
    while start <= now {
        let next = start.plus_ms(HOUR_MS).hour_start(zone);
        let within = counts.iter().filter(|count| count.at >= start && count.at < next);
        hours.push(sum(start, within));
        start = next;
    }
    hours
}

fn sum<'a>(at: Micros, counts: impl Iterator<Item = &'a CallCount>) -> CallCount {
    let zero = CallCount { at, calls: 0, answered: 0, talk_s: 0 };
    counts.fold(zero, |sum, count| CallCount {
        at,
        calls: sum.calls + count.calls,
        answered: sum.answered + count.answered,
        talk_s: sum.talk_s + count.talk_s,
    })
}

async fn recent_failures(
    app: &App,
    principal: &Granted<ReadCalls>,
) -> Result<Vec<RecentFailure>, AppError> {
    let filter = CallFilter { result: Some(1), customers_only: true, ..CallFilter::default() };
    let page = PageRequest { limit: MAX_LEGS_READ, after: None };
    let legs = cdrs::list_calls(app, principal, &filter, &page).await?.rows;
    let mut seen = HashSet::new();
    let failed = legs.into_iter().filter(|leg| seen.insert(leg.conversation_id.clone()));
    Ok(failed.map(to_recent_failure).take(MAX_RECENT_FAILURES).collect())
}

fn to_recent_failure(leg: Cdr) -> RecentFailure {
    let reason = describe_failure(&FailedCall {
        cause: &leg.cause,
        hangup_reason: leg.hangup_reason.as_deref(),
        sip_code: leg.sip_code,
        announcement: leg.announcement,
        rule: leg.rule.as_deref(),
        was_dialled: leg.was_dialled(),
    });
    RecentFailure {
        conversation: leg.conversation_id,
        kind: leg.kind,
        application: leg.application,
        to: leg.to_number,
        at: leg.ended_at,
        reason,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// India's hours start at half past the UTC hour.
    #[test]
    fn hours_are_whole_in_the_accounts_zone_and_none_is_left_out() {
        let quarter = |n: i64, calls| CallCount {
            at: Micros(n * call_counts::QUARTER_HOUR_US),
            calls,
            answered: 1,
            talk_s: 10,
        };
        let counts = [quarter(1, 5), quarter(2, 7), quarter(5, 1), quarter(10, 2)];
        let first = Micros(2 * call_counts::QUARTER_HOUR_US);
        let hours =
            by_hour(&counts, first, first.plus_ms(2 * HOUR_MS + 1), chrono_tz::Asia::Kolkata);
        let calls: Vec<_> = hours.iter().map(|hour| (hour.calls, hour.answered)).collect();
        assert_eq!(calls, [(8, 2), (0, 0), (2, 1)]);
        assert_eq!(hours[1].at, first.plus_ms(HOUR_MS));
    }
}
