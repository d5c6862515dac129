//! The operator's use cases. A clip may come from any account's call, so no account may hear one.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::json;
use yunling_assets::{LevelMode, decode_alaw, preview_wav};
use yunling_domain::AccountId;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::error_code::{CONFLICT, MEDIA_UNUSABLE, NOT_FOUND};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::config::announcement_samples::{self as store, SampleRow};
use yunling_store::config::resources;
use yunling_store::{ConnectionTrait, StoreError, WritePriority};

use super::clip::{Clip, Label};
use super::in_background;
use super::library::{self, Sample};
use crate::{App, AppError, Operator, media};

/// Every labelled sample costs CPU time in every call with early media.
pub(super) const MAX_SAMPLES: usize = 200;

#[derive(Debug)]
pub struct SampleView {
    pub row: SampleRow,
    /// The samples that sound the same but have another label.
    pub conflicts_with: Vec<String>,
}

#[derive(Debug, Default)]
pub struct ImportReport {
    pub added: u64,
    pub unchanged: u64,
    /// The samples that are already stored with another label.
    pub skipped: Vec<String>,
    /// The samples that sound the same as one with another label.
    pub conflicts: Vec<String>,
}

/// Lists the unlabelled clips, most often heard first, and then the samples by label.
///
/// # Errors
/// A database error.
pub async fn list(app: &App, _: &Operator) -> Result<Vec<SampleView>, AppError> {
    let mut conflicts = library::conflicts(app).await?;
    let mut rows = store::list(app.store().reader()).await?;
    rows.sort_by_cached_key(|row| (row.label.clone(), Reverse(row.heard.count())));
    let view = |row: SampleRow| SampleView {
        conflicts_with: conflicts.remove(&row.id).unwrap_or_default(),
        row,
    };
    Ok(rows.into_iter().map(view).collect())
}

async fn get(app: &App, operator: &Operator, id: &str) -> Result<SampleView, AppError> {
    list(app, operator).await?.into_iter().find(|view| view.row.id == id).ok_or_else(not_found)
}

/// Returns a sample's audio as a WAV file.
///
/// # Errors
/// `NOT_FOUND`, or a database error.
pub async fn play(app: &App, operator: &Operator, id: &str) -> Result<Vec<u8>, AppError> {
    let alaw = store::audio(app.store().reader(), id).await?.ok_or_else(not_found)?;
    audit_read(app, audit_entry(app, operator, "announcement_sample.play", id)).await?;
    Ok(preview_wav(&alaw))
}

/// Sets or changes a label. A repeat changes nothing and is not audited.
///
/// # Errors
/// `BAD_PARAMETER`, `NOT_FOUND`, `CONFLICT` at the limit of samples, or a database error.
pub async fn label(
    app: &App,
    operator: &Operator,
    id: &str,
    label: &str,
) -> Result<SampleView, AppError> {
    let label = Label::parse("label", label)?.name();
    let clip = Clip::load(app, id).await?.ok_or_else(not_found)?;
    let duplicates = groups_like(app, vec![clip.clone()]).await?;
    let mut entry = audit_entry(app, operator, "announcement_sample.label", id);
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let mut rows = store::list_for_update(tx).await?;
            let is_full = labelled(&rows).count() >= MAX_SAMPLES;
            let Some(row) = rows.iter_mut().find(|row| row.id == clip.id) else {
                return Ok(Err(not_found()));
            };
            let before = row.label.replace(label.to_owned());
            if before.is_none() && is_full {
                return Ok(Err(too_many()));
            }
            if before != row.label {
                store::update(tx, row).await?;
                delete_groups(tx, &rows, &duplicates).await?;
                entry.detail = json!({ "sampleLabel": label, "formerSampleLabel": before });
                publish(tx, &entry).await?;
            }
            Ok(Ok(()))
        })
    });
    write.await??;
    get(app, operator, id).await
}

/// Deletes a sample or an unlabelled clip.
///
/// # Errors
/// `NOT_FOUND`, or a database error.
pub async fn delete(app: &App, operator: &Operator, id: &str) -> Result<(), AppError> {
    let mut entry = audit_entry(app, operator, "announcement_sample.delete", id);
    let id = id.to_owned();
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let rows = store::list_for_update(tx).await?;
            let Some(row) = rows.iter().find(|row| row.id == id) else { return Ok(None) };
            store::delete(tx, &id).await?;
            entry.detail = json!({ "sampleLabel": row.label });
            publish(tx, &entry).await.map(Some)
        })
    });
    write.await?.ok_or_else(not_found)?;
    library::reload(app).await.map(drop)
}

/// Adds a sample from an audio file.
///
/// # Errors
/// `BAD_PARAMETER`, `MEDIA_UNUSABLE`, `CONFLICT` if the audio has another label or the samples are
/// at their limit, or a database error.
pub async fn add(
    app: &App,
    operator: &Operator,
    label: &str,
    file: Arc<[u8]>,
) -> Result<SampleView, AppError> {
    let label = Label::parse("label", label)?;
    let (audio, _) = media::import(app, file, LevelMode::Normalised).await?;
    let clip = in_background(move || cut_clip(&decode_alaw(&audio.alaw))).await?;
    let id = clip.id.clone();
    let mut entry = audit_entry(app, operator, "announcement_sample.add", &id);
    entry.detail = json!({ "sampleLabel": label.name() });
    if !store_samples(app, vec![Sample { label, clip }], entry).await?.skipped.is_empty() {
        let problem =
            format!("sample {id} has the same audio with another label: relabel it instead");
        return Err(AppError::field(CONFLICT, "label", problem));
    }
    get(app, operator, &id).await
}

