//! A cursor over a play's items. It yields encoded samples frame by frame, without gaps between
//! items.

use yunling_switch_contract::{Codec, PlayId, PlayItem, SAMPLE_RATE_HZ};

/// The playback position within a play.
#[derive(Debug)]
pub(super) struct Playout {
    play: PlayId,
    items: Vec<PlayItem>,
    /// The current item.
    index: usize,
    /// The number of samples consumed from the current item.
    offset: u64,
    /// Whether the play loops.
    repeats: bool,
}

impl Playout {
    pub(super) fn new(play: PlayId, items: Vec<PlayItem>) -> Self {
        Self { play, items, index: 0, offset: 0, repeats: false }
    }

    /// Creates a looping play. A play without samples still finishes.
    pub(super) fn repeated(play: PlayId, items: Vec<PlayItem>) -> Self {
        let has_samples = items.iter().any(|item| match item {
            PlayItem::Prompt(prompt) => prompt.duration_ms() > 0,
            PlayItem::Silence { ms } => *ms > 0,
            PlayItem::Mark(_) => false,
        });
        Self { repeats: has_samples, ..Self::new(play, items) }
    }

    pub(super) fn play(&self) -> PlayId {
        self.play
    }

    /// Whether every sample was consumed and every mark passed.
    pub(super) fn is_finished(&self) -> bool {
        self.index == self.items.len()
    }

