//! One attempt at one delivery.

use tracing::Instrument as _;
use tracing::field::Empty;
use yunling_app::callbacks::{self, DisableCause};
use yunling_app::{App, trace_context};
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::platform_side::{self, Waiting};
use yunling_store::{StoreError, trace_contexts};

use super::record::{self, Record};
use super::schedule::{self, JITTER_PER_MILLE, Next, Outcome};
use super::sender::{self, Sender};
use super::{alarm, current_url, hold_back};

/// How one delivery's task ended.
#[derive(Debug, Default)]
pub(super) struct Ended {
    /// Set if the receiver acknowledged. It is still to be written, by [`write`].
    pub(super) acknowledged: Option<Box<Record>>,
    /// None where the receiver was not asked.
    pub(super) answered: Option<bool>,
    /// The endpoint and the time of the next attempt.
    pub(super) due_again: Option<(i64, Micros)>,
    /// The endpoint and the end of the pause that it asked for.
    pub(super) pause: Option<(i64, Micros)>,
}

/// [`attempt`] as a part of the trace of the call that caused the callback.
pub(super) async fn traced(app: App, sender: Sender, delivery: Delivery) -> Ended {
    if !trace_context::is_on() {
        return Box::pin(attempt(app, sender, delivery)).await;
    }
    let id = &delivery.caused.id;
    let parent = trace_contexts::platform_side::get(app.store().reader(), id).await;
    let span = tracing::info_span!(
        "callback",
        method = "POST",
        delivery = %id,
        account = %delivery.account,
        conversation = delivery.caused.conversation_id.as_ref().map(|id| id.as_str()),
        attempt = delivery.tries + 1,
        status = Empty,
        why = Empty,
        server.address = Empty,
        trace_id = Empty,
    );
    // Where it cannot be read the callback has a trace of its own.
    trace_context::adopt(&span, parent.ok().flatten().as_deref());
    Box::pin(attempt(app, sender, delivery)).instrument(span).await
}

/// One attempt at one delivery, from the POST to the record.
async fn attempt(app: App, sender: Sender, mut delivery: Delivery) -> Ended {
    if let Err(error) = current_url::follow(&app, &mut delivery).await {
        let id = delivery.caused.id;
        tracing::warn!(delivery = id, %error, "failed to store a callback's new URL; it will be retried");
        return Ended::default();
    }
    let directory = app.directory();
    let application = directory.application(&delivery.account, &delivery.caused.application);
    let secrets = application.map(|application| &application.webhook_secrets[..]);
    let report = sender.send(&delivery, secrets, app.clock().now()).await;
    if trace_context::is_on() {
        let span = tracing::Span::current();
        span.record("status", report.attempt.status.map(i64::from));
        let url = url::Url::parse(&delivery.caused.url).ok();
        span.record("server.address", url.as_ref().and_then(url::Url::host_str));
        span.record("why", report.attempt.error.as_deref());
    }
    let extra_tried = extra_tried(&app, &delivery).await;
    let (outcome, retry_after_ms) = (report.outcome, report.retry_after_ms);
    let next = schedule::next(delivery.tries, extra_tried, outcome, retry_after_ms, jitter(&app));
    let latency_s = f64::from(report.attempt.latency_ms) / 1_000.0;
    metrics::histogram!("yunling_delivery_attempt_seconds").record(latency_s);
    metrics::histogram!("yunling_delivery_attempt_duration_seconds").record(latency_s);
    let ended_at = app.clock().now();
    // The claim gave it the next version.
    let version = delivery.version + 1;
    let record = Record { version, attempt: report.attempt, next, ended_at, delivery };
    if next == Next::Delivered {
        let acknowledged = Some(Box::new(record));
        return Ended { acknowledged, answered: Some(true), ..Ended::default() };
    }
    let written = write(&app, &record).await;
    if written.is_ok() && next == Next::Disable {
        let delivery = &record.delivery;
        callbacks::mail_disabled(&app, &delivery.account, &delivery.caused.url, DisableCause::Gone);
        hold_back_address(&app, delivery).await;
    }
    let status = record.attempt.status;
    let pause_ms = schedule::pause_ms(status, retry_after_ms);
    Ended {
        acknowledged: None,
        answered: (outcome != Outcome::Unsigned)
            .then_some(report.answered && !schedule::is_overload(status)),
        pause: pause_ms.map(|ms| (record.delivery.endpoint_id, ended_at.plus_ms(ms))),
        due_again: written.ok().flatten().map(|at| (record.delivery.endpoint_id, at)),
    }
}

