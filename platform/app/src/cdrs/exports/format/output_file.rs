use std::fs::{File, OpenOptions};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::path::Path;

/// An append-only file. Only `patch` changes existing bytes.
#[derive(Debug)]
pub(in crate::cdrs::exports) struct OutputFile {
    file: File,
    size: u64,
}

impl OutputFile {
    /// Opens the file and truncates it to `size` bytes, dropping whatever was written after the
    /// checkpoint. Returns `None` if the file is shorter than that.
    ///
    /// A `size` of 0 creates a new file, because a previous owner that was presumed dead may still
    /// be writing to the old one.
    ///
    /// # Errors
    /// The file cannot be opened or truncated.
    pub(in crate::cdrs::exports) fn open(path: &Path, size: u64) -> io::Result<Option<Self>> {
        if let Some(dir) = path.parent() {
            std::fs::create_dir_all(dir)?;
        }
        if size == 0
            && let Err(error) = std::fs::remove_file(path)
            && error.kind() != io::ErrorKind::NotFound
        {
            return Err(error);
        }
        let mut file =
            OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)?;
        if file.metadata()?.len() < size {
            return Ok(None);
        }
        file.set_len(size)?;
        file.seek(SeekFrom::End(0))?;
        Ok(Some(Self { file, size }))
    }

    /// The file's length in bytes.
    pub(in crate::cdrs::exports) const fn size(&self) -> u64 {
        self.size
    }

    pub(super) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all(bytes)?;
        self.size += bytes.len() as u64;
        Ok(())
    }

    /// Overwrites existing bytes.
    pub(super) fn patch(&mut self, at: u64, bytes: &[u8]) -> io::Result<()> {
        self.file.seek(SeekFrom::Start(at))?;
        self.file.write_all(bytes)?;
        self.file.seek(SeekFrom::Start(self.size))?;
        Ok(())
    }

    /// Flushes the file's data to disk.
    pub(in crate::cdrs::exports) fn sync(&self) -> io::Result<()> {
        self.file.sync_data()
    }
}
