//! A phone's audio. Plain RTP and WebRTC send the same frames on the same schedule.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use str0m::change::SdpOffer;
use str0m::net::{Protocol, Receive};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, Input, Output, Rtc};

use super::spawn;

const FRAME_MS: u64 = 20;
const SAMPLES: u32 = 160;
const PCMA: u8 = 8;
/// Differs from silence and ringback, so only the other phone's audio is counted.
const AUDIO: [u8; SAMPLES as usize] = [0x42; _];

pub(super) struct Leg {
    address: IpAddr,
    epoch: tokio::time::Instant,
    frames_heard: AtomicU64,
}

impl Leg {
    /// `index` spreads the legs evenly over a frame, because bursts would be cheaper to relay.
    pub(super) fn new(address: IpAddr, epoch: tokio::time::Instant, index: usize) -> Self {
        let epoch = epoch + Duration::from_millis(index as u64 % FRAME_MS);
        Self { address, epoch, frames_heard: AtomicU64::new(0) }
    }

    pub(super) fn heard_ms(&self) -> u64 {
        self.frames_heard.load(Ordering::Relaxed) * FRAME_MS
    }

    /// Starts plain RTP and returns the SDP answer.
    pub(super) fn answer_rtp(self: Arc<Self>, offer: &str) -> Result<String> {
        let field = |prefix: &str| {
            let value = offer.lines().find_map(|line| line.strip_prefix(prefix)?.split(' ').next());
            value.with_context(|| format!("the offer has no {prefix}"))
        };
        let node = SocketAddr::new(field("c=IN IP4 ")?.parse()?, field("m=audio ")?.parse()?);
        let socket = self.bind()?;
        let (ip, port) = (self.address, socket.local_addr()?.port());
        self.spawn_frame_loop(move |leg, frame| {
            let first_word = 0x8000_0000 | u32::from(PCMA) << 16 | frame & 0xffff;
            let header = [first_word, frame * SAMPLES, port.into()].map(u32::to_be_bytes);
            socket.send_to(&[header.as_flattened(), &AUDIO].concat(), node)?;
            let mut buffer = [0; 2_048];
            while let Ok(length) = socket.recv(&mut buffer) {
                leg.count_frame(&buffer[..length]);
            }
            Ok(())
        });
        Ok(format!(
            "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP {PCMA} 101\r\na=rtpmap:101 telephone-event/8000\r\n"
        ))
    }

    /// Starts ICE, DTLS and SRTP and returns the SDP answer.
    pub(super) fn answer_webrtc(self: Arc<Self>, offer: &str) -> Result<String> {
        let socket = self.bind()?;
        let mut rtc =
            Rtc::builder().set_rtp_mode(true).enable_pcma(true, false).build(Instant::now());
        rtc.add_local_candidate(Candidate::host(socket.local_addr()?, "udp")?);
        let answer = rtc.sdp_api().accept_offer(SdpOffer::from_sdp_string(offer)?)?;
        self.spawn_frame_loop(move |leg, frame| {
            let now = Instant::now();
            if rtc.is_connected() {
                let sequence = u64::from(frame).into();
                let packet = RtpWrite::new(PCMA.into(), sequence, frame * SAMPLES, now, AUDIO);
                let mut api = rtc.direct_api();
                api.stream_tx_by_mid("0".into(), None)
                    .context("no audio stream")?
                    .write_rtp(packet);
            }
            rtc.handle_input(Input::Timeout(now))?;
            leg.drive(&mut rtc, &socket)
        });
        Ok(answer.to_sdp_string())
    }

    fn drive(&self, rtc: &mut Rtc, socket: &UdpSocket) -> Result<()> {
        let (local, mut buffer) = (socket.local_addr()?, [0; 2_048]);
        loop {
            match rtc.poll_output()? {
                Output::Transmit(packet) => {
                    socket.send_to(&packet.contents, packet.destination)?;
                }
                Output::Event(Event::RtpPacket(packet)) => self.count_frame(&packet.payload),
                Output::Event(_) => {}
                Output::Timeout(_) => {
                    let Ok((length, from)) = socket.recv_from(&mut buffer) else { return Ok(()) };
                    let datagram = Receive::new(Protocol::Udp, from, local, &buffer[..length])?;
                    rtc.handle_input(Input::Receive(Instant::now(), datagram))?;
                }
            }
        }
    }

    fn bind(&self) -> Result<UdpSocket> {
        let socket = UdpSocket::bind((self.address, 0))?;
        socket.set_nonblocking(true)?;
        Ok(socket)
    }

    fn count_frame(&self, bytes: &[u8]) {
        self.frames_heard.fetch_add(bytes.ends_with(&AUDIO).into(), Ordering::Relaxed);
    }

    fn spawn_frame_loop(
        self: Arc<Self>,
        mut on_frame: impl FnMut(&Self, u32) -> Result<()> + Send + 'static,
    ) {
        spawn(async move {
            let mut frame = u32::try_from(self.epoch.elapsed().as_millis() / u128::from(FRAME_MS))?;
            loop {
                frame += 1;
                tokio::time::sleep_until(self.epoch + Duration::from_millis(FRAME_MS) * frame)
                    .await;
                on_frame(&self, frame)?;
            }
        });
    }
}
