//! A log of received audio packets beside a recording, which shows when each sound arrived. Each
//! line has the arrival time (microseconds since the Unix epoch, UTC), sequence number, timestamp
//! and hexadecimal payload. Writes are unbuffered, so the log can be read during the call.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;

use crate::media::rtp::Header;

pub(crate) struct PacketLog {
    file: File,
    line: String,
}

impl PacketLog {
    /// Creates the log at the recording's path, with the extension `.packets`.
    ///
    /// # Errors
    /// If the file cannot be created.
    pub(crate) fn create_beside(recording: &Path) -> io::Result<Self> {
        Ok(Self { file: File::create(recording.with_extension("packets"))?, line: String::new() })
    }

    /// # Errors
    /// If it could not be written (full disk).
    pub(crate) fn append(&mut self, at_us: i64, header: &Header, payload: &[u8]) -> io::Result<()> {
        self.line.clear();
        // Writing to a String cannot fail.
        let _ = write!(self.line, "{at_us} {} {} ", header.sequence, header.timestamp);
        for byte in payload {
            let _ = write!(self.line, "{byte:02x}");
        }
        self.line.push('\n');
        self.file.write_all(self.line.as_bytes())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn writes_one_line_per_packet() {
        let folder = tempfile::tempdir().unwrap();
        let recording = folder.path().join("1-2.wav");
        let mut log = PacketLog::create_beside(&recording).unwrap();
        let header = Header { marker: true, payload_type: 8, sequence: 7, timestamp: 320, ssrc: 1 };
        log.append(1_000, &header, &[0xD5, 0x05]).unwrap();
        log.append(21_000, &Header { sequence: 8, timestamp: 480, ..header }, &[]).unwrap();
        let text = std::fs::read_to_string(folder.path().join("1-2.packets")).unwrap();
        assert_eq!(text, "1000 7 320 d505\n21000 8 480 \n");
    }
}
