//! RTP headers (RFC 3550 §5.1).

/// The header fields that a handset uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Header {
    pub(crate) marker: bool,
    pub(crate) payload_type: u8,
    pub(crate) sequence: u16,
    pub(crate) timestamp: u32,
    pub(crate) ssrc: u32,
}

/// Bytes of a header without contributing sources or extension.
pub(crate) const HEADER_BYTES: usize = 12;

impl Header {
    pub(crate) fn write(&self, packet: &mut [u8; HEADER_BYTES]) {
        packet[0] = 0x80;
        packet[1] = (u8::from(self.marker) << 7) | self.payload_type;
        packet[2..4].copy_from_slice(&self.sequence.to_be_bytes());
        packet[4..8].copy_from_slice(&self.timestamp.to_be_bytes());
        packet[8..12].copy_from_slice(&self.ssrc.to_be_bytes());
    }
}

/// Parses a packet, stripping contributing sources, extension and padding. Returns `None` if it is
/// not RTP.
pub(crate) fn read(packet: &[u8]) -> Option<(Header, &[u8])> {
    let fixed: &[u8; HEADER_BYTES] = packet.first_chunk()?;
    if fixed[0] >> 6 != 2 {
        return None;
    }
    let header = Header {
        marker: fixed[1] & 0x80 != 0,
        payload_type: fixed[1] & 0x7f,
        sequence: u16::from_be_bytes([fixed[2], fixed[3]]),
        timestamp: u32::from_be_bytes([fixed[4], fixed[5], fixed[6], fixed[7]]),
        ssrc: u32::from_be_bytes([fixed[8], fixed[9], fixed[10], fixed[11]]),
    };
    let mut payload = packet.get(HEADER_BYTES + 4 * usize::from(fixed[0] & 0x0f)..)?;
    if fixed[0] & 0x10 != 0 {
        let extension_words = u16::from_be_bytes([*payload.get(2)?, *payload.get(3)?]);
        payload = payload.get(4 + 4 * usize::from(extension_words)..)?;
    }
    if fixed[0] & 0x20 != 0 {
        let padding = usize::from(*payload.last()?);
        payload = payload.get(..payload.len().checked_sub(padding)?)?;
    }
    Some((header, payload))
}

/// Whether a packet on the RTP port is RTCP (RFC 5761 §4).
pub(crate) fn is_rtcp(packet: &[u8]) -> bool {
    matches!(packet, [first, 192..=223, ..] if first >> 6 == 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_what_it_writes_and_strips_the_rest() {
        let header =
            Header { marker: true, payload_type: 8, sequence: 65_535, timestamp: 1 << 31, ssrc: 7 };
        let mut plain = [0; HEADER_BYTES];
        header.write(&mut plain);
        let mut packet = plain.to_vec();
        packet.extend_from_slice(b"abc");
        assert_eq!(read(&packet), Some((header, &b"abc"[..])));

        let mut extended = plain.to_vec();
        extended[0] |= 0x31; // one contributing source, an extension, padding
        extended.extend_from_slice(&[9; 4]);
        extended.extend_from_slice(&[0xbe, 0xde, 0, 1, 5, 5, 5, 5]);
        extended.extend_from_slice(b"abc\0\0\x03");
        assert_eq!(read(&extended), Some((header, &b"abc"[..])));
    }

    #[test]
    fn rejects_invalid_packets() {
        let mut padded = [0x80; HEADER_BYTES + 1];
        padded[0] = 0xa0;
        padded[HEADER_BYTES] = 200;
        let cases: [&[u8]; 5] = [&[], &[0x80; 11], &[0x40; 20], &[0x8f; 20], &padded];
        for packet in cases {
            assert_eq!(read(packet), None, "{packet:x?}");
        }
        assert!(is_rtcp(&[0x80, 200, 0, 6]) && !is_rtcp(&[0x80, 0x88, 0, 6]));
    }
}
