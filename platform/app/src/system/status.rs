//! The platform as a whole: its nodes, its database, the disk of this node. For the operator.

use crate::{App, AppError, Operator};
use yunling_store::lease::{self, NodeRow};
use yunling_store::{StoreError, attempts};

/// See the module's head.
#[derive(Debug, Clone)]
pub struct System {
    /// Every node that holds its number, or has died with it.
    pub nodes: Vec<NodeRow>,
    /// `sqlite` or `postgresql`.
    pub database: &'static str,
    /// How large the database is.
    pub database_bytes: u64,
    /// The disk of this node's data folder; nothing where it does not say.
    pub disk: Option<Disk>,
    /// Calls that were dialled and are not over, on all nodes.
    pub calls_now: u64,
    /// The version of the configuration in force on this node.
    pub config_version: i64,
}

/// Room on a disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disk {
    /// What the node may still fill, bytes.
    pub free: u64,
    /// All of it, bytes.
    pub total: u64,
}

/// How the platform stands.
///
/// # Errors
/// Those of a read.
pub async fn status(app: &App, _operator: &Operator) -> Result<System, AppError> {
    let store = app.store();
    let folder = app.settings().data_dir.clone();
    // A disk that hangs must not hold up a thread that serves calls.
    let disk = tokio::task::spawn_blocking(move || {
        let disk = rustix::fs::statvfs(folder.as_path()).ok()?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Some(Disk { free: bytes(disk.f_bavail), total: bytes(disk.f_blocks) })
    });
    let (database, database_bytes) = store.size().await?;
    Ok(System {
        nodes: lease::list(store.reader()).await?,
        database,
        database_bytes,
        disk: disk.await.map_err(|error| StoreError::Statement(error.to_string()))?,
        calls_now: attempts::platform_side::calls_now(store.reader()).await?,
        config_version: app.directory().version(),
    })
}
