//! Writes a conversation's status callbacks to the outbox from a background task, in order and in
//! one transaction each.

use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use yunling_app::conversations::status_callbacks::{LegStatus, StatusTarget};
use yunling_app::{App, conversations};
use yunling_domain::Micros;
use yunling_domain::conversation::Party;

/// Holds every status of the maximum number of legs, so the queue never fills.
const QUEUE_CAPACITY: usize = 4 * Party::MAX_LEGS as usize;
/// The pause after a transient database error.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

pub(super) struct StatusOutbox {
    queue: Option<mpsc::Sender<Box<LegStatus>>>,
    writer: Option<JoinHandle<()>>,
    seq: u32,
}

impl StatusOutbox {
    /// Starts the writer task, unless there is no target for status callbacks. `done` is cancelled
    /// once everything is written, even if the conversation task is lost.
    pub(super) fn start(
        app: App,
        target: Option<StatusTarget>,
        closing: CancellationToken,
        done: &CancellationToken,
    ) -> Self {
        let Some(target) = target else {
            done.cancel();
            return Self { queue: None, writer: None, seq: 0 };
        };
        let (queue, statuses) = mpsc::channel(QUEUE_CAPACITY);
        let done = done.clone().drop_guard();
        let writer = tokio::spawn(async move {
            write_statuses(app, target, statuses, closing).await;
            drop(done);
        });
        Self { queue: Some(queue), writer: Some(writer), seq: 0 }
    }

    /// Takes the conversation's next callback sequence number.
    pub(super) fn next_seq(&mut self) -> u32 {
        let seq = self.seq;
        self.seq += 1;
        seq
    }

    /// Queues a status with the next sequence number.
    pub(super) fn emit(&mut self, status: LegStatus) {
        let status = LegStatus { seq: self.next_seq(), ..status };
        if let Some(queue) = &self.queue
            && queue.try_send(Box::new(status)).is_err()
        {
            tracing::error!("dropped a status callback: its queue is full or its writer stopped");
        }
    }

    /// Waits until everything is written or the node must stop. The next start sends any missing
    /// callbacks.
    pub(super) async fn finish(&mut self) {
        self.queue = None;
        if let Some(writer) = self.writer.take() {
            // A writer panic has already been logged, and the CDR must still be written.
            let _ = writer.await;
        }
    }
}

async fn write_statuses(
    app: App,
    target: StatusTarget,
    mut statuses: mpsc::Receiver<Box<LegStatus>>,
    closing: CancellationToken,
) {
    // Callbacks are sent by due time, and events of two legs can arrive out of time order.
    let mut latest = Micros(0);
    while let Some(status) = statuses.recv().await {
        latest = latest.max(status.at);
        loop {
            match Box::pin(conversations::queue_status(&app, &target, &status, latest)).await {
                Ok(_) => break,
                Err(error) if error.is_transient() => {
                    tracing::warn!(%error, "failed to store a status callback; retrying");
                    if closing
                        .run_until_cancelled(tokio::time::sleep(RETRY_INTERVAL))
                        .await
                        .is_none()
                    {
                        return;
                    }
                }
                Err(error) => {
                    tracing::error!(%error, "failed to store a status callback");
                    break;
                }
            }
        }
    }
}
