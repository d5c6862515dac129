//! The HTTP server: sockets, common middleware, health and metrics. The APIs themselves are in
//! [`crate::api`].

mod acceptor;
mod certificates;
mod console;
mod health;
mod internal;
mod middleware;
mod observation;
mod prefix;
mod tls;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use metrics_exporter_prometheus::PrometheusHandle;
use poem::endpoint::BoxEndpoint;
use poem::listener::{Acceptor as _, Listener as _, TcpAcceptor, TcpListener};
use poem::web::Data;
use poem::{Endpoint as _, EndpointExt as _, Response, Route, get, handler};
use tokio_util::sync::CancellationToken;
use yunling_app::App;

use self::acceptor::{LimitedAcceptor, MAX_CONNECTIONS};
pub(crate) use self::certificates::CertificateWatcher;
use self::tls::MaybeTls;
pub(crate) use self::tls::{Tls, load_tls};
use crate::api::{self, OperatorToken};
use crate::clock::SystemRandom;
use crate::cluster;
use crate::http::Forwarded;
use crate::node::Node;

/// How long requests in flight may take once the server stops.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(5);
/// An idle keep-alive connection is closed after this long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// A bound socket that is not serving yet.
pub(crate) struct Listener {
    acceptor: TcpAcceptor,
    address: SocketAddr,
    tls: Option<Tls>,
}

/// A running server.
pub(crate) struct Server {
    stop: CancellationToken,
    task: tokio::task::JoinHandle<std::io::Result<()>>,
}

/// Binds `http.listen`.
pub(crate) async fn bind(address: SocketAddr) -> anyhow::Result<Listener> {
    bind_for("http.listen", address).await
}

/// Binds the address of the setting `key`.
pub(crate) async fn bind_for(key: &str, address: SocketAddr) -> anyhow::Result<Listener> {
    let acceptor = TcpListener::bind(address).into_acceptor().await.map_err(|error| {
        let problem = if error.kind() == std::io::ErrorKind::AddrInUse {
            "is in use: stop the other server, or choose another address"
        } else {
            "cannot be bound"
        };
        anyhow::Error::new(error).context(format!("{key} {address} {problem}"))
    })?;
    let bound = acceptor.local_addr().into_iter().find_map(|local| local.as_socket_addr().copied());
    Ok(Listener { acceptor, address: bound.unwrap_or(address), tls: None })
}

impl Listener {
    /// Serves HTTPS if `tls` is given.
    pub(crate) fn with_tls(self, tls: Option<Tls>) -> Self {
        Self { tls, ..self }
    }

    /// The bound address, with the real port if port 0 was requested.
    pub(crate) fn address(&self) -> SocketAddr {
        self.address
    }

    /// Serves the node's APIs and console, and the `/dev` routes if given.
    pub(crate) async fn serve(self, node: &Node, dev: Option<Route>) -> anyhow::Result<Server> {
        let operator = OperatorToken::open(&node.app.settings().data_dir, &SystemRandom)
            .context("cannot load the operator token")?;
        let mut routes = console::mount(Route::new());
        if let Some(dev) = dev {
            routes = routes.nest("/dev", dev);
        }
        if let Some(cluster) = &node.cluster {
            cluster.update_info(|info| info.operator_token = Some(operator.digest()));
        }
        let endpoint = self.build_endpoint(routes, node, operator).await;
        Ok(self.spawn(node, endpoint))
    }

    /// For a node without the `api` role: serves health, metrics and what other nodes forward.
    pub(crate) async fn serve_health(self, node: &Node) -> Server {
        let health = Arc::new(
            with_monitoring(Route::new(), node)
                .with(middleware::RequestMiddleware(node.app.clone())),
        );
        if node.cluster.is_none() {
            return self.spawn(node, health.boxed());
        }
        let (full_api, app) = (
            self.build_endpoint(Route::new(), node, OperatorToken::none()).await,
            node.app.clone(),
        );
        let endpoint = full_api.around(move |full_api, request| {
            let (health, is_forwarded) =
                (Arc::clone(&health), Forwarded::verify(&app, &request).is_some());
            async move {
                if is_forwarded { full_api.call(request).await } else { health.call(request).await }
            }
        });
        self.spawn(node, endpoint.boxed())
    }

