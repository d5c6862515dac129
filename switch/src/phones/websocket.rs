//! The engine's end of a WebPhone's socket.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch_contract::{PhoneId, WebSocket, WebSocketInput};

use super::Registrar;
use crate::sip::stack::Target;

/// A socket that sends more messages in one second is closed.
const MAX_PER_SECOND: u32 = 100;

struct Input {
    registrar: Arc<Registrar>,
    phone: PhoneId,
    target: Target,
    /// The start of the current second and its message count.
    rate: Mutex<(Instant, u32)>,
}

impl Registrar {
    pub(crate) fn open_websocket(
        self: &Arc<Self>,
        socket: WebSocket,
    ) -> Option<Box<dyn WebSocketInput>> {
        let phone = socket.phone.clone();
        let target = self.stack.open_websocket(socket)?;
        Some(Box::new(Input {
            registrar: Arc::clone(self),
            phone,
            target,
            rate: Mutex::new((Instant::now(), 0)),
        }))
    }
}

impl WebSocketInput for Input {
    fn receive(&self, message: &[u8]) -> bool {
        let mut rate = self.rate.lock();
        if rate.0.elapsed() >= Duration::from_secs(1) {
            *rate = (Instant::now(), 0);
        }
        rate.1 += 1;
        rate.1 <= MAX_PER_SECOND && self.registrar.stack.receive_websocket(message, self.target)
    }
}

impl Drop for Input {
    fn drop(&mut self) {
        self.registrar.stack.close_websocket(self.target);
        if let Some(bindings) = self.registrar.phones.lock().get_mut(&self.phone) {
            self.registrar.prune(&self.phone, bindings, Instant::now());
        }
    }
}
