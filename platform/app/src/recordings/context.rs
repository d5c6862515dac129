use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use yunling_domain::{ConversationId, Micros, RecordingId};
use yunling_store::conversations::recordings::NewRecording;

use super::background::Tasks;
use crate::ports::ObjectStorage;

/// Further uploads to the object store wait.
const MAX_CONCURRENT_UPLOADS: usize = 4;
/// How long a busy node relies on a check of its directory and free space.
const FOLDER_CHECK_MS: i64 = 1_000;

/// This node's shared recording state.
pub(crate) struct RecordingContext {
    /// The object store, if one is configured.
    pub(crate) objects: OnceLock<Arc<dyn ObjectStorage>>,
    pub(super) upload_permits: Semaphore,
    /// Recordings that this process has started and not ended, which the engine may still be
    /// writing. One per recorded conversation, plus any whose end the engine never reported.
    /// The value is the row, if publishing needs nothing else from the database.
    active: Mutex<HashMap<RecordingId, Option<NewRecording>>>,
    /// The directory that was last found usable, and when.
    checked_folder: Mutex<(PathBuf, Micros)>,
    /// Recordings whose rows are not stored yet. An outage bounds them, because it stops new calls.
    pub(super) registrations: Tasks<RecordingId>,
    /// Conversations whose recordings are being taken over from another node.
    pub(super) takeovers: Tasks<ConversationId>,
}

impl Default for RecordingContext {
    fn default() -> Self {
        Self {
            objects: OnceLock::new(),
            upload_permits: Semaphore::new(MAX_CONCURRENT_UPLOADS),
            active: Mutex::default(),
            checked_folder: Mutex::default(),
            registrations: Tasks::default(),
            takeovers: Tasks::default(),
        }
    }
}

impl RecordingContext {
    /// Sets the object store for completed recordings. Later calls are ignored.
    pub(crate) fn set_object_store(&self, objects: Arc<dyn ObjectStorage>) {
        // A process has one object store.
        let _ = self.objects.set(objects);
    }

    pub(super) fn mark_started(&self, id: &RecordingId, row: Option<NewRecording>) {
        self.active.lock().insert(id.clone(), row);
    }

    /// Call it before changing an active recording's row.
    pub(super) fn forget_row(&self, id: &RecordingId) {
        if let Some(row) = self.active.lock().get_mut(id) {
            *row = None;
        }
    }

    /// Returns the row, if it is known.
    pub(super) fn mark_ended(&self, id: &RecordingId) -> Option<NewRecording> {
        self.active.lock().remove(id).flatten()
    }

    pub(super) fn mark_folder_checked(&self, folder: &Path, now: Micros) {
        *self.checked_folder.lock() = (folder.to_owned(), now);
    }

    pub(super) fn is_folder_checked(&self, folder: &Path, now: Micros) -> bool {
        let (checked, at) = &*self.checked_folder.lock();
        checked == folder && (0..FOLDER_CHECK_MS).contains(&now.ms_since(*at))
    }

    pub(super) fn is_active(&self, id: &RecordingId) -> bool {
        self.active.lock().contains_key(id)
    }
}
