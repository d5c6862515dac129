//! A phone that answers one call and measures the spacing of its RTP packets.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use super::rig::TIMEOUT;

#[derive(Debug, Default)]
pub(crate) struct PhoneStats {
    /// The intervals between consecutive packets.
    pub gaps: Vec<Duration>,
    /// The number of retransmitted INVITEs.
    pub repeated_invites: usize,
}

impl PhoneStats {
    /// Returns the fraction of gaps of at most `ms` milliseconds.
    pub(crate) fn fraction_within(&self, ms: u64) -> f64 {
        let within = self.gaps.iter().filter(|gap| **gap <= Duration::from_millis(ms)).count();
        within as f64 / self.gaps.len().max(1) as f64
    }

    pub(crate) fn max_gap(&self) -> Duration {
        self.gaps.iter().max().copied().unwrap_or_default()
    }
}

/// A phone that waits for its call.
pub(crate) struct Phone {
    sip: UdpSocket,
    rtp: UdpSocket,
    rtcp: UdpSocket,
    stop: Arc<AtomicBool>,
}

/// A phone in a call.
pub(crate) struct PhoneCall {
    pub sip: Arc<UdpSocket>,
    pub rtp: Arc<UdpSocket>,
    pub rtcp: Arc<UdpSocket>,
    pub invite: String,
    /// The engine's RTP address.
    pub media: SocketAddr,
    stop: Arc<AtomicBool>,
    threads: Vec<JoinHandle<PhoneStats>>,
}

impl Phone {
    pub(crate) fn new() -> Self {
        let socket = || {
            let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
            socket.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
            socket
        };
        Self { sip: socket(), rtp: socket(), rtcp: socket(), stop: Arc::default() }
    }

    pub(crate) fn port(&self) -> u16 {
        self.sip.local_addr().unwrap().port()
    }

    /// Waits for an INVITE and answers it. Background threads then respond to requests with 200 and
    /// measure the RTP.
    pub(crate) fn answer(self) -> PhoneCall {
        let since = Instant::now();
        let mut buffer = [0; 8_192];
        let (invite, engine) = loop {
            assert!(since.elapsed() < TIMEOUT, "no INVITE arrived");
            let Ok((length, from)) = self.sip.recv_from(&mut buffer) else { continue };
            let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
            if text.starts_with("INVITE ") {
                break (text, from);
            }
        };
        let port = |socket: &UdpSocket| socket.local_addr().unwrap().port();
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
             m=audio {} RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\na=rtcp:{}\r\n",
            port(&self.rtp),
            port(&self.rtcp),
        );
        let answer = response(&invite, &sdp, port(&self.sip));
        self.sip.send_to(answer.as_bytes(), engine).unwrap();
        let media_port = find_line(&invite, "m=audio ").split(' ').nth(1).unwrap().parse().unwrap();
        let media = SocketAddr::new(engine.ip(), media_port);
        let (sip, rtp) = (Arc::new(self.sip), Arc::new(self.rtp));
        let threads = vec![
            {
                let (sip, stop, invite) =
                    (Arc::clone(&sip), Arc::clone(&self.stop), invite.clone());
                thread::spawn(move || run_sip(&sip, &stop, &invite, &answer))
            },
            {
                let (rtp, stop) = (Arc::clone(&rtp), Arc::clone(&self.stop));
                thread::spawn(move || measure_rtp(&rtp, &stop))
            },
        ];
        let rtcp = Arc::new(self.rtcp);
        PhoneCall { sip, rtp, rtcp, invite, media, stop: self.stop, threads }
    }
}

impl PhoneCall {
    /// Returns a header line of the INVITE.
    pub(crate) fn header(&self, name: &str) -> String {
        find_line(&self.invite, &format!("{name}: ")).to_owned()
    }

