//! The samples by which calls recognise carriers' announcements.
//!
//! Calls hand in the early media that they did not recognise. The `collector` groups those clips,
//! the operator labels them (`manage`), and every node loads the labelled ones (`library`).

mod clip;
mod collector;
pub mod file;
mod library;
mod manage;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use arc_swap::ArcSwap;
pub use manage::{ImportReport, SampleView, add, delete, label, list, play, seed};
use tokio::sync::{Mutex, mpsc};
use yunling_domain::announcement::SampleSet;
use yunling_domain::error_code::INTERNAL;

use self::library::{Library, SimilarPairs};
use crate::{App, AppError, background};

/// Further clips are dropped. A common announcement still makes up its share of the rest.
const QUEUE_LEN: usize = 32;

/// One call's unrecognised early media.
struct Capture {
    trunk: String,
    audio: Vec<i16>,
}

/// This node's labelled samples, and its queue of unrecognised clips.
pub struct Announcements {
    library: ArcSwap<Library>,
    /// Serialises reloads, so that an older library never replaces a newer one.
    reloading: Mutex<()>,
    similar_pairs: Arc<Mutex<SimilarPairs>>,
    is_capturing: bool,
    sender: mpsc::Sender<Capture>,
    receiver: Mutex<mpsc::Receiver<Capture>>,
}

impl Announcements {
    pub(crate) fn new(is_capturing: bool) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE_LEN);
        Self {
            library: ArcSwap::default(),
            reloading: Mutex::default(),
            similar_pairs: Arc::default(),
            is_capturing,
            sender,
            receiver: Mutex::new(receiver),
        }
    }

    pub fn samples(&self) -> Arc<SampleSet> {
        Arc::clone(&self.library.load().set)
    }

    pub fn is_capturing(&self) -> bool {
        self.is_capturing
    }

    /// Offers an unanswered call's unrecognised clip for labelling. Never blocks.
    pub fn capture(&self, trunk: &str, audio: Vec<i16>) {
        if self.is_capturing
            && self.sender.try_send(Capture { trunk: trunk.to_owned(), audio }).is_err()
        {
            metrics::counter!("yunling_announcement_clips_dropped_total").increment(1);
        }
    }
}

/// Follows changes to the samples and collects clips, until the future is dropped.
pub async fn run_maintenance(app: App) {
    // Compares the samples now, so that the operator's first request need not.
    let _ = tokio::join!(library::follow(&app), collector::run(&app), library::conflicts(&app));
}

async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, AppError> + Send + 'static,
) -> Result<T, AppError> {
    background::run(work).await.map_err(|_| AppError::new(INTERNAL))?
}
