//! Node number leases. A lease is a row that other machines can see, plus a lock file that the OS
//! releases as soon as the process dies.
//!
//! The file is next to an SQLite database, or else in the data directory. It names the last holder,
//! so a row with that name is known to belong to a dead process.
use std::fs::{File, OpenOptions as FileOptions, TryLockError};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use aws_lc_rs::rand;
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use yunling_domain::{Micros, NodeNumber};

use crate::entity::node_lease::{self, ActiveModel, Column, Entity};
use crate::{Store, StoreError, WritePriority};

/// This process's exclusive right to a node number. It must be held while the process generates IDs
/// or dials.
#[derive(Debug)]
pub struct NodeLease {
    store: Store,
    node: NodeNumber,
    holder: String,
    previous_until: Option<Micros>,
    /// Released on drop, or by the OS when the process dies.
    _lock: File,
}

impl NodeLease {
    /// Leases a node number until `until`; [`renew`](Self::renew) extends the lease.
    ///
    /// The number of a killed process is free at once for the next process on the same data
    /// directory. On SQLite, only the lock file matters. On PostgreSQL, any other process must wait
    /// for the lease in the row to expire.
    ///
    /// # Errors
    /// [`StoreError::NodeTaken`] if a live process holds the number.
    pub async fn claim(
        store: &Store,
        node: NodeNumber,
        data_dir: &Path,
        now: Micros,
        until: Micros,
    ) -> Result<Self, StoreError> {
        let path = match store.sqlite_file() {
            Some(database) => lock_path(database, node),
            None => data_dir.join(format!("node-{node}.lock")),
        };
        let mut lock = acquire_lock_file(&path, node)?;
        let to_store_error = |error: std::io::Error| lock_file_error(&path, &error);
        let previous_holders = read_holders(&mut lock).map_err(to_store_error)?;
        let holder = random_holder()?;
        // Write both names, because a crash may happen before or after the row is updated.
        write_holders(&mut lock, &format!("{previous_holders}{holder}\n"))
            .map_err(to_store_error)?;
        let authority = match store.sqlite_file() {
            Some(_) => LeaseAuthority::LockFile,
            None => LeaseAuthority::Row {
                dead_holders: previous_holders.lines().map(str::to_owned).collect(),
            },
        };
        let name = holder.clone();
        let result = store
            .writer()
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move { acquire_row(tx, node, &name, now, until, &authority).await })
            })
            .await;
        let previous_until = match result {
            Ok(previous_until) => previous_until,
            Err(error @ StoreError::NodeTaken { .. }) => {
                write_holders(&mut lock, &previous_holders).map_err(to_store_error)?;
                return Err(error);
            }
            // The row may or may not have been updated, so both names stay in the file.
            Err(error) => return Err(error),
        };
        write_holders(&mut lock, &format!("{holder}\n")).map_err(to_store_error)?;
        Ok(Self { store: store.clone(), node, holder, previous_until, _lock: lock })
    }

    /// The expiry of the previous process's lease, if that process did not release it.
    pub fn previous_until(&self) -> Option<Micros> {
        self.previous_until
    }

    pub fn node(&self) -> NodeNumber {
        self.node
    }

    /// Publishes this process's roles, version and start time to the other nodes.
    pub async fn set_info(
        &self,
        roles: &str,
        version: &str,
        started_at: Micros,
    ) -> Result<(), StoreError> {
        let (node, holder) = (self.node, self.holder.clone());
        let (roles, version) = (roles.to_owned(), version.to_owned());
        self.store
            .writer()
            .write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    Entity::update_many()
                        .col_expr(Column::Roles, Expr::value(roles))
                        .col_expr(Column::Version, Expr::value(version))
                        .col_expr(Column::StartedAt, Expr::value(started_at.0))
                        .filter(Column::Node.eq(node.to_string()))
                        .filter(Column::Holder.eq(holder.as_str()))
                        .exec(tx)
                        .await?;
                    Ok(())
                })
            })
            .await
    }

    /// Extends the lease until `until`.
    ///
    /// # Errors
    /// [`StoreError::NodeTaken`] if the lease expired and another process took the number. This
    /// process must then stop dialling at once.
    pub async fn renew(&self, until: Micros) -> Result<(), StoreError> {
        let (node, holder) = (self.node, self.holder.clone());
        self.store
            .writer()
            .write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let renewed = Entity::update_many()
                        .col_expr(Column::Until, Expr::value(until.0))
                        .filter(Column::Node.eq(node.to_string()))
                        .filter(Column::Holder.eq(holder.as_str()))
                        .exec(tx)
                        .await?;
                    if renewed.rows_affected == 1 {
                        Ok(())
                    } else {
                        Err(node_taken(node, "its lease expired and another process acquired it"))
                    }
                })
            })
            .await
    }

    /// Releases the number. If this fails, the lease expires by itself.
    pub async fn release(self) -> Result<(), StoreError> {
        let (node, holder) = (self.node, self.holder.clone());
        self.store
            .writer()
            .write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    Entity::delete_many()
                        .filter(Column::Node.eq(node.to_string()))
                        .filter(Column::Holder.eq(holder.as_str()))
                        .exec(tx)
                        .await?;
                    Ok(())
                })
            })
            .await
    }
}

