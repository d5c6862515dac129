//! `yunling serve`: runs a node.

use std::net::SocketAddr;

use anyhow::Context as _;
use clap::Args;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;
use yunling_app::accounts::users;
use yunling_app::config::settings::Settings;
use yunling_app::config::yaml::Parsed;
use yunling_domain::NodeNumber;

use crate::adapters::systemd;
use crate::node::Node;
use crate::roles::Roles;
use crate::server::CertificateWatcher;
use crate::telemetry::{TraceExporter, Traces};
use crate::{logging, placeholders, server};

/// Start the server.
#[derive(Debug, Args)]
pub(super) struct Serve {
    #[command(flatten)]
    config: super::ConfigFile,
    /// Comma-separated roles to run: api, calls, workers.
    #[arg(long, default_value = "api,calls,workers")]
    roles: Roles,
    /// Five-digit node number. Overrides the configuration.
    #[arg(long, value_name = "N")]
    node: Option<NodeNumber>,
}

impl Serve {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let mut settings = self.config.load()?;
        if let Some(node) = self.node {
            settings.node = Parsed(node);
        }
        let traces = Traces::prepare(&settings.telemetry, settings.node.0)?;
        let export = logging::init_with_traces(&settings.log, traces)?;
        super::runtime()?.block_on(async {
            let exporting = export.map(TraceExporter::start);
            let served = Box::pin(serve(settings, self.roles)).await;
            // Stopped last, after everything that ends spans.
            if let Some(exporting) = exporting {
                exporting.stop().await;
            }
            served
        })
    }
}

async fn serve(settings: Settings, roles: Roles) -> anyhow::Result<()> {
    let stop = stop_signal()?;
    let certificates = CertificateWatcher::new(&settings)?;
    let tls = settings.http.tls.as_ref().map(server::load_tls).transpose()?;
    // Bind before dialling anything: a port in use is the likeliest failure.
    let listener = bind("http.listen", settings.http.listen, roles).await?;
    let listener = listener.map(|listener| listener.with_tls(tls.clone()));
    let metrics_listener = match settings.http.metrics_listen.as_deref() {
        Some(address) => bind("http.metrics_listen", *address, roles).await?,
        None => None,
    };
    let mut node = Box::pin(Node::start(settings, roles)).await?;
    node.spawn_task(certificates.watch(node.app.settings().clone(), tls, node.switch.clone()));
    let server = match listener {
        Some(listener) if roles.api => Some(listener.serve(&node, None).await?),
        Some(listener) => Some(listener.serve_health(&node).await),
        None => None,
    };
    let metrics_server = metrics_listener.map(|listener| listener.serve_metrics(&node));
    if roles.api && !users::an_operator_can_sign_in(&node.app) {
        tracing::warn!("no operator can sign in to the console: run `yunling init` to create one");
    }
    for placeholder in placeholders::find(&node.app) {
        tracing::warn!("sample value in use, replace it: {placeholder}");
    }
    node.start_dialling().await;
    tracing::info!(node = %node.app.settings().node.0, version = env!("CARGO_PKG_VERSION"), "ready");
    systemd::notify("READY=1");
    tokio::select! {
        () = stop.cancelled() => {}
        () = node.lease_lost.cancelled() => {}
    }
    systemd::notify("STOPPING=1");
    tracing::info!(calls = node.live_calls(), "shutting down: waiting for active calls to end");
    let stop_server = async {
        if let Some(server) = server {
            server.stop().await;
        }
    };
    node.stop(stop_server).await;
    if let Some(server) = metrics_server {
        server.stop().await;
    }
    Ok(())
}

async fn bind(
    key: &str,
    address: SocketAddr,
    roles: Roles,
) -> anyhow::Result<Option<server::Listener>> {
    match server::bind_for(key, address).await {
        Ok(listener) => Ok(Some(listener)),
        // A node without the `api` role can run without a listener, such as beside another node on
        // the same machine.
        Err(error) if !roles.api => {
            tracing::warn!(error = format!("{error:#}"), "failed to serve health and metrics");
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// Returns a token that SIGTERM or SIGINT cancels. A second signal exits the process at once.
pub(super) fn stop_signal() -> anyhow::Result<CancellationToken> {
    let mut terminate = signal(SignalKind::terminate()).context("cannot listen for SIGTERM")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("cannot listen for SIGINT")?;
    let stop = CancellationToken::new();
    let stopped = stop.clone();
    tokio::spawn(async move {
        for _ in 0..2 {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
            if stopped.is_cancelled() {
                tracing::warn!(
                    "second stop signal: exiting now; the next start recovers interrupted calls"
                );
                std::process::exit(1);
            }
            stopped.cancel();
        }
    });
    Ok(stop)
}
