//! The health check. A node is healthy if its database accepts writes, its SIP sockets are bound
//! and it is not draining. Trunk state is reported elsewhere and does not count.

use std::sync::Arc;
use std::time::{Duration, Instant};

use poem::http::StatusCode;
use poem::web::{Data, Json};
use poem::{IntoResponse as _, Response, handler};
use serde_json::json;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_switch::Switch;

use crate::node::Node;

/// A slower write counts as a failure.
const WRITE_TIMEOUT: Duration = Duration::from_secs(3);

/// The minimum time between database probes, however often health is requested.
const PROBE_INTERVAL: Duration = Duration::from_millis(500);

pub(super) struct Health {
    app: App,
    switch: Option<Switch>,
    draining: CancellationToken,
    /// The last probe's time and result. Cached because the endpoint is public and a probe is a
    /// write.
    last_probe: tokio::sync::Mutex<Option<(Instant, bool)>>,
}

impl Health {
    pub(super) fn from_node(node: &Node) -> Self {
        Self::new(node.app.clone(), node.switch.clone(), node.draining.clone())
    }

    fn new(app: App, switch: Option<Switch>, draining: CancellationToken) -> Self {
        Self { app, switch, draining, last_probe: tokio::sync::Mutex::default() }
    }

    /// Lists everything that prevents calls.
    async fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        if self.draining.is_cancelled() {
            problems.push("draining: the node is shutting down".to_owned());
        }
        if !self.database_is_writable().await {
            problems.push("database: writes fail; see the log".to_owned());
        }
        if self.switch.as_ref().is_some_and(|switch| !switch.is_healthy()) {
            problems.push("sip: a socket is no longer bound".to_owned());
        }
        problems
    }

    /// Whether a write succeeds. Probes at most once per [`PROBE_INTERVAL`].
    async fn database_is_writable(&self) -> bool {
        let mut cached = self.last_probe.lock().await;
        if let Some((at, writable)) = *cached
            && at.elapsed() < PROBE_INTERVAL
        {
            return writable;
        }
        let probe = tokio::time::timeout(WRITE_TIMEOUT, self.app.store().ping_writable()).await;
        let writable = matches!(probe, Ok(Ok(())));
        match probe {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(%error, "database writes are failing"),
            Err(_) => {
                tracing::warn!("a database write did not complete within {WRITE_TIMEOUT:?}")
            }
        }
        *cached = Some((Instant::now(), writable));
        writable
    }
}

/// `GET /healthz`
#[handler]
pub(super) async fn healthz(health: Data<&Arc<Health>>) -> Response {
    let problems = health.problems().await;
    let (status, label) = if problems.is_empty() {
        (StatusCode::OK, "ok")
    } else {
        (StatusCode::SERVICE_UNAVAILABLE, "unavailable")
    };
    Json(json!({ "status": label, "problems": problems })).with_status(status).into_response()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::api::tests::support::world::World;

    #[tokio::test]
    async fn unhealthy_when_draining_or_database_is_unwritable() {
        let world = World::open().await;
        let draining = CancellationToken::new();
        let health = Health::new(world.app.clone(), None, draining.clone());
        assert_eq!(health.problems().await, Vec::<String>::new());
        draining.cancel();
        assert!(health.problems().await[0].starts_with("draining"));
        world.app.store().clone().close().await.unwrap();
        let health = Health::new(world.app.clone(), None, draining);
        let problems = health.problems().await;
        assert!(problems.len() == 2 && problems[1].starts_with("database"), "{problems:?}");
    }
}
