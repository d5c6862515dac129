//! `/internal/`: what only nodes ask of each other. Anybody else gets 404.

use std::net::SocketAddr;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use poem::http::{HeaderMap, Method, StatusCode};
use poem::web::{Data, Json};
use poem::{Body, EndpointExt as _, Request, Route, handler, post};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use yunling_app::App;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{AccountId, ConversationId};

use super::Cluster;
use super::forward::{Forwarded, Outgoing};
use crate::calls::Hub;

/// The largest datagram, in base64.
const MAX_BODY_BYTES: usize = 96 * 1024;

/// A SIP request that arrived at a node which does not run its account's contact centre.
#[derive(Serialize, Deserialize)]
pub(crate) struct Datagram {
    pub(crate) account: AccountId,
    pub(crate) agent: Option<String>,
    pub(crate) call_id: String,
    /// Whether it starts a call or registration, rather than following one.
    pub(crate) is_initial: bool,
    pub(crate) source: SocketAddr,
    base64: String,
}

impl Datagram {
    pub(crate) fn new(
        (account, agent): (AccountId, Option<String>),
        request: &yunling_switch_contract::Unrouted<'_>,
        bytes: &[u8],
    ) -> Self {
        Self {
            account,
            agent,
            call_id: request.call_id.to_owned(),
            is_initial: request.purpose != yunling_switch_contract::Purpose::FollowUp,
            source: request.source,
            base64: STANDARD.encode(bytes),
        }
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        STANDARD.decode(&self.base64).unwrap_or_default()
    }
}

pub(crate) fn mount(routes: Route, hub: Option<&Arc<Hub>>) -> Route {
    let Some(hub) = hub else { return routes };
    routes.at("/internal/story", post(story)).at("/internal/sip", post(sip).data(Arc::clone(hub)))
}

async fn read<T: DeserializeOwned>(request: &Request, body: Body) -> Result<T, StatusCode> {
    request.data::<Forwarded>().ok_or(StatusCode::NOT_FOUND)?;
    let bytes = body.into_bytes_limit(MAX_BODY_BYTES).await.or(Err(StatusCode::BAD_REQUEST))?;
    serde_json::from_slice(&bytes).or(Err(StatusCode::BAD_REQUEST))
}

#[handler]
async fn story(
    request: &Request,
    body: Body,
    app: Data<&App>,
) -> poem::Result<Json<Option<Vec<ConversationEvent>>>> {
    let (account, conversation): (AccountId, ConversationId) = read(request, body).await?;
    Ok(Json(app.live_stories().events(&account, &conversation)))
}

#[handler]
async fn sip(request: &Request, body: Body, hub: Data<&Arc<Hub>>) -> poem::Result<StatusCode> {
    hub.receive_forwarded(read(request, body).await?).await;
    Ok(StatusCode::NO_CONTENT)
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

pub(super) async fn story_of(
    cluster: &Cluster,
    node: &str,
    account: &AccountId,
    conversation: &ConversationId,
) -> Option<Vec<ConversationEvent>> {
    let body = serde_json::to_vec(&(account, conversation)).ok()?;
    cluster.post(node, "/internal/story", body).await?.json().await.ok()?
}
