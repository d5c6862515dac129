//! An overview of an account's calls.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::auth::ReadCalls;
use yunling_app::system::overview::{MAX_HOURS, RecentFailure, Traffic};
use yunling_app::{App, AppError, system};
use yunling_domain::Micros;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::cdrs::call_counts::CallCount;
use yunling_store::deliveries::FailingUrl;

use crate::api::admin::Problem;
use crate::api::admin::conventions::bilingual::Bilingual;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::language::localized;
use crate::api::tags::Tags;

const DEFAULT_HOURS: u32 = 24;

/// An overview of the account's calls.
#[derive(Debug, Object)]
struct Overview {
    live: LiveLoad,
    /// The requested hours in the account's time zone, oldest first, ending with the current hour.
    hours: Vec<CallHour>,
    today: CallDay,
    callbacks: CallbackHealth,
    /// Recently failed conversations, newest first.
    lately: Vec<FailedConversation>,
    inbound: CallTraffic,
    outbound: CallTraffic,
}

/// The ended calls of one direction. Each conversation counts once. An inbound call is answered
/// only if a person talked to the caller.
#[derive(Debug, Object)]
struct CallTraffic {
    hours: Vec<CallHour>,
    today: CallDay,
}

impl From<Traffic> for CallTraffic {
    fn from(Traffic { hours, today }: Traffic) -> Self {
        Self { hours: hours.into_iter().map(CallHour::from).collect(), today: today.into() }
    }
}

/// Current call activity.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct LiveLoad {
    conversations: u64,
    calls: u64,
    /// The account's maximum concurrent calls.
    max_calls: Option<u32>,
    /// Calls waiting for a free channel.
    queued: u64,
}

/// The calls that started in one hour.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct CallHour {
    /// The start of the hour.
    at: String,
    /// Each click-to-call leg counts as one call, except under `outbound`.
    calls: u64,
    answered: u64,
    /// Total talk time, in seconds.
    talk_s: u64,
}

/// Today's calls, in the account's time zone.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CallDay {
    calls: u64,
    answered: u64,
    /// The answer rate, 0 to 1. Absent if there were no calls.
    answer_rate: Option<f64>,
    talk_s: u64,
}

/// Callback delivery health. Empty if the credential cannot read callbacks.
#[derive(Debug, Object)]
struct CallbackHealth {
    /// Pending callbacks, counted up to 100,000.
    #[oai(skip_serializing_if_is_none)]
    pending: Option<u64>,
    /// Up to 20 URLs, from the newest 10,000 failing callbacks.
    failing: Vec<FailingReceiver>,
}

/// A URL with callbacks that are retrying, have failed or are held.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct FailingReceiver {
    url: String,
    /// When the oldest of these callbacks was created.
    since: Option<String>,
    last_error: Option<String>,
    /// Whether delivery to this URL is suspended until its callbacks are resent.
    disabled: bool,
}

/// A conversation that failed.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FailedConversation {
    conversation_id: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    kind: String,
    application_sid: String,
    /// The number that was not reached.
    to: String,
    at: String,
    reason: Bilingual,
}

impl From<CallCount> for CallHour {
    fn from(count: CallCount) -> Self {
        let CallCount { at, calls, answered, talk_s } = count;
        Self { at: format_time(at), calls, answered, talk_s }
    }
}

impl From<CallCount> for CallDay {
    fn from(count: CallCount) -> Self {
        let CallCount { at: _, calls, answered, talk_s } = count;
        let rate = (answered as f64 * 1_000.0 / calls as f64).round() / 1_000.0;
        Self { calls, answered, answer_rate: (calls > 0).then_some(rate), talk_s }
    }
}

impl From<FailingUrl> for FailingReceiver {
    fn from(receiver: FailingUrl) -> Self {
        Self {
            since: Some(format_time(Micros(receiver.since))),
            last_error: receiver.last_error.map(localized),
            disabled: receiver.disabled,
            url: receiver.url,
        }
    }
}

impl From<RecentFailure> for FailedConversation {
    fn from(failure: RecentFailure) -> Self {
        Self {
            conversation_id: failure.conversation.to_string(),
            kind: failure.kind.as_str().to_owned(),
            application_sid: failure.application.to_string(),
            to: failure.to,
            at: format_time(failure.at),
            reason: failure.reason.into(),
        }
    }
}

pub(crate) struct OverviewApi;

#[OpenApi]
impl OverviewApi {
    /// Get the account overview
    ///
    /// Returns active calls, calls per hour, failing callbacks and recent failures with their reasons.
    /// Use `inbound` and `outbound` for answer rates. Requires the `calls:read` scope. Callbacks are
    /// included only if the credential can read them.
    #[oai(
        path = "/api/v1/overview",
        method = "get",
        operation_id = "getOverview",
        tag = "Tags::CallRecords"
    )]
    async fn get_overview(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The number of hours to return, 1 to 744. Default: 24.
        hours: Query<Option<u32>>,
    ) -> Result<Json<Overview>, Problem> {
        let hours = hours.0.unwrap_or(DEFAULT_HOURS);
        if hours == 0 || hours > MAX_HOURS {
            let expected = format!("expected 1 to {MAX_HOURS}");
            return Err(AppError::field(BAD_PARAMETER, "hours", expected).into());
        }
        let overview = system::get_overview(&app, &principal.0, hours).await?;
        let CallTraffic { hours, today } = overview.all.into();
        Ok(Json(Overview {
            live: LiveLoad {
                conversations: overview.live.conversations,
                calls: overview.live.calls,
                max_calls: overview.max_calls,
                queued: overview.live.queued,
            },
            hours,
            today,
            inbound: overview.inbound.into(),
            outbound: overview.outbound.into(),
            callbacks: CallbackHealth {
                pending: overview.pending,
                failing: overview.failing.into_iter().map(FailingReceiver::from).collect(),
            },
            lately: overview.recent_failures.into_iter().map(FailedConversation::from).collect(),
        }))
    }
}
