//! Decides a campaign call's content, and whether it may still be dialled. This runs just before
//! dialling, so that a pause, a do-not-call entry, narrower hours or a caller ID cooldown also
//! apply to calls that are waiting for a channel.

use serde_json::Value;
use yunling_domain::campaign::{
    CANCELLED_RULE, CallerIdRules, CampaignContents, PAUSED_RULE, Rule, Rules, ScheduleState,
    Variables,
};
use yunling_domain::centre::Name;
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::error_code::{INTERNAL, UNSPEAKABLE};
use yunling_domain::{Lang, Number};
use yunling_store::attempts::NewAttempt;
use yunling_store::campaigns::CampaignState;
use yunling_store::campaigns::cross_tenant::{caller_id_calls, dial_details};
use yunling_store::requests;

use super::feed::apply_hours;
use crate::centre::agents::flow_calls::{FlowSpec, has_flow};
use crate::{App, AppError};

/// The action for a campaign call.
#[derive(Debug, Clone, PartialEq)]
pub enum PreparedCall {
    /// The customer hears this notice.
    Notice(NoticeSpec),
    /// The customer hears the greeting and joins a queue.
    Queue {
        queue: Name,
        /// May be empty.
        greeting: Vec<(Content, Lang)>,
        /// The list row's values.
        variables: Variables,
        /// The row's `userdata`, or else the campaign's.
        user_data: Option<String>,
    },
    /// The customer starts in a flow.
    Flow {
        /// The flow and the list row's values.
        spec: FlowSpec,
        /// The row's `userdata`, or else the campaign's.
        user_data: Option<String>,
    },
    /// The call is not dialled, and its number returns to the list.
    Skip(&'static str),
}

/// Prepares a call. `spec` is the spec of its request.
///
/// # Errors
/// `INTERNAL` if the rows are invalid; `UNSPEAKABLE` if the contents cannot be spoken for this
/// number; transient database errors.
pub async fn prepare_call(
    app: &App,
    attempt: &NewAttempt,
    spec: Value,
) -> Result<PreparedCall, AppError> {
    let call = &attempt.call_id;
    let unreadable = |detail: String| {
        tracing::error!(detail, call = %call, "failed to read the rows of a campaign call");
        AppError::new(INTERNAL).with_detail("failed to read the campaign's rows")
    };
    let details = dial_details(app.store().reader(), call).await?;
    let details =
        details.ok_or_else(|| unreadable("the call does not belong to a campaign".to_owned()))?;
    match details.state {
        CampaignState::Running => {}
        CampaignState::Paused | CampaignState::Draft | CampaignState::Loading => {
            return Ok(PreparedCall::Skip(PAUSED_RULE));
        }
        CampaignState::Cancelled | CampaignState::Finished => {
            return Ok(PreparedCall::Skip(CANCELLED_RULE));
        }
    }
    if details.is_do_not_call {
        return Ok(PreparedCall::Skip(Rule::DoNotCall.name()));
    }
    if is_caller_id_in_cooldown(app, attempt, &details.rules.caller_ids).await? {
        return Ok(PreparedCall::Skip(Rule::CallerIdCooldown.name()));
    }
    let (queue, flow) = (details.rules.queue.clone(), details.rules.flow.clone());
    if !is_in_hours(app, attempt, details.rules)
        || queue.as_ref().is_some_and(|queue| !is_queue_open(app, attempt, queue))
        || flow.as_ref().is_some_and(|flow| !has_flow(app, &attempt.account, flow))
    {
        return Ok(PreparedCall::Skip(Rule::CallingWindow.name()));
    }
    let contents: CampaignContents =
        serde_json::from_value(spec).map_err(|error| unreadable(error.to_string()))?;
    let variables: Variables =
        serde_json::from_value(details.variables).map_err(|error| unreadable(error.to_string()))?;
    let spec = contents
        .fill(&variables)
        .map_err(|error| AppError::new(UNSPEAKABLE).with_detail(error.to_string()))?;
    if queue.is_none() && flow.is_none() {
        return Ok(PreparedCall::Notice(spec));
    }
    let request =
        requests::get(app.store().reader(), &attempt.account, &attempt.request_id).await?;
    let user_data = details.userdata.or_else(|| request?.accepted.userdata);
    Ok(match (queue, flow) {
        (Some(queue), _) => {
            PreparedCall::Queue { queue, greeting: spec.contents, variables, user_data }
        }
        (None, flow) => PreparedCall::Flow {
            spec: FlowSpec { flow: flow.unwrap_or_default(), variables },
            user_data,
        },
    })
}

/// The queue may have closed or been deleted while the call waited for a channel.
fn is_queue_open(app: &App, attempt: &NewAttempt, queue: &str) -> bool {
    app.config().account(&attempt.account).is_some_and(|account| {
        let routing = &account.routing;
        routing.queues.get(queue).is_some_and(|queue| routing.is_open(queue, app.clock().now()))
    })
}

/// The call's deadline is the end of calling hours when it was queued, but the operator may have
/// narrowed them since.
fn is_in_hours(app: &App, attempt: &NewAttempt, mut rules: Rules) -> bool {
    apply_hours(app, &attempt.account, &mut rules);
    Number::parse_dialable(&attempt.to_number).is_ok_and(|to| {
        matches!(
            rules.schedule.at(rules.zones.zone_for(&to), app.clock().now()),
            ScheduleState::Open { .. }
        )
    })
}

/// Whether the call's caller ID entered cooldown while the call, and perhaps hundreds of others,
/// waited for a channel.
async fn is_caller_id_in_cooldown(
    app: &App,
    attempt: &NewAttempt,
    caller_id_rules: &CallerIdRules,
) -> Result<bool, AppError> {
    let (Some(cooldown), Some(from)) = (caller_id_rules.cooldown, &attempt.from_number) else {
        return Ok(false);
    };
    let reader = app.store().reader();
    let calls = caller_id_calls(reader, &attempt.account, from, cooldown.sample_size).await?;
    Ok(cooldown.cooldown_until(&calls).is_some_and(|until| until > app.clock().now()))
}
