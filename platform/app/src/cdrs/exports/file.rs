//! Writes one slice of an export that has a file: a limited number of pages, while the worker holds
//! the export's lease.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use serde::{Deserialize, Serialize};
use yunling_domain::Micros;
use yunling_store::cdrs::exports::{
    Export, ExportFormat, ExportState, LeaseHolder, Progress, cross_tenant,
};
use yunling_store::{Cursor, StoreError};

use super::format::{FormatWriter, OutputFile};
use super::link;
use super::pages::PageReader;
use super::worker::{self, ExportLimits, SliceError, SliceOutcome};
use crate::ports::ObjectError;
use crate::{App, background};

/// The state from which a worker resumes. It is stored, so it must stay compatible with older rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Checkpoint {
    reading: ReadPosition,
    #[serde(rename = "sheet")]
    writer: FormatWriter,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ReadPosition {
    /// Continue after this cursor, or from the newest record if `None`.
    From(Option<Cursor>),
    /// All records are written, but the file is not yet finalised.
    Done,
}

/// The output file and its format writer, moved to a background thread for blocking I/O.
struct OpenFile {
    out: OutputFile,
    writer: FormatWriter,
}

impl OpenFile {
    async fn run_blocking<T: Send + 'static>(
        mut self,
        operation: impl FnOnce(&mut Self) -> std::io::Result<T> + Send + 'static,
    ) -> Result<(Self, T), SliceError> {
        let task = background::run(move || operation(&mut self).map(|output| (self, output)));
        Ok(task.await.map_err(|error| StoreError::Panicked(error.to_string()))??)
    }

    /// Flushes the file to disk.
    async fn sync(self) -> Result<Self, SliceError> {
        Ok(self.run_blocking(|open_file| open_file.out.sync()).await?.0)
    }
}

/// Returns the path of an export's file on this node.
pub(super) fn path(app: &App, export: &Export) -> PathBuf {
    app.settings().exports.folder().join(link::file_name(export))
}

pub(super) async fn write_slice(
    app: &App,
    export: &Export,
    holder: &mut LeaseHolder,
    limits: &ExportLimits,
) -> Result<SliceOutcome, SliceError> {
    if holder.until <= app.clock().now() {
        // The lease expired while it was being claimed, so another worker may be writing the file.
        return Ok(SliceOutcome::LeaseLost);
    }
    let path = path(app, export);
    let (mut open_file, reading, mut progress) = resume(app, export, &path).await?;
    if let ReadPosition::From(after) = reading {
        let (format, queued_pages) = (open_file.writer.clone(), open_file.writer.queued_pages());
        let mut pages =
            PageReader::spawn(app, &export.request, after, *limits, queued_pages, move |records| {
                format.encode(records)
            });
        let mut saved_at = Instant::now();
        for count in 1.. {
            let page = pages.next().await?;
            progress.records += page.record_count;
            progress.reached_at = page.reached_at.or(progress.reached_at);
            let reading =
                page.next.clone().map_or(ReadPosition::Done, |next| ReadPosition::From(Some(next)));
            let is_done = reading == ReadPosition::Done;
            let ends_slice = count >= limits.pages_per_slice || app.is_draining();
            let write = move |open_file: &mut OpenFile| {
                open_file.writer.write(&mut open_file.out, page.content)
            };
            open_file = open_file.run_blocking(write).await?.0;
            // The first page is saved at once, so that a short export also reports progress.
            let is_due = count == 1 || saved_at.elapsed() >= limits.checkpoint_interval;
            if ends_slice || is_done || is_due {
                open_file = open_file.sync().await?;
                saved_at = Instant::now();
                progress.bytes = open_file.out.size();
                let checkpoint = Checkpoint { reading, writer: open_file.writer.clone() };
                progress.checkpoint = serde_json::to_value(checkpoint).ok();
                if !worker::save_progress(app, export, holder, &progress).await? {
                    discard_if_unneeded(app, export).await;
                    return Ok(SliceOutcome::LeaseLost);
                }
            }
            if is_done {
                break;
            }
            if ends_slice {
                return Ok(SliceOutcome::Continue(app.clock().now()));
            }
        }
    }
    let (open_file, ()) =
        open_file.run_blocking(|open_file| open_file.writer.finish(&mut open_file.out)).await?;
    let open_file = open_file.sync().await?;
    let size = open_file.out.size();
    let uploading = upload(app, export, &path, size);
    let Some(in_object_store) =
        worker::with_lease_renewal(app, export, holder, &progress, uploading).await?
    else {
        discard_if_unneeded(app, export).await;
        return Ok(SliceOutcome::LeaseLost);
    };
    let final_progress = Progress { bytes: size, checkpoint: None, ..progress };
    Ok(SliceOutcome::Complete { final_progress, in_object_store })
}

