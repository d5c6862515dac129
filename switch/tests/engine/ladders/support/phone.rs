//! A scripted phone that sends and receives RTP, to check the audio between two legs.

use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use super::scripted_peer::ScriptedPeer;

/// Far longer than any step takes.
const TIMEOUT: Duration = Duration::from_secs(20);

pub(crate) struct Phone {
    pub sip: ScriptedPeer,
    rtp: UdpSocket,
    /// The engine's RTP address for this phone.
    engine: Option<SocketAddr>,
    invite: String,
    sequence: u16,
}

/// RTP payload types.
pub(crate) const PCMA: u8 = 8;
pub(crate) const PCMU: u8 = 0;

impl Phone {
    pub(crate) fn new() -> Self {
        let (sip, rtp) = (ScriptedPeer::new(), bind_rtp());
        Self { sip, rtp, engine: None, invite: String::new(), sequence: 0 }
    }

    /// Waits for the INVITE and reads the engine's RTP port from it.
    pub(crate) fn recv_invite(&mut self) {
        self.invite = self.sip.recv("INVITE");
        let line = self.invite.lines().find(|line| line.starts_with("m=audio ")).unwrap();
        let port = line.split(' ').nth(1).unwrap().parse().unwrap();
        self.engine = Some(SocketAddr::from(([127, 0, 0, 1], port)));
    }

    /// Builds SDP with one codec and a direction.
    fn sdp(&self, codec: u8, direction: &str) -> String {
        let port = self.rtp.local_addr().unwrap().port();
        format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP {codec}\r\na={direction}\r\n"
        )
    }

    /// Responds to the INVITE with SDP.
    pub(crate) fn respond_with_sdp(&self, status_line: &str, codec: u8) {
        self.sip.respond_with_body(&self.invite, status_line, &self.sdp(codec, "sendrecv"));
    }

    /// Responds to the INVITE without SDP.
    pub(crate) fn respond(&self, status_line: &str) {
        self.sip.respond(&self.invite, status_line);
    }

    /// Simulates a fork: this phone takes `other`'s RTP socket, and `other` continues on the old
    /// one.
    pub(crate) fn swap_media(&mut self, other: &mut Self) {
        std::mem::swap(&mut self.rtp, &mut other.rtp);
        other.engine = self.engine;
    }

    /// Moves the media to a new socket.
    pub(crate) fn rebind_rtp(&mut self) {
        self.rtp = bind_rtp();
    }

    /// Sends a re-INVITE, expects a 200 and acknowledges it.
    pub(crate) fn reinvite(&mut self, cseq: u32, codec: u8, direction: &str) {
        let sdp = self.sdp(codec, direction);
        self.send_request("INVITE", cseq, &sdp);
        let response = self.sip.recv("SIP/2.0 200");
        assert!(response.contains(&format!("CSeq: {cseq} INVITE")), "{response}");
        self.send_request("ACK", cseq, "");
    }

    /// Sends an in-dialog request.
    pub(crate) fn send_request(&self, method: &str, cseq: u32, sdp: &str) {
        let header = |name: &str| {
            let prefix = format!("{name}: ");
            let line = self.invite.lines().find(|line| line.starts_with(&prefix)).unwrap();
            line[prefix.len()..].to_owned()
        };
        let contact = header("Contact");
        let uri = contact.trim_start_matches('<').split('>').next().unwrap().to_owned();
        let port = self.sip.port();
        let content_type = if sdp.is_empty() { "" } else { "Content-Type: application/sdp\r\n" };
        self.sip.send(&format!(
            "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:{port};branch=z9hG4bK{method}{cseq}\r\n\
             Max-Forwards: 70\r\nFrom: {};tag={}\r\nTo: {}\r\nCall-ID: {}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:phone@127.0.0.1:{port}>\r\n{content_type}Content-Length: {}\r\n\r\n{sdp}",
            header("To"),
            self.sip.tag,
            header("From"),
            header("Call-ID"),
            sdp.len(),
        ));
    }

    /// Waits for a BYE and responds with 200.
    pub(crate) fn accept_bye(&mut self) {
        let bye = self.sip.recv("BYE");
        self.sip.respond(&bye, "200 OK");
    }

    /// Sends 20 ms of audio that repeats one sample.
    pub(crate) fn send_frame(&mut self, codec: u8, sample: u8) {
        self.sequence += 1;
        let [s0, s1] = self.sequence.to_be_bytes();
        let [t0, t1, t2, t3] = (u32::from(self.sequence) * 160).to_be_bytes();
        let mut packet = vec![0x80, codec, s0, s1, t0, t1, t2, t3, 0, 0, 0, 7];
        packet.extend([sample; 160]);
        self.rtp.send_to(&packet, self.engine.unwrap()).unwrap();
    }

    /// Returns the payload type and payload of each packet received since the last call.
    pub(crate) fn take_received(&self) -> Vec<(u8, Vec<u8>)> {
        let mut buffer = [0; 2_000];
        std::iter::from_fn(|| {
            let length = self.rtp.recv(&mut buffer).ok()?;
            Some((buffer[1] & 0x7F, buffer[12..length].to_vec()))
        })
        .collect()
    }

    /// Waits until no more packets arrive.
    pub(crate) fn until_quiet(&self) {
        let start = Instant::now();
        while !self.take_received().is_empty() {
            assert!(start.elapsed() < TIMEOUT, "the phone is still receiving packets");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Sends audio until `other` receives `expected`, and returns all the packets that `other`
    /// received. Each pair is a payload type and a sample.
    pub(crate) fn assert_heard_by(
        &mut self,
        other: &Self,
        sent: (u8, u8),
        expected: (u8, u8),
    ) -> Vec<(u8, Vec<u8>)> {
        let (start, mut received) = (Instant::now(), Vec::new());
        let wanted = (expected.0, vec![expected.1; 160]);
        while !received.contains(&wanted) {
            assert!(start.elapsed() < TIMEOUT, "{sent:?} never arrived as {expected:?}");
            self.send_frame(sent.0, sent.1);
            std::thread::sleep(Duration::from_millis(10));
            received.extend(other.take_received());
        }
        received
    }
}

fn bind_rtp() -> UdpSocket {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.set_nonblocking(true).unwrap();
    socket
}
