//! Runs long CPU-bound work at low priority, so that it does not slow calls and requests.

use tokio::sync::oneshot;

/// Gives the thread a tenth of the normal CPU share under contention, by Linux's weights.
#[cfg(target_os = "linux")]
const NICENESS: i32 = 10;

/// The work panicked, or no thread could be spawned.
#[derive(Debug, Clone, Copy, thiserror::Error)]
#[error("a background task failed")]
pub(crate) struct BackgroundError;

/// Runs `work` on its own thread. On the runtime's threads it would compete equally with requests.
/// The work runs to completion even if the future is dropped.
///
/// # Errors
/// [`BackgroundError`]; a panic's message is logged.
pub(crate) async fn run<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, BackgroundError> {
    let (reply, done) = oneshot::channel();
    // The receiver may have been dropped.
    spawn(Box::new(move || drop(reply.send(work()))))?;
    done.await.map_err(|_| BackgroundError)
}

/// Like [`run`], without waiting for the work.
pub(crate) fn spawn(work: Box<dyn FnOnce() + Send>) -> Result<(), BackgroundError> {
    let span = tracing::Span::current();
    let spawned = std::thread::Builder::new().name("background".to_owned()).spawn(move || {
        lower_priority();
        span.in_scope(work);
    });
    spawned.map(drop).map_err(|error| {
        tracing::error!(%error, "failed to start a background thread");
        BackgroundError
    })
}

/// Linux only: elsewhere, niceness applies to the whole process.
#[cfg(target_os = "linux")]
fn lower_priority() {
    // Keeps a higher niceness that the node was started with; as root, setting ours would lower it.
    if rustix::process::getpriority_process(None).is_ok_and(|current| current >= NICENESS) {
        return;
    }
    if let Err(error) = rustix::process::setpriority_process(None, NICENESS) {
        tracing::debug!(%error, "failed to lower the priority of background work");
    }
}

#[cfg(not(target_os = "linux"))]
fn lower_priority() {}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn lowers_only_the_worker_threads_priority() {
        let niceness = || rustix::process::getpriority_process(None).unwrap_or_default();
        let before = niceness();
        let in_thread = run(niceness).await;
        let expected = if cfg!(target_os = "linux") { 10 } else { before };
        assert_eq!(in_thread.ok(), Some(expected.max(before)));
        assert_eq!(niceness(), before);
    }

    #[tokio::test]
    async fn panic_becomes_an_error() {
        assert!(
            run(|| assert!(std::hint::black_box(false), "deliberate test panic")).await.is_err()
        );
    }
}
