//! The task of one trunk, which maintains its registration and probes it with OPTIONS.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use tokio::time::{sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{RegistrationPlan, TrunkConfig, TrunkEvent, TrunkEventKind};

use super::exchange::{RequestSeries, connection_lost, random_u64};
use super::outcome::Outcome;
use super::probe::Probe;
use super::registration::Registration;
use super::requests::Request;
use super::{TrunkContext, stats};

/// The probe timeout, in multiples of T1. It is shorter than for other requests, because the next
/// probe follows soon.
const PROBE_TIMEOUT_T1: u32 = 16;

/// Signals a monitor to stop.
#[derive(Debug, Clone, Default)]
pub(super) struct StopSignal {
    token: CancellationToken,
    skip_unregister: Arc<AtomicBool>,
}

impl StopSignal {
    /// Stops the monitor, which unregisters first.
    pub(super) fn request(&self) {
        self.token.cancel();
    }

    /// Stops the monitor without unregistering, because its successor registers the same contact or
    /// the engine is being dropped.
    pub(super) fn request_without_unregister(&self) {
        self.skip_unregister.store(true, Ordering::Release);
        self.token.cancel();
    }

    pub(super) async fn requested(&self) {
        self.token.cancelled().await;
    }

    fn skips_unregister(&self) -> bool {
        self.skip_unregister.load(Ordering::Acquire)
    }
}

/// Monitors a trunk until `stop` is signalled.
pub(super) async fn run(context: &TrunkContext, config: &TrunkConfig, stop: &StopSignal) {
    let registration = async {
        match &config.register {
            Some(registration) => run_registration(context, config, registration, stop).await,
            None => {
                // The trunk may have been registered before its settings changed.
                context.service_routes.remove(&config.name);
                stop.requested().await;
            }
        }
    };
    // The loops run concurrently, so a slow registrar does not delay probes.
    tokio::join!(registration, run_probes(context, config, stop));
}

async fn run_registration(
    context: &TrunkContext,
    config: &TrunkConfig,
    registration_plan: &RegistrationPlan,
    stop: &StopSignal,
) {
    let RegistrationPlan { user, expires_s } = registration_plan;
    let peer = &config.peer;
    let one_second = context.timers.one_second;
    let mut series = RequestSeries::new(context, &config.name, peer.credentials.clone());
    let mut registration = Registration::new(user, *expires_s, one_second, Instant::now());
    let mut lost_token: Option<CancellationToken> = None;
    stats::set_registered(&config.name, false);
    // Whether a REGISTER was interrupted, so that the registrar may hold a binding unknown to us.
    let in_doubt = loop {
        tokio::select! {
            biased;
            () = stop.requested() => break false,
            () = connection_lost(lost_token.as_ref()), if registration.is_registered(Instant::now()) => {
                lost_token = None;
                registration.on_connection_lost(Instant::now(), random_u64());
                continue;
            }
            () = sleep_until(registration.due().into()) => {}
        }
        let request = Request::register(peer, user, registration.requested_s());
        let exchange = series.send(context, peer, &request, context.timers.t1x64());
        let result = tokio::select! {
            biased;
            () = stop.requested() => break true,
            result = exchange => result,
        };
        lost_token = result.lost_token;
        let event = registration.on_outcome(&result.outcome, Instant::now(), random_u64());
        let is_registered = registration.is_registered(Instant::now());
        match result.outcome {
            Outcome::Responded(response) if is_registered && response.code < 300 => {
                context.service_routes.set(&config.name, response.service_route);
            }
            _ if is_registered => {}
            _ => context.service_routes.remove(&config.name),
        }
        stats::set_registered(&config.name, is_registered);
        if let Some(event) = event {
            log_registration(config, &event);
            report(context, config, event);
        }
    };
    let may_be_registered = in_doubt || registration.is_registered(Instant::now());
    if may_be_registered && !stop.skips_unregister() {
        let request = Request::register(peer, user, 0);
        let exchange = series.send(context, peer, &request, context.timers.teardown);
        match timeout(context.timers.teardown, exchange).await.map(|result| result.outcome) {
            Ok(Outcome::Responded(response)) if response.code < 300 => {
                tracing::info!(trunk = %config.name, "unregistered");
            }
            Ok(outcome) => {
                let text = outcome.text();
                tracing::warn!(trunk = %config.name, text, "failed to unregister; the registration will expire");
            }
            Err(_elapsed) => {
                tracing::warn!(trunk = %config.name, "unregistering timed out; the registration will expire");
            }
        }
    }
    stats::set_registered(&config.name, false);
}

fn log_registration(config: &TrunkConfig, event: &TrunkEventKind) {
    match event {
        TrunkEventKind::Registered { expires_s } => {
            tracing::debug!(trunk = %config.name, expires_s, "registered");
        }
        TrunkEventKind::NotRegistered { sip_code, text, retry_ms } => {
            tracing::warn!(trunk = %config.name, sip_code, text, retry_ms, "registration failed");
        }
        TrunkEventKind::Alive { .. } | TrunkEventKind::ProbeFailed { .. } => {}
    }
}

async fn run_probes(context: &TrunkContext, config: &TrunkConfig, stop: &StopSignal) {
    let Some(interval) = config.probe_interval else { return stop.requested().await };
    let one_second = context.timers.one_second;
    let mut series = RequestSeries::new(context, &config.name, None);
    let mut probe = Probe::new(interval, one_second, Instant::now(), random_u64());
    loop {
        tokio::select! {
            biased;
            () = stop.requested() => break,
            () = sleep_until(probe.due().into()) => {}
        }
        let request = Request::options(&config.peer);
        let exchange =
            series.send(context, &config.peer, &request, context.timers.t1 * PROBE_TIMEOUT_T1);
        let result = tokio::select! {
            biased;
            () = stop.requested() => break,
            result = exchange => result,
        };
        let event =
            probe.on_outcome(&result.outcome, result.round_trip, Instant::now(), random_u64());
        stats::record_probe(&config.name, &event);
        if let TrunkEventKind::ProbeFailed { text, failures: 1, .. } = &event {
            tracing::warn!(trunk = %config.name, text, "the trunk is not responding");
        }
        report(context, config, event);
    }
    stats::reset_probe(&config.name);
}

fn report(context: &TrunkContext, config: &TrunkConfig, kind: TrunkEventKind) {
    context.sink.trunk(TrunkEvent { trunk: Arc::clone(&config.name), at: Instant::now(), kind });
}
