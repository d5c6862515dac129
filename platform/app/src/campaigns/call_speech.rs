//! The synthesised texts of a notice, batch or campaign call, made before it takes a line.

use crate::media::speech::{self, Speech, Urgency};
use crate::requests::cache::request_of;
use crate::{App, AppError};
use serde::Deserialize;
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, Variables};
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_store::attempts::{AttemptLane, NewAttempt};
use yunling_store::campaigns::platform_side::briefing;
use yunling_store::{RequestKind, StoreError};

/// Synthesises a call's texts. If its rows cannot be read the result is empty, and loading the call
/// reports why.
///
/// # Errors
/// Those of [`speech::before_dialling`].
pub async fn run(app: &App, row: &NewAttempt) -> Result<Speech, AppError> {
    let contents = contents(app, row).await.ok().flatten();
    let Some((contents, account)) = contents.zip(app.directory().account(&row.account).cloned())
    else {
        return Ok(Speech::default());
    };
    let urgency = if row.lane == AttemptLane::Batch { Urgency::Bulk } else { Urgency::Notice };
    speech::before_dialling(app, &account, &contents, urgency).await
}

/// None for a message without a text.
async fn contents(app: &App, row: &NewAttempt) -> Result<Option<Vec<(Content, Lang)>>, StoreError> {
    let request = request_of(app, row).await?;
    let mut items = request.spec["contents"].as_array().into_iter().flatten();
    if !items.any(|item| item["type"] == "text") {
        return Ok(None);
    }
    let spec = if request.kind == RequestKind::Campaign {
        briefing(app.store().reader(), &row.call_id).await?.and_then(|found| {
            let variables = Variables::deserialize(&found.variables).ok()?;
            CampaignContents::deserialize(&request.spec).ok()?.fill(&variables).ok()
        })
    } else {
        NoticeSpec::deserialize(&request.spec).ok()
    };
    Ok(spec.map(|spec| spec.contents))
}
