//! The standard setup: a node, its carriers and a customer's callback server.

use std::net::SocketAddr;

use serde_json::{Value, json};

use super::clients::api::Api;
use super::customer::CustomerServer;
use super::node::Node;
use super::phones::carrier::Carrier;
use super::tenant;

/// Everything that a call needs.
pub(crate) struct World {
    pub(crate) node: Node,
    /// In failover order.
    pub(crate) carriers: Vec<Carrier>,
    /// Receives the result callbacks at `/cdr`.
    pub(crate) customer: CustomerServer,
    pub(crate) api: Api,
}

/// Options for a [`World`]. Every field has a default.
#[derive(Default)]
pub(crate) struct WorldConfig<'a> {
    /// Merged over the node's settings.
    pub(crate) settings: Value,
    /// The simulator options of each carrier. If empty, one carrier starts with no options.
    pub(crate) carriers: &'a [&'a [&'a str]],
    /// Changes the tenant's document before it is applied.
    pub(crate) tenant: Option<&'a dyn Fn(&mut Value)>,
}

impl World {
    /// Starts a world with one carrier and default settings.
    pub(crate) async fn start_default() -> Self {
        Self::start(WorldConfig::default()).await
    }

    /// Starts the carriers and the callback server, then the node.
    pub(crate) async fn start(config: WorldConfig<'_>) -> Self {
        let options = if config.carriers.is_empty() { &[[].as_slice()] } else { config.carriers };
        let mut carriers = Vec::new();
        for options in options {
            carriers.push(Carrier::start(options).await);
        }
        let customer = CustomerServer::start().await;
        let addresses: Vec<SocketAddr> = carriers.iter().map(Carrier::address).collect();
        let mut document = tenant::document(&addresses, &customer.url("/cdr"));
        if let Some(change) = config.tenant {
            change(&mut document);
        }
        let settings = if config.settings.is_null() { json!({}) } else { config.settings };
        let node = Node::start(&settings, &document).await;
        let api = node.api();
        Self { node, carriers, customer, api }
    }

    /// The first carrier.
    pub(crate) fn carrier(&self) -> &Carrier {
        &self.carriers[0]
    }
}
