//! Sends SIP messages to their next hop, in the background if that may be slow.
//!
//! A peer's Contact or Record-Route may name a host that resolves only inside its network, or an
//! unsupported scheme (`sips:`, `tel:`). Such messages go to the trunk instead, as session border
//! controllers expect.

use std::net::IpAddr;
use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::Semaphore;
use yunling_switch_contract::Transport;

use super::out_of_dialog::PeerTrust;
use crate::sip::call::Hop;
use crate::sip::fields::UriParts;
use crate::sip::stack::{ConnectionLostToken, Stack, Target, Unreachable};

pub(super) struct SipSender {
    stack: Arc<Stack>,
    background_slots: Arc<Semaphore>,
}

impl SipSender {
    /// Background sends beyond `max_background_sends` are dropped and counted. This is safe,
    /// because the peer's retransmission prompts each of them again.
    pub(super) fn new(stack: Arc<Stack>, max_background_sends: usize) -> Arc<Self> {
        Arc::new(Self { stack, background_slots: Arc::new(Semaphore::new(max_background_sends)) })
    }

    /// Whether the address belongs to a known peer.
    pub(super) fn peer_trust(&self, source: IpAddr) -> PeerTrust {
        if self.stack.is_known(source) { PeerTrust::Known } else { PeerTrust::Unknown }
    }

    /// Awaits `future`, or returns `None` once the sockets close.
    pub(super) async fn while_open<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        self.stack.while_open(future).await
    }

    /// Sends a message, waiting for DNS and a connection if needed. Returns a token that signals
    /// the loss of that connection.
    pub(super) async fn send(
        &self,
        bytes: &[u8],
        hop: &Hop,
    ) -> Result<ConnectionLostToken, Unreachable> {
        let (uri, default_transport, fallback) = match hop {
            Hop::Known(target) => return self.stack.send(bytes, *target).await,
            Hop::ReplyTo(target) => {
                return self.stack.send_existing(bytes, *target).await.map(|()| None);
            }
            Hop::Uri { uri, default_transport, fallback } => (uri, *default_transport, *fallback),
        };
        let error = match self.resolve(uri, default_transport, fallback).await {
            Ok(target) => match self.stack.send(bytes, target).await {
                Err(error) if target != fallback => error,
                result => return result,
            },
            Err(error) => error,
        };
        tracing::debug!(uri, %error, to = %fallback.address, "sending to the trunk instead");
        self.stack.send(bytes, fallback).await
    }

    /// Sends a message without waiting for DNS or a connection. Use it only for messages that the
    /// peer's retransmission prompts again.
    pub(super) async fn send_best_effort(self: &Arc<Self>, bytes: Bytes, hop: Hop) {
        match self.immediate_target(&hop) {
            Some(target) => log_failure(self.stack.send_existing(&bytes, target).await),
            None => self.send_in_background(bytes, hop),
        }
    }

    /// Like `send_best_effort`, but does not wait for a stream write either, since the peer may not
    /// be reading. For tasks that serve many peers.
    pub(super) async fn send_detached(self: &Arc<Self>, bytes: Bytes, hop: Hop) {
        match self.immediate_target(&hop) {
            Some(target) if target.transport == Transport::Udp => {
                log_failure(self.stack.send_existing(&bytes, target).await);
            }
            _ => self.send_in_background(bytes, hop),
        }
    }

    /// Sends from a new task, or drops the message if too many are in progress.
    pub(super) fn send_in_background(self: &Arc<Self>, bytes: Bytes, hop: Hop) {
        let Ok(permit) = Arc::clone(&self.background_slots).try_acquire_owned() else {
            metrics::counter!("switch_sip_dropped_total", "why" => "errands").increment(1);
            return;
        };
        let sender = Arc::clone(self);
        tokio::spawn(async move {
            log_failure(sender.send(&bytes, &hop).await);
            drop(permit);
        });
    }

    /// Returns the message's target if it needs no DNS lookup or new connection.
    fn immediate_target(&self, hop: &Hop) -> Option<Target> {
        let target = match hop {
            Hop::Known(target) | Hop::ReplyTo(target) => *target,
            Hop::Uri { uri, default_transport, fallback } => {
                match uri_destination(uri, *default_transport) {
                    Ok(destination) => {
                        self.stack.resolve_cached(destination, *fallback)?.unwrap_or(*fallback)
                    }
                    Err(_) => *fallback,
                }
            }
        };
        self.stack.is_connected(&target).then_some(target)
    }

    async fn resolve(
        &self,
        uri: &str,
        default_transport: Transport,
        trunk: Target,
    ) -> Result<Target, Unreachable> {
        self.stack.resolve(uri_destination(uri, default_transport)?, trunk).await
    }
}

