//! SRTP and SRTCP (RFC 3711) with keys from the SDP.

use bytes::BytesMut;
use rtc_srtp::context::Context;
use rtc_srtp::option::{srtcp_replay_protection, srtp_replay_protection};
use rtc_srtp::protection_profile::ProtectionProfile;

use super::socket::Port;
use crate::sdp::{MasterKey, SrtpKeys, Suite};

const KEY_LEN: usize = 16;
const REPLAY_WINDOW: usize = 128;
/// The library keeps state for every source that authenticates.
const MAX_SOURCES: usize = 64;

pub(crate) struct Srtp {
    keys: SrtpKeys,
    outbound: Context,
    inbound: Context,
    sources: Vec<[u8; 4]>,
}

impl Srtp {
    /// A direction whose key is unchanged keeps its rollover counter from `previous`.
    pub(crate) fn new(keys: SrtpKeys, previous: Option<Box<Self>>) -> Box<Self> {
        let context = |key| context(keys.suite, key);
        let Some(mut srtp) = previous.filter(|previous| previous.keys.suite == keys.suite) else {
            let (outbound, inbound) = (context(keys.local), context(keys.remote));
            return Box::new(Self { keys, outbound, inbound, sources: Vec::new() });
        };
        if srtp.keys.local != keys.local {
            srtp.outbound = context(keys.local);
        }
        if srtp.keys.remote != keys.remote {
            (srtp.inbound, srtp.sources) = (context(keys.remote), Vec::new());
        }
        srtp.keys = keys;
        srtp
    }

    pub(crate) fn encrypt(&mut self, port: Port, packet: &[u8]) -> Option<BytesMut> {
        match port {
            Port::Rtp => self.outbound.encrypt_rtp(packet).ok(),
            Port::Rtcp => self.outbound.encrypt_rtcp(packet).ok(),
        }
    }

    /// Returns `None` for a packet that is forged, damaged or replayed.
    pub(crate) fn decrypt(&mut self, port: Port, packet: &[u8]) -> Option<BytesMut> {
        let source = *packet.get(if port == Port::Rtp { 8 } else { 4 }..)?.first_chunk()?;
        let is_new = !self.sources.contains(&source);
        if is_new && self.sources.len() == MAX_SOURCES {
            return None;
        }
        let plaintext = match port {
            Port::Rtp => self.inbound.decrypt_rtp(packet).ok()?,
            Port::Rtcp => self.inbound.decrypt_rtcp(packet).ok()?,
        };
        self.sources.extend(is_new.then_some(source));
        Some(plaintext)
    }
}

fn context(suite: Suite, key: MasterKey) -> Context {
    let profile = match suite {
        Suite::Sha1_80 => ProtectionProfile::Aes128CmHmacSha1_80,
        Suite::Sha1_32 => ProtectionProfile::Aes128CmHmacSha1_32,
    };
    let (key, salt) = key.0.split_at(KEY_LEN);
    let provider = rtc_srtp::crypto::default_provider().expect("a provider is compiled in");
    let (rtp, rtcp) =
        (srtp_replay_protection(REPLAY_WINDOW), srtcp_replay_protection(REPLAY_WINDOW));
    Context::new(key, salt, profile, Some(rtp), Some(rtcp), provider.crypto())
        .expect("the key and salt have the profile's lengths")
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use yunling_fuzz::Target;

    use super::*;

    const RTP: &[u8] = b"\x80\x08\x00\x01\x00\x00\x00\xa0\x00\x00\x00\x07some audio";
    const RTCP: &[u8] = b"\x80\xc9\x00\x01\x00\x00\x00\x07";

    fn side(local: u8, remote: u8) -> Box<Srtp> {
        let (local, remote) = (MasterKey([local; 30]), MasterKey([remote; 30]));
        Srtp::new(SrtpKeys { suite: Suite::Sha1_80, local, remote }, None)
    }

    #[test]
    fn a_packet_is_accepted_once_and_only_with_the_right_key() {
        for (port, packet) in [(Port::Rtp, RTP), (Port::Rtcp, RTCP)] {
            let sent = side(1, 2).encrypt(port, packet).unwrap();
            assert_eq!(side(2, 3).decrypt(port, &sent), None);
            let mut receiver = side(2, 1);
            assert_eq!(receiver.decrypt(port, packet), None, "an unencrypted packet is rejected");
            assert_eq!(receiver.decrypt(port, &sent).unwrap(), packet);
            let mut renewed = Srtp::new(receiver.keys, Some(receiver));
            assert_eq!(renewed.decrypt(port, &sent), None, "replays fail after a re-INVITE too");
        }
    }

    #[test]
    fn a_changed_packet_is_dropped() {
        let seeds = [(Port::Rtp, RTP), (Port::Rtcp, RTCP)]
            .map(|(port, packet)| side(1, 2).encrypt(port, packet).unwrap().to_vec());
        let target = Target {
            name: "srtp",
            cargo_args: "test -p yunling-switch --lib media::transport::srtp",
            seeds: seeds.to_vec(),
            dictionary: &[],
            max_len: 1_600,
            limits: crate::fuzzing::LIMITS,
        };
        target.run(|input| {
            let plaintext = [Port::Rtp, Port::Rtcp].map(|port| side(2, 1).decrypt(port, input));
            let is_accepted = plaintext.iter().any(Option::is_some);
            assert_eq!(is_accepted, seeds.iter().any(|seed| seed == input));
            is_accepted
        });
    }
}
