//! The names and layout of the engine's files (see the contract's `Recording`), and copies of them.

use std::io::{self, SeekFrom};
use std::path::{Path, PathBuf};

use tokio::fs::{self, File, OpenOptions};
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _, BufReader};

use crate::ports::ByteStream;

pub(super) const HEADER_BYTES: u64 = 44;
/// One 16-bit sample of each of the two channels.
const BLOCK_BYTES: u64 = 4;
const BYTES_PER_MS: u64 = 8 * BLOCK_BYTES;
/// The offsets of the RIFF and `data` chunks' lengths. Each chunk extends to the end of the file.
const LENGTH_OFFSETS: [u64; 2] = [4, 40];
const COPY_BUFFER_BYTES: usize = 256 * 1024;

pub(super) fn duration_ms(bytes: u64) -> u64 {
    bytes.saturating_sub(HEADER_BYTES) / BYTES_PER_MS
}

/// The path that the engine writes to until the recording is complete.
pub(super) fn part_path(path: &Path) -> PathBuf {
    path.with_extension("wav.part")
}

/// The path of a copy until it becomes the recording.
pub(super) fn copy_path(path: &Path) -> PathBuf {
    path.with_extension("wav.copy")
}

/// A recording to copy from.
pub(super) struct Source {
    pub(super) stream: ByteStream,
    pub(super) bytes: u64,
}

impl Source {
    pub(super) async fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path).await?;
        Ok(Self { bytes: file.metadata().await?.len(), stream: Box::pin(file) })
    }
}

/// Writes the sources' audio, in order, to one durable file. Returns its size.
pub(super) async fn concatenate(sources: Vec<Source>, to: &Path) -> io::Result<u64> {
    let mut file =
        OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(to).await?;
    let mut total = HEADER_BYTES;
    for (index, Source { mut stream, bytes }) in sources.into_iter().enumerate() {
        let mut header = [0; HEADER_BYTES as usize];
        stream.read_exact(&mut header).await?;
        if index == 0 {
            file.write_all(&header).await?;
        }
        let length = bytes.saturating_sub(HEADER_BYTES) / BLOCK_BYTES * BLOCK_BYTES;
        let mut audio = BufReader::with_capacity(COPY_BUFFER_BYTES, stream.take(length));
        if tokio::io::copy_buf(&mut audio, &mut file).await? != length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        total += length;
    }
    for offset in LENGTH_OFFSETS {
        let length = u32::try_from(total - offset - 4).unwrap_or(u32::MAX);
        file.seek(SeekFrom::Start(offset)).await?;
        file.write_u32_le(length).await?;
    }
    file.flush().await?;
    file.sync_all().await?;
    Ok(total)
}

/// Makes the copy of `path` the recording.
pub(super) async fn install_copy(path: &Path) -> io::Result<()> {
    fs::rename(copy_path(path), path).await?;
    // The file is in place even if its folder cannot be synced, so the caller must store its size.
    if let Some(folder) = path.parent()
        && let Ok(folder) = File::open(folder).await
    {
        let _ = folder.sync_all().await;
    }
    Ok(())
}

/// Cleans up after a copy that failed or was cut short by a crash. An original is removed only once
/// its copy is complete, so a copy without one is the recording.
pub(super) async fn settle_copy(path: &Path) {
    // There is usually no copy.
    let _ = match may_exist(&part_path(path)).await || may_exist(path).await {
        true => fs::remove_file(copy_path(path)).await,
        false => install_copy(path).await,
    };
}

pub(super) async fn may_exist(path: &Path) -> bool {
    fs::try_exists(path).await.unwrap_or(true)
}
