//! Applies the outbound policy to one party before anything is stored. A request is never deferred,
//! because a person is waiting by the phone (docs/spec/RESOLUTIONS.md, trunk or account at its
//! limit).

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_domain::error_code::{
    ACCOUNT_AT_LIMIT, ALL_TRUNKS_DOWN, DESTINATION_NOT_ALLOWED, TRUNK_AT_LIMIT,
};
use yunling_domain::policy::{CalleeDetails, Decision, PolicyInput, decide};
use yunling_domain::{AccountId, Micros, Number};

use crate::config::snapshot::Application;
use crate::ports::Busy;
use crate::{App, AppError};

/// The suggested retry delay when no channel is free.
const CHANNEL_RETRY_S: u32 = 5;

/// The numbers used to call one party.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartySpec {
    /// The number as it is stored and dialled ([`yunling_domain::Number::stored`]).
    pub number: String,
    /// The national form, as shown in callbacks.
    #[serde(rename = "shown")]
    pub number_as_entered: String,
    /// The caller ID presented to the party, in stored form.
    #[serde(rename = "line")]
    pub caller_id: String,
}

/// Applies the outbound policy to one party. Returns how to dial it and the rule that allowed it.
///
/// # Errors
/// The refusing rule's code, attributed to the party's field or to its caller ID field.
pub(crate) fn check_party(
    app: &App,
    (account, application): (&AccountId, &Application),
    (field, to): (&str, &Number),
    (caller_id_field, caller_id): (&str, Option<&Number>),
    now: Micros,
) -> Result<(PartySpec, &'static str), AppError> {
    let (config, trunks_down) = (app.config(), app.trunks().known_down());
    let input = PolicyInput {
        to,
        from: caller_id,
        caller_ids: &application.caller_ids,
        allowed_classes: &application.allowed_classes,
        routes: config.routes(),
        trunks_down: &trunks_down,
        tariff: config.tariff_of(account),
        // No callee restrictions: one party is waiting for the other.
        callee: CalleeDetails::default(),
    };
    match decide(&input, now) {
        Decision::Allow { from, rule, .. } => {
            let displayed_number = to.national().to_owned();
            Ok((
                PartySpec {
                    number: to.stored(),
                    number_as_entered: displayed_number,
                    caller_id: from.stored(),
                },
                rule.name(),
            ))
        }
        Decision::Refuse { code, rule } => {
            let is_caller_id_error = code.name.starts_with("caller_id");
            Err(AppError::field(
                code,
                if is_caller_id_error { caller_id_field } else { field },
                rule.en(),
            ))
        }
        Decision::Defer { rule, .. } => {
            Err(AppError::field(DESTINATION_NOT_ALLOWED, field, rule.en()))
        }
    }
}

/// Converts the reason why no channel is free into the client's error.
pub(crate) fn busy_error(busy: Busy) -> AppError {
    match busy {
        Busy::Limit(limit) if limit == "account" => {
            AppError::new(ACCOUNT_AT_LIMIT).retry_after(CHANNEL_RETRY_S)
        }
        // The trunk's identity is not disclosed to the client.
        Busy::Limit(_) | Busy::Paced(_) => {
            AppError::new(TRUNK_AT_LIMIT).retry_after(CHANNEL_RETRY_S)
        }
        Busy::TrunksDown => AppError::new(ALL_TRUNKS_DOWN),
        Busy::Refused { code } => AppError::new(code),
    }
}

/// The longest total wait for a trunk that has free channels but is at its call rate limit.
const MAX_PACING_WAIT_MS: i64 = 2_000;

/// One request's bounded wait for a trunk's call rate limit.
pub(crate) struct PacingWait<'a> {
    app: &'a App,
    deadline: Micros,
}

impl<'a> PacingWait<'a> {
    /// Sets the deadline from the current time.
    pub(crate) fn new(app: &'a App) -> Self {
        Self { app, deadline: app.clock().now().plus_ms(MAX_PACING_WAIT_MS) }
    }

    /// Waits for the next pacing slot. Returns false at once if that is past the deadline, or if
    /// `busy` has a cause other than pacing.
    pub(crate) async fn wait(&self, busy: &Busy) -> bool {
        let Busy::Paced(at) = busy else { return false };
        let now = self.app.clock().now();
        if *at > self.deadline || now > self.deadline {
            return false;
        }
        let wait_ms = u64::try_from(at.ms_since(now)).unwrap_or(0);
        // One extra millisecond covers rounding.
        tokio::time::sleep(Duration::from_millis(wait_ms + 1)).await;
        true
    }
}
