//! Resumes a caller's music where an announcement or the end of a hold interrupted it.

use std::time::Duration;

use yunling_domain::Micros;
use yunling_switch_contract::{PlayItem, Prompt};

#[derive(Debug, Default)]
pub(super) struct Music {
    name: String,
    played: Duration,
    playing_since: Option<Micros>,
}

impl Music {
    /// Returns the items of a looping play that resumes `music`. Different music starts from its
    /// beginning.
    pub(super) fn resume(&mut self, music: &Prompt, now: Micros) -> Vec<PlayItem> {
        self.pause(now);
        if self.name != music.name() {
            *self = Self { name: music.name().to_owned(), ..Self::default() };
        }
        self.playing_since = Some(now);
        let offset_ms = self.played.as_millis() % u128::from(music.duration_ms().max(1));
        let (played, rest) = music.split_at_ms(u32::try_from(offset_ms).unwrap_or_default());
        vec![PlayItem::Prompt(rest), PlayItem::Prompt(played)]
    }

    pub(super) fn pause(&mut self, now: Micros) {
        let ms = self.playing_since.take().map_or(0, |since| now.ms_since(since));
        self.played += Duration::from_millis(ms.try_into().unwrap_or_default());
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use yunling_switch_contract::Codec;

    use super::*;

    /// Returns four seconds of audio in which each sample is the number of its second.
    fn music(name: &str) -> Prompt {
        let samples: Arc<[u8]> = (0..4).flat_map(|second| [second; 8_000]).collect();
        Prompt::new(name, Arc::clone(&samples), samples)
    }

    fn seconds(items: &[PlayItem]) -> Vec<u8> {
        let samples = items.iter().flat_map(|item| match item {
            PlayItem::Prompt(prompt) => prompt.samples(Codec::Pcma),
            other => panic!("{other:?}"),
        });
        samples.step_by(8_000).copied().collect()
    }

    #[test]
    fn music_continues_after_each_interruption() {
        let (mut state, at) = (Music::default(), |second: i64| Micros(second * 1_000_000));
        assert_eq!(seconds(&state.resume(&music("jazz"), at(0))), [0, 1, 2, 3]);
        state.pause(at(1));
        state.pause(at(5));
        assert_eq!(seconds(&state.resume(&music("jazz"), at(7))), [1, 2, 3, 0]);
        state.pause(at(12));
        assert_eq!(seconds(&state.resume(&music("jazz"), at(20))), [2, 3, 0, 1]);
        assert_eq!(seconds(&state.resume(&music("folk"), at(21))), [0, 1, 2, 3]);
    }
}
