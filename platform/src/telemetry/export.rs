//! Queues ended spans and exports them to the collector in batches.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use opentelemetry::Context;
use opentelemetry_otlp::SpanExporter;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{Span, SpanData, SpanExporter as _, SpanProcessor};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use super::spans;

/// A few seconds of a busy node's spans. Further spans are dropped and counted.
const QUEUE_CAPACITY: usize = 8_192;
const BATCH_SIZE: usize = 512;
/// How long the first span of a batch waits for others.
const BATCH_DELAY: Duration = Duration::from_millis(500);
/// The timeout for one batch.
pub(super) const EXPORT_TIMEOUT: Duration = Duration::from_secs(5);
/// The time allowed for the remaining spans when the node stops.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);
/// The minimum time between warnings about dropped spans.
const WARN_INTERVAL: Duration = Duration::from_secs(60);

/// Queues spans as they end. Never blocks.
#[derive(Debug)]
pub(super) struct SpanQueue {
    sender: mpsc::Sender<SpanData>,
    dropped: Arc<AtomicU64>,
}

/// Exports the queued spans.
pub(crate) struct TraceExporter {
    exporter: SpanExporter,
    queue: mpsc::Receiver<SpanData>,
    /// Spans dropped since the last warning.
    dropped: Arc<AtomicU64>,
    warned_at: Option<Instant>,
}

/// The running exporter.
pub(crate) struct TraceExporterTask {
    closing: CancellationToken,
    task: JoinHandle<()>,
}

impl SpanQueue {
    pub(super) fn new(exporter: SpanExporter) -> (Self, TraceExporter) {
        let (sender, queue) = mpsc::channel(QUEUE_CAPACITY);
        let dropped = Arc::<AtomicU64>::default();
        let export =
            TraceExporter { exporter, queue, dropped: Arc::clone(&dropped), warned_at: None };
        (Self { sender, dropped }, export)
    }
}

impl SpanProcessor for SpanQueue {
    fn on_start(&self, _: &mut Span, _: &Context) {}

    fn on_end(&self, span: SpanData) {
        if span.span_context.is_sampled() && self.sender.try_send(span).is_err() {
            count_dropped(&self.dropped, 1);
        }
    }

    fn force_flush(&self) -> OTelSdkResult {
        Ok(())
    }

    fn shutdown_with_timeout(&self, _: Duration) -> OTelSdkResult {
        Ok(())
    }
}

impl TraceExporter {
    /// Spawns the export task. Must be called inside a runtime.
    pub(crate) fn start(self) -> TraceExporterTask {
        let closing = CancellationToken::new();
        let task = tokio::spawn(self.export(closing.clone()));
        TraceExporterTask { closing, task }
    }

    async fn export(mut self, closing: CancellationToken) {
        let mut batch = Vec::with_capacity(BATCH_SIZE);
        while let Some(1..) =
            closing.run_until_cancelled(self.queue.recv_many(&mut batch, BATCH_SIZE)).await
        {
            let batch_deadline = Instant::now() + BATCH_DELAY;
            while batch.len() < BATCH_SIZE && !closing.is_cancelled() {
                let space = BATCH_SIZE - batch.len();
                let more = self.queue.recv_many(&mut batch, space);
                let more = closing.run_until_cancelled(timeout_at(batch_deadline, more));
                if !matches!(more.await, Some(Ok(1..))) {
                    break;
                }
            }
            let count = batch.len() as u64;
            let sending = self.send(std::mem::take(&mut batch), EXPORT_TIMEOUT);
            if closing.run_until_cancelled(sending).await.is_none() {
                count_dropped(&self.dropped, count);
            }
        }
        self.queue.close();
        let shutdown_deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        while self.queue.recv_many(&mut batch, BATCH_SIZE).await > 0 {
            let time_limit = shutdown_deadline.saturating_duration_since(Instant::now());
            self.send(std::mem::take(&mut batch), time_limit).await;
        }
    }

    async fn send(&mut self, batch: Vec<SpanData>, time_limit: Duration) {
        let count = batch.len() as u64;
        let batch = batch.into_iter().map(spans::translate).collect();
        let failure = match timeout(time_limit, self.exporter.export(batch)).await {
            Ok(Ok(())) => {
                metrics::counter!("yunling_trace_spans_exported_total").increment(count);
                None
            }
            Ok(Err(error)) => Some(error.to_string()),
            Err(_) => Some(format!("no response within {} ms", time_limit.as_millis())),
        };
        if failure.is_some() {
            count_dropped(&self.dropped, count);
        }
        self.warn_dropped(failure);
    }

    fn warn_dropped(&mut self, failure: Option<String>) {
        let now = Instant::now();
        if self.warned_at.is_some_and(|last| now - last < WARN_INTERVAL) {
            return;
        }
        let dropped = self.dropped.swap(0, Ordering::Relaxed);
        if dropped == 0 {
            return;
        }
        self.warned_at = Some(now);
        let reason = failure.unwrap_or_else(|| "the span queue is full".to_owned());
        tracing::warn!(dropped, why = reason, "telemetry.otlp: failed to export some spans");
    }
}

fn count_dropped(dropped: &AtomicU64, count: u64) {
    dropped.fetch_add(count, Ordering::Relaxed);
    metrics::counter!("yunling_trace_spans_dropped_total").increment(count);
}

impl TraceExporterTask {
    /// Exports the queued spans within [`SHUTDOWN_TIMEOUT`], and stops.
    pub(crate) async fn stop(self) {
        self.closing.cancel();
        if let Err(error) = self.task.await {
            tracing::warn!(%error, "failed to shut down the trace exporter");
        }
    }
}
