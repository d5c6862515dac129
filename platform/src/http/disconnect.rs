//! Lets a handler detect that its client has disconnected.
//!
//! poem 3.1 polls a connection once more after it has failed, so a handler is never dropped and
//! runs to its end. That suits most handlers, but a batch whose sender gave up and sent it again
//! would be dialled twice.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use poem::{FromRequest, Request, RequestBody};
use tokio_util::sync::CancellationToken;

/// Open connections by client address, which is all that a request knows about its connection.
#[derive(Clone, Default)]
pub(crate) struct Clients(Arc<Mutex<HashMap<SocketAddr, Arc<CancellationToken>>>>);

/// An entry in [`Clients`], owned by its connection.
pub(crate) struct Client {
    registry: Clients,
    address: SocketAddr,
    disconnected: Arc<CancellationToken>,
}

/// Signals the end of a request's connection.
pub(crate) struct ClientDisconnect(Arc<CancellationToken>);

impl Clients {
    pub(crate) fn register(&self, address: SocketAddr) -> Client {
        let disconnected = Arc::default();
        self.0.lock().insert(address, Arc::clone(&disconnected));
        Client { registry: self.clone(), address, disconnected }
    }
}

impl Client {
    /// Called when the client closes the connection or it breaks.
    pub(crate) fn mark_disconnected(&self) {
        self.disconnected.cancel();
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let mut clients = self.registry.0.lock();
        // A later connection may have reused the port.
        if clients
            .get(&self.address)
            .is_some_and(|disconnected| Arc::ptr_eq(disconnected, &self.disconnected))
        {
            clients.remove(&self.address);
        }
    }
}

impl ClientDisconnect {
    /// Runs `work`. If the client disconnects first, drops it and returns `None`.
    pub(crate) async fn run_while_connected<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.0.run_until_cancelled(work).await
    }
}

impl<'a> FromRequest<'a> for ClientDisconnect {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> poem::Result<Self> {
        let lookup = request.data::<Clients>().zip(request.remote_addr().as_socket_addr());
        let disconnected =
            lookup.and_then(|(clients, address)| clients.0.lock().get(address).cloned());
        Ok(Self(disconnected.unwrap_or_default()))
    }
}
