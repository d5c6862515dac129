//! Writes and reads the tar archive as a stream, hashing each entry.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Component, Path, PathBuf};

use aws_lc_rs::digest::{Context, SHA256};
use tar::{Archive, Builder, EntryType, Header};

use super::manifest::{Manifest, ManifestEntry};
use super::{BackupError, Progress, format_size};

const PROGRESS_INTERVAL_BYTES: u64 = 1_000_000_000;
/// A longer manifest is invalid. A million files need about 200 MB.
const MAX_MANIFEST_BYTES: u64 = 512 << 20;

pub(super) struct ArchiveWriter<W: Write> {
    tar: Builder<W>,
    manifest: Manifest,
    progress: Progress,
    unreported_bytes: u64,
}

impl<W: Write> ArchiveWriter<W> {
    pub(super) fn new(destination: W, manifest: Manifest, progress: Progress) -> Self {
        Self { tar: Builder::new(destination), manifest, progress, unreported_bytes: 0 }
    }

    /// Adds a file, ignoring data appended after it is opened. A missing file is skipped.
    pub(super) fn add(&mut self, name: &str, file: &Path) -> Result<(), BackupError> {
        let mut source_file = match File::open(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            other => other.map_err(BackupError::io("cannot read", file))?,
        };
        let meta = source_file.metadata().map_err(BackupError::io("cannot read", file))?;
        let bytes = meta.len();
        let mut header = self.header(bytes);
        let mut content = HashingReader::new((&mut source_file).take(bytes));
        self.tar
            .append_data(&mut header, name, &mut content)
            .map_err(BackupError::io("cannot archive", file))?;
        if content.bytes != bytes {
            let truncation_error =
                io::Error::other("the file was truncated while it was being read");
            return Err(BackupError::io("cannot archive", file)(truncation_error));
        }
        let sha256 = content.finish();
        self.manifest.entries.push(ManifestEntry { path: name.to_owned(), bytes, sha256 });
        self.unreported_bytes += bytes;
        if self.unreported_bytes >= PROGRESS_INTERVAL_BYTES {
            self.unreported_bytes = 0;
            (self.progress)(&format!("{} so far", format_size(self.manifest.total_bytes())));
        }
        Ok(())
    }

    /// Builds a header whose file is readable only by its owner once unpacked.
    fn header(&self, bytes: u64) -> Header {
        let mut header = Header::new_gnu();
        header.set_size(bytes);
        header.set_mode(0o600);
        header.set_mtime(self.manifest.taken_at.unsigned_abs() / 1_000_000);
        header.set_entry_type(EntryType::Regular);
        header
    }

    /// Records that a file was deliberately omitted.
    pub(super) fn record_omitted(&mut self, name: &str) {
        self.manifest.left_out.push(name.to_owned());
    }

    /// Adds the manifest and closes the archive.
    pub(super) fn finish(mut self, path: &Path) -> Result<(W, Manifest), BackupError> {
        let io_error = || BackupError::io("cannot write", path);
        let text = serde_json::to_vec_pretty(&self.manifest)
            .map_err(io::Error::other)
            .map_err(io_error())?;
        let mut header = self.header(text.len() as u64);
        self.tar.append_data(&mut header, Manifest::NAME, &text[..]).map_err(io_error())?;
        let mut destination = self.tar.into_inner().map_err(io_error())?;
        destination.flush().map_err(io_error())?;
        Ok((destination, self.manifest))
    }
}

/// Reads an archive to its end and compares every file with the manifest.
///
/// # Errors
/// [`BackupError::Damaged`], [`BackupError::Format`], [`BackupError::Io`].
pub fn verify(file: &Path) -> Result<Manifest, BackupError> {
    read(file, None)
}

/// As [`verify`], and extracts the files into `destination`.
pub(super) fn unpack(file: &Path, destination: &Path) -> Result<Manifest, BackupError> {
    read(file, Some(destination))
}

