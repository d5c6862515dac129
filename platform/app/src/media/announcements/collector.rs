//! Groups unrecognised clips by similarity, and stores one clip of each group with its counts.
//!
//! Most clips on a busy node are ringback music that is never heard again. Only a few of those are
//! stored at once; the others wait in memory until they are heard a second time.

use std::cmp::Reverse;
use std::mem;
use std::time::{Duration, Instant};

use yunling_assets::encode_alaw;
use yunling_domain::Micros;
use yunling_store::WritePriority;
use yunling_store::config::announcement_samples::{self as store, Heard, SampleRow};

use super::clip::Clip;
use super::library::{self, Library};
use super::{Capture, QUEUE_LEN, in_background};
use crate::{App, AppError};

/// The limit on stored groups, over all nodes.
pub(super) const MAX_GROUPS: usize = 100;
/// The newest groups are never evicted, which gives them time to be heard again.
const PROTECTED_GROUPS: usize = 25;
/// Clips that were heard once and wait in memory.
const MAX_WAITING: usize = 100;
/// A clip is stored at its first hearing if fewer than this many groups are recent, so that an
/// operator's test calls show at once.
pub(super) const MAX_RECENT_GROUPS: usize = 10;
const RECENT_MS: i64 = 10 * 60 * 1000;
/// The shortest pause between rounds. A round writes at most once.
const MIN_PAUSE: Duration = Duration::from_secs(5);
/// Limits grouping to a tenth of a core.
const PAUSE_PER_WORK: u32 = 9;
const EXPIRY_INTERVAL: Duration = Duration::from_secs(3600);

/// Collects clips and expires them until the future is dropped.
pub(super) async fn run(app: &App) {
    let (mut collector, mut captures) = (Collector::default(), Vec::new());
    let mut queue = app.announcements().receiver.lock().await;
    loop {
        let (started, is_idle) = (Instant::now(), captures.is_empty());
        if let Err(error) = collector.collect(app, mem::take(&mut captures)).await {
            tracing::warn!(%error, "failed to store clips of early media");
        }
        if !is_idle {
            tokio::time::sleep(MIN_PAUSE.max(started.elapsed() * PAUSE_PER_WORK)).await;
        }
        let _ =
            tokio::time::timeout(EXPIRY_INTERVAL, queue.recv_many(&mut captures, QUEUE_LEN)).await;
    }
}

#[derive(Clone)]
struct Group {
    clip: Clip,
    /// The calls that are not yet counted in the database.
    heard: Heard,
    is_stored: bool,
}

/// The stored groups and the waiting clips, oldest first.
#[derive(Default)]
pub(super) struct Collector {
    groups: Vec<Group>,
}

impl Collector {
    /// Runs one round: groups the captures, stores the result and deletes surplus groups.
    pub(super) async fn collect(
        &mut self,
        app: &App,
        captures: Vec<Capture>,
    ) -> Result<(), AppError> {
        let now = app.clock().now();
        let mut rows = store::list(app.store().reader()).await?;
        rows.retain(|row| row.label.is_none());
        if !captures.is_empty() {
            self.sync(app, &rows).await?;
            let (mut collector, library) = (mem::take(self), library::reload(app).await?);
            *self = in_background(move || {
                for capture in captures {
                    collector.add(capture, &library, now);
                }
                Ok(collector)
            })
            .await?;
        }
        let recent = rows.iter().filter(|row| now.ms_since(row.created_at) < RECENT_MS).count();
        let expiry = now.plus_days(-i64::from(app.settings().announcements.keep_days));
        let changes = self.take_changes(MAX_RECENT_GROUPS.saturating_sub(recent), now);
        self.forget_waiting(expiry);
        if changes.is_empty() && surplus(rows, expiry).is_empty() {
            return Ok(());
        }
        save(app, changes, now, expiry).await
    }

    /// Follows the changes of the operator and of other nodes.
    async fn sync(&mut self, app: &App, rows: &[SampleRow]) -> Result<(), AppError> {
        self.groups
            .retain(|group| group.is_stored == rows.iter().any(|row| row.id == group.clip.id));
        for row in rows {
            if !self.groups.iter().any(|group| group.clip.id == row.id)
                && let Some(clip) = Clip::load(app, &row.id).await?
            {
                // In front, so that it takes the place of a similar waiting clip.
                self.groups.insert(0, Group { clip, heard: Heard::default(), is_stored: true });
            }
        }
        Ok(())
    }

    fn add(&mut self, Capture { trunk, audio }: Capture, library: &Library, now: Micros) {
        let Ok(clip) = Clip::from_alaw(encode_alaw(&audio)) else { return };
        // It may have been labelled since the call began.
        if library.covers(&clip) {
            return;
        }
        let heard = Heard { by_trunk: [(trunk, 1)].into(), last_at: Some(now) };
        match self.groups.iter_mut().find(|group| group.clip.sounds_like(&clip)) {
            Some(group) => group.heard.merge(heard),
            None => self.groups.push(Group { clip, heard, is_stored: false }),
        }
    }

    /// Returns the groups to write, including up to `allowance` that were first heard `now`.
    fn take_changes(&mut self, mut allowance: usize, now: Micros) -> Vec<Group> {
        let mut changes = Vec::new();
        for group in self.groups.iter_mut().filter(|group| group.heard.last_at == Some(now)) {
            if !group.is_stored && group.heard.count() == 1 {
                let Some(rest) = allowance.checked_sub(1) else { continue };
                allowance = rest;
            }
            changes.push(Group {
                clip: group.clip.clone(),
                heard: mem::take(&mut group.heard),
                is_stored: mem::replace(&mut group.is_stored, true),
            });
        }
        changes
    }

    fn forget_waiting(&mut self, expiry: Micros) {
        let mut waiting: Vec<_> = self.groups.extract_if(.., |group| !group.is_stored).collect();
        waiting.retain(|group| group.heard.last_at >= Some(expiry));
        self.groups.extend(waiting.drain(waiting.len().saturating_sub(MAX_WAITING)..));
    }
}

async fn save(app: &App, changes: Vec<Group>, now: Micros, expiry: Micros) -> Result<(), AppError> {
    let write = app.store().writer().write(WritePriority::Bulk, move |tx| {
        Box::pin(async move {
            let mut rows = store::list_for_update(tx).await?;
            for Group { clip, heard, is_stored } in changes {
                if let Some(row) = rows.iter_mut().find(|row| row.id == clip.id) {
                    row.heard.merge(heard);
                    store::update(tx, row).await?;
                } else if !is_stored {
                    let row = SampleRow { heard, ..clip.row(now) };
                    store::insert(tx, &row, clip.alaw.to_vec()).await?;
                    rows.insert(0, row);
                }
            }
            for row in surplus(rows, expiry) {
                store::delete(tx, &row.id).await?;
            }
            Ok(())
        })
    });
    Ok(write.await?)
}

/// Returns the expired groups, and the least heard beyond the limit. `rows` are newest first.
pub(super) fn surplus(rows: Vec<SampleRow>, expiry: Micros) -> Vec<SampleRow> {
    let groups = rows.into_iter().filter(|row| row.label.is_none());
    let (mut surplus, mut live): (Vec<_>, Vec<_>) =
        groups.partition(|row| row.heard.last_at < Some(expiry));
    if live.len() > MAX_GROUPS {
        live[PROTECTED_GROUPS..].sort_by_key(|row| Reverse((row.heard.count(), row.heard.last_at)));
        surplus.extend(live.drain(MAX_GROUPS..));
    }
    surplus
}
