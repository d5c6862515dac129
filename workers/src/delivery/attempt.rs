//! A single delivery attempt.

use tracing::Instrument as _;
use tracing::field::Empty;
use yunling_app::App;
use yunling_app::callbacks::{self, DisableCause};
use yunling_app::requests::trace_context;
use yunling_domain::Micros;
use yunling_store::StoreError;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::{self, PendingFilter};
use yunling_store::requests::trace_contexts;

use super::record::{self, AttemptRecord};
use super::schedule::{self, MAX_JITTER_PER_MILLE, NextStep, Outcome};
use super::sender::{self, Sender};
use super::{current_url, endpoint_status, pending};

#[derive(Debug, Default)]
pub(super) struct AttemptResult {
    /// Set if the receiver acknowledged. The record must still be stored with [`write`].
    pub(super) acknowledged: Option<Box<AttemptRecord>>,
    /// Whether the receiver responded without an overload status. `None` if it was not contacted.
    pub(super) responsive: Option<bool>,
    /// The endpoint and the time of the next attempt.
    pub(super) retry: Option<(i64, Micros)>,
    /// The endpoint and the end of the pause that it requested.
    pub(super) pause: Option<(i64, Micros)>,
}

/// Runs [`attempt`] within the trace of the call that caused the callback.
pub(super) async fn attempt_traced(app: App, sender: Sender, delivery: Delivery) -> AttemptResult {
    if !trace_context::is_enabled() {
        return Box::pin(attempt(app, sender, delivery)).await;
    }
    let id = &delivery.event.id;
    let parent = Box::pin(trace_contexts::cross_tenant::get(app.store().reader(), id)).await;
    let span = tracing::info_span!(
        "callback",
        method = "POST",
        delivery = %id,
        account = %delivery.account,
        conversation = delivery.event.conversation_id.as_ref().map(|id| id.as_str()),
        attempt = delivery.tries + 1,
        status = Empty,
        why = Empty,
        server.address = Empty,
        trace_id = Empty,
    );
    // If the parent context cannot be read, the callback starts its own trace.
    trace_context::set_parent(&span, parent.ok().flatten().as_deref());
    Box::pin(attempt(app, sender, delivery)).instrument(span).await
}

/// Sends a delivery once. A failure is stored here, and an acknowledgement is returned for storing.
///
/// The queries of rare paths are boxed, so that a successful attempt does not allocate and copy
/// their state.
async fn attempt(app: App, sender: Sender, mut delivery: Delivery) -> AttemptResult {
    if let Err(error) = current_url::refresh(&app, &mut delivery).await {
        let id = delivery.event.id;
        tracing::warn!(delivery = id, %error, "failed to store a callback's new URL; it will be retried");
        return AttemptResult::default();
    }
    let config = app.config();
    let application = config.application(&delivery.account, &delivery.event.application);
    let secrets = application.map(|application| &application.webhook_secrets[..]);
    let report = sender.send(&delivery, secrets, app.clock().now()).await;
    if trace_context::is_enabled() {
        let span = tracing::Span::current();
        span.record("status", report.attempt.status.map(i64::from));
        let url = url::Url::parse(&delivery.event.url).ok();
        span.record("server.address", url.as_ref().and_then(url::Url::host_str));
        span.record("why", report.attempt.error.as_deref());
    }
    let extra_tried = had_extra_try(&app, &delivery).await;
    let (outcome, retry_after_ms) = (report.outcome, report.retry_after_ms);
    let next =
        schedule::next_step(delivery.tries, extra_tried, outcome, retry_after_ms, jitter(&app));
    let latency_s = f64::from(report.attempt.latency_ms) / 1_000.0;
    metrics::histogram!("yunling_delivery_attempt_seconds").record(latency_s);
    metrics::histogram!("yunling_delivery_attempt_duration_seconds").record(latency_s);
    let ended_at = app.clock().now();
    // The claim incremented the version.
    let version = delivery.version + 1;
    let record = AttemptRecord { version, attempt: report.attempt, next, ended_at, delivery };
    if next == NextStep::Delivered {
        let acknowledged = Some(Box::new(record));
        return AttemptResult { acknowledged, responsive: Some(true), ..AttemptResult::default() };
    }
    let written = Box::pin(write(&app, &record)).await;
    if written.is_ok() && next == NextStep::Disable {
        let delivery = &record.delivery;
        callbacks::mail_disabled(&app, &delivery.account, &delivery.event.url, DisableCause::Gone);
        Box::pin(disable_url_deliveries(&app, delivery)).await;
    }
    let status = record.attempt.status;
    let pause_ms = schedule::pause_ms(status, retry_after_ms);
    AttemptResult {
        acknowledged: None,
        responsive: (outcome != Outcome::Unsigned)
            .then_some(report.responded && !schedule::is_overload(status)),
        pause: pause_ms.map(|ms| (record.delivery.endpoint_id, ended_at.plus_ms(ms))),
        retry: written.ok().flatten().map(|at| (record.delivery.endpoint_id, at)),
    }
}