fn read(file: &Path, destination: Option<&Path>) -> Result<Manifest, BackupError> {
    let archive_file = File::open(file).map_err(BackupError::io("cannot read", file))?;
    let mut archive = Archive::new(io::BufReader::with_capacity(1 << 20, archive_file));
    let damaged = |error: io::Error| BackupError::Damaged(format!("{}: {error}", file.display()));
    let mut entries = Vec::new();
    let mut manifest: Option<Manifest> = None;
    for entry in archive.entries().map_err(damaged)? {
        let mut entry = entry.map_err(damaged)?;
        if manifest.is_some() {
            return Err(BackupError::Damaged("unexpected data after the manifest".to_owned()));
        }
        let name = safe_name(&entry.path().map_err(damaged)?)?;
        if entry.header().entry_type() != EntryType::Regular {
            return Err(BackupError::Damaged(format!("{name} is not a file")));
        }
        if name == Manifest::NAME {
            let mut text = Vec::new();
            entry.by_ref().take(MAX_MANIFEST_BYTES).read_to_end(&mut text).map_err(damaged)?;
            manifest = Some(Manifest::parse(&text)?);
            continue;
        }
        let mut content = HashingReader::new(&mut entry);
        match destination {
            None => io::copy(&mut content, &mut io::sink()).map(drop).map_err(damaged)?,
            Some(destination) => write_out(&mut content, &destination.join(&name))?,
        }
        let bytes = content.bytes;
        entries.push(ManifestEntry { path: name, bytes, sha256: content.finish() });
    }
    let manifest = manifest.ok_or_else(|| {
        BackupError::Damaged(format!("{} is missing: the archive is truncated", Manifest::NAME))
    })?;
    compare(&entries, &manifest)?;
    Ok(manifest)
}

fn write_out(content: &mut impl Read, to: &Path) -> Result<(), BackupError> {
    let io_error = || BackupError::io("cannot unpack", to);
    if let Some(folder) = to.parent() {
        fs::create_dir_all(folder).map_err(io_error())?;
    }
    let mut options = fs::OpenOptions::new();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(to).map_err(io_error())?;
    io::copy(content, &mut file).map_err(io_error())?;
    file.sync_all().map_err(io_error())
}

fn compare(found: &[ManifestEntry], manifest: &Manifest) -> Result<(), BackupError> {
    for (found, listed) in found.iter().zip(&manifest.entries) {
        if found != listed {
            return Err(BackupError::Damaged(format!(
                "{} does not match the manifest: found {} bytes, SHA-256 {}; expected {}, {} bytes, {}",
                found.path, found.bytes, found.sha256, listed.path, listed.bytes, listed.sha256
            )));
        }
    }
    if found.len() != manifest.entries.len() {
        return Err(BackupError::Damaged(format!(
            "the archive has {} files, but the manifest lists {}",
            found.len(),
            manifest.entries.len()
        )));
    }
    let names: HashSet<&str> = found.iter().map(|entry| entry.path.as_str()).collect();
    if names.len() != found.len() {
        return Err(BackupError::Damaged("duplicate file name".to_owned()));
    }
    Ok(())
}

/// Rejects a path that would escape the extraction directory.
fn safe_name(path: &Path) -> Result<String, BackupError> {
    let is_plain = path.components().all(|component| matches!(component, Component::Normal(_)));
    match path.to_str() {
        Some(name) if is_plain && !name.is_empty() => Ok(name.to_owned()),
        _ => Err(BackupError::Damaged(format!("the path {path:?} leaves the target folder"))),
    }
}

/// Hashes the data read through it.
struct HashingReader<R> {
    inner: R,
    hash: Context,
    bytes: u64,
}

impl<R: Read> HashingReader<R> {
    fn new(inner: R) -> Self {
        Self { inner, hash: Context::new(&SHA256), bytes: 0 }
    }

    fn finish(self) -> String {
        hex::encode(self.hash.finish())
    }
}

impl<R: Read> Read for HashingReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.hash.update(&buffer[..count]);
        self.bytes += count as u64;
        Ok(count)
    }
}

/// A file that is deleted on drop unless persisted, so that no partial archive is left.
pub(super) struct TempArchive {
    file: Option<File>,
    path: PathBuf,
    is_persisted: bool,
}

impl TempArchive {
    pub(super) fn create(path: PathBuf) -> Result<Self, BackupError> {
        let mut options = fs::OpenOptions::new();
        options.write(true).create(true).truncate(true);
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let file = options.open(&path).map_err(BackupError::io("cannot write", &path))?;
        Ok(Self { file: Some(file), path, is_persisted: false })
    }

    /// Takes the open file. Panics if called twice.
    pub(super) fn take_file(&mut self) -> File {
        self.file.take().expect("`take_file` is called only once")
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Renames the file to its final name.
    pub(super) fn persist(mut self, path: &Path) -> Result<(), BackupError> {
        fs::rename(&self.path, path).map_err(BackupError::io("cannot write", path))?;
        self.is_persisted = true;
        if let Some(folder) = path.parent()
            && let Ok(folder) = File::open(folder)
        {
            // Some network file systems cannot sync a directory; the rename still holds.
            let _ = folder.sync_all();
        }
        Ok(())
    }
}

impl Drop for TempArchive {
    fn drop(&mut self) {
        if !self.is_persisted {
            let _ = fs::remove_file(&self.path);
        }
    }
}