    /// Fills a frame with as many samples as remain, and returns their number. 0 means that the
    /// play ended with the previous frame. A mark is reported with the frame that holds the first
    /// sample after it, and a trailing mark with the first frame that is not full.
    ///
    /// The codec may change between frames, since both laws hold the same samples.
    pub(super) fn fill(
        &mut self,
        frame: &mut [u8],
        codec: Codec,
        mut on_mark: impl FnMut(u32),
    ) -> usize {
        let mut filled = 0;
        while filled < frame.len()
            && let Some(item) = self.items.get(self.index)
        {
            let space = frame.len() - filled;
            let (length, copied) = match item {
                PlayItem::Mark(mark) => {
                    on_mark(*mark);
                    (0, 0)
                }
                PlayItem::Silence { ms } => {
                    let length = u64::from(*ms) * u64::from(SAMPLE_RATE_HZ / 1_000);
                    let count =
                        usize::try_from(length - self.offset).unwrap_or(usize::MAX).min(space);
                    frame[filled..filled + count].fill(codec.silence());
                    (length, count)
                }
                PlayItem::Prompt(prompt) => {
                    let samples = prompt.samples(codec);
                    // A prompt's length fits in `usize`.
                    let offset = usize::try_from(self.offset).unwrap_or(usize::MAX);
                    let remaining = samples.get(offset..).unwrap_or_default();
                    let count = remaining.len().min(space);
                    frame[filled..filled + count].copy_from_slice(&remaining[..count]);
                    (samples.len() as u64, count)
                }
            };
            filled += copied;
            self.offset += copied as u64;
            if self.offset >= length {
                self.index += 1;
                self.offset = 0;
                if self.repeats && self.is_finished() {
                    self.index = 0;
                }
            }
        }
        filled
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;
    use yunling_switch_contract::Prompt;

    use super::*;

    /// Builds a prompt whose µ-law bytes are the complement of its A-law bytes, to distinguish
    /// them.
    fn prompt(samples: &[u8]) -> PlayItem {
        let ulaw: Arc<[u8]> = samples.iter().map(|sample| !sample).collect();
        PlayItem::Prompt(Prompt::new("test", Arc::from(samples), ulaw))
    }

    /// Plays to the end. Returns all samples, and each mark with the index of the frame that
    /// reported it.
    fn play(items: Vec<PlayItem>, frame: usize) -> (Vec<u8>, Vec<(u32, usize)>) {
        let mut playout = Playout::new(PlayId(1), items);
        let (mut samples, mut marks) = (Vec::new(), Vec::new());
        let mut buffer = vec![0; frame];
        for number in 0.. {
            let filled = playout.fill(&mut buffer, Codec::Pcma, |mark| marks.push((mark, number)));
            samples.extend_from_slice(&buffer[..filled]);
            if filled == 0 {
                break;
            }
            assert!(filled == frame || playout.is_finished(), "only the last frame may be short");
        }
        assert!(playout.is_finished());
        (samples, marks)
    }

    #[test]
    fn items_join_within_a_frame() {
        let items = vec![prompt(&[1, 2, 3]), PlayItem::Silence { ms: 1 }, prompt(&[4, 5])];
        let silence = Codec::Pcma.silence();
        let mut expected = vec![1, 2, 3];
        expected.extend([silence; 8]);
        expected.extend([4, 5]);
        assert_eq!(play(items, 4).0, expected);
    }

    #[test]
    fn marks_come_with_the_sample_after_them() {
        let items = || {
            vec![
                PlayItem::Mark(0),
                prompt(&[1, 2, 3, 4]),
                PlayItem::Mark(1),
                PlayItem::Mark(2),
                prompt(&[5]),
                PlayItem::Mark(3),
            ]
        };
        assert_eq!(play(items(), 4).1, [(0, 0), (1, 1), (2, 1), (3, 1)]);
        assert_eq!(play(items(), 5).1, [(0, 0), (1, 0), (2, 0), (3, 1)]);
    }

    #[test]
    fn an_empty_play_finishes_at_once() {
        for items in [vec![], vec![PlayItem::Silence { ms: 0 }], vec![prompt(&[])]] {
            assert_eq!(play(items, 160), (vec![], vec![]));
        }
        assert_eq!(play(vec![PlayItem::Mark(7)], 160), (vec![], vec![(7, 0)]));
    }

    #[test]
    fn a_repeated_play_loops_without_a_gap() {
        let mut playout = Playout::repeated(PlayId(1), vec![prompt(&[1, 2, 3]), PlayItem::Mark(4)]);
        let mut marks = 0;
        let mut frame = [0; 5];
        assert_eq!(playout.fill(&mut frame, Codec::Pcma, |_| marks += 1), 5);
        assert_eq!((frame, marks), ([1, 2, 3, 1, 2], 1));
        assert!(!playout.is_finished());
        for items in [vec![], vec![PlayItem::Mark(1)], vec![PlayItem::Silence { ms: 0 }]] {
            let mut empty = Playout::repeated(PlayId(1), items);
            assert_eq!(empty.fill(&mut frame, Codec::Pcma, |_| ()), 0);
            assert!(empty.is_finished());
        }
    }

    #[test]
    fn the_codec_may_change_between_frames() {
        let mut playout = Playout::new(PlayId(1), vec![prompt(&[1, 2, 3, 4])]);
        let mut frame = [0; 2];
        playout.fill(&mut frame, Codec::Pcma, |_| ());
        assert_eq!(frame, [1, 2]);
        playout.fill(&mut frame, Codec::Pcmu, |_| ());
        assert_eq!(frame, [!3, !4]);
    }

    proptest! {
        #[test]
        fn every_sample_comes_once_in_order(
            lengths in prop::collection::vec(0usize..700, 0..12), frame in 1usize..481,
        ) {
            let all: Vec<u8> = (0u32..).map(|n| n.to_le_bytes()[0]).take(lengths.iter().sum()).collect();
            let mut rest = &all[..];
            let mut items = Vec::new();
            for (number, length) in (0u32..).zip(&lengths) {
                let (head, tail) = rest.split_at(*length);
                rest = tail;
                items.push(prompt(head));
                items.push(PlayItem::Mark(number));
            }
            let (samples, marks) = play(items, frame);
            prop_assert_eq!(samples, all);
            prop_assert!(marks.iter().map(|mark| mark.0).eq((0u32..).take(lengths.len())));
        }
    }
}
