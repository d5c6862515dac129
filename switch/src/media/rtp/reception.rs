//! Loss and jitter statistics of a received stream (RFC 3550 §6.4.1, §A.1, §A.3, §A.8).

/// The largest accepted gap in sequence numbers (§A.1).
const MAX_DROPOUT: u16 = 3_000;

/// The largest accepted reordering, in sequence numbers (§A.1).
const MAX_MISORDER: u16 = 100;

/// A larger change in transit time is a clock step (ours or the peer's), not jitter.
const CLOCK_STEP_SAMPLES: u32 = 16_000;

/// The statistics of one peer's stream, across SSRC changes.
///
/// Unlike in §A.1, a new source has no probation, because `latch` has already verified it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reception {
    run: Option<Run>,
    /// Packets received in all runs.
    received: u64,
    /// Packets lost in earlier runs.
    lost_before: u64,
    /// In samples, scaled by 16 as in §A.8.
    jitter_16: u32,
}

/// One SSRC's unbroken sequence.
#[derive(Debug, Clone)]
struct Run {
    ssrc: u32,
    base: u16,
    highest: u16,
    /// Shifted count of wraps.
    cycles: u32,
    /// The sequence number that would confirm the last packet's large jump.
    resync_sequence: Option<u16>,
    received: u32,
    /// Transit time of the last packet that counts for jitter.
    transit: Option<u32>,
    expected_prior: u32,
    received_prior: u32,
}

impl Run {
    fn new(ssrc: u32, sequence: u16) -> Self {
        Self {
            ssrc,
            base: sequence,
            highest: sequence,
            cycles: 0,
            resync_sequence: None,
            received: 0,
            transit: None,
            expected_prior: 0,
            received_prior: 0,
        }
    }

    fn extended_highest(&self) -> u32 {
        self.cycles.wrapping_add(u32::from(self.highest))
    }

    fn expected(&self) -> u32 {
        self.extended_highest().wrapping_sub(u32::from(self.base)).wrapping_add(1)
    }

    /// Negative if there were duplicates.
    fn lost(&self) -> i64 {
        i64::from(self.expected()) - i64::from(self.received)
    }
}

/// The result of checking a packet's sequence number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SequenceCheck {
    /// The packet continues the stream.
    Accepted,
    /// The packet is the first of another SSRC.
    NewSource,
    /// The sequence number jumped too far. The next packet may confirm the jump.
    Rejected,
}

/// The statistics in a reception report block (§6.4.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReportBlock {
    pub(crate) ssrc: u32,
    /// The loss since the last report, in 256ths.
    pub(crate) fraction_lost: u8,
    /// −2^23 to 2^23 − 1.
    pub(crate) cumulative_lost: i32,
    pub(crate) extended_highest: u32,
    /// In samples.
    pub(crate) jitter: u32,
}

impl Reception {
    /// Counts a packet by its sequence number (§A.1).
    pub(crate) fn on_packet(&mut self, ssrc: u32, sequence: u16) -> SequenceCheck {
        let check = match &mut self.run {
            Some(run) if run.ssrc == ssrc => {
                let ahead = sequence.wrapping_sub(run.highest);
                if ahead < MAX_DROPOUT {
                    if sequence < run.highest {
                        run.cycles = run.cycles.wrapping_add(1 << 16);
                    }
                    run.highest = sequence;
                    run.resync_sequence = None;
                    SequenceCheck::Accepted
                } else if ahead <= u16::MAX - MAX_MISORDER {
                    if run.resync_sequence == Some(sequence) {
                        self.restart(ssrc, sequence);
                        SequenceCheck::Accepted
                    } else {
                        run.resync_sequence = Some(sequence.wrapping_add(1));
                        return SequenceCheck::Rejected;
                    }
                } else {
                    SequenceCheck::Accepted
                }
            }
            Some(_) => {
                self.restart(ssrc, sequence);
                SequenceCheck::NewSource
            }
            None => {
                self.run = Some(Run::new(ssrc, sequence));
                SequenceCheck::Accepted
            }
        };
        if let Some(run) = &mut self.run {
            run.received = run.received.wrapping_add(1);
        }
        self.received += 1;
        check
    }

    /// Updates the jitter from an accepted packet (§A.8). Both times are in samples, and only their
    /// differences matter. Not for telephone-events, whose timestamps do not advance.
    pub(crate) fn update_jitter(&mut self, timestamp: u32, arrived: u32) {
        let Some(run) = &mut self.run else { return };
        let transit = arrived.wrapping_sub(timestamp);
        if let Some(previous_transit) = run.transit.replace(transit) {
            let change = transit.wrapping_sub(previous_transit).cast_signed().unsigned_abs();
            if change <= CLOCK_STEP_SAMPLES {
                self.jitter_16 = self.jitter_16 + change - ((self.jitter_16 + 8) >> 4);
            }
        }
    }

    /// The number of packets accepted.
    pub(crate) fn received(&self) -> u64 {
        self.received
    }

    /// The number of packets lost. Duplicates do not offset the loss of another SSRC.
    pub(crate) fn lost(&self) -> u64 {
        let current_run = self.run.as_ref().map_or(0, Run::lost);
        self.lost_before + u64::try_from(current_run).unwrap_or(0)
    }

    /// Interarrival jitter, in samples.
    pub(crate) fn jitter(&self) -> u32 {
        self.jitter_16 >> 4
    }

