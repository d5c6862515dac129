//! Counts a DTMF digit once if it arrives both in the media and by signalling. Many phones and
//! gateways send each digit by both RFC 4733 and SIP INFO. Pure.
//!
//! Digits are paired one by one, in either order. A repeated digit therefore counts twice, and a
//! peer that uses only one method, or switches mid-call, loses nothing.

use std::time::{Duration, Instant};

/// How much later a duplicate may arrive. It allows for two lost INFO requests, which are
/// retransmitted after 500 ms and 1 s (RFC 3261 §17.1.2.2).
const MATCH_WINDOW: Duration = Duration::from_secs(2);

/// More digits than a person presses within [`MATCH_WINDOW`]. Beyond this, the oldest is assumed to
/// have no duplicate.
const MAX_UNMATCHED: usize = 32;

/// The path by which a digit arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DtmfPath {
    /// As telephone-events, or as tones.
    Media,
    /// By SIP INFO.
    Signalling,
    /// As a tone, when tones are paired with telephone-events.
    Tone,
}

/// A leg's digits whose duplicates have not arrived yet, oldest first.
#[derive(Debug, Default)]
pub(crate) struct DtmfDedup(Vec<Unmatched>);

#[derive(Debug)]
struct Unmatched {
    path: DtmfPath,
    key: char,
    at: Instant,
}

impl DtmfDedup {
    /// Records a digit. Returns false if it duplicates one from another path.
    pub(crate) fn insert(&mut self, path: DtmfPath, key: char, now: Instant) -> bool {
        let key = key.to_ascii_uppercase();
        self.0.retain(|entry| now.saturating_duration_since(entry.at) < MATCH_WINDOW);
        let matching = self.0.iter().position(|entry| entry.path != path && entry.key == key);
        if let Some(matching) = matching {
            self.0.remove(matching);
            return false;
        }
        if self.0.len() == MAX_UNMATCHED {
            self.0.remove(0);
        }
        self.0.push(Unmatched { path, key, at: now });
        true
    }

    /// Extends the match window of the last media digit while its key is held, because some phones
    /// send the INFO only on release.
    pub(crate) fn on_key_held(&mut self, now: Instant) {
        if let Some(held) = self.0.iter_mut().rfind(|entry| entry.path == DtmfPath::Media) {
            held.at = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a script and returns the reported digits. Each step is the time in ms, `m` (media) or
    /// `s` (signalling), and the digit, or `-` for a packet of a held key.
    fn run_script(script: &str) -> String {
        let (mut dedup, start) = (DtmfDedup::default(), Instant::now());
        let mut reported = String::new();
        for step in script.split_whitespace() {
            let (ms, event) = step.split_at(step.find(['m', 's']).unwrap_or(0));
            let now = start + Duration::from_millis(ms.parse().unwrap_or(0));
            let path = if event.starts_with('m') { DtmfPath::Media } else { DtmfPath::Signalling };
            match event.chars().nth(1) {
                Some('-') | None => dedup.on_key_held(now),
                Some(key) => reported.extend(dedup.insert(path, key, now).then_some(key)),
            }
        }
        reported
    }

    #[test]
    fn each_digit_counts_once_on_any_path() {
        for (name, script, keys) in [
            ("events only", "0m1 200m1 400m2", "112"),
            ("INFO only", "0s1 200s1 400s2", "112"),
            ("both, events first", "0m1 80s1 500m2 580s2", "12"),
            ("both, INFO first", "0s1 80m1 500s2 580m2", "12"),
            ("same key twice, each by both methods", "0m1 80s1 200m1 280s1", "11"),
            ("same key twice, INFO after both events", "0m1 200m1 300s1 310s1", "11"),
            ("INFO out of order", "0m1 200m2 300s2 310s1", "12"),
            ("the method changes during the call", "0m1 3000s2 6000s2 6100m3", "1223"),
            ("same key by the other method much later", "0m1 2001s1", "11"),
            ("a retransmitted INFO", "0m1 1600s1", "1"),
            ("held for three seconds", "0m1 1000m- 2000m- 3000m- 3100s1", "1"),
            ("letters in either case", "0mA 80sa", "A"),
        ] {
            assert_eq!(run_script(script), keys, "{name}: {script}");
        }
    }

    #[test]
    fn unmatched_digits_are_bounded() {
        let (mut dedup, now) = (DtmfDedup::default(), Instant::now());
        assert!((0..1_000).all(|_| dedup.insert(DtmfPath::Media, '5', now)));
        assert_eq!(dedup.0.len(), MAX_UNMATCHED);
    }
}
