//! What every conversation of this node shares.

use std::sync::Arc;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::App;
use yunling_domain::NodeNumber;
use yunling_switch_contract::Engine;

use super::sip_trace::Keeper;
use super::trunks::TrunkMonitor;
use crate::calls::Hub;
use crate::calls::dispatch::admission::Admission;
use crate::calls::dispatch::gate::Gate;
use crate::calls::dispatch::halted::Halted;
use crate::calls::engine::client::EngineClient;
use crate::calls::engine::event_router::EventRouter;
use crate::calls::runtime::ConversationRegistry;

/// Shared by the dispatcher and its conversations.
pub(crate) struct CallContext {
    pub(crate) app: App,
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) routes: Arc<EventRouter>,
    pub(crate) admission: Arc<Admission>,
    pub(crate) monitor: TrunkMonitor,
    /// Batches that were paused or cancelled.
    pub(crate) halted: Arc<Halted>,
    pub(crate) gate: Gate,
    /// The conversations that run here.
    pub(crate) conversations: Arc<ConversationRegistry>,
    /// Stores the SIP messages of conversations that are over.
    pub(super) traces: Keeper,
    pub(crate) node: NodeNumber,
    /// Cancelled when the node has drained for long enough: what still runs ends now.
    pub(crate) closing: CancellationToken,
    pub(crate) hub: Arc<Hub>,
    /// The conversations that a stop waits for.
    pub(crate) running: TaskTracker,
}

impl CallContext {
    /// A conversation's way to the engine.
    pub(crate) fn engine_client(&self) -> EngineClient {
        EngineClient::new(Arc::clone(&self.engine), self.closing.clone())
    }
}
