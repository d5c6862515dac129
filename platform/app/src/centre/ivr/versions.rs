//! A flow's saved versions, and rollback.

use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::centre::flow_versions::{self, FlowVersion};

use crate::auth::{ReadSettings, WriteSettings};
use crate::config::documents::ResourceKind;
use crate::provisioning::resources::{self, ResourceEditor, SubmittedDocument};
use crate::requests::condition::Precondition;
use crate::{App, AppError, Granted};

/// Returns the retained versions, newest first.
pub async fn list(
    app: &App,
    principal: &Granted<ReadSettings>,
    flow: &str,
) -> Result<Vec<FlowVersion>, AppError> {
    load_versions(app, principal.account(), flow).await
}

/// Saves an earlier document as a new version, with the checks and audit entry of any write.
pub async fn roll_back(
    app: &App,
    principal: &Granted<WriteSettings>,
    flow: &str,
    version: i64,
    condition: Precondition,
) -> Result<FlowVersion, AppError> {
    let found = load_versions(app, principal.account(), flow)
        .await?
        .into_iter()
        .find(|candidate| candidate.version == version);
    let Some(Value::Object(document)) = found.map(|candidate| candidate.document) else {
        return Err(AppError::field(
            NOT_FOUND,
            "version",
            format!("flow version {version} not found"),
        ));
    };
    let (editor, submitted) = (ResourceEditor::from(principal), SubmittedDocument::Json(document));
    let saved = resources::put(app, &editor, ResourceKind::Flow, flow, submitted, condition)
        .await?
        .resource;
    Ok(FlowVersion {
        version: saved.version,
        document: saved.document.into(),
        created_at: saved.updated_at,
    })
}

async fn load_versions(
    app: &App,
    account: &AccountId,
    flow: &str,
) -> Result<Vec<FlowVersion>, AppError> {
    let versions = flow_versions::list(app.store().reader(), account, flow).await?;
    if versions.is_empty() {
        return Err(AppError::new(NOT_FOUND).with_detail(format!("flow {flow:?} not found")));
    }
    Ok(versions)
}
