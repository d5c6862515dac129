//! PhoneKit's server side: the CTI WebSocket, SIP over WebSocket, and its files
//! (docs/reference/cti.md). A *page* is an agent's browser tab that runs PhoneKit.

mod connection;
mod files;
mod history;
mod reads;
mod sip_socket;

use std::sync::Arc;
use std::time::Duration;

use futures_util::SinkExt;
use poem::http::{StatusCode, header};
use poem::web::websocket::{Message, WebSocketConfig, WebSocketStream};
use poem::{EndpointExt, Request, Route, get};
use yunling_app::{App, AppError};
use yunling_domain::{ApplicationId, error_code};

pub(crate) use self::files::file;
use crate::calls::ContactCentres;
use crate::cluster::Cluster;
use crate::cluster::forward::Outgoing;
use crate::cluster::relay::Relay;
use crate::http::AddressLimit;
use crate::node::Node;

const SEND_TIMEOUT: Duration = Duration::from_secs(10);
/// The library's default of 128 KiB would dominate an idle agent's memory.
const READ_BUFFER_BYTES: usize = 4_096;
const MAX_FRAME_BYTES: usize = 64 * 1024;
/// CTI sockets that have not sent `auth` yet. An office behind one address reconnects all at once.
const MAX_UNAUTHENTICATED_PER_ADDRESS: usize = 128;
const MAX_UNAUTHENTICATED: usize = 2_048;

pub(crate) fn mount(routes: Route, node: &Node) -> Route {
    let routes =
        routes.at("/PhoneKit.zip", get(files::serve)).at("/PhoneKit/*path", get(files::serve));
    let centres = node.centres.clone().filter(|centres| centres.is_enabled());
    if centres.is_none() && node.cluster.is_none() {
        return routes;
    }
    let unauthenticated = AddressLimit::new(MAX_UNAUTHENTICATED_PER_ADDRESS, MAX_UNAUTHENTICATED);
    let endpoint =
        Endpoint { app: node.app.clone(), centres, cluster: node.cluster.clone(), unauthenticated };
    routes
        .at("/cti", get(connection::open).data(endpoint.clone()))
        .at("/sip/:application/:agent/:page", get(sip_socket::open).data(endpoint))
}

/// The state shared by the sockets. A node without a contact centre only relays them.
#[derive(Clone)]
struct Endpoint {
    app: App,
    centres: Option<Arc<ContactCentres>>,
    cluster: Option<Arc<Cluster>>,
    /// Counts the sockets that have not sent `auth` yet.
    unauthenticated: AddressLimit,
}

/// Where an agent's socket is served.
enum Server {
    Local(Arc<ContactCentres>),
    Remote(Arc<Cluster>, Box<Relay>),
}

impl Endpoint {
    /// Refuses pages at once if this node may have lost its accounts, so that they try another.
    fn check_available(&self) -> poem::Result<()> {
        let is_in_doubt = self.cluster.as_ref().is_some_and(|cluster| cluster.is_in_doubt());
        if is_in_doubt { Err(unavailable()) } else { Ok(()) }
    }

    /// Finds the node that serves an agent, and repeats the handshake there if it is another.
    async fn locate_server(
        &self,
        application: &str,
        agent: &str,
        handshake: Outgoing,
    ) -> Result<Server, AppError> {
        let unreachable = || AppError::new(error_code::CONVERSATION_ELSEWHERE);
        let account = self.app.config().owner_of(application).map(|account| account.id.clone());
        let (Some(cluster), Some(account)) = (&self.cluster, account) else {
            let refused = || AppError::new(error_code::SIGN_IN_REFUSED);
            return self.centres.clone().map(Server::Local).ok_or_else(refused);
        };
        let found = handshake.from.scope(self.app.remote_centre_node(&account, Some(agent)));
        let Some(node) = found.await.0? else {
            return self.centres.clone().map(Server::Local).ok_or_else(unreachable);
        };
        let relay =
            Relay::open(cluster, node, handshake, socket_config()).await.ok_or_else(unreachable)?;
        Ok(Server::Remote(Arc::clone(cluster), Box::new(relay)))
    }
}

/// Builds the 503 for a refused handshake from a response, so that it is not logged as an internal
/// error.
fn unavailable() -> poem::Error {
    poem::Error::from_response(StatusCode::SERVICE_UNAVAILABLE.into())
}

fn socket_config() -> WebSocketConfig {
    WebSocketConfig::default()
        .read_buffer_size(READ_BUFFER_BYTES)
        .write_buffer_size(0)
        .max_message_size(Some(MAX_FRAME_BYTES))
        .max_frame_size(Some(MAX_FRAME_BYTES))
}

/// Returns `None` if the socket is closed or stalled.
async fn send(socket: &mut WebSocketStream, message: Message) -> Option<()> {
    tokio::time::timeout(SEND_TIMEOUT, socket.send(message)).await.ok()?.ok()
}

/// A WebSocket handshake's origin, and the base URL that it used.
struct Handshake {
    origin: String,
    is_own_origin: bool,
    base_url: String,
}

impl Handshake {
    fn from_request(app: &App, request: &Request) -> Self {
        let (origin, host) = (
            request.header(header::ORIGIN).unwrap_or_default(),
            request.header(header::HOST).unwrap_or_default(),
        );
        let public =
            app.settings().http.public_url.as_ref().map(|url| url.origin().ascii_serialization());
        let is_same_host = origin.split_once("://").is_some_and(|(_, rest)| rest == host);
        let is_own_origin = is_same_host || public.as_deref() == Some(origin);
        let base_url = match (&public, request.header("x-forwarded-proto")) {
            _ if is_same_host && public.as_deref() != Some(origin) => {
                origin.replacen("http", "ws", 1) + app.settings().path_prefix()
            }
            (Some(_), _) => app.settings().public_url().replacen("http", "ws", 1),
            (None, Some("https" | "wss")) => format!("wss://{host}"),
            (None, _) if app.settings().http.tls.is_some() => format!("wss://{host}"),
            (None, _) => format!("ws://{host}"),
        };
        Self { origin: origin.to_owned(), is_own_origin, base_url }
    }

    /// Checks the origin against the application's list. An unknown application passes here and
    /// fails authentication.
    fn check_origin(&self, app: &App, application: &str) -> Result<(), AppError> {
        let config = app.config();
        let application = config
            .owner_of(application)
            .and_then(|account| account.applications.get(&ApplicationId::new(application)));
        if self.is_own_origin
            || application.is_none_or(|application| application.origins.contains(&self.origin))
        {
            return Ok(());
        }
        Err(AppError::new(error_code::ORIGIN_NOT_ALLOWED)
            .with_detail("add the page's origin to the application's origins"))
    }
}
