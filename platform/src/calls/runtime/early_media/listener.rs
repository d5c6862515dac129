//! Runs one leg's matcher, away from the media threads and from call control.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;
use yunling_domain::announcement::{AnnouncementClass, Matcher, SampleSet, Verdict};
use yunling_switch_contract::{TAP_FRAME, Tap, TapTrack};

/// The most legs that a node listens to at once.
const MAX_LEGS: usize = 1_000;
/// The most frames that wait for a leg's matcher: 10 s.
const MAX_FRAMES: usize = 500;
/// Frames are matched in batches, so that a packet wakes no task.
const BATCH_INTERVAL: Duration = Duration::from_millis(250);
/// How long the end of a leg may wait for its verdict.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(1);

type Frame = [u8; TAP_FRAME];

/// Bounds the memory and the CPU of a node's matchers.
pub(crate) struct MatcherPool {
    legs: Arc<Semaphore>,
    threads: Arc<Semaphore>,
}

impl Default for MatcherPool {
    /// Uses at most a quarter of the cores.
    fn default() -> Self {
        Self::new(
            MAX_LEGS,
            std::thread::available_parallelism().map_or(1, |cores| cores.get().div_ceil(4)),
        )
    }
}

impl MatcherPool {
    fn new(legs: usize, threads: usize) -> Self {
        Self { legs: Arc::new(Semaphore::new(legs)), threads: Arc::new(Semaphore::new(threads)) }
    }

    /// Starts matching the audio of the returned tap, unless the node is at its limit.
    pub(super) fn listen(
        &self,
        samples: Arc<SampleSet>,
        on_certain: impl FnOnce(AnnouncementClass) + Send + 'static,
    ) -> Option<(Listener, Arc<dyn Tap>)> {
        let Ok(slot) = Arc::clone(&self.legs).try_acquire_owned() else {
            count_skipped("limit");
            return None;
        };
        let ((sender, frames), (end, ended)) = (mpsc::channel(MAX_FRAMES), oneshot::channel());
        metrics::gauge!("yunling_early_media_listeners").increment(1);
        let worker = Worker { frames, ended, threads: Arc::clone(&self.threads), _slot: slot };
        let task = tokio::spawn(worker.run(Matcher::new(samples), on_certain));
        Some((Listener { end: Some(end), task }, Arc::new(FrameSender(sender))))
    }
}

/// A running matcher. Dropping it discards the audio.
pub(crate) struct Listener {
    end: Option<oneshot::Sender<()>>,
    task: JoinHandle<Option<Verdict>>,
}

impl Listener {
    /// Matches the remaining frames. Returns `None` if the matchers are overloaded.
    pub(super) async fn finish(mut self) -> Option<Verdict> {
        drop(self.end.take());
        let joined = timeout(VERDICT_TIMEOUT, &mut self.task).await;
        joined.inspect_err(|_| count_skipped("timeout")).ok()?.ok()?
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        self.task.abort();
    }
}

struct Worker {
    frames: mpsc::Receiver<Frame>,
    ended: oneshot::Receiver<()>,
    threads: Arc<Semaphore>,
    _slot: OwnedSemaphorePermit,
}

impl Worker {
    async fn run(
        mut self,
        mut matcher: Matcher,
        on_certain: impl FnOnce(AnnouncementClass),
    ) -> Option<Verdict> {
        while timeout(BATCH_INTERVAL, &mut self.ended).await.is_err() {
            if self.frames.is_empty() {
                continue;
            }
            let class;
            (class, matcher) = self.with_audio(move |audio| (matcher.push(audio), matcher)).await?;
            if let Some(class) = class {
                on_certain(class);
                return Some(Verdict::Announcement(class));
            }
        }
        self.with_audio(move |audio| {
            matcher.push(audio);
            matcher.finish()
        })
        .await
    }

    /// Waits for a thread, and passes it the buffered audio.
    async fn with_audio<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&[i16]) -> T + Send + 'static,
    ) -> Option<T> {
        let thread = Arc::clone(&self.threads).acquire_owned().await.ok()?;
        // A full buffer has lost frames, and the spliced audio could match the wrong sample.
        if self.frames.len() == MAX_FRAMES {
            count_skipped("overflow");
            return None;
        }
        let frames: Vec<Frame> =
            std::iter::from_fn(|| self.frames.try_recv().ok()).take(MAX_FRAMES).collect();
        let job = move || {
            let _thread = thread;
            work(&yunling_assets::decode_ulaw(frames.as_flattened()))
        };
        spawn_blocking(job).await.ok()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        metrics::gauge!("yunling_early_media_listeners").decrement(1);
    }
}

#[derive(Debug)]
struct FrameSender(mpsc::Sender<Frame>);

impl Tap for FrameSender {
    fn on_frame(&self, track: TapTrack, frame: &Frame) {
        if track == TapTrack::Inbound {
            let _ = self.0.try_send(*frame);
        }
    }

    fn fill_frame(&self, _: &mut [u8]) -> usize {
        0
    }
}

pub(super) fn count_skipped(reason: &'static str) {
    metrics::counter!("yunling_early_media_skipped_total", "reason" => reason).increment(1);
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    async fn has_verdict(pool: &MatcherPool, frames: usize) -> bool {
        let (listener, tap) = pool.listen(Arc::default(), |_| ()).unwrap();
        (0..frames).for_each(|_| tap.on_frame(TapTrack::Inbound, &[0xff; TAP_FRAME]));
        listener.finish().await.is_some()
    }

    #[tokio::test]
    async fn overload_costs_only_the_verdict() {
        let pool = MatcherPool::new(1, 1);
        assert!(!has_verdict(&pool, MAX_FRAMES + 1).await, "the buffer overflowed");
        assert!(has_verdict(&pool, 10).await);
        assert!(!has_verdict(&MatcherPool::new(1, 0), 10).await, "no thread became free");

        let answered = pool.listen(Arc::default(), |_| ());
        assert!(pool.listen(Arc::default(), |_| ()).is_none(), "the node is at its limit");
        drop(answered);
        tokio::task::yield_now().await;
        assert!(has_verdict(&pool, 10).await, "an answer frees the slot");
    }
}
