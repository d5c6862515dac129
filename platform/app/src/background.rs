//! Long work of the processor, beside which calls and requests go on as if it were not there.

use tokio::sync::oneshot;

/// How little such a thread gets while others want the processor: a tenth, by Linux's weights.
#[cfg(target_os = "linux")]
const NICENESS: i32 = 10;

/// The work panicked, or the system gives no more threads.
#[derive(Debug, Clone, Copy, thiserror::Error)]
#[error("a background task failed")]
pub(crate) struct Undone;

/// Does `work` on a thread of its own: on those of the runtime it would have an equal share with whoever
/// waits for an answer. Goes on to its end even if nobody waits for it any more.
///
/// # Errors
/// [`Undone`]; a panic's message is in the log.
pub(crate) async fn run<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Undone> {
    let (reply, done) = oneshot::channel();
    let span = tracing::Span::current();
    let thread = move || {
        step_back();
        // Nobody may wait any more.
        let _ = reply.send(span.in_scope(work));
    };
    let begun = std::thread::Builder::new().name("background".to_owned()).spawn(thread);
    begun.map_err(|error| {
        tracing::error!(%error, "failed to start a background thread");
        Undone
    })?;
    done.await.map_err(|_| Undone)
}

/// Linux has a niceness for each thread; elsewhere it would be the whole process's.
#[cfg(target_os = "linux")]
fn step_back() {
    // A node that was started behind others stays there: root could step forward.
    if rustix::process::getpriority_process(None).is_ok_and(|own| own >= NICENESS) {
        return;
    }
    if let Err(error) = rustix::process::setpriority_process(None, NICENESS) {
        tracing::debug!(%error, "failed to lower the priority of background work");
    }
}

#[cfg(not(target_os = "linux"))]
fn step_back() {}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_thread_steps_back_and_no_other_does() {
        let niceness = || rustix::process::getpriority_process(None).unwrap_or_default();
        let before = niceness();
        let there = run(niceness).await;
        let expected = if cfg!(target_os = "linux") { 10 } else { before };
        assert_eq!(there.ok(), Some(expected.max(before)));
        assert_eq!(niceness(), before);
    }

    #[tokio::test]
    async fn a_panic_is_told() {
        assert!(run(|| assert!(std::hint::black_box(false), "on purpose")).await.is_err());
    }
}
