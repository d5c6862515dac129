//! Parses and builds RTCP compound packets (RFC 3550 §6).

use super::reception::ReportBlock;

/// The most bytes that [`build`] writes: SR with one block (52), SDES (12 + 16 + padding), BYE (8).
pub(crate) const MAX_LEN: usize = 96;

/// The length of our CNAMEs, which are random and per call (§6.5.1, RFC 7022).
pub(crate) const CNAME_LEN: usize = 16;

const SENDER_REPORT: u8 = 200;
const RECEIVER_REPORT: u8 = 201;
const SOURCE_DESCRIPTION: u8 = 202;
const BYE: u8 = 203;

/// The relevant contents of a peer's compound packet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct PeerReport {
    /// The middle 32 bits of the sender report's NTP time, to be returned as LSR.
    pub(crate) sender_report: Option<u32>,
    pub(crate) our_stream: Option<PeerReportBlock>,
}

/// A peer's report block on our stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PeerReportBlock {
    /// Negative if the peer received duplicates.
    pub(crate) cumulative_lost: i32,
    pub(crate) extended_highest: u32,
    /// LSR: the middle 32 bits of the NTP time of the last report that the peer got from us; 0 if
    /// none.
    pub(crate) last_report: u32,
    /// DLSR: the delay since the peer got that report, in 65,536ths of a second.
    pub(crate) delay: u32,
}

/// Parses a datagram. Returns `None` unless it is a complete compound packet that begins with a
/// report (§A.2).
pub(crate) fn parse(datagram: &[u8], our_ssrc: u32) -> Option<PeerReport> {
    let mut report = PeerReport::default();
    let mut rest = datagram;
    let mut is_first = true;
    while let Some((&[flags, kind, high, low], _)) = rest.split_first_chunk::<4>() {
        if flags >> 6 != 2 {
            return None;
        }
        let length = (usize::from(u16::from_be_bytes([high, low])) + 1) * 4;
        let (packet, after) = rest.split_at_checked(length)?;
        rest = after;
        if is_first && !matches!(kind, SENDER_REPORT | RECEIVER_REPORT) {
            return None;
        }
        is_first = false;
        let blocks = match kind {
            SENDER_REPORT => {
                report.sender_report = Some(u32_at(packet, 10)?);
                packet.get(28..)?
            }
            RECEIVER_REPORT => packet.get(8..)?,
            _ => continue,
        };
        let count = usize::from(flags & 0x1F);
        for block in blocks.get(..count * 24)?.as_chunks::<24>().0 {
            if u32_at(block, 0) == Some(our_ssrc) {
                // Sign-extend the 24-bit cumulative loss.
                report.our_stream = Some(PeerReportBlock {
                    cumulative_lost: (u32_at(block, 4)? << 8).cast_signed() >> 8,
                    extended_highest: u32_at(block, 8)?,
                    last_report: u32_at(block, 16)?,
                    delay: u32_at(block, 20)?,
                });
            }
        }
    }
    if is_first || !rest.is_empty() { None } else { Some(report) }
}

fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_be_bytes)
}

/// An outgoing compound packet.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Report<'a> {
    pub(crate) ssrc: u32,
    /// Present if we have sent media, which makes this a sender report.
    pub(crate) sender: Option<SenderInfo>,
    /// Present if we have received media.
    pub(crate) block: Option<(ReportBlock, SinceSenderReport)>,
    pub(crate) cname: &'a [u8; CNAME_LEN],
    /// Whether to append a BYE.
    pub(crate) bye: bool,
}

/// The sender's part of a sender report (§6.4.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct SenderInfo {
    /// NTP time, 32.32 bits.
    pub(crate) ntp: u64,
    /// The same instant as an RTP timestamp.
    pub(crate) timestamp: u32,
    pub(crate) packets: u32,
    /// Payload bytes sent.
    pub(crate) bytes: u32,
}

/// LSR and DLSR of a report block; both 0 if the peer has sent no sender report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct SinceSenderReport {
    pub(crate) last_report: u32,
    /// In 65,536ths of a second.
    pub(crate) delay: u32,
}

/// Builds a compound packet and returns its length in bytes.
pub(crate) fn build(report: &Report<'_>, out: &mut [u8; MAX_LEN]) -> usize {
    let mut writer = Writer { out, at: 0 };
    let start = writer.at;
    let blocks = u8::from(report.block.is_some());
    writer.header(blocks, if report.sender.is_some() { SENDER_REPORT } else { RECEIVER_REPORT });
    writer.u32(report.ssrc);
    if let Some(sender) = report.sender {
        writer.put(&sender.ntp.to_be_bytes());
        writer.u32(sender.timestamp);
        writer.u32(sender.packets);
        writer.u32(sender.bytes);
    }
    if let Some((block, since)) = report.block {
        let [_, lost @ ..] = block.cumulative_lost.to_be_bytes();
        writer.u32(block.ssrc);
        writer.put(&[block.fraction_lost]);
        writer.put(&lost);
        writer.u32(block.extended_highest);
        writer.u32(block.jitter);
        writer.u32(since.last_report);
        writer.u32(since.delay);
    }
    writer.finish_packet(start);

    let start = writer.at;
    writer.header(1, SOURCE_DESCRIPTION);
    writer.u32(report.ssrc);
    writer.put(&[1, CNAME_LEN as u8]);
    writer.put(report.cname);
    // At least one zero byte ends the chunk, which is padded to 32 bits (§6.5).
    writer.put(&[0]);
    while !writer.at.is_multiple_of(4) {
        writer.put(&[0]);
    }
    writer.finish_packet(start);

    if report.bye {
        let start = writer.at;
        writer.header(1, BYE);
        writer.u32(report.ssrc);
        writer.finish_packet(start);
    }
    writer.at
}