/// Adds the demo's recordings, unless there are labelled samples already.
///
/// # Errors
/// `MEDIA_UNUSABLE`, or a database error.
pub async fn seed(
    app: &App,
    recordings: Vec<(Option<AnnouncementClass>, Vec<i16>)>,
) -> Result<(), AppError> {
    if !library::reload(app).await?.samples.is_empty() {
        return Ok(());
    }
    let samples = recordings
        .into_iter()
        .map(|(class, audio)| Ok(Sample { label: Label(class), clip: cut_clip(&audio)? }));
    let samples = in_background(|| samples.collect()).await?;
    let entry =
        audit_entry(app, &Operator::authenticated("start"), "announcement_sample.import", "");
    store_samples(app, samples, entry).await.map(drop)
}

fn cut_clip(audio: &[i16]) -> Result<Clip, AppError> {
    Clip::from_recording(audio).map_err(|problem| AppError::field(MEDIA_UNUSABLE, "body", problem))
}

/// Stores the new samples in one transaction. Existing labels stay as they are.
pub(super) async fn store_samples(
    app: &App,
    samples: Vec<Sample>,
    mut entry: AuditEntry,
) -> Result<ImportReport, AppError> {
    let ids: BTreeSet<String> = samples.iter().map(|sample| sample.clip.id.clone()).collect();
    let duplicates =
        groups_like(app, samples.iter().map(|sample| sample.clip.clone()).collect()).await?;
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let rows = store::list_for_update(tx).await?;
            let (new, report) = select_new(samples, &rows);
            if labelled(&rows).count() + new.len() > MAX_SAMPLES {
                return Ok(Err(too_many()));
            }
            if !new.is_empty() {
                delete_groups(tx, &rows, &duplicates).await?;
                for Sample { label, clip } in new {
                    let row =
                        SampleRow { label: Some(label.name().to_owned()), ..clip.row(entry.at) };
                    store::insert(tx, &row, clip.alaw.to_vec()).await?;
                }
                entry.detail["added"] = report.added.into();
                publish(tx, &entry).await?;
            }
            Ok(Ok(report))
        })
    });
    let report = write.await??;
    let conflicts = library::conflicts(app).await?.into_keys().filter(|id| ids.contains(id));
    Ok(ImportReport { conflicts: conflicts.collect(), ..report })
}

fn select_new(samples: Vec<Sample>, rows: &[SampleRow]) -> (Vec<Sample>, ImportReport) {
    let (mut new, mut report) = (Vec::new(), ImportReport::default());
    for sample in samples {
        match labelled(rows).find(|row| row.id == sample.clip.id) {
            Some(row) if row.label.as_deref() != Some(sample.label.name()) => {
                report.skipped.push(sample.clip.id)
            }
            None if !new.contains(&sample) => new.push(sample),
            _ => report.unchanged += 1,
        }
    }
    report.added = new.len() as u64;
    (new, report)
}

/// Returns the unlabelled groups that these clips make redundant. Two nodes may each have started
/// a group for one announcement.
async fn groups_like(app: &App, clips: Vec<Clip>) -> Result<Vec<String>, AppError> {
    let mut groups = Vec::new();
    for row in store::list(app.store().reader()).await? {
        if row.label.is_none() {
            groups.extend(Clip::load(app, &row.id).await?);
        }
    }
    in_background(move || {
        groups.retain(|group| clips.iter().any(|clip| clip.sounds_like(group)));
        Ok(groups.into_iter().map(|group| group.id).collect())
    })
    .await
}

/// Deletes those of `ids` that are still unlabelled.
async fn delete_groups(
    tx: &impl ConnectionTrait,
    rows: &[SampleRow],
    ids: &[String],
) -> Result<(), StoreError> {
    for row in rows {
        if row.label.is_none() && ids.contains(&row.id) {
            store::delete(tx, &row.id).await?;
        }
    }
    Ok(())
}

/// Audits a change, and makes every node reload its samples.
async fn publish(tx: &impl ConnectionTrait, entry: &AuditEntry) -> Result<(), StoreError> {
    audit::append(tx, entry).await?;
    resources::bump_config_version(tx).await
}

/// An empty `id` stands for all samples.
pub(super) fn audit_entry(app: &App, operator: &Operator, action: &str, id: &str) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: AccountId::new(""),
        actor: operator.actor().to_owned(),
        action: action.to_owned(),
        object: format!("announcement_sample/{id}").trim_end_matches('/').to_owned(),
        detail: json!({}),
    }
}

pub(super) async fn audit_read(app: &App, entry: AuditEntry) -> Result<(), StoreError> {
    let writer = app.store().writer();
    writer
        .write(WritePriority::Live, |tx| Box::pin(async move { audit::append(tx, &entry).await }))
        .await
}

fn labelled(rows: &[SampleRow]) -> impl Iterator<Item = &SampleRow> {
    rows.iter().filter(|row| row.label.is_some())
}

fn not_found() -> AppError {
    AppError::new(NOT_FOUND)
}

fn too_many() -> AppError {
    AppError::new(CONFLICT)
        .with_detail(format!("at most {MAX_SAMPLES} samples can be labelled: delete some first"))
}
