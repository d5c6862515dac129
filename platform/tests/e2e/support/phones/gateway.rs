//! A carrier's gateway whose every SIP message is written by the test.

use std::net::SocketAddr;

use tokio::net::UdpSocket;

use crate::support::TIMEOUT;

pub(crate) const SDP_CONTENT_TYPE: &str = "Content-Type: application/sdp\r\n";

pub(crate) struct Gateway(UdpSocket);

/// A message from the node.
pub(crate) struct Received {
    pub(crate) text: String,
    from: SocketAddr,
}

impl Received {
    pub(crate) fn header(&self, name: &str) -> &str {
        let value = self.text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        value.unwrap_or_else(|| panic!("no {name} in {}", self.text))
    }

    pub(crate) fn uri(&self) -> &str {
        self.text.split(' ').nth(1).unwrap()
    }

    /// Where the node receives the call's RTP.
    pub(crate) fn media(&self) -> SocketAddr {
        let port = self.text.split("m=audio ").nth(1).unwrap().split(' ').next().unwrap();
        SocketAddr::new(self.from.ip(), port.parse().unwrap())
    }
}

/// Returns SDP with A-law and telephone-event on this port.
pub(crate) fn sdp(port: u16, version: u32) -> String {
    format!(
        "v=0\r\no=- 1 {version} IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
         m=audio {port} RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\n"
    )
}

impl Gateway {
    pub(crate) async fn bind() -> Self {
        Self(UdpSocket::bind("127.0.0.1:0").await.unwrap())
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.0.local_addr().unwrap()
    }

    /// The next message that starts with `start`. Others are skipped.
    pub(crate) async fn receive(&self, start: &str) -> Received {
        let mut buffer = vec![0; 8_000];
        let next_match = async {
            loop {
                let (length, from) = self.0.recv_from(&mut buffer).await.unwrap();
                let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
                if text.starts_with(start) {
                    return Received { text, from };
                }
            }
        };
        tokio::time::timeout(TIMEOUT, next_match)
            .await
            .unwrap_or_else(|_| panic!("no {start} came"))
    }

    pub(crate) async fn send(&self, message: impl AsRef<[u8]>, to: SocketAddr) {
        self.0.send_to(message.as_ref(), to).await.unwrap();
    }

    /// Responds. The Contact is the gateway's own unless `headers` has one.
    pub(crate) async fn respond(
        &self,
        request: &Received,
        status: u16,
        headers: &str,
        body: impl AsRef<[u8]>,
    ) {
        let mut head = format!("SIP/2.0 {status} Test\r\n{headers}");
        for name in ["Via", "From", "To", "Call-ID", "CSeq"] {
            let value = request.header(name);
            let tag = if name == "To" && !value.contains(";tag=") { ";tag=gateway" } else { "" };
            head += &format!("{name}: {value}{tag}\r\n");
        }
        if !headers.contains("Contact:") {
            head += &format!("Contact: <sip:{}>\r\n", self.address());
        }
        head += &format!("Content-Length: {}\r\n\r\n", body.as_ref().len());
        self.send([head.as_bytes(), body.as_ref()].concat(), request.from).await;
    }

    /// Sends a request in the dialog of an INVITE that the gateway has answered.
    pub(crate) async fn request(&self, invite: &Received, method: &str, cseq: u32, sdp: &str) {
        let target = invite.header("Contact").split(['<', '>']).nth(1).unwrap();
        let [from, to, call_id] = ["To", "From", "Call-ID"].map(|name| invite.header(name));
        let (address, length) = (self.address(), sdp.len());
        let content_type = if sdp.is_empty() { "" } else { SDP_CONTENT_TYPE };
        let request = format!(
            "{method} {target} SIP/2.0\r\n\
             Via: SIP/2.0/UDP {address};branch=z9hG4bK{method}{cseq}\r\nMax-Forwards: 70\r\n\
             From: {from};tag=gateway\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:{address}>\r\n{content_type}Content-Length: {length}\r\n\r\n{sdp}"
        );
        self.send(request, invite.from).await;
    }

    /// Sends a re-INVITE, and acknowledges and returns its 200.
    pub(crate) async fn reinvite(&self, invite: &Received, cseq: u32, sdp: &str) -> Received {
        self.request(invite, "INVITE", cseq, sdp).await;
        let expected = format!("{cseq} INVITE");
        loop {
            // An earlier 200 may have been retransmitted.
            let response = self.receive("SIP/2.0 200").await;
            if response.header("CSeq") == expected {
                self.request(invite, "ACK", cseq, "").await;
                return response;
            }
        }
    }

    /// Responds to the next request of this method with 200.
    pub(crate) async fn respond_ok_to(&self, method: &str) {
        self.respond(&self.receive(method).await, 200, "", "").await;
    }
}