struct Writer<'a> {
    out: &'a mut [u8; MAX_LEN],
    at: usize,
}

impl Writer<'_> {
    fn put(&mut self, bytes: &[u8]) {
        self.out[self.at..self.at + bytes.len()].copy_from_slice(bytes);
        self.at += bytes.len();
    }

    fn u32(&mut self, value: u32) {
        self.put(&value.to_be_bytes());
    }

    fn header(&mut self, count: u8, kind: u8) {
        self.put(&[2 << 6 | count, kind, 0, 0]);
    }

    /// Writes the length field of the packet at `start`: its 32-bit words minus one.
    fn finish_packet(&mut self, start: usize) {
        let words = (self.at - start) / 4 - 1;
        let length = u16::try_from(words).expect("a packet of ours is shorter than MAX_LEN");
        self.out[start + 2..start + 4].copy_from_slice(&length.to_be_bytes());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const CNAME: &[u8; CNAME_LEN] = b"abcdefghijklmnop";

    fn to_bytes(report: &Report<'_>) -> Vec<u8> {
        let mut out = [0; MAX_LEN];
        let length = build(report, &mut out);
        out[..length].to_vec()
    }

    fn block() -> ReportBlock {
        ReportBlock {
            ssrc: 0xAABB_CCDD,
            fraction_lost: 12,
            cumulative_lost: -3,
            extended_highest: 0x1_0002,
            jitter: 7,
        }
    }

    fn full_report() -> Report<'static> {
        Report {
            ssrc: 0x0102_0304,
            sender: Some(SenderInfo {
                ntp: 0x1111_2222_3333_4444,
                timestamp: 5,
                packets: 6,
                bytes: 7,
            }),
            block: Some((block(), SinceSenderReport { last_report: 8, delay: 9 })),
            cname: CNAME,
            bye: true,
        }
    }

    #[test]
    fn builds_a_full_packet() {
        let mut expected = vec![
            0x81, 200, 0, 12, 1, 2, 3, 4, // SR, 13 words
            0x11, 0x11, 0x22, 0x22, 0x33, 0x33, 0x44, 0x44, 0, 0, 0, 5, 0, 0, 0, 6, 0, 0, 0, 7,
            0xAA, 0xBB, 0xCC, 0xDD, 12, 0xFF, 0xFF, 0xFD, 0, 1, 0, 2, 0, 0, 0, 7, 0, 0, 0, 8, 0, 0,
            0, 9, //
            0x81, 202, 0, 6, 1, 2, 3, 4, 1, 16, // SDES, 7 words
        ];
        expected.extend_from_slice(CNAME);
        expected.extend_from_slice(&[0, 0]);
        expected.extend_from_slice(&[0x81, 203, 0, 1, 1, 2, 3, 4]); // BYE
        assert_eq!(to_bytes(&full_report()), expected);
    }

    #[test]
    fn without_media_it_is_an_empty_receiver_report() {
        let report = Report { sender: None, block: None, bye: false, ..full_report() };
        let bytes = to_bytes(&report);
        assert_eq!(bytes[..8], [0x80, 201, 0, 1, 1, 2, 3, 4]);
        assert_eq!(parse(&bytes, 1), Some(PeerReport::default()));
    }

    #[test]
    fn finds_the_block_for_our_ssrc() {
        let bytes = to_bytes(&full_report());
        let our_stream = PeerReportBlock {
            cumulative_lost: -3,
            extended_highest: 0x1_0002,
            last_report: 8,
            delay: 9,
        };
        let sender_report = Some(0x2222_3333);
        assert_eq!(
            parse(&bytes, 0xAABB_CCDD),
            Some(PeerReport { sender_report, our_stream: Some(our_stream) })
        );
        assert_eq!(parse(&bytes, 1), Some(PeerReport { sender_report, our_stream: None }));
    }

    #[test]
    fn broken_compounds_are_refused() {
        let whole = to_bytes(&full_report());
        for (name, bytes) in [
            ("empty", vec![]),
            ("truncated", whole[..whole.len() - 1].to_vec()),
            ("a tail", [&whole[..], &[0]].concat()),
            ("SDES first", whole[52..].to_vec()),
            ("version 1", {
                let mut bytes = whole.clone();
                bytes[0] = 0x41;
                bytes
            }),
            ("more blocks than fit in the packet", {
                let mut bytes = whole.clone();
                bytes[0] = 0x82;
                bytes
            }),
        ] {
            assert_eq!(parse(&bytes, 0xAABB_CCDD), None, "{name}");
        }
    }

    proptest! {
        #[test]
        fn arbitrary_input_never_panics(datagram in prop::collection::vec(any::<u8>(), 0..300), ssrc: u32) {
            let _ = parse(&datagram, ssrc);
        }

        /// A valid packet with any one byte changed is parsed or refused, without a panic.
        #[test]
        fn a_changed_byte_never_panics(at in 0usize..88, value: u8) {
            let mut bytes = to_bytes(&full_report());
            bytes[at] = value;
            let _ = parse(&bytes, 0xAABB_CCDD);
        }
    }
}
