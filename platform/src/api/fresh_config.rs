//! Makes a key, application or file that was just created on another node usable on this one.

use std::time::Duration;

use poem::{Request, Result};
use yunling_app::App;

use super::soft_version::is_accounts_api;

/// If the database is slower, the request goes ahead with the configuration that the node has.
const TIMEOUT: Duration = Duration::from_secs(1);

/// Refreshes the configuration before an API request. A SQLite database has one API node.
pub(super) async fn refresh(request: Request) -> Result<Request> {
    if let Some(app) = request.data::<App>()
        && app.store().sqlite_file().is_none()
        && (is_accounts_api(request.uri()) || request.uri().path().starts_with("/api/v1/"))
    {
        let refreshing =
            app.store().writer().unless_unavailable(Box::pin(app.refresh_in_cluster()));
        if !matches!(tokio::time::timeout(TIMEOUT, refreshing).await, Ok(Ok(()))) {
            tracing::debug!("failed to check the configuration version");
        }
    }
    Ok(request)
}
