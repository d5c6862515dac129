//! Restores a node from an archive. Nothing is replaced until everything has been unpacked and
//! verified beside the data, and replaced data is set aside.

use std::fs;
use std::path::{Path, PathBuf};

use yunling_domain::{Micros, NodeNumber};
use yunling_store::cluster::lease;
use yunling_store::db::{backup, restore_target};
use yunling_store::{OpenOptions, SchemaState, Store, WritePriority};

use super::files::RESTORING;
use super::load::PendingLoad;
use super::mover::Mover;
use super::{BackupError, DatabaseKind, Manifest, Progress, archive};
use crate::config::settings::Settings;
use crate::secrets::Keyring;

/// The treatment of calls that were queued when the backup was taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QueuedCalls {
    /// Close them as interrupted, because the node may have dialled them after the backup.
    Hold,
    /// Dial them; the operator knows that the node did not.
    Dial,
}

#[derive(Debug, Clone)]
pub struct RestoreOptions {
    /// The archive.
    pub from: PathBuf,
    /// Whether existing data may be replaced; it is set aside.
    pub overwrite: bool,
    pub queued: QueuedCalls,
    pub now: Micros,
}

#[derive(Debug)]
pub struct RestoreReport {
    pub manifest: Manifest,
    /// The number of queued calls that will not be dialled.
    pub held_calls: u64,
    /// Directories that hold the replaced data.
    pub replaced_data_dirs: Vec<PathBuf>,
    /// The key file is in neither the archive nor the data directory, so the operator must supply
    /// it.
    pub key_is_missing: bool,
}

/// Restores an archive.
///
/// # Errors
/// [`BackupError`]. The database and the files are then unchanged.
pub async fn restore(
    settings: &Settings,
    options: RestoreOptions,
    progress: Progress,
) -> Result<RestoreReport, BackupError> {
    let url = &settings.database.url;
    let target = backup::sqlite_file(url)?;
    refuse_running(settings, target.as_deref())?;
    progress("unpacking and verifying");
    let (stage, manifest) = {
        let (data_dir, from) = (settings.data_dir.clone(), options.from.clone());
        let now = options.now;
        let unpacked = tokio::task::spawn_blocking(move || {
            let stage = StagingDir::create(&data_dir, now)?;
            let manifest = archive::unpack(&from, stage.path())?;
            Ok::<_, BackupError>((stage, manifest))
        });
        unpacked.await.map_err(|panic| {
            BackupError::Damaged(format!("the archive reader panicked: {panic}"))
        })??
    };
    SchemaState::from_history(manifest.schema.clone())?;
    let configured = match target {
        Some(_) => DatabaseKind::Sqlite,
        None => DatabaseKind::Postgres,
    };
    if manifest.database != configured {
        return Err(BackupError::DatabaseMismatch {
            archived: manifest.database.name(),
            configured: configured.name(),
        });
    }
    let files = StagedFiles::new(&stage, settings)?;
    if !options.overwrite {
        files.refuse_existing()?;
        refuse_existing_database(url, target.as_deref(), options.now).await?;
    }
    let copy = stage.path().join(configured.archive_path());
    let damaged = |_| BackupError::Damaged(format!("invalid node number {:?}", manifest.node));
    let node: NodeNumber = manifest.node.parse().map_err(damaged)?;
    let hold = (options.queued == QueuedCalls::Hold).then_some((node, Micros(manifest.taken_at)));
    let (held_calls, load) = match &target {
        Some(_) => {
            backup::check_sqlite(&copy).await?;
            let held_calls = finalise_sqlite(&format!("sqlite://{}", copy.display()), hold).await?;
            backup::checkpoint_wal(&copy).await?;
            (held_calls, None)
        }
        None => {
            progress("restoring the database");
            let existing = restore_target::inspect(url, options.now).await?;
            if !existing.live_nodes.is_empty() {
                return Err(BackupError::NodesRunning(existing.live_nodes));
            }
            let load = PendingLoad::begin(url, &copy, hold).await?;
            (load.held_calls, Some(load))
        }
    };
    progress("moving files into place");
    let mut mover = Mover::new(options.now.0);
    for (from, to) in &files.moves {
        mover.put(from, to)?;
    }
    if let Some(target) = &target {
        for suffix in ["-wal", "-shm"] {
            mover.preserve_existing(&with_suffix(target, suffix))?;
        }
        mover.put(&copy, target)?;
    }
    if let Some(load) = load {
        load.commit().await?;
        // The restore is complete, and a failed migration changes nothing.
        if let Err(error) = Store::migrate(url, None).await {
            progress(&format!("restored, but not migrated ({error}): run `yunling migrate`"));
        }
    }
    // The other secrets are regenerated if missing.
    let key = settings.data_dir.join(Keyring::FILE_NAME);
    let key_is_missing = !key.exists();
    Ok(RestoreReport { held_calls, replaced_data_dirs: mover.finish(), key_is_missing, manifest })
}

