//! The synthesised texts of an outbound call, made before it takes a line.

use crate::agents::flow_calls::FlowSpec;
use crate::config::directory::Account;
use crate::media::speech::{self, Speech, Urgency};
use crate::requests::cache::request_of;
use crate::{App, AppError};
use serde::Deserialize;
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, Variables};
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_store::RequestKind;
use yunling_store::attempts::{AttemptLane, NewAttempt};
use yunling_store::campaigns::platform_side::briefing;

/// Synthesises a call's texts. If its rows cannot be read the result is empty, and loading the call
/// reports why.
///
/// # Errors
/// Those of [`speech::before_dialling`].
pub async fn run(app: &App, row: &NewAttempt) -> Result<Speech, AppError> {
    let Some(account) = app.directory().account(&row.account).cloned() else {
        return Ok(Speech::default());
    };
    let contents = contents(app, &account, row).await.unwrap_or_default();
    let urgency = if row.lane == AttemptLane::Batch { Urgency::Bulk } else { Urgency::Notice };
    speech::before_dialling(app, &account, &contents, urgency).await
}

/// The call's message, or the texts of the flow that it starts in. None if it has no text.
async fn contents(app: &App, account: &Account, row: &NewAttempt) -> Option<Vec<(Content, Lang)>> {
    let request = request_of(app, row).await.ok()?;
    let of_flow = |name: &str, variables: &Variables| {
        account.routing.flows.get(name).map(|flow| flow.texts(variables))
    };
    if request.kind == RequestKind::Flow {
        let spec = FlowSpec::deserialize(&request.spec).ok()?;
        return of_flow(&spec.flow, &spec.variables);
    }
    // Only a campaign for a queue or flow has no items.
    let items = request.spec["contents"].as_array()?;
    if !items.is_empty() && items.iter().all(|item| item["type"] != "text") {
        return None;
    }
    if request.kind != RequestKind::Campaign {
        return Some(NoticeSpec::deserialize(&request.spec).ok()?.contents);
    }
    let found = briefing(app.store().reader(), &row.call_id).await.ok()??;
    let variables = Variables::deserialize(&found.variables).ok()?;
    match &found.rules.flow {
        Some(flow) => of_flow(flow, &variables),
        None => {
            Some(CampaignContents::deserialize(&request.spec).ok()?.fill(&variables).ok()?.contents)
        }
    }
}
