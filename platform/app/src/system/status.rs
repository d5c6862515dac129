//! The platform's status for the operator: its nodes, its database and this node's disk.

use yunling_store::cluster::lease;
use yunling_store::cluster::lease::NodeRow;
use yunling_store::{StoreError, attempts};

use crate::{App, AppError, Operator};

#[derive(Debug, Clone)]
pub struct PlatformStatus {
    /// Every node that holds a lease on its node number, including dead ones.
    pub nodes: Vec<NodeRow>,
    /// `sqlite` or `postgresql`.
    pub database: &'static str,
    pub database_bytes: u64,
    /// The disk of this node's data directory; `None` if it cannot be queried.
    pub disk: Option<DiskSpace>,
    /// Dialled calls that have not ended, on all nodes.
    pub calls_now: u64,
    /// The version of the configuration in force on this node.
    pub config_version: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DiskSpace {
    /// Bytes available to the node.
    pub free: u64,
    /// The disk's size in bytes.
    pub total: u64,
}

/// Returns the platform's status.
///
/// # Errors
/// The database cannot be read.
pub async fn get_status(app: &App, _operator: &Operator) -> Result<PlatformStatus, AppError> {
    let store = app.store();
    let folder = app.settings().data_dir.clone();
    // A hanging disk must not block a thread that serves calls.
    let disk = tokio::task::spawn_blocking(move || {
        let disk = rustix::fs::statvfs(folder.as_path()).ok()?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Some(DiskSpace { free: bytes(disk.f_bavail), total: bytes(disk.f_blocks) })
    });
    let (database, database_bytes) = store.size().await?;
    Ok(PlatformStatus {
        nodes: lease::list(store.reader()).await?,
        database,
        database_bytes,
        disk: disk.await.map_err(|error| StoreError::Statement(error.to_string()))?,
        calls_now: attempts::cross_tenant::count_active_calls(store.reader()).await?,
        config_version: app.config().version(),
    })
}
