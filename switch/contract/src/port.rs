//! Media port reservations for legs that are about to be dialled.

use std::any::Any;
use std::sync::Arc;

/// Keeps one RTP port pair free until its last clone is dropped, or its leg has taken a pair.
#[derive(Debug, Clone)]
pub struct PortReservation {
    _release: Arc<dyn Any + Send + Sync>,
}

impl PortReservation {
    /// `release` must free the pair when it is dropped.
    pub fn new(release: impl Any + Send + Sync) -> Self {
        Self { _release: Arc::new(release) }
    }
}
