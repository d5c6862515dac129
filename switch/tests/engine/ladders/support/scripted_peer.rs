//! A scripted UDP carrier for cases that sipp cannot express: responses after the leg has ended,
//! retransmitted requests (sipp absorbs them and repeats its own response), and forks.

use std::net::{SocketAddr, UdpSocket};
use std::time::Duration;

/// How long to wait for an expected message.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

/// SDP that the engine accepts.
pub(crate) const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\n\
    t=0 0\r\nm=audio 9 RTP/AVP 8\r\n";

pub(crate) struct ScriptedPeer {
    socket: UdpSocket,
    engine: Option<SocketAddr>,
    /// The To tag of its responses.
    pub tag: &'static str,
    /// Overrides the Contact, which defaults to the peer's own address.
    pub contact: Option<&'static str>,
    pub headers: &'static str,
}

impl ScriptedPeer {
    pub(crate) fn new() -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        Self { socket, engine: None, tag: "mock", contact: None, headers: "" }
    }

    pub(crate) fn port(&self) -> u16 {
        self.socket.local_addr().unwrap().port()
    }

    /// Returns the next request with this method, skipping all others.
    pub(crate) fn recv(&mut self, method: &str) -> String {
        let mut buffer = [0; 4_000];
        loop {
            let (length, from) = self.socket.recv_from(&mut buffer).unwrap();
            self.engine = Some(from);
            let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
            if text.starts_with(method) {
                return text;
            }
        }
    }

    /// Asserts that no BYE arrives, until nothing has for 300 ms.
    pub(crate) fn assert_no_bye(&self) {
        self.socket.set_read_timeout(Some(Duration::from_millis(300))).unwrap();
        let mut buffer = [0; 4_000];
        while self.socket.recv(&mut buffer).is_ok() {
            assert!(!buffer.starts_with(b"BYE"), "the engine sent BYE");
        }
        self.socket.set_read_timeout(Some(TIMEOUT)).unwrap();
    }

    pub(crate) fn respond(&self, request: &str, status_line: &str) {
        self.respond_with_body(request, status_line, "");
    }

    /// Omits Content-Length, as UDP allows: the body is the rest of the datagram.
    pub(crate) fn respond_with_sdp(&self, request: &str, status_line: &str) {
        self.respond_with_body(request, status_line, SDP);
    }

    /// Sends a raw message to the source of the last request.
    pub(crate) fn send(&self, text: &str) {
        self.socket.send_to(text.as_bytes(), self.engine.unwrap()).unwrap();
    }

    pub(crate) fn respond_with_body(&self, request: &str, status_line: &str, sdp: &str) {
        let response = self.build_response(request, status_line, sdp);
        self.socket.send_to(response.as_bytes(), self.engine.unwrap()).unwrap();
    }

    /// Builds a response without sending it.
    pub(crate) fn build_response(&self, request: &str, status_line: &str, sdp: &str) -> String {
        let mut response = format!("SIP/2.0 {status_line}\r\n");
        for header in request.lines() {
            let name = header.split(':').next().unwrap_or_default();
            if matches!(name, "Via" | "From" | "Call-ID" | "CSeq") {
                response += &format!("{header}\r\n");
            } else if name == "To" {
                let tag = if header.contains(";tag=") { "" } else { self.tag };
                let parameter = if tag.is_empty() { "" } else { ";tag=" };
                response += &format!("{header}{parameter}{tag}\r\n");
            }
        }
        let own_contact = format!("sip:mock@127.0.0.1:{}", self.port());
        response +=
            &format!("Contact: <{}>\r\n{}", self.contact.unwrap_or(&own_contact), self.headers);
        if !sdp.is_empty() {
            response += "Content-Type: application/sdp\r\n";
        }
        response += &format!("\r\n{sdp}");
        response
    }
}
