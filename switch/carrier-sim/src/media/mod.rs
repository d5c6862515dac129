//! One call's RTP: its socket, sent frames, received packets and statistics.
//!
//! The kernel timestamps each packet on arrival, so spacing is exact although the socket is read
//! only every 20 ms. Without a wake-up per packet, hundreds of calls need only a small share of a
//! core.

pub(crate) mod audio_receiver;
pub(crate) mod audio_sender;
pub(crate) mod g711;
pub(crate) mod packet_log;
pub(crate) mod ports;
pub(crate) mod rtp;
pub(crate) mod sounds;
pub(crate) mod spacing;
pub(crate) mod tone;
pub(crate) mod track;

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::os::fd::AsRawFd;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use fastrand::Rng;
use nix::sys::socket::{
    ControlMessageOwned, MsgFlags, SockaddrStorage, recvmsg, setsockopt, sockopt,
};
use nix::sys::time::TimeSpec;
use serde::Serialize;

use self::audio_receiver::AudioReceiver;
use self::audio_sender::{AudioSender, PacketContent};
use self::g711::FRAME_SAMPLES;
use self::rtp::{HEADER_BYTES, Header};
use self::spacing::{SpacingHistogram, SpacingStats};
use crate::clock::Clock;
use crate::rng;
use crate::sip::sdp::MediaParams;

const FRAME_TIME: Duration = Duration::from_millis(20);
/// The most frames sent at once after a stall. The rest are skipped.
const MAX_CATCH_UP_FRAMES: u32 = 5;
/// The same for an announcement, which is not recognised with a gap in it.
const MAX_ANNOUNCEMENT_CATCH_UP_FRAMES: u32 = 100;

/// Buffers that all calls share.
pub(crate) struct Scratch {
    packet: [u8; 2_048],
    control: Vec<u8>,
}

impl Default for Scratch {
    fn default() -> Self {
        Self { packet: [0; 2_048], control: nix::cmsg_space!(TimeSpec) }
    }
}

/// A media event for the event log.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum MediaEvent {
    /// The peer pressed a key (telephone-event).
    Key(char),
    /// The recording failed, but the call continues.
    RecordingFailed(String),
}

/// One call's final RTP statistics.
#[derive(Debug, Serialize)]
pub(crate) struct RtpStats {
    /// Packets received, excluding duplicates.
    packets: u64,
    /// Packets missing by sequence number, including simulated loss.
    lost: u64,
    /// Received packets dropped by simulated loss.
    dropped: u64,
    late: u64,
    duplicates: u64,
    timestamp_faults: u64,
    restarts: u64,
    /// Packets from a host other than the offer's, or with an unknown payload type.
    foreign: u64,
    /// RTCP packets received on the RTP port.
    rtcp: u64,
    sent: u64,
    /// Outgoing packets dropped by simulated loss.
    sent_dropped: u64,
    /// The maximum lateness of an outgoing packet, which shows how busy the machine was.
    sent_late_max_ms: u64,
    #[serde(flatten)]
    evenness: Option<SpacingStats>,
}

/// One call's media.
pub(crate) struct Media {
    socket: UdpSocket,
    params: MediaParams,
    receiver: AudioReceiver,
    sender: AudioSender,
    rng: Rng,
    clock: Clock,
    loss_percent: f32,
    next_header: Header,
    sending: bool,
    muted: bool,
    next_due: Instant,
    max_catch_up_frames: u32,
    last_received: Instant,
    spacing: SpacingHistogram,
    last_arrival: Option<(u16, i64)>,
    last_key_timestamp: Option<u32>,
    /// Media time since the first packet of the key that is being sent.
    key_elapsed: u32,
    counts: Counters,
}

#[derive(Debug, Default)]
struct Counters {
    dropped: u64,
    foreign: u64,
    rtcp: u64,
    sent: u64,
    sent_dropped: u64,
    sent_late_max: Duration,
}

impl Media {
    /// Starts receiving. Sending begins with [`Media::start_sending`].
    ///
    /// # Errors
    /// If the socket cannot be made non-blocking.
    pub(crate) fn new(
        socket: UdpSocket,
        params: MediaParams,
        receiver: AudioReceiver,
        sender: AudioSender,
        mut rng: Rng,
        loss_percent: f32,
        (clock, now): (Clock, Instant),
    ) -> io::Result<Self> {
        socket.set_nonblocking(true)?;
        // Without kernel timestamps, the time of reading counts as the arrival time.
        let _ = setsockopt(&socket, sockopt::ReceiveTimestampns, &true);
        let next_header = Header {
            marker: true,
            payload_type: 0,
            sequence: rng.u16(..),
            timestamp: rng.u32(..),
            ssrc: rng.u32(..),
        };
        Ok(Self {
            socket,
            params,
            receiver,
            sender,
            rng,
            clock,
            loss_percent,
            next_header,
            sending: false,
            muted: false,
            next_due: now,
            max_catch_up_frames: MAX_CATCH_UP_FRAMES,
            last_received: now,
            spacing: SpacingHistogram::default(),
            last_arrival: None,
            last_key_timestamp: None,
            key_elapsed: 0,
            counts: Counters::default(),
        })
    }