    /// Returns the block for an outgoing report, if anything was received, and starts the next
    /// interval (§A.3).
    pub(crate) fn report(&mut self) -> Option<ReportBlock> {
        let jitter = self.jitter();
        let run = self.run.as_mut()?;
        let expected = run.expected();
        let expected_interval = expected.wrapping_sub(run.expected_prior);
        let received_interval = run.received.wrapping_sub(run.received_prior);
        run.expected_prior = expected;
        run.received_prior = run.received;
        let lost_interval = i64::from(expected_interval) - i64::from(received_interval);
        let fraction = match (u64::try_from(lost_interval), expected_interval) {
            (Err(_), _) | (_, 0) => 0,
            (Ok(lost), expected) => (lost << 8) / u64::from(expected),
        };
        let lost = run.lost().clamp(-(1 << 23), (1 << 23) - 1);
        Some(ReportBlock {
            ssrc: run.ssrc,
            fraction_lost: u8::try_from(fraction).unwrap_or(u8::MAX),
            cumulative_lost: i32::try_from(lost).expect("clamped to 24 bits"),
            extended_highest: run.extended_highest(),
            jitter,
        })
    }

    fn restart(&mut self, ssrc: u32, sequence: u16) {
        self.lost_before = self.lost();
        self.run = Some(Run::new(ssrc, sequence));
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn reception_after(sequences: impl IntoIterator<Item = u16>) -> Reception {
        let mut reception = Reception::default();
        for sequence in sequences {
            reception.on_packet(1, sequence);
        }
        reception
    }

    #[test]
    fn loss_is_counted_from_sequence_gaps() {
        let cases: &[(&str, &[u16], u64, u64)] = &[
            ("none", &[], 0, 0),
            ("in order", &[5, 6, 7], 3, 0),
            ("two lost", &[5, 6, 9], 3, 2),
            ("out of order", &[5, 7, 6], 3, 0),
            ("twice", &[5, 5, 6], 3, 0),
            ("across the wrap", &[65_534, 65_535, 1, 2], 4, 1),
            ("late across the wrap", &[65_535, 1, 0], 3, 0),
            ("a single sequence jump is ignored", &[5, 6, 40_000, 7], 3, 0),
            (
                "two consecutive packets after a jump restart the sequence",
                &[5, 7, 40_000, 40_001, 40_003],
                4,
                2,
            ),
        ];
        for (name, sequences, received, lost) in cases {
            let reception = reception_after(sequences.iter().copied());
            assert_eq!((reception.received(), reception.lost()), (*received, *lost), "{name}");
        }
    }

    #[test]
    fn a_new_ssrc_restarts_the_run_and_retains_loss() {
        let mut reception = reception_after([1, 3]);
        assert_eq!(reception.on_packet(2, 500), SequenceCheck::NewSource);
        assert_eq!(reception.on_packet(2, 502), SequenceCheck::Accepted);
        assert_eq!((reception.received(), reception.lost()), (4, 2));
        assert_eq!(reception.report().unwrap().ssrc, 2);
    }

    #[test]
    fn a_report_covers_the_time_since_the_last() {
        let mut reception = reception_after([0, 1, 2, 4]);
        let first = reception.report().unwrap();
        assert_eq!(
            (first.fraction_lost, first.cumulative_lost, first.extended_highest),
            (51, 1, 4)
        );
        for sequence in 5..10 {
            reception.on_packet(1, sequence);
        }
        let second = reception.report().unwrap();
        assert_eq!(
            (second.fraction_lost, second.cumulative_lost, second.extended_highest),
            (0, 1, 9)
        );
        let idle = reception.report().unwrap();
        assert_eq!(idle.fraction_lost, 0);
        assert_eq!(Reception::default().report(), None);
    }

    #[test]
    fn cycles_are_in_the_extended_sequence_number() {
        let mut reception = reception_after([65_535, 0, 1]);
        assert_eq!(reception.report().unwrap().extended_highest, 0x1_0001);
    }

    #[test]
    fn jitter_settles_at_the_mean_change_of_transit() {
        // Arrivals alternate 40 samples early and late: |D| is 80 from the second packet on.
        let mut reception = Reception::default();
        for n in 0u16..400 {
            reception.on_packet(1, n);
            let timestamp = u32::from(n) * 160;
            let shift = if n % 2 == 0 { 40 } else { 120 };
            reception.update_jitter(timestamp, timestamp + shift);
        }
        assert!((78..=80).contains(&reception.jitter()), "{}", reception.jitter());
    }

    #[test]
    fn a_steady_stream_has_no_jitter_and_a_clock_step_makes_none() {
        let mut reception = Reception::default();
        for n in 0u16..100 {
            reception.on_packet(1, n);
            let step = if n < 50 { 0 } else { 800_000 };
            reception.update_jitter(u32::from(n) * 160, (u32::from(n) * 160).wrapping_add(step));
        }
        assert_eq!(reception.jitter(), 0);
    }

    proptest! {
        #[test]
        fn arbitrary_input_never_panics(packets in prop::collection::vec(any::<(u8, u16, u32, u32, bool)>(), 0..300)) {
            let mut reception = Reception::default();
            for (ssrc, sequence, timestamp, arrived, report) in packets {
                reception.on_packet(u32::from(ssrc % 3), sequence);
                reception.update_jitter(timestamp, arrived);
                if report {
                    reception.report();
                }
            }
            prop_assert!(reception.jitter() <= CLOCK_STEP_SAMPLES);
        }

        /// Every packet lost within a run is counted, whatever the first sequence number.
        #[test]
        fn each_loss_counts(start: u16, kept in prop::collection::vec(any::<bool>(), 0..500)) {
            let mut sequences = vec![start];
            let mut next = start;
            for keep in &kept {
                next = next.wrapping_add(1);
                if *keep { sequences.push(next); }
            }
            sequences.push(next.wrapping_add(1));
            let lost = kept.iter().filter(|keep| !**keep).count();
            prop_assert_eq!(reception_after(sequences).lost(), lost as u64);
        }
    }
}
