//! Synthesises an outbound call's texts before it reserves a channel.

use serde::Deserialize;
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, Variables};
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::error_code::TEXT_REJECTED;
use yunling_store::RequestKind;
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::campaigns::cross_tenant::dial_details;

use crate::centre::agents::flow_calls::FlowSpec;
use crate::config::snapshot::Account;
use crate::media::speech::{self, SynthesisedTexts, Urgency};
use crate::requests::cache::request_of;
use crate::requests::control;
use crate::{App, AppError};

/// Synthesises a call's texts. If its rows cannot be read the result is empty, and loading the call
/// reports why.
///
/// Returns `None` if the provider is at fault and the call belongs to a batch or campaign. The
/// batch or campaign is then paused, and the row must be kept.
///
/// # Errors
/// See [`speech::synthesise_for_call`].
pub async fn synthesise_call(
    app: &App,
    row: &NewAttempt,
) -> Result<Option<SynthesisedTexts>, AppError> {
    let Some(account) = app.config().account(&row.account).cloned() else {
        return Ok(Some(SynthesisedTexts::default()));
    };
    let contents = contents(app, &account, row).await.unwrap_or_default();
    let urgency = if row.priority == DialPriority::Batch { Urgency::Bulk } else { Urgency::Notice };
    match speech::synthesise_for_call(app, &account, &contents, urgency).await {
        Err(error) if row.priority == DialPriority::Batch && error.code != TEXT_REJECTED => {
            control::pause_request(app, row, error.code.name).await;
            Ok(None)
        }
        speech => speech.map(Some),
    }
}

/// Returns the call's message, or the texts of the flow that it starts in. `None` if it has no
/// text.
async fn contents(app: &App, account: &Account, row: &NewAttempt) -> Option<Vec<(Content, Lang)>> {
    let request = request_of(app, row).await.ok()?;
    let flow_texts = |name: &str, variables: &Variables| {
        // Without a provider, a flow plays its fallbacks.
        let flow = account.routing.flows.get(name).filter(|_| app.settings().speech.has_provider());
        flow.map(|flow| flow.texts(variables))
    };
    if request.kind == RequestKind::Flow {
        let spec = FlowSpec::deserialize(&request.spec).ok()?;
        return flow_texts(&spec.flow, &spec.variables);
    }
    // Only a campaign for a queue or flow has no items.
    let items = request.spec["contents"].as_array()?;
    if !items.is_empty() && items.iter().all(|item| item["type"] != "text") {
        return None;
    }
    if request.kind != RequestKind::Campaign {
        return Some(NoticeSpec::deserialize(&request.spec).ok()?.contents);
    }
    let found = dial_details(app.store().reader(), &row.call_id).await.ok()??;
    let variables = Variables::deserialize(&found.variables).ok()?;
    match &found.rules.flow {
        Some(flow) => flow_texts(flow, &variables),
        None => {
            Some(CampaignContents::deserialize(&request.spec).ok()?.fill(&variables).ok()?.contents)
        }
    }
}