/// Stores, counts and logs an attempt. Gives when the delivery is due again, if it is.
pub(super) async fn write(app: &App, record: &Record) -> Result<Option<Micros>, StoreError> {
    let written = record::write(app, record).await;
    tell(record, written.as_ref().err());
    written
}

/// Whether this round had the extra try. Where that cannot be read, the longer wait is taken.
async fn extra_tried(app: &App, delivery: &Delivery) -> bool {
    if delivery.tries == 0 {
        return false;
    }
    let id = &delivery.caused.id;
    match platform_side::first_of_round(app.store().reader(), id, delivery.tries).await {
        Ok(first) => first.as_ref().is_some_and(sender::had_no_connection),
        Err(error) => {
            tracing::warn!(delivery = id, %error, "failed to read this round's callback attempts");
            false
        }
    }
}

/// All that waits for the same address will be answered the same.
async fn hold_back_address(app: &App, delivery: &Delivery) {
    let what =
        Waiting { endpoint_id: delivery.endpoint_id, url: Some(delivery.caused.url.clone()) };
    match hold_back::run(app, &what).await {
        Ok(held_back) => {
            tracing::info!(endpoint = what.endpoint_id, held_back, "postponed callbacks");
        }
        Err(error) => {
            tracing::warn!(endpoint = what.endpoint_id, %error, "failed to postpone some callbacks; attempting the rest");
        }
    }
}

fn jitter(app: &App) -> u16 {
    let mut bytes = [0; 2];
    app.random().fill(&mut bytes);
    u16::from_le_bytes(bytes) % (JITTER_PER_MILLE + 1)
}

/// Counts and logs an attempt. Never the URL: tenants put keys into its query.
fn tell(record: &Record, not_written: Option<&StoreError>) {
    let outcome = match (not_written, record.next) {
        (Some(_), _) => "not_written",
        (None, Next::Delivered) => "delivered",
        (None, Next::After(_)) => "to_be_retried",
        (None, Next::Postpone(_)) => "unsigned",
        (None, Next::GiveUp) => "given_up",
        (None, Next::Disable) => "endpoint_disabled",
    };
    metrics::counter!("yunling_delivery_attempts_total", "outcome" => outcome).increment(1);
    let (delivery, attempt) = (&record.delivery, &record.attempt);
    let error = attempt.error.as_deref().unwrap_or_default();
    let id = &delivery.caused.id;
    match (not_written, record.next) {
        (Some(unwritten), _) => {
            tracing::error!(delivery = id, error = %unwritten, "failed to store a callback attempt; it will be repeated");
        }
        (None, Next::Delivered) => {
            tracing::debug!(
                delivery = id,
                status = attempt.status,
                latency_ms = attempt.latency_ms,
                "delivered"
            );
        }
        (None, Next::After(wait_ms)) => {
            tracing::info!(
                delivery = id,
                tries = delivery.tries + 1,
                wait_ms,
                error,
                "callback will be retried"
            );
        }
        (None, Next::GiveUp) => {
            tracing::warn!(
                delivery = id,
                tries = delivery.tries + 1,
                error,
                "callback failed permanently; it can be resent"
            );
        }
        (None, Next::Postpone(wait_ms)) => {
            tracing::error!(
                delivery = id,
                account = %delivery.account,
                application = %delivery.caused.application,
                wait_ms,
                error,
                "failed to sign a callback; postponing it"
            );
        }
        (None, Next::Disable) => {
            alarm::tell(&delivery.account, delivery.endpoint_id, "gone", error);
        }
    }
}
