//! The `calls` role, which dials queued attempts and records their results.

pub(crate) mod centre;
mod cluster;
mod context;
mod dispatch;
mod engine;
mod runtime;
mod sip_trace;
#[cfg(test)]
mod tests;
mod trunks;

use std::sync::Arc;
use std::time::Duration;

pub(crate) use centre::ContactCentres;
pub(crate) use cluster::recovery::recover_recordings;
use cluster::{adoption, commands, fence, limits, recovery, takeover};
use context::CallContext;
use dispatch::{admission, call_admission, dispatcher, halted};
pub(crate) use engine::event_router::EventRouter;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
pub(crate) use trunks::TrunkMonitor;
pub(crate) use trunks::trunk::trunk_config;
use yunling_app::App;
use yunling_domain::{Micros, NodeNumber};
use yunling_switch_contract::Engine;

/// How long a claim lasts without renewal. After this long, its node counts as dead.
const LEASE_MS: i64 = 60_000;
/// The delay before retrying a failed recovery step.
const RECOVERY_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How long shutdown waits for the journal, and for the last SIP traces, to be stored.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
/// How long calls may take to end once shutdown hangs them up. Also limits a hand-over.
const HANGUP_TIMEOUT: Duration = Duration::from_secs(10);

/// The running `calls` role of a node.
pub(crate) struct Calls {
    draining: CancellationToken,
    closing: CancellationToken,
    running: TaskTracker,
    dispatcher: tokio::task::JoinHandle<()>,
    recovery: tokio::task::JoinHandle<()>,
    trunk_supervisor: tokio::task::JoinHandle<()>,
    command_watcher: tokio::task::JoinHandle<()>,
    feeds: tokio::task::JoinHandle<()>,
    halted_watcher: tokio::task::JoinHandle<()>,
    takeover: tokio::task::JoinHandle<()>,
    fence: tokio::task::JoinHandle<()>,
    limit_sharing: tokio::task::JoinHandle<()>,
    trace_writer: sip_trace::TraceWriterTask,
    centres: Arc<ContactCentres>,
    centre: tokio::task::JoinHandle<()>,
    context: Arc<CallContext>,
}

impl Calls {
    /// Starts crash recovery and the dispatcher. `last_alive` is the last heartbeat of the node's
    /// previous process, if it crashed.
    pub(crate) fn start(
        app: App,
        engine: Arc<dyn Engine>,
        event_router: Arc<EventRouter>,
        node: NodeNumber,
        wake: Arc<Notify>,
        last_alive: Option<Micros>,
    ) -> Self {
        let draining = CancellationToken::new();
        let closing = CancellationToken::new();
        let running = TaskTracker::new();
        let admission = Arc::<admission::Admission>::default();
        app.trunks().set_load_source(Arc::clone(&admission) as _);
        let monitor = TrunkMonitor::new(app.clone());
        event_router.set_trunk_monitor(monitor.clone());
        let trunk_supervisor = tokio::spawn(trunks::sync_trunks(app.clone(), Arc::clone(&engine)));
        let halted = Arc::<halted::HaltedBatches>::default();
        let (traces, trace_writer) = sip_trace::TraceWriter::start(app.clone());
        let call_admission = call_admission::CallAdmission {
            app: app.clone(),
            admission: Arc::clone(&admission),
            monitor: monitor.clone(),
            engine: Arc::clone(&engine),
        };
        let conversations = Arc::new(runtime::ConversationRegistry::new(call_admission.clone()));
        app.set_conversations(Arc::clone(&conversations) as _);
        let centres = Arc::clone(event_router.centres(&app));
        let context = Arc::new(CallContext {
            centres: Arc::clone(&centres),
            running: running.clone(),
            app: app.clone(),
            traces,
            engine,
            event_router,
            admission,
            trunk_monitor: monitor,
            matchers: runtime::MatcherPool::default(),
            halted: Arc::clone(&halted),
            call_admission,
            conversations,
            node,
            fence: fence::Fence::new(centres.cluster().cloned()),
            adoption: adoption::Adoption::default(),
            closing: closing.clone(),
        });
        let (dispatcher_context, dispatched) = (Arc::clone(&context), running.clone());
        let scanned = context.adoption.started.clone();
        let commands_context = Arc::clone(&context);
        let commands = tokio::spawn(async move { commands::watch(&commands_context).await });
        let own_context = Arc::clone(&context);
        let centre = tokio::spawn(ContactCentres::run(Arc::clone(&context)));
        let takeover = tokio::spawn(takeover::watch(Arc::clone(&context), draining.clone()));
        let limit_sharing = tokio::spawn(limits::watch(Arc::clone(&context)));
        let fence = tokio::spawn(fence::watch(Arc::clone(&context)));
        let recovery = tokio::spawn(recover(context, last_alive));
        let dispatcher_draining = draining.clone();
        let dispatcher = tokio::spawn(async move {
            // Interrupted rows can be distinguished from new claims only before the first claim.
            if dispatcher_draining.run_until_cancelled(scanned.cancelled()).await.is_some() {
                dispatcher::Dispatcher::new(
                    dispatcher_context,
                    wake,
                    dispatcher_draining,
                    dispatched,
                )
                .run()
                .await;
            }
        });
        let feeds = tokio::spawn(yunling_workers::run_feeds(app.clone(), draining.clone()));
        let halted_watcher = tokio::spawn(halted.watch(app));
        Self {
            draining,
            closing,
            running,
            dispatcher,
            recovery,
            trunk_supervisor,
            command_watcher: commands,
            feeds,
            halted_watcher,
            takeover,
            fence,
            limit_sharing,
            trace_writer,
            centres,
            centre,
            context: own_context,
        }
    }