/// Stores, counts and logs an attempt. Returns the time of the next attempt, if any.
pub(super) async fn write(app: &App, record: &AttemptRecord) -> Result<Option<Micros>, StoreError> {
    let written = record::write(app, record).await;
    log_attempt(record, written.as_ref().err());
    written
}

/// Returns whether this round of attempts had the extra try that follows a failure to connect.
/// Returns false on a read error, which selects the longer wait.
async fn had_extra_try(app: &App, delivery: &Delivery) -> bool {
    if delivery.tries == 0 {
        return false;
    }
    let id = &delivery.event.id;
    match Box::pin(cross_tenant::first_of_round(app.store().reader(), id, delivery.tries)).await {
        Ok(first) => first.as_ref().is_some_and(sender::had_no_connection),
        Err(error) => {
            tracing::warn!(delivery = id, %error, "failed to read this round's callback attempts");
            false
        }
    }
}

/// Disables the other deliveries to this URL, which would get the same response.
async fn disable_url_deliveries(app: &App, delivery: &Delivery) {
    let filter =
        PendingFilter { endpoint_id: delivery.endpoint_id, url: Some(delivery.event.url.clone()) };
    match pending::disable_all(app, &filter).await {
        Ok(held_back) => {
            tracing::info!(endpoint = filter.endpoint_id, held_back, "postponed callbacks");
        }
        Err(error) => {
            tracing::warn!(endpoint = filter.endpoint_id, %error, "failed to postpone some callbacks; attempting the rest");
        }
    }
}

fn jitter(app: &App) -> u16 {
    let mut bytes = [0; 2];
    app.random().fill(&mut bytes);
    u16::from_le_bytes(bytes) % (MAX_JITTER_PER_MILLE + 1)
}

/// Counts and logs an attempt. Never logs the URL, because tenants put secrets in its query.
fn log_attempt(record: &AttemptRecord, write_error: Option<&StoreError>) {
    let outcome = match (write_error, record.next) {
        (Some(_), _) => "not_written",
        (None, NextStep::Delivered) => "delivered",
        (None, NextStep::Retry(_)) => "to_be_retried",
        (None, NextStep::Postpone(_)) => "unsigned",
        (None, NextStep::GiveUp) => "given_up",
        (None, NextStep::Disable) => "endpoint_disabled",
    };
    metrics::counter!("yunling_delivery_attempts_total", "outcome" => outcome).increment(1);
    let (delivery, attempt) = (&record.delivery, &record.attempt);
    let error = attempt.error.as_deref().unwrap_or_default();
    let id = &delivery.event.id;
    match (write_error, record.next) {
        (Some(write_error), _) => {
            tracing::error!(delivery = id, error = %write_error, "failed to store a callback attempt; it will be repeated");
        }
        (None, NextStep::Delivered) => {
            tracing::debug!(
                delivery = id,
                status = attempt.status,
                latency_ms = attempt.latency_ms,
                "delivered"
            );
        }
        (None, NextStep::Retry(wait_ms)) => {
            tracing::info!(
                delivery = id,
                tries = delivery.tries + 1,
                wait_ms,
                error,
                "callback will be retried"
            );
        }
        (None, NextStep::GiveUp) => {
            tracing::warn!(
                delivery = id,
                tries = delivery.tries + 1,
                error,
                "callback failed permanently; it can be resent"
            );
        }
        (None, NextStep::Postpone(wait_ms)) => {
            tracing::error!(
                delivery = id,
                account = %delivery.account,
                application = %delivery.event.application,
                wait_ms,
                error,
                "failed to sign a callback; postponing it"
            );
        }
        (None, NextStep::Disable) => {
            endpoint_status::report_disabled(
                &delivery.account,
                delivery.endpoint_id,
                "gone",
                error,
            );
        }
    }
}