/// A node's lease. The node may have died.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeRow {
    pub node: String,
    /// When the lease expires.
    pub until: Micros,
    /// A comma-separated list.
    pub roles: Option<String>,
    /// The software version.
    pub version: Option<String>,
    pub started_at: Option<Micros>,
}

/// Lists all leases, ordered by node number.
pub async fn list(connection: &impl ConnectionTrait) -> Result<Vec<NodeRow>, StoreError> {
    let rows = Entity::find().order_by_asc(Column::Node).all(connection).await?;
    let to_node_row = |row: node_lease::Model| NodeRow {
        node: row.node,
        until: Micros(row.until),
        roles: row.roles,
        version: row.version,
        started_at: row.started_at.map(Micros),
    };
    Ok(rows.into_iter().map(to_node_row).collect())
}

/// The source that decides whether a node number is free.
#[derive(Debug, Clone, PartialEq, Eq)]
enum LeaseAuthority {
    LockFile,
    /// The row decides, unless its holder is known to be dead.
    Row {
        dead_holders: Vec<String>,
    },
}

impl LeaseAuthority {
    fn is_held(&self, holder: &str, until: Micros, now: Micros) -> bool {
        match self {
            Self::LockFile => false,
            Self::Row { dead_holders } => {
                until > now && !dead_holders.iter().any(|name| name == holder)
            }
        }
    }
}

/// Returns the expiry of the lease that it replaced.
async fn acquire_row(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    holder: &str,
    now: Micros,
    until: Micros,
    authority: &LeaseAuthority,
) -> Result<Option<Micros>, StoreError> {
    let row = Entity::find_by_id(node.to_string()).one(tx).await?;
    match row {
        Some(row) if authority.is_held(&row.holder, Micros(row.until), now) => {
            let remaining_s = Micros(row.until).ms_since(now).div_euclid(1_000) + 1;
            Err(node_taken(
                node,
                &format!("another process holds it for {remaining_s} more seconds"),
            ))
        }
        Some(row) => {
            let changed = Entity::update_many()
                .col_expr(Column::Holder, Expr::value(holder))
                .col_expr(Column::Until, Expr::value(until.0))
                .filter(Column::Node.eq(node.to_string()))
                .filter(Column::Holder.eq(row.holder))
                .exec(tx)
                .await?;
            if changed.rows_affected == 1 {
                Ok(Some(Micros(row.until)))
            } else {
                Err(node_taken(node, "another process acquired it first"))
            }
        }
        None => {
            let row = ActiveModel {
                node: Set(node.to_string()),
                holder: Set(holder.to_owned()),
                until: Set(until.0),
                roles: Set(None),
                version: Set(None),
                started_at: Set(None),
            };
            Entity::insert(row).exec_without_returning(tx).await?;
            Ok(None)
        }
    }
}

fn lock_path(database: &Path, node: NodeNumber) -> PathBuf {
    let mut name = database.file_name().unwrap_or_default().to_owned();
    name.push(format!(".node-{node}.lock"));
    database.with_file_name(name)
}

fn lock_file_error(path: &Path, error: &std::io::Error) -> StoreError {
    StoreError::Configuration {
        detail: format!("lock file {}: {error}", path.display()),
        expected: "a folder that this process may write to",
    }
}

fn acquire_lock_file(path: &Path, node: NodeNumber) -> Result<File, StoreError> {
    let mut options = FileOptions::new();
    options.create(true).truncate(false).read(true).write(true);
    let file = options.open(path).map_err(|error| lock_file_error(path, &error))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            Err(node_taken(node, &format!("another process has locked {}", path.display())))
        }
        Err(TryLockError::Error(error)) => Err(lock_file_error(path, &error)),
    }
}

/// Reads the holder names from a lock file, one per line.
fn read_holders(lock: &mut File) -> std::io::Result<String> {
    let mut text = String::new();
    lock.read_to_string(&mut text)?;
    Ok(text)
}

fn write_holders(lock: &mut File, text: &str) -> std::io::Result<()> {
    lock.set_len(0)?;
    lock.seek(SeekFrom::Start(0))?;
    lock.write_all(text.as_bytes())?;
    lock.sync_data()
}

/// Deletes every lease. All leases in a restored database are stale.
pub async fn delete_all(tx: &impl ConnectionTrait) -> Result<(), StoreError> {
    Entity::delete_many().exec(tx).await?;
    Ok(())
}

/// Returns a lock file in `data_dir` that a running node holds, if any.
pub fn find_held_lock(data_dir: &Path) -> std::io::Result<Option<PathBuf>> {
    if !data_dir.exists() {
        return Ok(None);
    }
    for entry in std::fs::read_dir(data_dir)? {
        let path = entry?.path();
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        if name.contains("node-")
            && name.ends_with(".lock")
            && matches!(File::open(&path)?.try_lock(), Err(TryLockError::WouldBlock))
        {
            return Ok(Some(path));
        }
    }
    Ok(None)
}

fn node_taken(node: NodeNumber, detail: &str) -> StoreError {
    StoreError::NodeTaken { node: node.to_string(), detail: detail.to_owned() }
}

fn random_holder() -> Result<String, StoreError> {
    let mut bytes = [0; 16];
    rand::fill(&mut bytes).map_err(|_| {
        StoreError::Statement("the operating system's random number generator failed".to_owned())
    })?;
    Ok(hex::encode(bytes))
}
