//! Supervises the engine's essential tasks: socket readers, message dispatch and command intake.
//!
//! A task that panics or fails is restarted, so only the message that it was handling is lost.
//! While a task keeps failing, the engine reports itself unhealthy.

use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::time::{sleep, timeout};

/// A task that runs for this long is healthy, and its fault count is reset.
const HEALTHY_AFTER: Duration = Duration::from_secs(5);

/// Consecutive faults that are tolerated, to allow for a burst of bad messages.
const MAX_FAULTS: u32 = 16;

/// The delay before each restart beyond [`MAX_FAULTS`], so that a persistent fault does not spin
/// the CPU.
const RESTART_DELAY: Duration = Duration::from_millis(100);

/// Restarts failed tasks and tracks their health. Clones share state.
#[derive(Debug, Clone, Default)]
pub(crate) struct TaskSupervisor {
    unhealthy_count: Arc<AtomicUsize>,
}

/// Counts one task as unhealthy until dropped.
struct UnhealthyGuard(Arc<AtomicUsize>);

impl Drop for UnhealthyGuard {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::AcqRel);
    }
}

impl TaskSupervisor {
    /// Whether all tasks are healthy.
    pub(crate) fn is_healthy(&self) -> bool {
        self.unhealthy_count.load(Ordering::Acquire) == 0
    }

    /// Spawns `work`, and restarts it after each panic or `Err` until it returns `Ok`.
    pub(crate) fn spawn<W>(&self, task: &'static str, work: impl FnMut() -> W + Send + 'static)
    where
        W: Future<Output = Result<(), String>> + Send + 'static,
    {
        tokio::spawn(self.clone().supervise(task, work));
    }

    async fn supervise<W>(self, task: &'static str, mut work: impl FnMut() -> W + Send + 'static)
    where
        W: Future<Output = Result<(), String>> + Send + 'static,
    {
        let mut faults = 0;
        let mut unhealthy_guard = None;
        loop {
            let mut running = pin!(AssertUnwindSafe(async { work().await }).catch_unwind());
            let result = match timeout(HEALTHY_AFTER, &mut running).await {
                Ok(result) => result,
                Err(_elapsed) => {
                    (faults, unhealthy_guard) = (0, None);
                    running.await
                }
            };
            let why = match result {
                Ok(Ok(())) => return,
                Ok(Err(why)) => why,
                // The panic hook has printed the location.
                Err(_panic) => "it panicked".to_owned(),
            };
            faults += 1;
            tracing::error!(
                task,
                why,
                faults,
                "an essential call engine task failed; restarting it"
            );
            metrics::counter!("switch_task_faults_total", "task" => task).increment(1);
            if faults > MAX_FAULTS {
                unhealthy_guard.get_or_insert_with(|| self.mark_unhealthy());
                sleep(RESTART_DELAY).await;
            }
        }
    }

    fn mark_unhealthy(&self) -> UnhealthyGuard {
        self.unhealthy_count.fetch_add(1, Ordering::AcqRel);
        UnhealthyGuard(Arc::clone(&self.unhealthy_count))
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use tokio::sync::{Mutex, mpsc};

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(20);

    #[tokio::test]
    async fn failed_task_restarts_and_loses_only_its_current_item() {
        let (sender, queue) = mpsc::unbounded_channel::<&str>();
        let (done, mut results) = mpsc::unbounded_channel();
        let (supervisor, queue) = (TaskSupervisor::default(), Arc::new(Mutex::new(queue)));
        supervisor.spawn("test", move || {
            let (queue, done) = (Arc::clone(&queue), done.clone());
            async move {
                while let Some(item) = queue.lock().await.recv().await {
                    assert!(item != "panic", "this panic is part of a test");
                    if item == "fail" {
                        return Err("part of a test".to_owned());
                    }
                    done.send(item).unwrap();
                }
                Ok(())
            }
        });
        for item in ["1", "panic", "2", "fail", "fail", "3"] {
            sender.send(item).unwrap();
        }
        for expected in ["1", "2", "3"] {
            let result = timeout(TIMEOUT, results.recv()).await.unwrap();
            assert_eq!(result, Some(expected));
        }
        assert!(supervisor.is_healthy());
        drop(sender);
        assert_eq!(timeout(TIMEOUT, results.recv()).await.unwrap(), None, "no restart after exit");
    }

    #[tokio::test]
    async fn repeatedly_failing_task_is_reported_unhealthy() {
        let supervisor = TaskSupervisor::default();
        supervisor.spawn("test", || async { Err("part of a test".to_owned()) });
        let unhealthy = async {
            while supervisor.is_healthy() {
                tokio::task::yield_now().await;
            }
        };
        timeout(TIMEOUT, unhealthy).await.unwrap();
    }
}
