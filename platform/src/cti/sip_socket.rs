//! Passes a WebPhone's SIP WebSocket (RFC 7118) to the switch.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use poem::http::StatusCode;
use poem::web::websocket::{Message, WebSocket};
use poem::web::{Data, Path};
use poem::{IntoResponse, Request, Response, handler};
use tokio::sync::mpsc;
use yunling_app::ports::AgentRef;
use yunling_domain::ApplicationId;
use yunling_switch_contract as engine;

use super::{Endpoint, Handshake, Server, send, socket_config};
use crate::cluster::forward::Outgoing;

const MAX_QUEUED: usize = 64;
/// Stops proxies from closing an idle socket.
const PING_INTERVAL: Duration = Duration::from_secs(20);

/// Opens a page's SIP socket, replacing its earlier one. The page needs a CTI connection, and SIP
/// authenticates it again.
#[handler]
pub(super) async fn open(
    socket: WebSocket,
    request: &Request,
    Path((application, number, page)): Path<(String, String, String)>,
    endpoint: Data<&Endpoint>,
) -> poem::Result<Response> {
    endpoint.check_available()?;
    let (app, config) = (&endpoint.app, endpoint.app.config());
    Handshake::from_request(app, request)
        .check_origin(app, &application)
        .or(Err(StatusCode::FORBIDDEN))?;
    let account = config
        .owner_of(&application)
        .filter(|account| account.routing.agents.contains_key(number.as_str()))
        .ok_or(StatusCode::FORBIDDEN)?;
    let socket = socket.protocols(["sip"]).config(socket_config());
    let server =
        endpoint.locate_server(&application, &number, Outgoing::from_request(request)).await;
    let centres = match server.map_err(|_| super::unavailable())? {
        Server::Local(centres) => centres,
        Server::Remote(cluster, relay) => {
            // poem requires a `Sync` callback.
            let relay = parking_lot::Mutex::new(relay);
            let relayed = socket.on_upgrade(async move |mut socket| {
                relay.into_inner().run(&cluster, &mut socket).await
            });
            return Ok(relayed.into_response());
        }
    };
    let agent = AgentRef {
        account: account.id.clone(),
        application: ApplicationId::new(application),
        number: number.into(),
    };
    let (phone, page_id) = (
        engine::PhoneId { account: account.id.as_str().into(), user: Arc::clone(&agent.number) },
        page.clone(),
    );
    let context = centres.ready().await.or(Err(StatusCode::SERVICE_UNAVAILABLE))?;
    let closed = centres.with_agent_stream(&agent, |stream| {
        stream.has_page(&page_id).then(|| stream.replace_sip_socket(&page_id))
    });
    let closed = closed.ok_or(StatusCode::FORBIDDEN)?;
    let is_connected =
        move || centres.with_agent_stream(&agent, |stream| stream.has_page(&page_id));
    let remote = crate::http::client_address(request).zip(request.remote_addr().as_socket_addr());
    let remote =
        remote.map(|(ip, peer)| SocketAddr::new(ip, peer.port())).ok_or(StatusCode::FORBIDDEN)?;
    let (sender, mut outgoing) = mpsc::channel(MAX_QUEUED);
    let websocket = engine::WebSocket {
        remote,
        phone,
        page,
        send: Box::new(move |text| sender.try_send(text).is_ok()),
    };
    let input = context.engine.open_websocket(websocket).ok_or(StatusCode::SERVICE_UNAVAILABLE)?;
    let upgraded = socket.on_upgrade(async move |mut socket| {
        let (mut ping, mut was_connected) = (tokio::time::interval(PING_INTERVAL), true);
        loop {
            let is_open = tokio::select! {
                received = socket.next() => match received? {
                    Ok(Message::Text(text)) => input.receive(text.as_bytes()),
                    Ok(Message::Binary(bytes)) => input.receive(&bytes),
                    Ok(Message::Ping(_) | Message::Pong(_)) => true,
                    Ok(Message::Close(_)) | Err(_) => false,
                },
                text = outgoing.recv() => send(&mut socket, Message::Text(text?)).await.is_some(),
                () = closed.cancelled() => false,
                _ = ping.tick() => {
                    send(&mut socket, Message::Ping(Vec::new())).await?;
                    // Tolerate one failed check, because the page may be reconnecting.
                    std::mem::replace(&mut was_connected, is_connected()) || was_connected
                }
            };
            if !is_open {
                return Some(());
            }
        }
    });
    Ok(upgraded.into_response())
}
