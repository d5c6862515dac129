//! Trunk registration and health probes.
//!
//! - [`Trunks`] runs one `monitor` task per trunk, and starts, replaces and stops it as the
//!   platform requests. A failure of one does not affect the others.
//! - `registration` and `probe` are pure state machines that schedule requests and interpret
//!   responses.
//! - `exchange` sends one request and awaits its response, `requests` builds it, and `outcome`
//!   parses the result.

mod exchange;
mod monitor;
mod outcome;
mod probe;
mod registration;
mod requests;
mod service_routes;
mod sources;
mod stats;

use std::collections::HashMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use monitor::StopSignal;
use parking_lot::Mutex;
pub(crate) use service_routes::ServiceRoutes;
pub(crate) use sources::TrunkSources;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{EventSink, TrunkConfig};

use crate::engine::{Registry, Tracer};
use crate::sip::stack::Stack;
use crate::sip::timers::Timers;

/// The delay before restarting a monitor that panicked. It doubles each time, until a monitor has
/// run for longer than [`MAX_RESTART_DELAY`].
const MIN_RESTART_DELAY: Duration = Duration::from_secs(1);

const MAX_RESTART_DELAY: Duration = Duration::from_secs(60);

/// The state shared by all trunk monitors.
pub(crate) struct TrunkContext {
    pub stack: Arc<Stack>,
    pub tracer: Arc<Tracer>,
    pub registry: Arc<Registry>,
    pub timers: Timers,
    pub sink: Arc<dyn EventSink>,
    pub service_routes: ServiceRoutes,
}

/// The monitors of all trunks.
pub(crate) struct Trunks {
    context: Arc<TrunkContext>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    running: HashMap<Arc<str>, RunningMonitor>,
    /// Monitors that were requested to stop and may still be running.
    stopping: Vec<StoppingMonitor>,
    closed: bool,
}

struct RunningMonitor {
    config: TrunkConfig,
    stop: StopSignal,
    finished: CancellationToken,
}

struct StoppingMonitor {
    binding: Option<Binding>,
    finished: CancellationToken,
}

/// The host and user that identify us to a registrar. An old binding must be removed before it is
/// registered again, or the old monitor's unregistration would undo the new registration.
type Binding = (String, String);

fn binding(config: &TrunkConfig) -> Option<Binding> {
    config.register.as_ref().map(|register| (config.peer.host.clone(), register.user.clone()))
}

/// Whether two configs register the same contact with the same registrar.
fn has_same_registration(one: &TrunkConfig, other: &TrunkConfig) -> bool {
    let registrar = |config: &TrunkConfig| {
        let peer = &config.peer;
        (
            peer.host.clone(),
            peer.port,
            peer.transport,
            peer.domain.clone().or(peer.from_domain.clone()),
        )
    };
    one.register.as_ref().map(|register| &register.user)
        == other.register.as_ref().map(|register| &register.user)
        && registrar(one) == registrar(other)
}

impl Trunks {
    pub(crate) fn new(context: TrunkContext) -> Self {
        Self { context: Arc::new(context), state: Mutex::default() }
    }

    /// Returns the Route for a new call over a trunk, from its registrar's Service-Route.
    pub(crate) fn service_route(&self, trunk: &str) -> Vec<String> {
        self.context.service_routes.get(trunk)
    }

