//! State shared by the dispatcher and all conversations on this node.

use std::sync::Arc;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::App;
use yunling_domain::NodeNumber;
use yunling_switch_contract::Engine;

use super::sip_trace::TraceWriter;
use super::trunks::TrunkMonitor;
use crate::calls::ContactCentres;
use crate::calls::cluster::adoption::Adoption;
use crate::calls::cluster::fence::Fence;
use crate::calls::dispatch::admission::Admission;
use crate::calls::dispatch::call_admission::CallAdmission;
use crate::calls::dispatch::halted::HaltedBatches;
use crate::calls::engine::client::EngineClient;
use crate::calls::engine::event_router::EventRouter;
use crate::calls::runtime::{ConversationRegistry, MatcherPool};

pub(crate) struct CallContext {
    pub(crate) app: App,
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) event_router: Arc<EventRouter>,
    pub(crate) admission: Arc<Admission>,
    pub(crate) trunk_monitor: TrunkMonitor,
    /// Batches and campaigns that must not be dialled.
    pub(crate) halted: Arc<HaltedBatches>,
    pub(crate) call_admission: CallAdmission,
    /// The conversations running on this node.
    pub(crate) conversations: Arc<ConversationRegistry>,
    /// Stores the SIP traces of ended conversations.
    pub(super) traces: TraceWriter,
    pub(crate) node: NodeNumber,
    pub(crate) fence: Fence,
    pub(crate) adoption: Adoption,
    pub(super) matchers: MatcherPool,
    /// Cancelled when the drain timeout expires, which ends all remaining conversations.
    pub(crate) closing: CancellationToken,
    pub(crate) centres: Arc<ContactCentres>,
    /// The conversation tasks that shutdown waits for.
    pub(crate) running: TaskTracker,
}

impl CallContext {
    pub(crate) fn engine_client(&self) -> EngineClient {
        EngineClient::new(Arc::clone(&self.engine), self.closing.clone())
    }
}
