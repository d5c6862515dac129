//! Tells a handler that its client has gone. poem 3.1 polls a connection once more after it has failed, so a
//! handler is never dropped and runs to its end: right for most, but a batch whose sender has given up would
//! be called twice when it is sent again.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use poem::{FromRequest, Request, RequestBody};
use tokio_util::sync::CancellationToken;

/// Open connections by their clients' addresses, which is all that a request knows of its own.
#[derive(Clone, Default)]
pub(super) struct Clients(Arc<Mutex<HashMap<SocketAddr, Arc<CancellationToken>>>>);

/// One of them, held by its connection.
pub(super) struct Client {
    among: Clients,
    address: SocketAddr,
    gone: Arc<CancellationToken>,
}

/// The end of a request's connection.
pub(crate) struct Departure(Arc<CancellationToken>);

impl Clients {
    pub(super) fn enter(&self, address: SocketAddr) -> Client {
        let gone = Arc::default();
        self.0.lock().insert(address, Arc::clone(&gone));
        Client { among: self.clone(), address, gone }
    }
}

impl Client {
    /// It has closed the connection, or that has broken.
    pub(super) fn depart(&self) {
        self.gone.cancel();
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let mut clients = self.among.0.lock();
        // Its port may be a later connection's by now.
        if clients.get(&self.address).is_some_and(|gone| Arc::ptr_eq(gone, &self.gone)) {
            clients.remove(&self.address);
        }
    }
}

impl Departure {
    /// What the work comes to; nothing, and it is dropped, where the client goes first.
    pub(crate) async fn cuts_off<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.0.run_until_cancelled(work).await
    }
}

impl<'a> FromRequest<'a> for Departure {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> poem::Result<Self> {
        let known = request.data::<Clients>().zip(request.remote_addr().as_socket_addr());
        let gone = known.and_then(|(clients, address)| clients.0.lock().get(address).cloned());
        Ok(Self(gone.unwrap_or_default()))
    }
}