    /// Replaces the set of trunks. An unchanged trunk is not disturbed, a changed one is restarted,
    /// and a removed one is unregistered.
    pub(crate) fn set_configs(&self, configs: Vec<TrunkConfig>) {
        let mut state = self.state.lock();
        if state.closed {
            return;
        }
        state.stopping.retain(|stopping| !stopping.finished.is_cancelled());
        let mut previous = std::mem::take(&mut state.running);
        let mut to_start: Vec<TrunkConfig> = Vec::new();
        for config in configs {
            let is_already_listed = to_start.iter().any(|other| other.name == config.name);
            if is_already_listed || state.running.contains_key(&config.name) {
                tracing::error!(trunk = %config.name, "duplicate trunk definition; using the first");
                continue;
            }
            match previous.remove(&config.name) {
                Some(monitor) if monitor.config == config => {
                    state.running.insert(Arc::clone(&config.name), monitor);
                }
                Some(monitor) => {
                    // Do not unregister: the next registration replaces this one without a gap.
                    if has_same_registration(&monitor.config, &config) {
                        monitor.stop.request_without_unregister();
                    }
                    state.stopping.push(monitor.request_stop());
                    to_start.push(config);
                }
                None => to_start.push(config),
            }
        }
        for (_, removed_monitor) in previous {
            state.stopping.push(removed_monitor.request_stop());
        }
        // Start the new monitors only once all stopping ones are known.
        for config in to_start {
            let binding = binding(&config);
            let predecessors: Vec<CancellationToken> = state
                .stopping
                .iter()
                .filter(|stopping| binding.is_some() && stopping.binding == binding)
                .map(|stopping| stopping.finished.clone())
                .collect();
            let monitor = self.spawn_monitor(config, predecessors);
            state.running.insert(Arc::clone(&monitor.config.name), monitor);
        }
    }

    fn spawn_monitor(
        &self,
        config: TrunkConfig,
        predecessors: Vec<CancellationToken>,
    ) -> RunningMonitor {
        let monitor = RunningMonitor {
            config,
            stop: StopSignal::default(),
            finished: CancellationToken::new(),
        };
        let (context, config) = (Arc::clone(&self.context), monitor.config.clone());
        let (stop, finished) = (monitor.stop.clone(), monitor.finished.clone());
        tokio::spawn(async move {
            let _finished = finished.drop_guard();
            for other in predecessors {
                // Their unregistration has a timeout too.
                let _bounded = timeout(context.timers.teardown * 2, other.cancelled()).await;
            }
            supervise(&context, &config, &stop).await;
        });
        monitor
    }

    /// Unregisters all trunks within `max_wait` and stops their monitors.
    pub(crate) async fn close(&self, max_wait: Duration) {
        let stopping = {
            let mut state = self.state.lock();
            state.closed = true;
            let running = std::mem::take(&mut state.running);
            let mut stopping = std::mem::take(&mut state.stopping);
            stopping.extend(running.into_values().map(RunningMonitor::request_stop));
            stopping
        };
        let finished = async {
            for monitor in stopping {
                monitor.finished.cancelled().await;
            }
        };
        if timeout(max_wait, finished).await.is_err() {
            tracing::warn!("shutting down with trunks that did not unregister in time");
        }
    }
}

impl Drop for Trunks {
    fn drop(&mut self) {
        for monitor in self.state.get_mut().running.values() {
            monitor.stop.request_without_unregister();
        }
    }
}

impl RunningMonitor {
    fn request_stop(self) -> StoppingMonitor {
        self.stop.request();
        StoppingMonitor { binding: binding(&self.config), finished: self.finished }
    }
}

/// Runs a monitor until it is stopped. Restarts it after a delay if it panics.
async fn supervise(context: &TrunkContext, config: &TrunkConfig, stop: &StopSignal) {
    let mut delay = MIN_RESTART_DELAY;
    loop {
        let started_at = Instant::now();
        let run = AssertUnwindSafe(monitor::run(context, config, stop)).catch_unwind();
        if run.await.is_ok() {
            return;
        }
        // The panic hook has printed the location.
        tracing::error!(
            trunk = %config.name,
            "a trunk's monitoring task panicked; restarting it"
        );
        stats::count_monitor_panic();
        if started_at.elapsed() > MAX_RESTART_DELAY {
            delay = MIN_RESTART_DELAY;
        }
        tokio::select! {
            () = stop.requested() => return,
            () = sleep(delay) => delay = (delay * 2).min(MAX_RESTART_DELAY),
        }
    }
}
