//! Reports the statuses of a conversation's legs. A background task writes their callbacks to the
//! outbox, in order and in one transaction each.

use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use yunling_app::conversations::status_callbacks::{LegStatus, StatusTarget};
use yunling_app::ports::LiveLeg;
use yunling_app::{App, conversations};
use yunling_domain::Micros;
use yunling_domain::conversation::{CallStatus, LegOutcome, Party, Role};

use super::leg::LegStage;
use super::task::Task;

/// Holds every status of the maximum number of legs, so the queue never fills.
const QUEUE_CAPACITY: usize = 4 * Party::MAX_LEGS as usize;
/// The pause after a transient database error.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

struct QueuedStatus {
    status: LegStatus,
    /// An earlier process may have sent it, in which case it uses no sequence number.
    is_replay: bool,
}

pub(super) struct StatusOutbox {
    queue: Option<mpsc::Sender<Box<QueuedStatus>>>,
    /// Returns how many sequence numbers went unused.
    writer: Option<JoinHandle<u32>>,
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
            let _done = done;
            write_statuses(app, target, statuses, closing).await
        });
        Self { queue: Some(queue), writer: Some(writer), seq: 0 }
    }

    /// Whether status callbacks are sent. False after [`finish`](Self::finish).
    pub(super) fn has_target(&self) -> bool {
        self.queue.is_some()
    }

    /// Takes the conversation's next callback sequence number.
    pub(super) fn next_seq(&mut self) -> u32 {
        let seq = self.seq;
        self.seq += 1;
        seq
    }

    /// Queues a status with the next sequence number.
    pub(super) fn emit(&mut self, status: LegStatus) {
        self.enqueue(status, false);
    }

    /// Continues an earlier process's callbacks with those of `statuses` that it did not send.
    pub(super) fn replay(&mut self, next_seq: u32, statuses: Vec<LegStatus>) {
        self.seq = next_seq;
        statuses.into_iter().for_each(|status| self.enqueue(status, true));
    }

    fn enqueue(&mut self, status: LegStatus, is_replay: bool) {
        let status = LegStatus { seq: self.next_seq(), ..status };
        if let Some(queue) = &self.queue
            && queue.try_send(Box::new(QueuedStatus { status, is_replay })).is_err()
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
            self.seq -= writer.await.unwrap_or(0);
        }
    }
}

async fn write_statuses(
    app: App,
    target: StatusTarget,
    mut statuses: mpsc::Receiver<Box<QueuedStatus>>,
    closing: CancellationToken,
) -> u32 {
    let mut unused = 0;
    // Callbacks are sent by due time, and events of two legs can arrive out of time order.
    let mut latest = Micros(0);
    while let Some(queued) = statuses.recv().await {
        let QueuedStatus { mut status, is_replay } = *queued;
        status.seq -= unused;
        latest = latest.max(status.at);
        loop {
            match Box::pin(conversations::queue_status(&app, &target, &status, latest)).await {
                Ok(is_new) => {
                    unused += u32::from(is_replay && !is_new);
                    break;
                }
                Err(error) if error.is_transient() => {
                    tracing::warn!(%error, "failed to store a status callback; retrying");
                    if closing
                        .run_until_cancelled(tokio::time::sleep(RETRY_INTERVAL))
                        .await
                        .is_none()
                    {
                        return unused;
                    }
                }
                Err(error) => {
                    tracing::error!(%error, "failed to store a status callback");
                    break;
                }
            }
        }
    }
    unused
}

impl Task<'_> {
    /// Reports a leg's status to the live view and the status callbacks.
    pub(super) async fn set_status(&mut self, at: Micros, party: Party, status: CallStatus) {
        self.update_agent_state(party, status);
        if status == CallStatus::Completed {
            self.stop_meter(party);
        }
        let has_others = self.legs.len() > 1;
        let leg = &mut self.legs[usize::from(party.0)];
        let outcome = self.machine.leg_outcome(party).map(|outcome| leg.with_fault(outcome));
        if let Some(outcome) = &outcome {
            (leg.stage, leg.grant, leg.permit) = (LegStage::Ended, None, None);
            // A single leg's result is written right away, with the conversation's.
            if has_others {
                leg.writer.mark_left(&leg.row, outcome).await;
            }
        }
        let callback = LegStatus {
            call: leg.row.call_id.clone(),
            caller_id: leg.caller_id(),
            number_as_entered: leg.row.to_as_entered.clone(),
            is_called: leg.role != Role::Caller,
            is_inbound: leg.row.info.as_ref().is_some_and(|info| info.is_inbound),
            status,
            at,
            cause: outcome.as_ref().map(|outcome| outcome.cause),
            hangup_reason: outcome.as_ref().map(LegOutcome::hangup_reason),
            sip_code: outcome.as_ref().and_then(|outcome| outcome.termination.sip_code),
            announcement: outcome.as_ref().and_then(|outcome| outcome.termination.announcement),
            seq: 0,
        };
        if status == CallStatus::Initiated {
            self.live.view.lock().legs.push(LiveLeg {
                party,
                call: leg.row.call_id.clone(),
                number: leg.row.to_number.clone(),
                caller_id: leg.caller_id(),
                status,
                started_at: at,
                ring_at: None,
                answered_at: None,
                ended_at: None,
                outcome: None,
            });
            if callback.is_inbound {
                self.outbox.emit(callback);
            } else {
                leg.initiated = Some(callback);
            }
            return self.update_recorded_legs().await;
        }
        leg.initiated
            .take()
            .into_iter()
            .chain([callback])
            .for_each(|status| self.outbox.emit(status));
        let live_leg = &mut self.live.view.lock().legs[usize::from(party.0)];
        (live_leg.status, live_leg.outcome) = (status, outcome);
        match status {
            CallStatus::Initiated => {}
            CallStatus::Ringing => live_leg.ring_at = Some(at),
            CallStatus::Answered => live_leg.answered_at = Some(at),
            CallStatus::Completed => live_leg.ended_at = Some(at),
        }
    }
}
