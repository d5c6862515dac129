//! Applies the files under `resources:` when a node starts.

use anyhow::Context as _;
use aws_lc_rs::hmac;
use serde::{Deserialize, Serialize};
use yunling_app::App;
use yunling_app::auth::Operator;
use yunling_app::config::documents::{self, DocumentFile};
use yunling_app::provisioning::apply::{self, ApplyError, PlanOptions};
use yunling_store::cluster::cluster_state::{ClusterState, SharedDocument};

/// The digests of the files that a node applied last.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct AppliedDigests(Vec<String>);

impl SharedDocument for AppliedDigests {
    const KIND: &'static str = "applied";
}

/// Applies the resource files. On PostgreSQL, a file that has not changed since this node applied
/// it is skipped. Otherwise a restart would undo what was applied from another node's newer copy.
pub(crate) async fn apply(app: &App) -> anyhow::Result<()> {
    if app.settings().resources.is_empty() {
        return Ok(());
    }
    let files = documents::load(&app.settings().resources)?;
    let Some(cluster_state) = ClusterState::from_store(app.store()) else {
        return apply_files(app, &files).await;
    };
    let node = app.settings().node.0.to_string();
    let applied = cluster_state
        .read::<AppliedDigests>(std::slice::from_ref(&node))
        .await?
        .pop()
        .unwrap_or_default();
    let digests: Vec<String> = files.iter().map(|file| digest(app, file)).collect();
    let (unchanged, changed): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|file| applied.value.0.contains(&digest(app, file)));
    apply_files(app, &changed).await?;
    cluster_state
        .update(&node, |applied: &mut AppliedDigests| applied.0.clone_from(&digests))
        .await?;
    if !unchanged.is_empty() {
        let plan = apply::plan(app, &unchanged, PlanOptions::default()).await?;
        if !plan.is_empty() {
            tracing::warn!(
                "resources: unchanged files differ from the database and were not applied; update them, or run `yunling apply`:\n{plan}"
            );
        }
    }
    Ok(())
}

async fn apply_files(app: &App, files: &[DocumentFile]) -> anyhow::Result<()> {
    if files.is_empty() {
        return Ok(());
    }
    match apply::apply(app, &Operator::authenticated("start"), files, PlanOptions::default()).await
    {
        Ok(report) => {
            if !report.plan.is_empty() {
                tracing::info!("resources applied:\n{report}");
            }
            if let Some(file) = report.save_generated(&app.settings().data_dir)? {
                tracing::warn!(file = %file.display(), "secrets were generated: read them from the file, then delete it");
            }
            Ok(())
        }
        Err(ApplyError::Problems(plan)) => anyhow::bail!("resources: not applied\n{plan}"),
        Err(error) => Err(error).context("resources: not applied"),
    }
}

/// Digests a file, including the secrets and audio files that it names. The digest is keyed,
/// because it covers secrets.
fn digest(app: &App, file: &DocumentFile) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive("applied resources"));
    let mut digest = hmac::Context::with_key(&key);
    for resource in &file.resources {
        let secrets: Vec<_> =
            resource.secrets.iter().map(|(name, secret)| (name, secret.expose())).collect();
        let text = format!("{:?}", (&file.set, resource.id(), secrets));
        digest.update(text.as_bytes());
        digest.update(&serde_json::to_vec(&resource.doc).unwrap_or_default());
        digest.update(resource.blob.as_deref().unwrap_or_default());
    }
    hex::encode(digest.sign())
}