    /// Stops the phone and returns its stats.
    pub(crate) fn stop(self) -> PhoneStats {
        self.stop.store(true, Ordering::Release);
        let mut all = PhoneStats::default();
        for thread in self.threads {
            let stats = thread.join().unwrap();
            all.gaps.extend(stats.gaps);
            all.repeated_invites += stats.repeated_invites;
        }
        all
    }

    /// Sends a DTMF key as one telephone-event (RFC 4733).
    pub(crate) fn press(&self, code: u8, sequence: u16) {
        for packet in key_press(code, sequence) {
            self.rtp.send_to(&packet, self.media).unwrap();
        }
    }
}

/// Returns the packets of one DTMF key press.
pub(crate) fn key_press(code: u8, sequence: u16) -> Vec<Vec<u8>> {
    let steps = [(0x80u8, 0u8, 160u16), (0, 0, 320), (0, 0x80, 480), (0, 0x80, 480)];
    (0u16..)
        .zip(steps)
        .map(|(n, (marker, end, duration))| {
            let mut packet = vec![0x80, marker | 101];
            packet.extend_from_slice(&sequence.wrapping_add(n).to_be_bytes());
            packet.extend_from_slice(&(u32::from(sequence) * 160).to_be_bytes());
            packet.extend_from_slice(&0x5151_5151u32.to_be_bytes());
            packet.extend_from_slice(&[code, end | 10]);
            packet.extend_from_slice(&duration.to_be_bytes());
            packet
        })
        .collect()
}

/// Builds a 200 for a request. With SDP, it answers an INVITE.
fn response(request: &str, sdp: &str, port: u16) -> String {
    let mut response = "SIP/2.0 200 OK\r\n".to_owned();
    for header in request.lines().take_while(|line| !line.is_empty()) {
        let name = header.split(':').next().unwrap_or_default();
        if matches!(name, "Via" | "From" | "Call-ID" | "CSeq") {
            response += &format!("{header}\r\n");
        } else if name == "To" {
            let tag = if header.contains(";tag=") { "" } else { ";tag=phone" };
            response += &format!("{header}{tag}\r\n");
        }
    }
    if !sdp.is_empty() {
        response +=
            &format!("Contact: <sip:phone@127.0.0.1:{port}>\r\nContent-Type: application/sdp\r\n");
    }
    response += &format!("Content-Length: {}\r\n\r\n{sdp}", sdp.len());
    response
}

/// Responds to the engine's requests.
fn run_sip(sip: &UdpSocket, stop: &AtomicBool, invite: &str, answer: &str) -> PhoneStats {
    let mut stats = PhoneStats::default();
    let mut buffer = vec![0; 65_536];
    while !stop.load(Ordering::Acquire) {
        let Ok((length, from)) = sip.recv_from(&mut buffer) else { continue };
        let text = String::from_utf8_lossy(&buffer[..length]);
        let is_ours = find_line(&text, "Call-ID: ") == find_line(invite, "Call-ID: ");
        match text.split(' ').next() {
            Some("INVITE") if is_ours => {
                stats.repeated_invites += 1;
                sip.send_to(answer.as_bytes(), from).unwrap();
            }
            Some("BYE") => {
                sip.send_to(response(&text, "", 0).as_bytes(), from).unwrap();
            }
            _ => {}
        }
    }
    stats
}

/// Measures the spacing of RTP packets.
fn measure_rtp(rtp: &UdpSocket, stop: &AtomicBool) -> PhoneStats {
    let mut stats = PhoneStats::default();
    let mut last = None;
    while !stop.load(Ordering::Acquire) {
        if rtp.recv(&mut [0; 2_000]).is_ok() {
            let now = Instant::now();
            stats.gaps.extend(last.replace(now).map(|before: Instant| now - before));
        }
    }
    stats
}

/// Returns the first line with this prefix.
fn find_line<'a>(text: &'a str, prefix: &str) -> &'a str {
    text.lines().find(|line| line.starts_with(prefix)).unwrap_or_default()
}
