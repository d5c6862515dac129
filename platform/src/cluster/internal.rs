//! `/internal/`: requests between nodes. Other clients get 404.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use poem::http::{HeaderMap, Method, StatusCode};
use poem::web::{Data, Json};
use poem::{Body, EndpointExt as _, Request, Route, handler, post};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use yunling_app::App;
use yunling_app::ports::ConversationPhase;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{AccountId, ConversationId};

use super::Cluster;
use super::forward::{Forwarded, Outgoing};
use crate::calls::Hub;

/// The largest datagram, in base64.
const MAX_BODY_BYTES: usize = 96 * 1024;
/// After this long, a list is returned without that node's phases.
const PHASES_TIMEOUT: Duration = Duration::from_secs(2);

type EventLogRequest = (AccountId, ConversationId);
type PhasesRequest = (AccountId, Vec<ConversationId>);
type Phases = Vec<(ConversationId, ConversationPhase)>;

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
    routes
        .at("/internal/story", post(event_log))
        .at("/internal/phases", post(phases))
        .at("/internal/sip", post(sip).data(Arc::clone(hub)))
}

async fn read<T: DeserializeOwned>(request: &Request, body: Body) -> Result<T, StatusCode> {
    request.data::<Forwarded>().ok_or(StatusCode::NOT_FOUND)?;
    let bytes = body.into_bytes_limit(MAX_BODY_BYTES).await.or(Err(StatusCode::BAD_REQUEST))?;
    parse(&bytes)
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, StatusCode> {
    serde_json::from_slice(body).or(Err(StatusCode::BAD_REQUEST))
}

#[handler]
async fn event_log(
    request: &Request,
    body: Body,
    app: Data<&App>,
) -> poem::Result<Json<Option<Vec<ConversationEvent>>>> {
    let (account, conversation): EventLogRequest = read(request, body).await?;
    Ok(Json(app.live_event_logs().events(&account, &conversation)))
}

#[handler]
async fn phases(request: &Request, body: Body, app: Data<&App>) -> poem::Result<Json<Phases>> {
    let (account, conversations): PhasesRequest = read(request, body).await?;
    let phase = |id: ConversationId| {
        let phase = app.conversations()?.phase(&account, &id)?;
        Some((id, phase))
    };
    Ok(Json(conversations.into_iter().filter_map(phase).collect()))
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

#[cfg(test)]
mod tests {
    use serde_json::json;
    use yunling_fuzz::{Limits, Target};

    use super::*;

    /// Returns whether the body parses. If so, asserts that it survives a round trip.
    fn round_trips<T: DeserializeOwned + Serialize>(body: &[u8]) -> bool {
        let write = |value: &T| serde_json::to_vec(value).expect("a request is JSON");
        let Ok(written) = parse::<T>(body).map(|value| write(&value)) else { return false };
        assert_eq!(parse::<T>(&written).map(|value| write(&value)), Ok(written));
        true
    }

    #[test]
    fn any_body_is_parsed_or_refused() {
        let datagram = json!({
            "account": "AC1", "agent": "1001", "call_id": "a@b", "is_initial": true,
            "source": "192.0.2.1:5060", "base64": STANDARD.encode("INVITE sip:1@a SIP/2.0\r\n\r\n"),
        });
        let seeds = [datagram, json!(["AC1", "CV1"]), json!(["AC1", ["CV1", "CV2"]])];
        let seeds = seeds.map(|seed| seed.to_string().into_bytes());
        assert!(round_trips::<Datagram>(&seeds[0]));
        assert!(
            round_trips::<EventLogRequest>(&seeds[1]) && round_trips::<PhasesRequest>(&seeds[2])
        );
        let target = Target {
            name: "internal_bodies",
            cargo_args: "test -p yunling --lib cluster::internal",
            seeds: seeds.to_vec(),
            dictionary: &["null", "[[", "\"\",", "==", "[::1]:0", ":65536", "\\ud800"],
            max_len: MAX_BODY_BYTES,
            limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 128 },
        };
        target.run(|body| {
            let is_empty = parse::<Datagram>(body).map(|datagram| datagram.bytes().is_empty());
            let kinds = [
                round_trips::<Datagram>,
                round_trips::<EventLogRequest>,
                round_trips::<PhasesRequest>,
            ];
            (is_empty.ok(), kinds.map(|check| check(body)))
        });
    }
}
