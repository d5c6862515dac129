//! Stores our side of a session, and continues it in another process (RFC 3264 §8.3.1).

use yunling_switch_contract::SdpState;

use super::sdes::{Crypto, MasterKey};
use super::{Direction, Session};
use crate::random;

/// Precedes the key in `a=crypto`.
const KEY_PREFIX: &str = "inline:";

impl Session {
    /// Returns the state to store. It has no key, and a hold changes only its version.
    pub(crate) fn state(&self) -> SdpState {
        let is_direction = |line: &str| {
            Direction::ALL.iter().any(|direction| line.strip_prefix("a=") == Some(direction.name()))
        };
        let lines = self.media.lines().filter(|line| !is_direction(line));
        let lines = lines.filter_map(|line| line.split_inclusive(KEY_PREFIX).next());
        let media = lines.collect::<Vec<_>>().join("\n");
        SdpState { origin: self.origin, version: self.version, media }
    }

    /// Makes the current description an offer of the stored streams and payload types, with our
    /// own address and a new key. Without stored state, it offers all our codecs.
    pub(crate) fn restore(&mut self, state: Option<&SdpState>) {
        let Some(state) = state else {
            self.offer();
            return;
        };
        (self.origin, self.version, self.has_offered) = (state.origin, state.version, true);
        // The call stays as it was negotiated, even if its trunk's setting has changed since.
        self.requires_srtp &= state.media.contains(KEY_PREFIX);
        let mut side = 0;
        for line in state.media.lines() {
            let mut restored = format!("{line}\r\n");
            match line.splitn(3, ' ').collect::<Vec<_>>()[..] {
                [kind, "0", _] if kind.starts_with("m=") => {
                    self.rejected_streams[side].push_str(&restored);
                }
                ["m=audio", _, formats] => {
                    side = 1;
                    self.requires_srtp |= formats.starts_with("RTP/SAVP");
                    restored = format!("m=audio {} {formats}\r\na=sendrecv\r\n", self.local.port());
                }
                [mapping, "telephone-event/8000"] => {
                    let event = mapping.trim_start_matches("a=rtpmap:").parse().ok();
                    let dynamic = event.filter(|event| *event >= 96);
                    self.telephone_event = dynamic.unwrap_or(self.telephone_event);
                }
                [tag, suite, KEY_PREFIX] => {
                    let tag = tag.trim_start_matches("a=crypto:");
                    self.crypto = Crypto::new(tag, suite, MasterKey(random::bytes()));
                    restored = self.crypto.as_ref().map(Crypto::line).unwrap_or_default();
                }
                _ => {}
            }
            self.media.push_str(&restored);
        }
    }

    /// Skips versions that another process may have used. Peers ignore a version that they know.
    pub(crate) fn skip_versions(&mut self, count: u32) {
        self.version = self.version.saturating_add(count);
    }
}
