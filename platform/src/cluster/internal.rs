//! Sends requests to other nodes' `/internal/` routes.

use std::net::SocketAddr;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use poem::http::{HeaderMap, Method};
use serde::{Deserialize, Serialize};
use yunling_app::ports::ConversationPhase;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{AccountId, ConversationId};

use super::Cluster;
use super::forward::Outgoing;
use crate::http::Forwarded;

/// After this long, a list is returned without that node's phases.
const PHASES_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) type EventLogRequest = (AccountId, ConversationId);
pub(crate) type PhasesRequest = (AccountId, Vec<ConversationId>);
pub(crate) type Phases = Vec<(ConversationId, ConversationPhase)>;

/// A SIP request that arrived at a node which does not run its account's contact centre.
#[derive(Serialize, Deserialize)]
pub(crate) struct Datagram {
    pub(crate) account: AccountId,
    pub(crate) agent: Option<String>,
    pub(crate) call_id: String,
    /// Whether it starts a call or registration, rather than continuing one.
    pub(crate) is_initial: bool,
    pub(crate) source: SocketAddr,
    base64: String,
}

impl Datagram {
    pub(crate) fn new(
        (account, agent): (AccountId, Option<String>),
        request: &yunling_switch_contract::UnroutedRequest<'_>,
        bytes: &[u8],
    ) -> Self {
        Self {
            account,
            agent,
            call_id: request.call_id.to_owned(),
            is_initial: request.purpose != yunling_switch_contract::RequestKind::FollowUp,
            source: request.source,
            base64: STANDARD.encode(bytes),
        }
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        STANDARD.decode(&self.base64).unwrap_or_default()
    }
}

impl Cluster {
    async fn post(&self, node: &str, path: &str, body: Vec<u8>) -> Option<reqwest::Response> {
        let (path, from) = (path.to_owned(), Forwarded::default());
        let request = Outgoing { method: Method::POST, path, headers: HeaderMap::new(), from };
        self.send(node, request, body).await
    }

    /// Delivery is not confirmed: the sender retransmits.
    pub(crate) async fn forward_sip(&self, node: &str, datagram: &Datagram) {
        self.post(node, "/internal/sip", serde_json::to_vec(datagram).unwrap_or_default()).await;
    }
}

pub(super) async fn fetch_event_log(
    cluster: &Cluster,
    node: &str,
    account: &AccountId,
    conversation: &ConversationId,
) -> Option<Vec<ConversationEvent>> {
    let body = serde_json::to_vec(&(account, conversation)).ok()?;
    cluster.post(node, "/internal/story", body).await?.json().await.ok()?
}

pub(super) async fn fetch_phases(
    cluster: &Cluster,
    node: &str,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Option<Phases> {
    let body = serde_json::to_vec(&(account, conversations)).ok()?;
    let request = async { cluster.post(node, "/internal/phases", body).await?.json().await.ok() };
    tokio::time::timeout(PHASES_TIMEOUT, request).await.ok()?
}
