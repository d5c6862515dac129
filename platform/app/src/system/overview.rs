//! How an account's calls go, at a glance: what is under way, calls by the hour, callbacks that do not
//! get through, and what failed last. Nothing here counts call records.

use crate::auth::{Granted, ReadCalls, Scope};
use crate::{App, AppError, cdrs};
use std::collections::HashSet;
use yunling_domain::words::{Failed, Words, why_failed};
use yunling_domain::{ApplicationId, ConversationId, Micros};
use yunling_store::attempts::{self, Load};
use yunling_store::call_counts::{self, CallCount};
use yunling_store::calls::{CallFilter, Cdr};
use yunling_store::deliveries::FailingUrl;
use yunling_store::{PageRequest, RequestKind, TimeRange, deliveries};

/// The most hours that are shown: a month.
pub const MOST_HOURS: u32 = 31 * 24;
/// Pending callbacks are counted up to here.
pub const MOST_PENDING: u32 = 100_000;

const HOUR_MS: i64 = 3_600_000;
/// How many failures are shown, and how many legs are read for them.
const LATELY: usize = 10;
const LEGS_READ: u32 = 30;

/// See the module's head.
#[derive(Debug, Clone)]
pub struct Overview {
    /// What is under way.
    pub live: Load,
    /// The account's limit of calls at a time.
    pub max_calls: Option<u32>,
    /// Each of the hours that were asked for, oldest first, the present one last; they begin when clocks
    /// in the account's zone show a full hour.
    pub hours: Vec<CallCount>,
    /// The day in the account's zone, so far.
    pub today: CallCount,
    /// Callbacks that are to be tried; nothing for whoever may not read callbacks.
    pub pending: Option<u64>,
    /// URLs that have failing callbacks.
    pub failing: Vec<FailingUrl>,
    /// The conversations that failed last, the latest first.
    pub lately: Vec<FailedLately>,
}

/// A conversation that failed.
#[derive(Debug, Clone, PartialEq)]
pub struct FailedLately {
    /// Which.
    pub conversation: ConversationId,
    /// What was asked for.
    pub kind: RequestKind,
    /// The application it was made for.
    pub application: ApplicationId,
    /// Who was not reached, as stored, or masked.
    pub to: String,
    /// When that was known.
    pub at: Micros,
    /// Why.
    pub why: Words,
}

/// The overview with so many hours, at least 1 and at most [`MOST_HOURS`].
///
/// # Errors
/// Those of a read.
pub async fn overview(
    app: &App,
    caller: &Granted<ReadCalls>,
    hours: u32,
) -> Result<Overview, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    let known = app.directory();
    let known = known.account(account);
    let zone = known.map_or(app.settings().zone.0, |account| account.zone);
    let now = app.clock().now();
    let back_ms = i64::from(hours.clamp(1, MOST_HOURS) - 1) * HOUR_MS;
    let (first, today) = (now.plus_ms(-back_ms).hour_start(zone), now.day_start(zone));
    let range = TimeRange { from: Some(first.min(today)), to: None };
    let counted = call_counts::list(reader, account, range).await?;
    let (pending, failing) = match caller.scopes().include(Scope::ReadDeliveries) {
        true => {
            let pending = deliveries::pending(reader, account, MOST_PENDING).await?;
            (Some(pending), deliveries::failing_urls(app.store().reader(), caller.account()).await?)
        }
        false => (None, Vec::new()),
    };
    Ok(Overview {
        live: attempts::load(reader, account).await?,
        max_calls: known.and_then(|account| account.limits.max_calls),
        hours: by_hour(&counted, first, now, zone),
        today: sum(today, counted.iter().filter(|count| count.at >= today)),
        pending,
        failing,
        lately: lately(app, caller).await?,
    })
}

/// Every hour from the first to the present one, those without calls too.
fn by_hour(
    counted: &[CallCount],
    first: Micros,
    now: Micros,
    zone: chrono_tz::Tz,
) -> Vec<CallCount> {
    let mut hours = Vec::new();
    let mut begins = first;
    while begins <= now {
        let next = begins.plus_ms(HOUR_MS).hour_start(zone);
        let within = counted.iter().filter(|count| count.at >= begins && count.at < next);
        hours.push(sum(begins, within));
        begins = next;
    }
    hours
}

fn sum<'a>(at: Micros, counts: impl Iterator<Item = &'a CallCount>) -> CallCount {
    let none = CallCount { at, calls: 0, answered: 0, talk_s: 0 };
    counts.fold(none, |sum, one| CallCount {
        at,
        calls: sum.calls + one.calls,
        answered: sum.answered + one.answered,
        talk_s: sum.talk_s + one.talk_s,
    })
}

async fn lately(app: &App, caller: &Granted<ReadCalls>) -> Result<Vec<FailedLately>, AppError> {
    let filter = CallFilter { result: Some(1), customers_only: true, ..CallFilter::default() };
    let page = PageRequest { limit: LEGS_READ, after: None };
    let legs = cdrs::list_calls(app, caller, &filter, &page).await?.rows;
    let mut seen = HashSet::new();
    let failed = legs.into_iter().filter(|leg| seen.insert(leg.conversation_id.clone()));
    Ok(failed.map(failure).take(LATELY).collect())
}

fn failure(leg: Cdr) -> FailedLately {
    let why = why_failed(&Failed {
        cause: &leg.cause,
        hangup_reason: leg.hangup_reason.as_deref(),
        sip_code: leg.sip_code,
        rule: leg.rule.as_deref(),
        was_dialled: leg.was_dialled(),
    });
    FailedLately {
        conversation: leg.conversation_id,
        kind: leg.kind,
        application: leg.application,
        to: leg.to_number,
        at: leg.ended_at,
        why,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// In India hours begin at half past those of UTC.
    #[test]
    fn hours_are_whole_in_the_accounts_zone_and_none_is_left_out() {
        let quarter = |n: i64, calls| CallCount {
            at: Micros(n * call_counts::QUARTER_US),
            calls,
            answered: 1,
            talk_s: 10,
        };
        let counted = [quarter(1, 5), quarter(2, 7), quarter(5, 1), quarter(10, 2)];
        let first = Micros(2 * call_counts::QUARTER_US);
        let hours =
            by_hour(&counted, first, first.plus_ms(2 * HOUR_MS + 1), chrono_tz::Asia::Kolkata);
        let calls: Vec<_> = hours.iter().map(|hour| (hour.calls, hour.answered)).collect();
        assert_eq!(calls, [(8, 2), (0, 0), (2, 1)]);
        assert_eq!(hours[1].at, first.plus_ms(HOUR_MS));
    }
}
