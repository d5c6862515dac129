use std::collections::HashSet;
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use yunling_domain::{ConversationId, RecordingId};

use super::background::Tasks;
use crate::ports::ObjectStorage;

/// Further uploads to the object store wait.
const MAX_CONCURRENT_UPLOADS: usize = 4;

/// This node's shared recording state.
pub(crate) struct RecordingContext {
    /// The object store, if one is configured.
    pub(crate) objects: OnceLock<Arc<dyn ObjectStorage>>,
    pub(super) upload_permits: Semaphore,
    /// Recordings that this process has started and not ended, which the engine may still be
    /// writing. One per recorded conversation, plus any whose end the engine never reported.
    active: Mutex<HashSet<RecordingId>>,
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

    pub(super) fn mark_started(&self, id: &RecordingId) {
        self.active.lock().insert(id.clone());
    }

    pub(super) fn mark_ended(&self, id: &RecordingId) {
        self.active.lock().remove(id);
    }

    pub(super) fn is_active(&self, id: &RecordingId) -> bool {
        self.active.lock().contains(id)
    }
}
