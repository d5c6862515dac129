//! Backs up a node, which may be running.

use std::fs;
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use yunling_domain::Micros;
use yunling_store::Store;
use yunling_store::db::backup;

use super::archive::{self, ArchiveWriter, TempArchive};
use super::files::{self, SECRETS};
use super::{BackupError, DatabaseKind, Manifest, Progress, format_size, pg_tools};
use crate::config::settings::{BACKUPS_DIR, Settings};

/// Whether the archive includes the secret files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BackupSecrets {
    /// The archive then gives access to everything.
    Included,
    /// They are stored elsewhere, and must be supplied at the restore.
    LeftOut,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BackupTarget {
    /// A new file, which is read back and verified.
    File(PathBuf),
    /// Standard output, which cannot be verified.
    Stdout,
}

#[derive(Debug, Clone)]
pub struct BackupOptions {
    pub to: BackupTarget,
    pub secrets: BackupSecrets,
    pub now: Micros,
}

/// Creates a backup. The database snapshot is taken before the files are copied, so every file that
/// a row refers to is included.
///
/// # Errors
/// [`BackupError`]; no partial archive is left.
pub async fn create_backup(
    settings: &Settings,
    options: BackupOptions,
    progress: Progress,
) -> Result<Manifest, BackupError> {
    if let BackupTarget::File(file) = &options.to
        && file.exists()
    {
        let path_text = file.display().to_string();
        return Err(BackupError::Exists(path_text, "choose another file name, or remove the file"));
    }
    let scratch = ScratchDir::create(settings, &options)?;
    let copy = scratch.path().join("database");
    let url = &settings.database.url;
    let sqlite = backup::sqlite_file(url)?;
    progress("copying the database");
    let (kind, schema) = match &sqlite {
        Some(_) => (DatabaseKind::Sqlite, backup::copy_sqlite(url, &copy).await?),
        None => {
            pg_tools::dump(url, &copy).await?;
            (DatabaseKind::Postgres, Store::schema(url).await?)
        }
    };
    let manifest = Manifest::new(settings.node.0.to_string(), options.now.0, kind, schema.applied);
    let data_dir = settings.data_dir.clone();
    let written = tokio::task::spawn_blocking(move || {
        let source = Source { copy, data_dir, sqlite, scratch };
        write_archive(source, &options, manifest, &progress)
    });
    written
        .await
        .map_err(|panic| BackupError::Damaged(format!("the archive writer panicked: {panic}")))?
}

/// The data to archive.
struct Source {
    /// The copied database.
    copy: PathBuf,
    data_dir: PathBuf,
    sqlite: Option<PathBuf>,
    scratch: ScratchDir,
}

fn write_archive(
    source: Source,
    options: &BackupOptions,
    manifest: Manifest,
    progress: &Progress,
) -> Result<Manifest, BackupError> {
    match &options.to {
        BackupTarget::Stdout => {
            let path = Path::new("standard output");
            write_entries(io::stdout().lock(), path, &source, options.secrets, manifest, progress)
                .map(|(_, manifest)| manifest)
        }
        BackupTarget::File(file) => {
            let mut temp = TempArchive::create(with_suffix(file, ".part"))?;
            let path = temp.path().to_owned();
            let destination = temp.take_file();
            let (destination, manifest) =
                write_entries(destination, &path, &source, options.secrets, manifest, progress)?;
            destination.sync_all().map_err(BackupError::io("cannot write", &path))?;
            drop(destination);
            progress("verifying the archive");
            let verified_manifest = archive::verify(&path)?;
            if verified_manifest != manifest {
                return Err(BackupError::Damaged("the archive failed verification".to_owned()));
            }
            temp.persist(file)?;
            drop(source.scratch);
            Ok(manifest)
        }
    }
}

fn write_entries<W: Write>(
    destination: W,
    path: &Path,
    source: &Source,
    secrets: BackupSecrets,
    manifest: Manifest,
    progress: &Progress,
) -> Result<(W, Manifest), BackupError> {
    let kind = manifest.database;
    let buffer = BufWriter::with_capacity(1 << 20, destination);
    let mut writer = ArchiveWriter::new(buffer, manifest, Progress::clone(progress));
    writer.add(kind.archive_path(), &source.copy)?;
    let found = if source.data_dir.exists() {
        files::list_files(&source.data_dir, source.sqlite.as_deref())?
    } else {
        Vec::new()
    };
    progress(&format!("archiving {} files", found.len()));
    for found in &found {
        writer.add(&found.name, &found.path)?;
    }
    for name in SECRETS {
        match secrets {
            BackupSecrets::Included => {
                writer.add(&format!("data/{name}"), &source.data_dir.join(name))?;
            }
            BackupSecrets::LeftOut if source.data_dir.join(name).exists() => {
                writer.record_omitted(name)
            }
            BackupSecrets::LeftOut => {}
        }
    }
    let (buffer, manifest): (BufWriter<W>, Manifest) = writer.finish(path)?;
    let destination = buffer
        .into_inner()
        .map_err(io::IntoInnerError::into_error)
        .map_err(BackupError::io("cannot write", path))?;
    let (count, size_text) = (manifest.entries.len(), format_size(manifest.total_bytes()));
    progress(&format!("{count} files, {size_text}"));
    Ok((destination, manifest))
}

fn with_suffix(file: &Path, suffix: &str) -> PathBuf {
    let mut name = file.file_name().unwrap_or_default().to_owned();
    name.push(suffix);
    file.with_file_name(name)
}

/// A directory for the database copy, removed on drop. It is beside the archive file, where there
/// is space for it, or else in the data directory.
struct ScratchDir(PathBuf);

impl ScratchDir {
    fn create(settings: &Settings, options: &BackupOptions) -> Result<Self, BackupError> {
        let folder = match &options.to {
            BackupTarget::File(file) => with_suffix(file, &format!(".{}.part", options.now.0)),
            BackupTarget::Stdout => {
                settings.data_dir.join(BACKUPS_DIR).join(format!("{}.part", options.now.0))
            }
        };
        // It holds the same data as the archive, which only its owner may read.
        let created = fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder);
        created.map_err(BackupError::io("cannot create", &folder))?;
        Ok(Self(folder))
    }

    fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for ScratchDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
