//! Decodes DTMF from telephone-event packets (RFC 4733), reporting each digit once.

/// The DTMF keys by event code (RFC 4733 §3.2, table 3).
const KEYS: [char; 16] =
    ['0', '1', '2', '3', '4', '5', '6', '7', '8', '9', '*', '#', 'A', 'B', 'C', 'D'];

/// The event code of a key.
pub(crate) fn code(key: char) -> Option<u8> {
    let index = KEYS.iter().position(|candidate| *candidate == key.to_ascii_uppercase())?;
    u8::try_from(index).ok()
}

/// An event up to this far in the past is a late packet of one already reported. Further back, the
/// peer has restarted its clock.
const STALE_SAMPLES: i32 = 16_000;

/// The largest gap between an event's last known end and its next segment. A real second press
/// follows a pause of at least 40 ms (ITU-T Q.24), or 320 samples.
const SEGMENT_SLACK_SAMPLES: u32 = 160;

/// The minimum pause between two presses: 40 ms.
const MIN_PAUSE_SAMPLES: u32 = 320;

/// Tracks the last reported event.
#[derive(Debug, Clone, Default)]
pub(crate) struct TelephoneEvents {
    last: Option<LastEvent>,
}

#[derive(Debug, Clone, Copy)]
struct LastEvent {
    code: u8,
    /// The timestamp of the first packet of this event, or of this segment of it.
    start: u32,
    timestamp: u32,
    duration: u16,
    ended: bool,
}

impl TelephoneEvents {
    /// Handles a packet. Returns the digit if this is the first packet seen of its event.
    ///
    /// All packets of an event carry its start timestamp, so whichever arrives first reports the
    /// digit and the rest are duplicates. A key held beyond 65,535 samples continues in segments
    /// with new timestamps (RFC 4733 §2.5.1.3), and some senders advance the timestamp with every
    /// packet. A packet without a marker that adjoins an unfinished event therefore belongs to it.
    /// So does an end packet that a relay has given a new timestamp, if it is too early for another
    /// press.
    pub(crate) fn on_packet(
        &mut self,
        marker: bool,
        timestamp: u32,
        payload: &[u8],
    ) -> Option<char> {
        let &[code, flags, high, low] = payload.first_chunk::<4>()?;
        let key = *KEYS.get(usize::from(code))?;
        let ended = flags & 0x80 != 0;
        let duration = u16::from_be_bytes([high, low]);
        let current = LastEvent { code, start: timestamp, timestamp, duration, ended };

        let Some(last) = &mut self.last else {
            self.last = Some(current);
            return Some(key);
        };
        let ahead = timestamp.wrapping_sub(last.timestamp);
        let signed_ahead = ahead.cast_signed();
        if ahead == 0 && code == last.code {
            last.duration = last.duration.max(duration);
            last.ended |= ended;
            return None;
        }
        if (-STALE_SAMPLES..0).contains(&signed_ahead) {
            return None;
        }
        let continues = code == last.code
            && !marker
            && !last.ended
            && signed_ahead > 0
            && ahead <= u32::from(last.duration) + SEGMENT_SLACK_SAMPLES;
        let pause = if marker { 0 } else { MIN_PAUSE_SAMPLES };
        let repeats_end = code == last.code
            && ended
            && ahead < u32::from(last.duration.max(duration)) + pause
            && (last.ended || !marker && duration >= last.duration);
        let is_same_segment = repeats_end || continues && duration > last.duration;
        *last = if is_same_segment { LastEvent { start: last.start, ..current } } else { current };
        if continues || repeats_end { None } else { Some(key) }
    }

    /// Returns the last event's start timestamp for a packet of that event. Other timestamps are
    /// returned unchanged.
    pub(crate) fn start_of(&self, timestamp: u32) -> u32 {
        let is_within = |last: &LastEvent| {
            timestamp.wrapping_sub(last.start) <= last.timestamp.wrapping_sub(last.start)
        };
        self.last.filter(is_within).map_or(timestamp, |last| last.start)
    }

