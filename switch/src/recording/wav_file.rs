//! A recording's file: 16-bit, 8 kHz WAV with one channel per side. It is written under a temporary
//! name with a placeholder length in its header, and gets its real name and length when finished.
//! [`super::repair`] finishes files left by a crash.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use yunling_switch_contract::SAMPLE_RATE_HZ;

pub(super) const UNFINISHED_EXTENSION: &str = "part";

/// The number of bytes before the samples.
const HEADER_LEN: u64 = 44;

const CHANNELS: u16 = 2;
const SAMPLE_BYTES: u16 = 2;

/// The size of one stereo sample pair.
const BLOCK_BYTES: u16 = CHANNELS * SAMPLE_BYTES;

/// A WAV file being written. Appends are unbuffered, so a killed process loses none of them; a
/// power failure may lose data that the OS has not flushed. The file is durable once
/// [`WavFile::finish`] returns.
#[derive(Debug)]
pub(super) struct WavFile {
    file: File,
    /// The final path.
    path: PathBuf,
    unfinished_path: PathBuf,
}

impl WavFile {
    /// Creates the file and its folder, and fails if the file exists. Both are readable only by our
    /// user, because they hold call audio.
    pub(super) fn create(path: &Path) -> io::Result<Self> {
        if let Some(folder) = path.parent() {
            DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
        }
        if path.exists() {
            return Err(io::Error::new(
                io::ErrorKind::AlreadyExists,
                "a recording with this name already exists",
            ));
        }
        let unfinished = unfinished_path(path);
        let mut file =
            OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished)?;
        if let Err(error) = file.write_all(&header(u32::MAX - 36)) {
            // The file holds no audio, and would block another recording with this name.
            let _ = fs::remove_file(&unfinished);
            return Err(error);
        }
        Ok(Self { file, path: path.to_owned(), unfinished_path: unfinished })
    }

    /// Writes to the existing file `at` instead of the temporary path.
    #[cfg(test)]
    pub(super) fn for_test(at: &Path, path: &Path) -> Self {
        let file = OpenOptions::new().write(true).open(at).expect("the file exists");
        Self { file, path: path.to_owned(), unfinished_path: unfinished_path(path) }
    }

    /// Appends interleaved stereo samples, left first. Samples after the first `final_len` are
    /// provisional: they survive a crash, and the next append overwrites them.
    pub(super) fn append(&mut self, samples: &[i16], final_len: usize) -> io::Result<()> {
        let bytes: Vec<_> = samples.iter().map(|sample| sample.to_le_bytes()).collect();
        self.file.write_all(bytes.as_flattened())?;
        self.file.seek_relative(-(size_of_val(&samples[final_len..]) as i64))
    }

    /// Appends silence. A block is one stereo sample pair.
    pub(super) fn append_silence(&mut self, blocks: u64) -> io::Result<()> {
        static ZEROS: [u8; 32_000] = [0; 32_000];
        let mut remaining = blocks * u64::from(BLOCK_BYTES);
        while remaining > 0 {
            let bytes = usize::try_from(remaining).unwrap_or(usize::MAX).min(ZEROS.len());
            self.file.write_all(&ZEROS[..bytes])?;
            remaining -= bytes as u64;
        }
        Ok(())
    }

    /// Finishes the file, renames it and syncs it to disk. Returns its size in bytes.
    pub(super) fn finish(mut self) -> io::Result<u64> {
        let length = finalize_header(&mut self.file)?;
        fs::rename(&self.unfinished_path, &self.path)?;
        if let Some(folder) = self.path.parent() {
            File::open(folder)?.sync_all()?;
        }
        Ok(length)
    }
}

/// Returns the duration of a file of this size.
pub(super) fn duration_ms(bytes: u64) -> u64 {
    let blocks = bytes.saturating_sub(HEADER_LEN) / u64::from(BLOCK_BYTES);
    blocks * 1_000 / u64::from(SAMPLE_RATE_HZ)
}

/// Returns the temporary path used while the file is written.
fn unfinished_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".");
    name.push(UNFINISHED_EXTENSION);
    name.into()
}

/// Truncates a partial last block and writes the length to the header. Returns the file size in
/// bytes.
pub(super) fn finalize_header(file: &mut File) -> io::Result<u64> {
    let length = file.metadata()?.len().max(HEADER_LEN);
    let data_bytes = length - HEADER_LEN;
    let data_bytes = data_bytes - data_bytes % u64::from(BLOCK_BYTES);
    file.set_len(HEADER_LEN + data_bytes)?;
    file.seek(SeekFrom::Start(0))?;
    // If the length does not fit in a WAV header, readers fall back to the file size.
    file.write_all(&header(u32::try_from(data_bytes).unwrap_or(u32::MAX - 36)))?;
    file.sync_all()?;
    Ok(HEADER_LEN + data_bytes)
}

/// Builds the RIFF header with a PCM `fmt ` chunk and the start of the `data` chunk.
fn header(data_bytes: u32) -> [u8; HEADER_LEN as usize] {
    let mut header = [0; HEADER_LEN as usize];
    let bytes_per_s = SAMPLE_RATE_HZ * u32::from(BLOCK_BYTES);
    let parts: [&[u8]; 13] = [
        b"RIFF",
        &(data_bytes.saturating_add(36)).to_le_bytes(),
        b"WAVE",
        b"fmt ",
        &16_u32.to_le_bytes(),
        &1_u16.to_le_bytes(),
        &CHANNELS.to_le_bytes(),
        &SAMPLE_RATE_HZ.to_le_bytes(),
        &bytes_per_s.to_le_bytes(),
        &BLOCK_BYTES.to_le_bytes(),
        &(SAMPLE_BYTES * 8).to_le_bytes(),
        b"data",
        &data_bytes.to_le_bytes(),
    ];
    let mut at = 0;
    for part in parts {
        header[at..at + part.len()].copy_from_slice(part);
        at += part.len();
    }
    header
}