/// Host, port and transport of a URI (RFC 3263 §4.1).
fn uri_destination(
    uri: &str,
    default_transport: Transport,
) -> Result<(&str, Option<u16>, Transport), Unreachable> {
    let parts = UriParts::parse(uri).ok_or_else(|| Unreachable::Uri(uri.to_owned()))?;
    Ok((parts.host, parts.port, parts.transport.unwrap_or(default_transport)))
}

fn log_failure<T>(result: Result<T, Unreachable>) {
    if let Err(error) = result {
        tracing::debug!(%error, "failed to send a SIP message");
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::net::SocketAddr;
    use std::time::{Duration, Instant};

    use futures_util::FutureExt as _;
    use tokio::net::{TcpListener, UdpSocket};
    use tokio::time::timeout;

    use super::*;
    use crate::config::{FloodLimits, SipListen};
    use crate::engine::out_of_dialog::{self, OutOfDialog};
    use crate::sip::stack::{DnsLookups, Message, Recipient, StackConfig};
    use crate::sip::timers::Timers;
    use crate::supervision::TaskSupervisor;

    const TIMEOUT: Duration = Duration::from_secs(20);

    /// Binds a UDP and TCP stack whose resolver never responds for the host `slow`.
    async fn stack() -> Arc<Stack> {
        let listen = [Transport::Udp, Transport::Tcp].map(|transport| SipListen {
            transport,
            address: "127.0.0.1:0".parse().unwrap(),
            advertised: None,
        });
        let (timers, supervisor) = (Timers::default(), TaskSupervisor::default());
        let on_message = Box::new(|_, _| Recipient::Unmatched);
        let config = StackConfig {
            listen: &listen,
            tls: None,
            dns: None,
            user_agent: "x",
            flood: FloodLimits::default(),
            timers: &timers,
        };
        let stack = Stack::bind(config, &supervisor, on_message).await.unwrap();
        Arc::new(stack.with_resolver(DnsLookups {
            addresses: Box::new(|host| match host.as_str() {
                "slow" => std::future::pending().boxed(),
                _ => async { Err(std::io::ErrorKind::NotFound.into()) }.boxed(),
            }),
            services: Box::new(|_| async { Err(std::io::ErrorKind::NotFound.into()) }.boxed()),
        }))
    }

    async fn socket() -> (UdpSocket, SocketAddr) {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        (socket, address)
    }

    async fn expect(socket: &UdpSocket, text: &str) {
        let mut buffer = [0; 2_000];
        let received = timeout(TIMEOUT, socket.recv(&mut buffer)).await;
        let length = received.unwrap_or_else(|_| panic!("timed out waiting for {text}")).unwrap();
        assert!(buffer[..length].starts_with(text.as_bytes()));
    }

    fn udp(address: SocketAddr) -> Target {
        Target { transport: Transport::Udp, address, listener: 0 }
    }

    fn uri_hop(uri: &str, fallback: SocketAddr) -> Hop {
        let (default_transport, fallback) = (Transport::Udp, udp(fallback));
        Hop::Uri { uri: uri.to_owned(), default_transport, fallback }
    }

    #[tokio::test]
    async fn unreachable_uri_falls_back_to_the_trunk() {
        let sender = SipSender::new(stack().await, 8);
        let ((trunk, trunk_addr), (peer, peer_addr)) = (socket().await, socket().await);
        let closed_addr = yunling_test_ports::tcp_address();
        let rows = [
            (format!("sip:a@{peer_addr}"), &peer),
            ("sip:a@scscf.ims.mnc000.invalid".to_owned(), &trunk),
            ("sips:a@127.0.0.1".to_owned(), &trunk),
            ("tel:+8613800138000".to_owned(), &trunk),
            // No listener has this address family.
            ("sip:a@[::1]:5060".to_owned(), &trunk),
            (format!("sip:a@{closed_addr};transport=tcp"), &trunk),
        ];
        for (index, (uri, expected)) in rows.iter().enumerate() {
            let hop = uri_hop(uri, trunk_addr);
            sender.send(format!("{index} sent").as_bytes(), &hop).await.unwrap();
            expect(expected, &format!("{index} sent")).await;
            let bytes = format!("{index} unawaited");
            sender.send_best_effort(bytes.clone().into(), hop).await;
            expect(expected, &bytes).await;
        }
    }

    /// Models the ACK of an answer whose Contact takes seconds to fail resolution.
    #[tokio::test]
    async fn best_effort_send_does_not_wait_for_dns() {
        let sender = SipSender::new(stack().await, 8);
        let (trunk, trunk_addr) = socket().await;
        let started = Instant::now();
        sender.send_best_effort("ACK".into(), uri_hop("sip:a@slow", trunk_addr)).await;
        let waited = started.elapsed();
        expect(&trunk, "ACK").await;
        assert!(waited < started.elapsed() / 4, "{waited:?} of {:?}", started.elapsed());
    }

    #[tokio::test]
    async fn background_sends_are_bounded() {
        let sender = SipSender::new(stack().await, 1);
        let (trunk, trunk_addr) = socket().await;
        for text in ["first", "dropped"] {
            sender.send_best_effort(text.into(), uri_hop("sip:a@slow", trunk_addr)).await;
        }
        expect(&trunk, "first").await;
        sender.send_best_effort("last".into(), uri_hop("sip:a@slow", trunk_addr)).await;
        expect(&trunk, "last").await;
    }

    /// One peer's connection has closed, and another names a host that does not resolve. No
    /// connection is opened, and the next peer gets its response at once.
    #[tokio::test]
    async fn out_of_dialog_responses_never_block_or_connect() {
        let (supervisor, (sender, queue)) = (TaskSupervisor::default(), out_of_dialog::queue());
        out_of_dialog::spawn_responder(
            &supervisor,
            queue,
            SipSender::new(stack().await, out_of_dialog::MAX_BACKGROUND_SENDS),
        );
        let ((outside, outside_addr), (trunk, trunk_addr)) = (socket().await, socket().await);
        let closed_peer = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let options = Box::new(Message::parse(
            "OPTIONS sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:x@y>;tag=f\r\n\
             To: <sip:a@b>\r\nCall-ID: i\r\nCSeq: 7 OPTIONS\r\n\r\n",
        ));
        let address = closed_peer.local_addr().unwrap();
        let reply_to = Target { transport: Transport::Tcp, address, listener: 1 };
        sender.send(OutOfDialog::Respond(options.clone(), reply_to));
        sender.send(OutOfDialog::Resend("ACK".into(), uri_hop("sip:a@slow", trunk_addr)));
        sender.send(OutOfDialog::Respond(options, udp(outside_addr)));
        expect(&outside, "SIP/2.0 200 OK").await;
        assert!(trunk.try_recv(&mut [0; 10]).is_err(), "a slow lookup does not delay responses");
        expect(&trunk, "ACK").await;
        assert!(
            closed_peer.accept().now_or_never().is_none(),
            "a response opens no new connection"
        );
    }
}
