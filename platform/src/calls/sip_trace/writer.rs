//! Stores the traces of ended conversations in the background. Calls never wait for it; traces that
//! cannot be stored in time are dropped and counted.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_app::conversations::sip_trace::SipTraces;
use yunling_domain::ConversationId;
use yunling_store::conversations::sip_traces;
use yunling_store::conversations::sip_traces::NewSipTrace;
use yunling_store::{StoreError, WritePriority};

/// How long to wait after a conversation ends for its last messages, such as the response to our
/// BYE or a retransmission.
const LINGER: Duration = Duration::from_millis(1_500);
/// The most conversations waiting to be stored. Further traces are dropped and counted.
const QUEUE_CAPACITY: usize = 1_024;
/// Traces per bulk write. Each is about 10 kB.
const BATCH_SIZE: usize = 32;
/// Tries per batch.
const MAX_TRIES: u32 = 3;
/// The pause after a transient database error.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

struct EndedConversation {
    conversation: ConversationId,
    at: Instant,
}

/// A handle that queues traces for storage. Cheap to clone.
#[derive(Clone)]
pub(in crate::calls) struct TraceWriter {
    traces: Arc<SipTraces>,
    queue: mpsc::Sender<EndedConversation>,
}

/// The background task that stores traces.
pub(in crate::calls) struct TraceWriterTask {
    closing: CancellationToken,
    task: JoinHandle<()>,
}

impl TraceWriter {
    pub(in crate::calls) fn start(app: App) -> (Self, TraceWriterTask) {
        let (sender, queue) = mpsc::channel(QUEUE_CAPACITY);
        let traces = Arc::clone(app.sip_traces());
        let closing = CancellationToken::new();
        let task = tokio::spawn(run(app, queue, closing.clone()));
        (Self { traces, queue: sender }, TraceWriterTask { closing, task })
    }

    /// Queues an ended conversation's trace if the rule selects it, and discards it otherwise.
    pub(in crate::calls) fn on_ended(&self, conversation: &ConversationId, is_failure: bool) {
        if !self.traces.is_enabled() {
            return;
        }
        if !self.traces.rule().should_store(conversation.as_str(), is_failure) {
            return self.discard(conversation);
        }
        let ended = EndedConversation { conversation: conversation.clone(), at: Instant::now() };
        if self.queue.try_send(ended).is_err() {
            count_dropped("queue", 1);
            self.discard(conversation);
        }
    }

    /// Discards a conversation's trace.
    pub(in crate::calls) fn discard(&self, conversation: &ConversationId) {
        self.traces.take(conversation);
    }
}

impl TraceWriterTask {
    /// Stores the queued traces and stops, waiting at most `timeout`.
    pub(in crate::calls) async fn stop(mut self, timeout: Duration) {
        self.closing.cancel();
        if tokio::time::timeout(timeout, &mut self.task).await.is_err() {
            tracing::warn!("stopping before all SIP traces were stored");
            self.task.abort();
        }
    }
}

async fn run(app: App, mut queue: mpsc::Receiver<EndedConversation>, closing: CancellationToken) {
    let mut batch = Vec::with_capacity(BATCH_SIZE);
    loop {
        let received = closing.run_until_cancelled(queue.recv_many(&mut batch, BATCH_SIZE)).await;
        if received.is_none() {
            // Shutting down: accept nothing more and drain the queue.
            queue.close();
            queue.recv_many(&mut batch, BATCH_SIZE).await;
        }
        let Some(last) = batch.last() else { return };
        let _cut_short =
            closing.run_until_cancelled(tokio::time::sleep_until(last.at + LINGER)).await;
        let conversations = batch.drain(..).map(|ended| ended.conversation).collect();
        store(&app, conversations).await;
        metrics::gauge!("yunling_sip_trace_bytes").set(app.sip_traces().bytes() as f64);
    }
}

/// Stores the traces before removing them from memory, so that a reader always finds them.
async fn store(app: &App, conversations: Vec<ConversationId>) {
    let traces = Arc::clone(app.sip_traces());
    let to_pack = conversations.clone();
    let packed = tokio::task::spawn_blocking(move || pack(&traces, &to_pack)).await;
    let packed = packed.unwrap_or_default();
    let count = packed.len();
    for try_no in 1..=MAX_TRIES {
        let rows = packed.clone();
        let writer = app.store().writer();
        let written = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { sip_traces::upsert(tx, &rows).await })
            })
            .await;
        match written {
            Ok(()) => {
                metrics::counter!("yunling_sip_traces_stored_total").increment(count as u64);
                break;
            }
            Err(error) if error.is_transient() && try_no < MAX_TRIES => {
                tracing::warn!(%error, count, "failed to store SIP traces; retrying");
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            Err(error) => {
                tracing::warn!(%error, count, "failed to store SIP traces");
                count_dropped("database", count as u64);
                break;
            }
        }
    }
    for conversation in &conversations {
        app.sip_traces().take(conversation);
    }
}

fn pack(traces: &SipTraces, conversations: &[ConversationId]) -> Vec<NewSipTrace> {
    let pack = |conversation| {
        let (account, trace) = traces.peek(conversation)?;
        match NewSipTrace::pack(account, &trace) {
            Ok(packed) => packed,
            Err::<_, StoreError>(error) => {
                tracing::error!(%error, %conversation, "failed to compress a SIP trace");
                None
            }
        }
    };
    conversations.iter().filter_map(pack).collect()
}

fn count_dropped(reason: &'static str, count: u64) {
    metrics::counter!("yunling_sip_trace_dropped_total", "why" => reason).increment(count);
}