    /// Clears the state when the peer's SSRC changes.
    pub(crate) fn reset(&mut self) {
        self.last = None;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Marker, timestamp, code, end, duration.
    type Step = (bool, u32, u8, bool, u16);

    fn detect(steps: &[Step]) -> String {
        let mut events = TelephoneEvents::default();
        steps
            .iter()
            .filter_map(|&(marker, timestamp, code, end, duration)| {
                let [high, low] = duration.to_be_bytes();
                events.on_packet(marker, timestamp, &[code, u8::from(end) << 7 | 10, high, low])
            })
            .collect()
    }

    #[test]
    fn each_key_is_reported_once() {
        let cases: &[(&str, &[Step], &str)] = &[
            (
                "one press, its end sent three times",
                &[
                    (true, 1000, 1, false, 160),
                    (false, 1000, 1, false, 320),
                    (false, 1000, 1, true, 480),
                    (false, 1000, 1, true, 480),
                    (false, 1000, 1, true, 480),
                ],
                "1",
            ),
            (
                "a relay gives each end packet a new timestamp",
                &[
                    (true, 1000, 1, false, 160),
                    (false, 1000, 1, true, 800),
                    (false, 1160, 1, true, 800),
                    (false, 1320, 1, true, 800),
                    (true, 2120, 1, false, 160),
                    (false, 2920, 1, true, 800),
                    (false, 3880, 1, true, 800),
                    (true, 4040, 1, true, 800),
                ],
                "11",
            ),
            (
                "only the ends of two presses of one key arrive",
                &[(false, 1000, 7, true, 400), (false, 1720, 7, true, 400)],
                "77",
            ),
            ("only an end arrives", &[(false, 1000, 5, true, 800)], "5"),
            (
                "two presses of one key, all ends and the second marker lost",
                &[
                    (true, 1000, 7, false, 160),
                    (false, 1000, 7, false, 320),
                    (false, 1720, 7, false, 160),
                ],
                "77",
            ),
            (
                "two presses of one key",
                &[(true, 1000, 7, true, 400), (true, 1720, 7, true, 400)],
                "77",
            ),
            (
                "another key without an end before it",
                &[(true, 1000, 1, false, 160), (true, 1160, 2, false, 160)],
                "12",
            ),
            (
                "a late end of the previous key",
                &[
                    (true, 1000, 1, false, 160),
                    (true, 2000, 2, false, 160),
                    (false, 1000, 1, true, 480),
                    (false, 2000, 2, true, 480),
                ],
                "12",
            ),
            (
                "a key held beyond one segment",
                &[
                    (true, 1000, 9, false, 65_440),
                    (false, 1000, 9, false, 65_535),
                    (false, 66_535, 9, false, 160),
                    (false, 66_535, 9, true, 800),
                ],
                "9",
            ),
            (
                "a sender that steps the timestamp",
                &[
                    (true, 1000, 3, false, 160),
                    (false, 1160, 3, false, 320),
                    (false, 1320, 3, false, 480),
                    (false, 1320, 3, true, 480),
                ],
                "3",
            ),
            (
                "timestamps wrap",
                &[(true, u32::MAX - 100, 1, true, 400), (true, 700, 1, true, 400)],
                "11",
            ),
            (
                "the clock restarts far in the past",
                &[(true, 1_000_000, 1, true, 400), (true, 10, 1, true, 400)],
                "11",
            ),
            (
                "star, hash and letters",
                &[
                    (true, 1000, 10, true, 400),
                    (true, 2000, 11, true, 400),
                    (true, 3000, 12, true, 400),
                    (true, 4000, 15, true, 400),
                ],
                "*#AD",
            ),
            (
                "flash and tones are not keys",
                &[(true, 1000, 16, true, 400), (true, 2000, 255, true, 400)],
                "",
            ),
        ];
        for (name, steps, keys) in cases {
            assert_eq!(detect(steps), *keys, "{name}");
        }
    }

    #[test]
    fn ignores_a_short_payload() {
        assert_eq!(TelephoneEvents::default().on_packet(true, 1, &[1, 0, 0]), None);
    }

    #[test]
    fn reset_clears_the_last_event() {
        let mut events = TelephoneEvents::default();
        assert_eq!(events.on_packet(true, 1000, &[1, 0, 0, 160]), Some('1'));
        events.reset();
        assert_eq!(events.on_packet(true, 900, &[1, 0, 0, 160]), Some('1'));
    }

    proptest! {
        #[test]
        fn arbitrary_input_never_panics(
            steps in prop::collection::vec(
                (any::<bool>(), any::<u32>(), prop::collection::vec(any::<u8>(), 0..8)), 0..40)
        ) {
            let mut events = TelephoneEvents::default();
            let keys = steps.iter().filter_map(|(m, t, p)| events.on_packet(*m, *t, p)).count();
            prop_assert!(keys <= steps.len());
        }

        /// A well-spaced press is reported exactly once if any of its packets arrives.
        #[test]
        fn each_press_is_reported_once_despite_loss(presses in prop::collection::vec((0u8..12, 1u8..64), 1..12)) {
            let mut events = TelephoneEvents::default();
            let mut detected = String::new();
            let mut pressed = String::new();
            for (press, (code, mask)) in (0u32..).zip(&presses) {
                pressed.push(KEYS[usize::from(*code)]);
                for packet in (0u8..6).filter(|packet| mask >> packet & 1 == 1) {
                    let end = if packet >= 3 { 0x80 } else { 0 };
                    let duration = u16::from(packet.min(3) + 1) * 160;
                    let [high, low] = duration.to_be_bytes();
                    detected.extend(events.on_packet(
                        packet == 0,
                        press * 1200,
                        &[*code, end, high, low],
                    ));
                }
            }
            prop_assert_eq!(detected, pressed);
        }
    }
}
