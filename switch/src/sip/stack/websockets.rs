//! SIP over WebSockets that the HTTP server has accepted (RFC 7118).

use std::collections::HashMap;
use std::sync::Arc;

use yunling_switch_contract::{Transport, WebSocket};

use super::datagrams::{self, ParsedDatagram};
use super::{Stack, Target, Unreachable, framing};

const MAX_WEBSOCKETS: usize = 16_384;

#[derive(Default)]
pub(super) struct WebSockets {
    open: HashMap<usize, Arc<WebSocket>>,
    total_opened: usize,
}

impl Stack {
    /// Adds a socket, if there is capacity.
    pub(crate) fn open_websocket(&self, socket: WebSocket) -> Option<Target> {
        let mut sockets = self.websockets.lock();
        if sockets.open.len() >= MAX_WEBSOCKETS || self.stop.is_cancelled() {
            return None;
        }
        sockets.total_opened += 1;
        let listener = Target::FIRST_WEBSOCKET + sockets.total_opened;
        let target = Target { transport: Transport::Tcp, address: socket.remote, listener };
        sockets.open.insert(listener, Arc::new(socket));
        Some(target)
    }

    pub(crate) fn close_websocket(&self, target: Target) {
        let _dropped_after_the_lock = self.websockets.lock().open.remove(&target.listener);
    }

    /// Returns a target's WebSocket, if it is open.
    pub(crate) fn websocket(&self, target: Target) -> Option<Arc<WebSocket>> {
        self.websockets.lock().open.get(&target.listener).cloned()
    }

    /// Handles one message, which is framed like a datagram. Returns false to close the socket.
    pub(crate) fn receive_websocket(&self, bytes: &[u8], from: Target) -> bool {
        if bytes.len() > framing::MAX_MESSAGE_LEN
            || self.stop.is_cancelled()
            || !self.is_connected(&from)
        {
            return false;
        }
        match datagrams::parse(bytes, from.address) {
            ParsedDatagram::Message(message) => {
                self.dispatcher.dispatch(message, from, self.listeners[0].local)
            }
            ParsedDatagram::Reject(reply) => return self.send_websocket(&reply, from).is_ok(),
            ParsedDatagram::KeepAlive if bytes == b"\r\n\r\n" => {
                return self.send_websocket(b"\r\n", from).is_ok();
            }
            ParsedDatagram::KeepAlive => {}
            ParsedDatagram::Malformed => {
                metrics::counter!("switch_sip_dropped_total", "why" => "malformed").increment(1);
            }
        }
        true
    }

    pub(super) fn send_websocket(&self, bytes: &[u8], to: Target) -> Result<(), Unreachable> {
        let text = String::from_utf8_lossy(bytes).into_owned();
        if self.websocket(to).is_some_and(|socket| (socket.send)(text)) {
            return Ok(());
        }
        // Nothing is retransmitted here, so a socket that lost a message is unusable.
        self.close_websocket(to);
        Err(Unreachable::Phone)
    }
}
