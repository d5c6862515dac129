//! What a call of a campaign says, and whether it still may: asked right before it is dialled, so
//! that a pause, an entry in the do-not-call list, narrower hours or the rest of a caller ID hold for calls
//! that wait for a line too.

use super::feed::apply_hours;
use crate::agents::flow_calls::{FlowSpec, has_flow};
use crate::{App, AppError};
use serde_json::Value;
use yunling_domain::Lang;
use yunling_domain::Number;
use yunling_domain::campaign::{
    CANCELLED_RULE, CampaignContents, Lines, Opening, PAUSED_RULE, Rule, Rules, Variables,
};
use yunling_domain::centre::Name;
use yunling_domain::contents::Content;
use yunling_domain::contents::NoticeSpec;
use yunling_domain::error_code::{INTERNAL, UNSPEAKABLE};
use yunling_store::attempts::NewAttempt;
use yunling_store::campaigns::CampaignState;
use yunling_store::campaigns::platform_side::{briefing, line_calls};
use yunling_store::requests;

/// What is to become of a call.
#[derive(Debug, Clone, PartialEq)]
pub enum Brief {
    /// It says this.
    Say(NoticeSpec),
    /// The customer hears the greeting and joins a queue.
    Queue {
        /// The queue's name.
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
    /// It is not dialled; its number goes back.
    Withhold(&'static str),
}

/// Briefs a call. `spec` is its request's.
///
/// # Errors
/// `INTERNAL` where the rows are not to be read; `UNSPEAKABLE` where the contents cannot be said to
/// this number; a passing fault of the database.
pub async fn run(app: &App, attempt: &NewAttempt, spec: Value) -> Result<Brief, AppError> {
    let call = &attempt.call_id;
    let unreadable = |detail: String| {
        tracing::error!(detail, call = %call, "failed to read the rows of a campaign call");
        AppError::new(INTERNAL).with_detail("failed to read the campaign's rows")
    };
    let found = briefing(app.store().reader(), call).await?;
    let found =
        found.ok_or_else(|| unreadable("the call does not belong to a campaign".to_owned()))?;
    match found.state {
        CampaignState::Running => {}
        CampaignState::Paused | CampaignState::Draft | CampaignState::Loading => {
            return Ok(Brief::Withhold(PAUSED_RULE));
        }
        CampaignState::Cancelled | CampaignState::Finished => {
            return Ok(Brief::Withhold(CANCELLED_RULE));
        }
    }
    if found.is_listed {
        return Ok(Brief::Withhold(Rule::DoNotCall.name()));
    }
    if rests(app, attempt, &found.rules.lines).await? {
        return Ok(Brief::Withhold(Rule::CallerIdsRest.name()));
    }
    let (queue, flow) = (found.rules.queue.clone(), found.rules.flow.clone());
    if !is_in_hours(app, attempt, found.rules)
        || queue.as_ref().is_some_and(|queue| !is_open(app, attempt, queue))
        || flow.as_ref().is_some_and(|flow| !has_flow(app, &attempt.account, flow))
    {
        return Ok(Brief::Withhold(Rule::CallingWindow.name()));
    }
    let contents: CampaignContents =
        serde_json::from_value(spec).map_err(|error| unreadable(error.to_string()))?;
    let variables: Variables =
        serde_json::from_value(found.variables).map_err(|error| unreadable(error.to_string()))?;
    let spec = contents
        .fill(&variables)
        .map_err(|error| AppError::new(UNSPEAKABLE).with_detail(error.to_string()))?;
    if queue.is_none() && flow.is_none() {
        return Ok(Brief::Say(spec));
    }
    let request =
        requests::get(app.store().reader(), &attempt.account, &attempt.request_id).await?;
    let user_data = found.userdata.or_else(|| request?.accepted.userdata);
    Ok(match (queue, flow) {
        (Some(queue), _) => Brief::Queue { queue, greeting: spec.contents, variables, user_data },
        (None, flow) => {
            Brief::Flow { spec: FlowSpec { flow: flow.unwrap_or_default(), variables }, user_data }
        }
    })
}

/// The queue may have closed or been deleted while the call waited for a line.
fn is_open(app: &App, attempt: &NewAttempt, queue: &str) -> bool {
    app.directory().account(&attempt.account).is_some_and(|account| {
        let routing = &account.routing;
        routing.queues.get(queue).is_some_and(|queue| routing.is_open(queue, app.clock().now()))
    })
}

/// The call's deadline is the end of the hours as they were when it was queued; the operator may have
/// narrowed them since.
fn is_in_hours(app: &App, attempt: &NewAttempt, mut rules: Rules) -> bool {
    apply_hours(app, &attempt.account, &mut rules);
    Number::parse_dialable(&attempt.to_number).is_ok_and(|to| {
        matches!(rules.schedule.at(rules.zones.of(&to), app.clock().now()), Opening::Open { .. })
    })
}

/// Whether the caller ID that was chosen for the call rests by now: some hundred calls may have waited for
/// a line since.
async fn rests(app: &App, attempt: &NewAttempt, lines: &Lines) -> Result<bool, AppError> {
    let (Some(rest), Some(from)) = (lines.rest, &attempt.from_number) else { return Ok(false) };
    let reader = app.store().reader();
    let calls = line_calls(reader, &attempt.account, from, rest.over_calls).await?;
    Ok(rest.rests_until(&calls).is_some_and(|until| until > app.clock().now()))
}
