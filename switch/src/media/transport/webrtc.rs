//! ICE-lite and DTLS-SRTP on a leg's RTP port. The rest of the media plane sees plain RTP.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Instant;

use str0m::config::{CryptoProvider, DtlsCert, Fingerprint};
use str0m::format::{Codec, FormatParams};
use str0m::media::{Frequency, MediaKind};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{RtpPacket, RtpWrite};
use str0m::{Candidate, Event, IceCreds, Input, Output, Rtc, RtcError};
use tokio_util::sync::CancellationToken;

use super::socket::Datagram;
use crate::media::rtp::header;
use crate::random;
use crate::sdp::{LocalWebRtc, RemoteWebRtc, TELEPHONE_EVENT, WebRtcKeys};

const MID: &str = "0";
/// The maximum number of SSRCs that a browser may use in one dialog.
const MAX_SOURCES: usize = 8;

/// The DTLS certificate of all legs.
pub(crate) struct Certificate {
    provider: Arc<CryptoProvider>,
    dtls: DtlsCert,
}

impl Certificate {
    pub(crate) fn generate() -> Option<Self> {
        let provider = Arc::new(str0m::crypto::from_feature_flags());
        Some(Self { dtls: provider.dtls_provider.generate_certificate()?, provider })
    }

    /// Generates the credentials for one dialog.
    pub(crate) fn offer(&self, candidate: SocketAddr) -> LocalWebRtc {
        let keys = WebRtcKeys {
            ufrag: hex::encode(random::bytes::<6>()),
            password: hex::encode(random::bytes::<16>()),
            fingerprint: self.provider.sha256_provider.sha256(&self.dtls.certificate),
        };
        LocalWebRtc { keys, candidate, ssrc: u32::from_be_bytes(random::bytes()).max(2) }
    }
}

/// One dialog's transport. It is created with the answer, so no timer runs while the phone rings.
pub(crate) struct WebRtc {
    rtc: Rtc,
    local: LocalWebRtc,
    remote: IceCreds,
    deadline: Instant,
    sources: Vec<u32>,
    index: PacketIndex,
    /// Datagrams from a connected browser, in all dialogs of the leg.
    received: u64,
    /// Taken and cancelled when ICE and DTLS have connected.
    connected: Option<CancellationToken>,
    decrypted_packet: Vec<u8>,
}

impl WebRtc {
    pub(crate) fn new(
        certificate: &Certificate,
        local: &LocalWebRtc,
        remote: &RemoteWebRtc,
        connected: CancellationToken,
        now: Instant,
    ) -> Result<Box<Self>, RtcError> {
        let credentials =
            |keys: &WebRtcKeys| IceCreds { ufrag: keys.ufrag.clone(), pass: keys.password.clone() };
        let mut config = Rtc::builder()
            .set_crypto_provider(Arc::clone(&certificate.provider))
            .set_dtls_cert(certificate.dtls.clone())
            .set_local_ice_credentials(credentials(&local.keys))
            .set_ice_lite(true)
            .set_rtp_mode(true)
            .clear_extension_map()
            .clear_codecs()
            .enable_pcma(true, false)
            .enable_pcmu(true, false);
        config.codec_config().add_config(
            TELEPHONE_EVENT.into(),
            None,
            Codec::Tele,
            Frequency::EIGHT_KHZ,
            None,
            FormatParams::default(),
        );
        let mut rtc = config.build(now);
        rtc.add_local_candidate(Candidate::host(local.candidate, Protocol::Udp)?);
        let mut api = rtc.direct_api();
        api.set_ice_controlling(false);
        api.set_remote_ice_credentials(credentials(&remote.keys));
        api.set_remote_fingerprint(Fingerprint {
            hash_func: "sha-256".into(),
            bytes: remote.keys.fingerprint.into(),
        });
        api.declare_media(MID.into(), MediaKind::Audio);
        api.declare_stream_tx(local.ssrc.into(), None, MID.into(), None);
        api.start_dtls(remote.is_passive)?;
        Ok(Box::new(Self {
            rtc,
            local: local.clone(),
            remote: credentials(&remote.keys),
            deadline: now,
            sources: Vec::new(),
            index: PacketIndex::default(),
            received: 0,
            connected: Some(connected),
            decrypted_packet: Vec::new(),
        }))
    }

    /// Replaces the transport for a new dialog. Within a dialog, only ICE credentials can change.
    pub(crate) fn install(mut self: Box<Self>, slot: &mut Option<Box<Self>>) {
        match slot {
            Some(current) if current.local == self.local => {
                current.rtc.direct_api().set_remote_ice_credentials(self.remote)
            }
            _ => {
                self.received = slot.as_ref().map_or(0, |old| old.received);
                *slot = Some(self);
            }
        }
    }

    pub(crate) fn received(&self) -> u64 {
        self.received
    }