/// Opens the file at its checkpoint, or creates it.
async fn resume(
    app: &App,
    export: &Export,
    path: &Path,
) -> Result<(OpenFile, ReadPosition, Progress), SliceError> {
    let (format, progress) = (export.request.format, export.progress.clone());
    let path = path.to_owned();
    let is_billed = app.config().tariff_of(&export.request.account).is_some();
    let opened = background::run(move || open(format, is_billed, &progress, &path));
    opened.await.map_err(|error| StoreError::Panicked(error.to_string()))?
}

fn open(
    format: ExportFormat,
    is_billed: bool,
    progress: &Progress,
    path: &Path,
) -> Result<(OpenFile, ReadPosition, Progress), SliceError> {
    let stored = progress.checkpoint.clone();
    let checkpoint = stored.and_then(|stored| serde_json::from_value::<Checkpoint>(stored).ok());
    if let Some(checkpoint) = checkpoint
        && let Some(out) = OutputFile::open(path, progress.bytes)?
    {
        let open_file = OpenFile { out, writer: checkpoint.writer };
        return Ok((open_file, checkpoint.reading, progress.clone()));
    }
    let no_file = || std::io::Error::other("an empty file cannot be opened");
    let mut out = OutputFile::open(path, 0)?.ok_or_else(no_file)?;
    let writer = FormatWriter::begin(format, is_billed, &mut out)?;
    let writer = writer.ok_or_else(|| std::io::Error::other("a push export has no file"))?;
    Ok((OpenFile { out, writer }, ReadPosition::From(None), Progress::default()))
}

/// Uploads the finished file if there is an object store, and returns whether there is one. Safe to
/// repeat.
async fn upload(app: &App, export: &Export, path: &Path, size: u64) -> Result<bool, SliceError> {
    let Some(objects) = app.object_store().map(Arc::clone) else { return Ok(false) };
    match objects.put(&object_key(export), path, size).await {
        Ok(()) => Ok(true),
        Err(ObjectError::NotFound) => {
            Err(SliceError::ObjectStore("the file to upload is missing".to_owned()))
        }
        Err(ObjectError::Unavailable(error)) => Err(SliceError::ObjectStore(error)),
    }
}

pub(super) fn object_key(export: &Export) -> String {
    format!("exports/{}", link::file_name(export))
}

/// Whether any node may still need the export's file. Nodes may share the folder.
pub(super) fn is_needed(export: &Export, now: Micros) -> bool {
    match export.state {
        ExportState::Waiting | ExportState::Running => true,
        ExportState::Ready => export.node.is_some() && export.expires_at.is_none_or(|at| at > now),
        ExportState::Failed | ExportState::Cancelled | ExportState::Expired => false,
    }
}

/// Deletes the file of an export that this node has finished with, unless another node needs it.
pub(super) async fn discard_if_unneeded(app: &App, export: &Export) {
    match cross_tenant::get(app.store().reader(), &export.request.id).await {
        Ok(Some(current)) if is_needed(&current, app.clock().now()) => {}
        Ok(_) => discard(&path(app, export)).await,
        Err(error) => {
            tracing::warn!(export = export.request.id, %error, "postponed deleting an export file");
        }
    }
}

/// Deletes a file. A missing file is not an error.
pub(super) async fn discard(path: &Path) {
    if let Err(error) = tokio::fs::remove_file(path).await
        && error.kind() != std::io::ErrorKind::NotFound
    {
        tracing::warn!(path = %path.display(), %error, "failed to delete an export file");
    }
}