    pub(crate) fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    pub(crate) fn params(&self) -> &MediaParams {
        &self.params
    }

    /// Applies the parameters of a re-INVITE or UPDATE. The codec must not change, because a
    /// recording uses one law, so the handset offers only the current one.
    pub(crate) fn set_params(&mut self, params: MediaParams, now: Instant) {
        self.params = params;
        self.last_received = now;
    }

    pub(crate) fn receiver(&mut self) -> &mut AudioReceiver {
        &mut self.receiver
    }

    pub(crate) fn sender(&mut self) -> &mut AudioSender {
        &mut self.sender
    }

    pub(crate) fn start_sending(&mut self, now: Instant) {
        if !self.sending {
            self.sending = true;
            self.next_due = now;
        }
        self.last_received = now;
    }

    /// Plays `once`, and then repeats `looped`.
    pub(crate) fn play_announcement(&mut self, once: &[i16], looped: &[i16]) {
        self.sender.play(sounds::Sound::from_pcm(once));
        self.sender.set_background(sounds::Sound::from_pcm(looped));
        self.max_catch_up_frames = MAX_ANNOUNCEMENT_CATCH_UP_FRAMES;
    }

    /// Stops or resumes sending.
    pub(crate) fn mute(&mut self, muted: bool) {
        self.muted = muted;
    }

    /// Returns the time since the last packet, or `None` while on hold, when none is expected.
    pub(crate) fn idle_for(&self, now: Instant) -> Option<Duration> {
        let expects_rtp = self.params.direction.receives();
        expects_rtp.then(|| now.saturating_duration_since(self.last_received))
    }

    /// Receives pending packets and sends due frames, at most every 20 ms.
    pub(crate) fn tick(
        &mut self,
        now: Instant,
        scratch: &mut Scratch,
        events: &mut Vec<MediaEvent>,
    ) {
        if now < self.next_due {
            return;
        }
        self.receive(now, scratch, events);
        if self.sending {
            let lateness = now.saturating_duration_since(self.next_due);
            self.counts.sent_late_max = self.counts.sent_late_max.max(lateness);
        }
        for _ in 0..self.max_catch_up_frames {
            if now < self.next_due {
                return;
            }
            self.send();
            self.next_due += FRAME_TIME;
        }
        while self.next_due <= now {
            self.next_header.timestamp =
                self.next_header.timestamp.wrapping_add(FRAME_SAMPLES as u32);
            self.next_due += FRAME_TIME;
        }
    }

    fn send(&mut self) {
        if !self.sending {
            return;
        }
        if self.muted || !self.params.direction.sends() {
            // The timestamp advances, and the next packet starts a talk spurt (RFC 3551 §4.1).
            self.next_header.timestamp =
                self.next_header.timestamp.wrapping_add(FRAME_SAMPLES as u32);
            self.next_header.marker = true;
            return;
        }
        let mut packet = [0; HEADER_BYTES + FRAME_SAMPLES];
        let mut frame = [0; FRAME_SAMPLES];
        let header = self.next_header;
        let (header, payload_length) = match self
            .sender
            .next_packet(&mut frame, self.clock.samples(self.next_due))
        {
            PacketContent::Audio => {
                packet[HEADER_BYTES..].copy_from_slice(&frame);
                self.next_header.timestamp = header.timestamp.wrapping_add(FRAME_SAMPLES as u32);
                self.next_header.marker = false;
                (Header { payload_type: self.params.payload_type(), ..header }, FRAME_SAMPLES)
            }
            PacketContent::Key { payload, first } => {
                packet[HEADER_BYTES..HEADER_BYTES + 4].copy_from_slice(&payload);
                // All packets of a key carry its first timestamp, while the stream's clock
                // advances.
                let elapsed = if first { 0 } else { self.key_elapsed };
                self.key_elapsed = elapsed + FRAME_SAMPLES as u32;
                self.next_header.timestamp = header.timestamp.wrapping_add(FRAME_SAMPLES as u32);
                let header = Header {
                    payload_type: self.params.dtmf_payload_type.unwrap_or(101),
                    timestamp: header.timestamp.wrapping_sub(elapsed),
                    marker: first,
                    ..header
                };
                (header, 4)
            }
        };
        self.next_header.sequence = header.sequence.wrapping_add(1);
        let mut header_bytes = [0; HEADER_BYTES];
        header.write(&mut header_bytes);
        packet[..HEADER_BYTES].copy_from_slice(&header_bytes);
        if rng::chance_percent(&mut self.rng, self.loss_percent) {
            self.counts.sent_dropped += 1;
        } else if let Some(remote) = self.params.remote {
            // If the socket buffer is full or the peer has gone, the packet is lost, as on a real
            // network.
            if self.socket.send_to(&packet[..HEADER_BYTES + payload_length], remote).is_ok() {
                self.counts.sent += 1;
            }
        }
    }