    /// Encrypts and sends an RTP packet. Returns false if it was dropped.
    pub(crate) fn send(&mut self, socket: &UdpSocket, datagram: &[u8]) -> bool {
        let Some(packet) = header::parse(datagram).filter(|_| self.rtc.is_connected()) else {
            return false;
        };
        let Some(index) = self.index.assign(packet.sequence) else { return false };
        let now = Instant::now();
        if let Some(stream) = self.rtc.direct_api().stream_tx(&self.local.ssrc.into()) {
            let write = RtpWrite::new(
                packet.payload_type.into(),
                index.into(),
                packet.timestamp,
                now,
                packet.payload,
            );
            stream.write_rtp(write.marker(packet.marker));
        }
        self.drive(Input::Timeout(now), socket, |_| ());
        true
    }

    /// Handles a datagram, and passes the decrypted packet to `on_packet` if it is authentic RTP.
    pub(crate) fn receive(
        &mut self,
        socket: &UdpSocket,
        datagram: Datagram<'_>,
        on_packet: impl FnMut(&[u8]),
    ) {
        let Ok(received) =
            Receive::new(Protocol::Udp, datagram.from, self.local.candidate, datagram.bytes)
        else {
            return;
        };
        let input = Input::Receive(Instant::now(), received);
        if !self.rtc.accepts(&input) {
            return;
        }
        self.received += u64::from(self.rtc.is_connected());
        // An answer need not announce its SSRC. Types 64 to 95 are RTCP (RFC 5761 §4).
        if let Some(packet) = header::parse(datagram.bytes)
            && !(64..96).contains(&packet.payload_type)
            && !self.sources.contains(&packet.ssrc)
            && self.sources.len() < MAX_SOURCES
        {
            self.sources.push(packet.ssrc);
            self.rtc
                .direct_api()
                .expect_stream_rx(packet.ssrc.into(), None, MID.into(), None)
                .suppress_nack(true);
        }
        self.drive(input, socket, on_packet);
    }

    /// Runs the ICE, DTLS and RTCP timers. Called once for each frame, also on hold.
    pub(crate) fn on_timer(&mut self, socket: &UdpSocket, now: Instant) {
        if now >= self.deadline {
            self.drive(Input::Timeout(now), socket, |_| ());
        }
    }

    fn drive(&mut self, input: Input<'_>, socket: &UdpSocket, mut on_packet: impl FnMut(&[u8])) {
        if let Err(error) = self.rtc.handle_input(input) {
            tracing::debug!(%error, "ignored invalid WebRTC input");
        }
        self.deadline = loop {
            match self.rtc.poll_output() {
                Ok(Output::Timeout(deadline)) => break deadline,
                Ok(Output::Transmit(packet)) => {
                    let _best_effort = socket.send_to(&packet.contents, packet.destination);
                }
                Ok(Output::Event(Event::RtpPacket(packet))) => on_packet(self.serialise(&packet)),
                Ok(Output::Event(_)) => {}
                Err(error) => {
                    // The leg stays up: the platform reconnects it or gets `MediaLost`.
                    tracing::warn!(%error, "a WebRTC connection failed");
                    return self.rtc.disconnect();
                }
            }
        };
        if let Some(connected) = self.connected.take_if(|_| self.rtc.is_connected()) {
            connected.cancel();
        }
    }

    fn serialise(&mut self, RtpPacket { header, payload, .. }: &RtpPacket) -> &[u8] {
        let header = header::Header {
            marker: header.marker,
            payload_type: *header.payload_type,
            sequence: header.sequence_number,
            timestamp: header.timestamp,
            ssrc: *header.ssrc,
        };
        self.decrypted_packet.clear();
        self.decrypted_packet.extend_from_slice(&header.to_bytes());
        self.decrypted_packet.extend_from_slice(payload);
        &self.decrypted_packet
    }
}

/// Maps sequence numbers to SRTP indexes. Relayed packets may be reordered or duplicated, and an
/// index that is used twice breaks the encryption (RFC 3711 §9.1).
#[derive(Default)]
struct PacketIndex {
    highest: Option<(u16, u64)>,
    /// Bit `n` is set if the index `n` below the highest was used.
    used: u64,
}

impl PacketIndex {
    /// The first index. It allows for reordering, and is far from the first rollover.
    const FIRST: u64 = 1_000;

    fn assign(&mut self, sequence: u16) -> Option<u64> {
        let (last, index) = *self.highest.get_or_insert((sequence, Self::FIRST));
        let behind = last.wrapping_sub(sequence);
        if u64::from(behind) < Self::FIRST {
            let bit = 1u64.checked_shl(behind.into()).filter(|bit| self.used & bit == 0)?;
            self.used |= bit;
            return Some(index - u64::from(behind));
        }
        // The cap keeps the browser's rollover counter in step after a long outage.
        let ahead = sequence.wrapping_sub(last).min(1_000);
        self.used = self.used.unbounded_shl(ahead.into()) | 1;
        Some(self.highest.insert((sequence, index + u64::from(ahead))).1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_is_never_used_twice() {
        let mut index = PacketIndex::default();
        let indexes = [65_535, 1, 0, 0, 1, 65_000, 40_000].map(|sequence| index.assign(sequence));
        assert_eq!(indexes, [Some(1_000), Some(1_002), Some(1_001), None, None, None, Some(2_002)]);
    }
}