    /// Adds everything but the console to the routes, and publishes this node's URL to the cluster.
    async fn build_endpoint(
        &self,
        routes: Route,
        node: &Node,
        operator: OperatorToken,
    ) -> BoxEndpoint<'static, Response> {
        let mut routes = with_monitoring(crate::cti::mount(routes, node), node);
        if let Some(cluster) = &node.cluster {
            routes = internal::mount(routes, node.centres.as_ref());
            let url = cluster::node_url(node.app.settings(), self.address).await;
            tracing::info!(url, "serving requests from other nodes");
            cluster.update_info(|info| info.url = Some(url));
        }
        let endpoint = endpoint(routes, node.app.clone(), operator);
        match node.cluster.clone() {
            Some(cluster) => internal::with_cluster(endpoint, node.app.clone(), cluster),
            None => endpoint,
        }
    }

    /// Serves `http.metrics_listen`.
    pub(crate) fn serve_metrics(self, node: &Node) -> Server {
        let routes = with_metrics(with_health(Route::new(), node), node);
        self.spawn(node, routes.with(middleware::RequestMiddleware(node.app.clone())).boxed())
    }

    fn spawn(self, node: &Node, endpoint: BoxEndpoint<'static, Response>) -> Server {
        let stop = CancellationToken::new();
        let stopped = stop.clone().cancelled_owned();
        let proxies = node.app.settings().http.trusted_proxies.clone();
        let inner = MaybeTls { tcp: self.acceptor, tls: self.tls };
        let acceptor = LimitedAcceptor::new(inner, MAX_CONNECTIONS, proxies);
        let endpoint = endpoint.data(acceptor.clients.clone());
        let server = poem::Server::new_with_acceptor(acceptor).idle_timeout(IDLE_TIMEOUT);
        let task = tokio::spawn(server.run_with_graceful_shutdown(
            endpoint,
            stopped,
            Some(SHUTDOWN_GRACE),
        ));
        Server { stop, task }
    }
}

/// Adds `/healthz`, and `/metrics` unless it has its own listener.
fn with_monitoring(routes: Route, node: &Node) -> Route {
    let routes = with_health(routes, node);
    if node.app.settings().http.metrics_listen.is_some() {
        routes
    } else {
        with_metrics(routes, node)
    }
}

fn with_health(routes: Route, node: &Node) -> Route {
    routes.at("/healthz", get(health::healthz).data(Arc::new(health::Health::from_node(node))))
}

fn with_metrics(routes: Route, node: &Node) -> Route {
    routes.at("/metrics", get(metrics).data(node.metrics.clone()))
}

/// Combines `routes` with the APIs and the common middleware.
pub(crate) fn endpoint(
    routes: Route,
    app: App,
    operator: OperatorToken,
) -> BoxEndpoint<'static, Response> {
    api::mount(routes, app.clone(), operator).with(middleware::RequestMiddleware(app)).boxed()
}

impl Server {
    /// Stops accepting requests and waits for those in flight.
    pub(crate) async fn stop(self) {
        self.stop.cancel();
        match self.task.await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(%error, "the HTTP server stopped with an error"),
            Err(error) => tracing::error!(%error, "the HTTP server's task failed"),
        }
    }
}

/// Prometheus text, without tenants' names.
#[handler]
fn metrics(handle: Data<&PrometheusHandle>) -> poem::Response {
    poem::Response::builder()
        .content_type("text/plain; version=0.0.4; charset=utf-8")
        .body(handle.render())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[tokio::test]
    async fn reports_an_address_in_use() {
        let first = bind("127.0.0.1:0".parse().unwrap()).await.unwrap();
        assert_ne!(first.address().port(), 0);
        let error = bind(first.address()).await.err().unwrap();
        let expected = format!("http.listen {} is in use", first.address());
        assert!(error.to_string().starts_with(&expected), "{error:#}");
    }
}