/// Migrates the restored database and clears its leases. With `hold`, also prevents queued calls
/// from being dialled twice.
async fn finalise_sqlite(
    url: &str,
    hold: Option<(NodeNumber, Micros)>,
) -> Result<u64, BackupError> {
    let store = Store::open(url, OpenOptions::default()).await?;
    let held_calls = store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                lease::delete_all(tx).await?;
                match hold {
                    Some((node, taken_at)) => {
                        backup::mark_queued_interrupted(tx, node, taken_at).await
                    }
                    None => Ok(0),
                }
            })
        })
        .await;
    store.close().await?;
    Ok(held_calls?)
}

fn refuse_running(settings: &Settings, database: Option<&Path>) -> Result<(), BackupError> {
    let database_dir = database.and_then(Path::parent);
    for folder in [Some(settings.data_dir.as_path()), database_dir].into_iter().flatten() {
        let locked =
            lease::find_held_lock(folder).map_err(BackupError::io("cannot read", folder))?;
        if let Some(lock) = locked {
            return Err(BackupError::Running(lock));
        }
    }
    Ok(())
}

const EMPTY_TARGET_HINT: &str =
    "restore into an empty folder, or add --force (existing data is moved aside)";

async fn refuse_existing_database(
    url: &str,
    file: Option<&Path>,
    now: Micros,
) -> Result<(), BackupError> {
    match file {
        Some(file) if file.exists() => {
            Err(BackupError::Exists(format!("the database {}", file.display()), EMPTY_TARGET_HINT))
        }
        Some(_) => Ok(()),
        None if !restore_target::inspect(url, now).await?.has_tables => Ok(()),
        None => Err(BackupError::Exists(
            "a database with tables".to_owned(),
            "restore into an empty database, or add --force (Yunling's tables are replaced)",
        )),
    }
}

/// The files to move from the staging directory into the data directory.
struct StagedFiles {
    moves: Vec<(PathBuf, PathBuf)>,
}

impl StagedFiles {
    fn new(stage: &StagingDir, settings: &Settings) -> Result<Self, BackupError> {
        let data = stage.path().join("data");
        if !data.exists() {
            return Ok(Self { moves: Vec::new() });
        }
        let entries = fs::read_dir(&data).map_err(BackupError::io("cannot read", &data))?;
        let mut moves = Vec::new();
        for entry in entries {
            let entry = entry.map_err(BackupError::io("cannot read", &data))?;
            moves.push((entry.path(), settings.data_dir.join(entry.file_name())));
        }
        Ok(Self { moves })
    }

    fn refuse_existing(&self) -> Result<(), BackupError> {
        match self.moves.iter().find(|(_, to)| to.exists()) {
            Some((_, to)) => Err(BackupError::Exists(to.display().to_string(), EMPTY_TARGET_HINT)),
            None => Ok(()),
        }
    }
}

fn with_suffix(file: &Path, suffix: &str) -> PathBuf {
    let mut name = file.file_name().unwrap_or_default().to_owned();
    name.push(suffix);
    file.with_file_name(name)
}

/// The directory that the archive is unpacked into. It is inside the data directory, so that files
/// need only be renamed. It is removed on drop, or by the next restore if this one is killed.
struct StagingDir(PathBuf);

impl StagingDir {
    fn create(data_dir: &Path, now: Micros) -> Result<Self, BackupError> {
        fs::create_dir_all(data_dir).map_err(BackupError::io("cannot create", data_dir))?;
        let entries = fs::read_dir(data_dir).map_err(BackupError::io("cannot read", data_dir))?;
        for entry in entries.flatten() {
            if entry.file_name().to_string_lossy().starts_with(RESTORING) {
                let _ = fs::remove_dir_all(entry.path());
            }
        }
        let folder = data_dir.join(format!("{RESTORING}{}", now.0));
        fs::create_dir(&folder).map_err(BackupError::io("cannot create", &folder))?;
        Ok(Self(folder))
    }

    fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for StagingDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