    /// Returns the number of calls in progress.
    pub(crate) fn live_count(&self) -> usize {
        self.running.len()
    }

    /// Moves the contact centres of a draining node, and their idle agents, to other nodes.
    pub(crate) async fn hand_over(&self) {
        if self.context.app.nodes().is_some_and(|nodes| nodes.has_other_nodes()) {
            let _ =
                tokio::time::timeout(HANGUP_TIMEOUT, self.centres.sync_acd_owners(&self.context))
                    .await;
        }
    }

    /// Stops claiming attempts, waits up to `timeout` for calls to end, then hangs up the rest.
    pub(crate) async fn drain(mut self, timeout: Duration) {
        self.draining.cancel();
        let _ = (&mut self.dispatcher).await;
        let _ = (&mut self.feeds).await;
        self.running.close();
        if tokio::time::timeout(timeout, self.running.wait()).await.is_err() {
            tracing::warn!(calls = self.running.len(), "ending the remaining calls");
            self.closing.cancel();
            if tokio::time::timeout(HANGUP_TIMEOUT, self.running.wait()).await.is_err() {
                tracing::error!(calls = self.running.len(), "stopping with calls that did not end");
            }
        }
        self.centre.abort();
        self.hand_over().await;
        self.centres.journal.flush(FLUSH_TIMEOUT).await;
        self.recovery.abort();
        self.takeover.abort();
        self.fence.abort();
        self.limit_sharing.abort();
        self.trunk_supervisor.abort();
        self.halted_watcher.abort();
        self.command_watcher.abort();
        self.trace_writer.stop(FLUSH_TIMEOUT).await;
    }
}

async fn recover(context: Arc<CallContext>, last_alive: Option<Micros>) {
    let cluster = context.centres.cluster();
    let interrupted = loop {
        let scan = async {
            if let Some(cluster) = cluster {
                // After a slow start, another node may be taking the same rows.
                while !cluster.is_settled() {
                    tokio::time::sleep(RECOVERY_RETRY_INTERVAL).await;
                }
                cluster.refresh().await?;
            }
            limits::refresh_other_nodes(&context);
            context.halted.refresh(&context.app).await?;
            recovery::scan_orphans(&context, last_alive).await
        };
        match scan.await {
            Ok(interrupted) => break interrupted,
            Err(error) => {
                tracing::error!(%error, "failed to scan for interrupted calls; dialling is paused until the scan succeeds");
                tokio::time::sleep(RECOVERY_RETRY_INTERVAL).await;
            }
        }
    };
    runtime::recover_all(&context, interrupted);
    context.adoption.started.cancel();
    if let Some(cluster) = cluster {
        cluster.update_info(|info| info.is_recovering = false);
    }
    // Restore the centres after the scan, or their new calls would be mistaken for interrupted
    // ones.
    while let Err(error) = context.centres.restore(&context).await {
        tracing::error!(%error, "failed to load the contact centre's state; retrying");
        tokio::time::sleep(RECOVERY_RETRY_INTERVAL).await;
    }
}
