//! An append-only ZIP archive (PKWARE APPNOTE 6.3) that can be resumed after a crash.
//!
//! Each chunk of an entry is deflated independently and ends on a byte boundary, so an entry's only
//! state is its checksum and sizes. ZIP and workbook libraries cannot do this: they hold an open
//! entry in memory or in an uncompressed temporary file (gigabytes, here), and lose it when the
//! process ends.
//!
//! The archive's size and an entry's offset may exceed 4 GiB; an entry's size may not.

use std::io::{self, Write as _};

use flate2::Compression;
use flate2::write::DeflateEncoder;
use serde::{Deserialize, Serialize};

use super::OutputFile;

/// An empty final block (RFC 1951 §3.2.6).
const LAST_BLOCK: [u8; 2] = [0x03, 0x00];
/// Names are UTF-8.
const FLAGS: u16 = 1 << 11;
const DEFLATED: u16 = 8;
/// 1980-01-01, the earliest ZIP date. The export's real time is in its database row.
const DATE: u16 = 1 << 5 | 1;
const VERSION: u16 = 20;
const VERSION_ZIP64: u16 = 45;
/// The offset of the CRC and sizes in a local header.
const CRC_OFFSET: u64 = 14;

/// The state of an archive that is being written.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Zip {
    entries: Vec<Entry>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    name: String,
    offset: u64,
    crc: u32,
    #[serde(rename = "packed")]
    compressed_size: u32,
    #[serde(rename = "plain")]
    uncompressed_size: u32,
}

impl Zip {
    /// Starts an entry. The previous entry must be complete.
    pub(super) fn begin_entry(&mut self, out: &mut OutputFile, name: &str) -> io::Result<()> {
        let entry = Entry {
            name: name.to_owned(),
            offset: out.size(),
            crc: 0,
            compressed_size: 0,
            uncompressed_size: 0,
        };
        let mut header = Vec::new();
        header.extend_from_slice(b"PK\x03\x04");
        push_u16(&mut header, VERSION);
        entry.push_common_fields(&mut header);
        push_u16(&mut header, 0);
        header.extend_from_slice(name.as_bytes());
        self.entries.push(entry);
        out.append(&header)
    }

    /// Appends to the current entry.
    ///
    /// # Errors
    /// The disk write fails, or the entry would exceed 4 GiB.
    pub(super) fn write(&mut self, out: &mut OutputFile, bytes: &[u8]) -> io::Result<()> {
        let entry = self.entries.last_mut().expect("an entry is open");
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::new(3));
        encoder.write_all(bytes)?;
        encoder.flush()?;
        let compressed = std::mem::take(encoder.get_mut());
        entry.grow(&compressed, bytes)?;
        out.append(&compressed)
    }

    /// Completes the current entry.
    pub(super) fn end_entry(&mut self, out: &mut OutputFile) -> io::Result<()> {
        let entry = self.entries.last_mut().expect("an entry is open");
        entry.grow(&LAST_BLOCK, &[])?;
        out.append(&LAST_BLOCK)?;
        let mut crc_and_sizes = Vec::new();
        entry.push_crc_and_sizes(&mut crc_and_sizes);
        out.patch(entry.offset + CRC_OFFSET, &crc_and_sizes)
    }

    /// The current entry's uncompressed size in bytes.
    pub(super) fn uncompressed_size(&self) -> u32 {
        self.entries.last().map_or(0, |entry| entry.uncompressed_size)
    }

    /// Completes the archive.
    pub(super) fn finish(&self, out: &mut OutputFile) -> io::Result<()> {
        let (start, mut directory) = (out.size(), Vec::new());
        for entry in &self.entries {
            entry.push_central(&mut directory);
        }
        let length = directory.len() as u64;
        let count = self.entries.len() as u64;
        if start > u64::from(u32::MAX) - length {
            let zip64_end_offset = start + length;
            directory.extend_from_slice(b"PK\x06\x06");
            // The size of the rest of this record.
            push_u64(&mut directory, 44);
            push_u16(&mut directory, VERSION_ZIP64);
            push_u16(&mut directory, VERSION_ZIP64);
            push_u32(&mut directory, 0);
            push_u32(&mut directory, 0);
            for value in [count, count, length, start] {
                push_u64(&mut directory, value);
            }
            directory.extend_from_slice(b"PK\x06\x07");
            push_u32(&mut directory, 0);
            push_u64(&mut directory, zip64_end_offset);
            push_u32(&mut directory, 1);
        }
        directory.extend_from_slice(b"PK\x05\x06");
        push_u16(&mut directory, 0);
        push_u16(&mut directory, 0);
        for _ in 0..2 {
            push_u16(&mut directory, u16::try_from(count).unwrap_or(u16::MAX));
        }
        push_u32(&mut directory, u32::try_from(length).unwrap_or(u32::MAX));
        push_u32(&mut directory, u32::try_from(start).unwrap_or(u32::MAX));
        push_u16(&mut directory, 0);
        out.append(&directory)
    }
}

impl Entry {
    fn grow(&mut self, compressed: &[u8], uncompressed: &[u8]) -> io::Result<()> {
        let sum = |total: u32, more: &[u8]| {
            u32::try_from(more.len())
                .ok()
                .and_then(|more| total.checked_add(more))
                .ok_or_else(|| io::Error::other("an archive entry exceeds 4 GiB"))
        };
        (self.compressed_size, self.uncompressed_size) =
            (sum(self.compressed_size, compressed)?, sum(self.uncompressed_size, uncompressed)?);
        let mut crc = crc32fast::Hasher::new_with_initial(self.crc);
        crc.update(uncompressed);
        self.crc = crc.finalize();
        Ok(())
    }

    /// Appends the fields shared by local and central headers, from the flags to the name length.
    fn push_common_fields(&self, to: &mut Vec<u8>) {
        push_u16(to, FLAGS);
        push_u16(to, DEFLATED);
        push_u16(to, 0);
        push_u16(to, DATE);
        self.push_crc_and_sizes(to);
        // We choose the names, and they are short.
        push_u16(to, u16::try_from(self.name.len()).unwrap_or(u16::MAX));
    }

    fn push_crc_and_sizes(&self, to: &mut Vec<u8>) {
        for value in [self.crc, self.compressed_size, self.uncompressed_size] {
            push_u32(to, value);
        }
    }

    fn push_central(&self, to: &mut Vec<u8>) {
        let offset32 = u32::try_from(self.offset).ok().filter(|offset| *offset < u32::MAX);
        to.extend_from_slice(b"PK\x01\x02");
        push_u16(to, VERSION_ZIP64);
        push_u16(to, if offset32.is_some() { VERSION } else { VERSION_ZIP64 });
        self.push_common_fields(to);
        push_u16(to, if offset32.is_some() { 0 } else { 12 });
        // No comment, the first disk, no attributes.
        for _ in 0..3 {
            push_u16(to, 0);
        }
        push_u32(to, 0);
        push_u32(to, offset32.unwrap_or(u32::MAX));
        to.extend_from_slice(self.name.as_bytes());
        if offset32.is_none() {
            push_u16(to, 1);
            push_u16(to, 8);
            push_u64(to, self.offset);
        }
    }
}

fn push_u16(to: &mut Vec<u8>, value: u16) {
    to.extend_from_slice(&value.to_le_bytes());
}

fn push_u32(to: &mut Vec<u8>, value: u32) {
    to.extend_from_slice(&value.to_le_bytes());
}

fn push_u64(to: &mut Vec<u8>, value: u64) {
    to.extend_from_slice(&value.to_le_bytes());
}