    fn receive(&mut self, now: Instant, scratch: &mut Scratch, events: &mut Vec<MediaEvent>) {
        // No call needs more per tick. Any excess is read on the next one.
        for _ in 0..64 {
            let mut buffers = [IoSliceMut::new(&mut scratch.packet)];
            let received = recvmsg::<SockaddrStorage>(
                self.socket.as_raw_fd(),
                &mut buffers,
                Some(&mut scratch.control),
                MsgFlags::MSG_DONTWAIT,
            );
            let Ok(received) = received else { return };
            let stamp = received.cmsgs().ok().and_then(|mut messages| {
                messages.find_map(|message| match message {
                    ControlMessageOwned::ScmTimestampns(stamp) => Some(microseconds(&stamp)),
                    _ => None,
                })
            });
            let (length, source) = (received.bytes, received.address.and_then(ip_of));
            self.on_packet(now, &scratch.packet[..length], source, stamp, events);
        }
    }

    fn on_packet(
        &mut self,
        now: Instant,
        packet: &[u8],
        source: Option<IpAddr>,
        stamp_us: Option<i64>,
        events: &mut Vec<MediaEvent>,
    ) {
        if rtp::is_rtcp(packet) {
            self.counts.rtcp += 1;
            return;
        }
        let remote_ip = self.params.remote.map(|remote| remote.ip());
        let is_negotiated = |payload_type| {
            payload_type == self.params.payload_type()
                || Some(payload_type) == self.params.dtmf_payload_type
        };
        let (header, payload) = match rtp::read(packet) {
            Some((header, payload))
                if is_negotiated(header.payload_type)
                    && (remote_ip.is_none() || source == remote_ip) =>
            {
                (header, payload)
            }
            _ => {
                self.counts.foreign += 1;
                return;
            }
        };
        self.last_received = now;
        if let Some(stamp_us) = stamp_us {
            if let Some((sequence, previous_us)) = self.last_arrival
                && sequence.wrapping_add(1) == header.sequence
            {
                self.spacing.add(u64::try_from(stamp_us - previous_us).unwrap_or(0));
            }
            self.last_arrival = Some((header.sequence, stamp_us));
        }
        if rng::chance_percent(&mut self.rng, self.loss_percent) {
            self.counts.dropped += 1;
            return;
        }
        let result = if header.payload_type == self.params.payload_type() {
            let at_us = stamp_us.unwrap_or_else(|| self.clock.unix_us(now));
            self.receiver.receive_audio(now, at_us, &header, payload)
        } else {
            events.extend(self.on_dtmf_packet(&header, payload));
            self.receiver.receive_event(&header)
        };
        if let Err(error) = result {
            events.push(MediaEvent::RecordingFailed(error.to_string()));
        }
    }

    /// Reports a key once, at its first end packet.
    fn on_dtmf_packet(&mut self, header: &Header, payload: &[u8]) -> Option<MediaEvent> {
        let &[event, flags, ..] = payload else {
            return None;
        };
        if flags & 0x80 == 0 || self.last_key_timestamp == Some(header.timestamp) {
            return None;
        }
        self.last_key_timestamp = Some(header.timestamp);
        audio_sender::key_for_event(event).map(MediaEvent::Key)
    }

    /// Receives pending packets, finishes the recording and returns the statistics.
    pub(crate) fn finish(
        mut self,
        now: Instant,
        scratch: &mut Scratch,
    ) -> (RtpStats, Result<Option<PathBuf>, hound::Error>) {
        // The call has ended, so any last media events are discarded.
        self.receive(now, scratch, &mut Vec::new());
        let recording = self.receiver.finish();
        let track_counts = self.receiver.track().counts();
        let stats = RtpStats {
            packets: track_counts.packets,
            lost: self.receiver.track().lost(),
            dropped: self.counts.dropped,
            late: track_counts.late,
            duplicates: track_counts.duplicates,
            timestamp_faults: track_counts.timestamp_faults,
            restarts: track_counts.restarts,
            foreign: self.counts.foreign,
            rtcp: self.counts.rtcp,
            sent: self.counts.sent,
            sent_dropped: self.counts.sent_dropped,
            sent_late_max_ms: u64::try_from(self.counts.sent_late_max.as_millis())
                .unwrap_or(u64::MAX),
            evenness: self.spacing.stats(),
        };
        (stats, recording)
    }
}

fn microseconds(stamp: &TimeSpec) -> i64 {
    stamp.tv_sec() * 1_000_000 + stamp.tv_nsec() / 1_000
}

fn ip_of(address: SockaddrStorage) -> Option<IpAddr> {
    let v4 = address.as_sockaddr_in().map(|v4| IpAddr::from(v4.ip()));
    v4.or_else(|| address.as_sockaddr_in6().map(|v6| IpAddr::from(v6.ip())))
}
