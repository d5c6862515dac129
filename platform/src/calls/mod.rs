//! The `calls` role: rows become calls, and calls become records.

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

use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::App;
use yunling_domain::NodeNumber;
use yunling_switch_contract::Engine;

pub(crate) use centre::Hub;
pub(crate) use cluster::recovery::settle_recordings;
use cluster::{commands, limits, recovery, takeover};
use context::CallContext;
use dispatch::{admission, dispatcher, gate, halted};
pub(crate) use engine::event_router::EventRouter;
pub(crate) use trunks::TrunkMonitor;
pub(crate) use trunks::trunk::plan as trunk_plan;

/// How long a claim holds without being renewed: a node that is silent for so long is dead.
const LEASE_MS: i64 = 60_000;
/// How long to wait before looking again for interrupted calls.
const STOCK_RETRY: Duration = Duration::from_secs(1);
/// How long the traces of calls that have just ended may take to be stored.
const LAST_TRACES: Duration = Duration::from_secs(5);
/// How long calls may take to end once they have been told to.
const LAST_WORDS: Duration = Duration::from_secs(10);

/// The running `calls` role of a node.
pub(crate) struct Calls {
    draining: CancellationToken,
    closing: CancellationToken,
    running: TaskTracker,
    dispatcher: tokio::task::JoinHandle<()>,
    recovery: tokio::task::JoinHandle<()>,
    keeper: tokio::task::JoinHandle<()>,
    commands: tokio::task::JoinHandle<()>,
    feeding: tokio::task::JoinHandle<()>,
    halting: tokio::task::JoinHandle<()>,
    takeover: tokio::task::JoinHandle<()>,
    sharing: tokio::task::JoinHandle<()>,
    keeping: sip_trace::Keeping,
    hub: Arc<Hub>,
    centre: tokio::task::JoinHandle<()>,
    context: Arc<CallContext>,
}

impl Calls {
    /// Starts the recovery of what was left behind, and the dispatcher.
    pub(crate) fn start(
        app: App,
        engine: Arc<dyn Engine>,
        routes: Arc<EventRouter>,
        node: NodeNumber,
        poked: Arc<Notify>,
    ) -> Self {
        let draining = CancellationToken::new();
        let closing = CancellationToken::new();
        let running = TaskTracker::new();
        let admission = Arc::<admission::Admission>::default();
        app.trunks().ask_for_loads(Arc::clone(&admission) as _);
        let monitor = TrunkMonitor::new(app.clone());
        routes.tell_of_trunks(monitor.clone());
        let keeper = tokio::spawn(trunks::keep(app.clone(), Arc::clone(&engine)));
        let halted = Arc::<halted::Halted>::default();
        let (traces, keeping) = sip_trace::Keeper::start(app.clone());
        let gate = gate::Gate {
            app: app.clone(),
            admission: Arc::clone(&admission),
            monitor: monitor.clone(),
            engine: Arc::clone(&engine),
        };
        let conversations = Arc::new(runtime::ConversationRegistry::new(gate.clone()));
        app.set_conversations(Arc::clone(&conversations) as _);
        let hub = Arc::clone(routes.hub(&app));
        let context = Arc::new(CallContext {
            hub: Arc::clone(&hub),
            running: running.clone(),
            app: app.clone(),
            traces,
            engine,
            routes,
            admission,
            monitor,
            halted: Arc::clone(&halted),
            gate,
            conversations,
            node,
            closing: closing.clone(),
        });
        let dispatcher = dispatcher::Dispatcher::new(
            Arc::clone(&context),
            poked,
            draining.clone(),
            running.clone(),
        );
        let (stock_taken, ready) = tokio::sync::oneshot::channel();
        let commanded = Arc::clone(&context);
        let commands = tokio::spawn(async move { commands::watch(&commanded).await });
        let shared = Arc::clone(&context);
        let centre = tokio::spawn(Hub::run(Arc::clone(&context)));
        let takeover = tokio::spawn(takeover::watch(Arc::clone(&context), draining.clone()));
        let sharing = tokio::spawn(limits::watch(Arc::clone(&context)));
        let recovery = tokio::spawn(recover(context, stock_taken));
        let drained = draining.clone();
        let dispatcher = tokio::spawn(async move {
            // Rows left behind are told apart from rows claimed anew only before the first claim.
            let ready = drained.run_until_cancelled(ready).await;
            if matches!(ready, Some(Ok(()))) {
                dispatcher.run().await;
            }
        });
        let feeding = tokio::spawn(yunling_workers::run_feeds(app.clone(), draining.clone()));
        let halting = tokio::spawn(halted.watch(app));
        Self {
            draining,
            closing,
            running,
            dispatcher,
            recovery,
            keeper,
            commands,
            feeding,
            halting,
            takeover,
            sharing,
            keeping,
            hub,
            centre,
            context: shared,
        }
    }

    /// How many calls are under way.
    pub(crate) fn live(&self) -> usize {
        self.running.len()
    }

    /// Moves the contact centres of a draining node, and their idle agents, to other nodes.
    pub(crate) async fn hand_over(&self) {
        if self.context.app.nodes().is_some_and(|nodes| nodes.has_peers()) {
            let _ = tokio::time::timeout(LAST_WORDS, self.hub.follow_homes(&self.context)).await;
        }
    }

    /// Claims nothing more, lets calls end by themselves for so long, then ends them.
    pub(crate) async fn drain(mut self, patience: Duration) {
        self.draining.cancel();
        let _ = (&mut self.dispatcher).await;
        let _ = (&mut self.feeding).await;
        self.running.close();
        if tokio::time::timeout(patience, self.running.wait()).await.is_err() {
            tracing::warn!(calls = self.running.len(), "ending the remaining calls");
            self.closing.cancel();
            if tokio::time::timeout(LAST_WORDS, self.running.wait()).await.is_err() {
                tracing::error!(calls = self.running.len(), "stopping with calls that did not end");
            }
        }
        self.centre.abort();
        self.hand_over().await;
        self.hub.journal.flush(LAST_TRACES).await;
        self.recovery.abort();
        self.takeover.abort();
        self.sharing.abort();
        self.keeper.abort();
        self.halting.abort();
        self.commands.abort();
        self.keeping.stop(LAST_TRACES).await;
    }
}

async fn recover(context: Arc<CallContext>, stock_taken: tokio::sync::oneshot::Sender<()>) {
    let interrupted = loop {
        let stock = async {
            limits::look(&context);
            context.halted.refresh(&context.app).await?;
            recovery::take_stock(&context).await
        };
        match stock.await {
            Ok(interrupted) => break interrupted,
            Err(error) => {
                tracing::error!(%error, "failed to scan for interrupted calls; dialling is paused until the scan succeeds");
                tokio::time::sleep(STOCK_RETRY).await;
            }
        }
    };
    let _ = stock_taken.send(());
    // Only now, or its new calls would be taken for interrupted ones.
    while let Err(error) = context.hub.restore(&context).await {
        tracing::error!(%error, "failed to load the contact centre's state; retrying");
        tokio::time::sleep(STOCK_RETRY).await;
    }
    recovery::end_all(&context, interrupted).await;
}
