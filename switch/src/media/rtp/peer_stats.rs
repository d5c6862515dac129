//! Loss and round-trip time of our stream, derived from the peer's RTCP reports.

use super::rtcp::PeerReportBlock;

/// Statistics from the peer's latest report on our stream.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct PeerStats {
    /// The fraction of packets lost, from 0 to 1.
    pub(crate) loss: Option<f32>,
    pub(crate) round_trip_ms: Option<f32>,
}

impl PeerStats {
    /// Applies a report block. `now` is the middle 32 bits of its NTP arrival time. `sent` is the
    /// number of packets that we sent, which bounds the loss.
    pub(crate) fn update(
        &mut self,
        block: &PeerReportBlock,
        now: u32,
        sent: u64,
        first_sequence: u16,
    ) {
        let expected = u64::from(
            block.extended_highest.wrapping_sub(u32::from(first_sequence)).wrapping_add(1),
        )
        .min(sent);
        if expected > 0 {
            let lost = u64::try_from(block.cumulative_lost).unwrap_or(0).min(expected);
            self.loss = Some(lost as f32 / expected as f32);
        }
        if block.last_report != 0 {
            // RFC 3550 §6.4.1, figure 2. A peer's coarse clock can make this negative.
            let round_trip =
                now.wrapping_sub(block.last_report).wrapping_sub(block.delay).cast_signed();
            self.round_trip_ms = Some(round_trip.max(0) as f32 * 1_000.0 / 65_536.0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_and_round_trip_follow_from_a_report() {
        let block = |cumulative_lost, extended_highest, last_report, delay| PeerReportBlock {
            cumulative_lost,
            extended_highest,
            last_report,
            delay,
        };
        let second = 65_536;
        for (name, report, now, sent, loss, round_trip_ms) in [
            ("no report of ours seen", block(25, 1099, 0, 0), 9, 100, Some(0.25), None),
            ("duplicates", block(-4, 1099, 0, 0), 9, 100, Some(0.0), None),
            ("nothing sent", block(0, 5, 0, 0), 9, 0, None, None),
            ("more lost than sent", block(900, 1099, 0, 0), 9, 100, Some(1.0), None),
            (
                "half a second",
                block(0, 1099, second, second),
                5 * second / 2,
                100,
                Some(0.0),
                Some(500.0),
            ),
            (
                "a clock that runs ahead",
                block(0, 1099, second, second),
                2 * second - 1,
                100,
                Some(0.0),
                Some(0.0),
            ),
            (
                "NTP seconds wrap",
                block(0, 1099, u32::MAX, 0),
                second - 1,
                100,
                Some(0.0),
                Some(1_000.0),
            ),
        ] {
            let mut stats = PeerStats::default();
            stats.update(&report, now, sent, 1000);
            assert_eq!(stats, PeerStats { loss, round_trip_ms }, "{name}");
        }
    }
}
