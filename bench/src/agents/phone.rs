//! Just enough SIP to register with the benchmark's node and answer one call.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use md5::{Digest as _, Md5};
use tokio::net::UdpSocket;
use tokio_tungstenite::tungstenite::Message;

use super::WebSocket;
use super::media::Leg;

pub(super) enum Transport {
    Udp(UdpSocket),
    WebSocket(Box<WebSocket>),
}

impl Transport {
    pub(super) async fn udp(local: IpAddr, node: SocketAddr) -> Result<Self> {
        let socket = UdpSocket::bind((local, 0)).await?;
        socket.connect(node).await?;
        Ok(Self::Udp(socket))
    }

    async fn send(&mut self, text: String) -> Result<()> {
        match self {
            Self::Udp(socket) => Ok(socket.send(text.as_bytes()).await.map(drop)?),
            Self::WebSocket(socket) => Ok(socket.send(Message::text(text)).await?),
        }
    }

    async fn receive(&mut self) -> Result<String> {
        match self {
            Self::Udp(socket) => {
                let mut bytes = Vec::with_capacity(4_096);
                socket.recv_buf(&mut bytes).await?;
                Ok(String::from_utf8(bytes)?)
            }
            Self::WebSocket(socket) => loop {
                if let Message::Text(text) =
                    socket.next().await.context("the SIP socket closed")??
                {
                    return Ok(text.to_string());
                }
            },
        }
    }
}

pub(super) struct Phone {
    transport: Transport,
    user: String,
    via: String,
    contact: String,
}

impl Phone {
    pub(super) fn new(transport: Transport, user: &str) -> Result<Self> {
        let (name, local) = match &transport {
            Transport::Udp(socket) => ("UDP", socket.local_addr()?),
            Transport::WebSocket(socket) => ("WS", socket.get_ref().local_addr()?),
        };
        let contact = format!("Contact: <sip:{user}@{local};transport={}>", name.to_lowercase());
        Ok(Self {
            transport,
            user: user.to_owned(),
            via: format!("SIP/2.0/{name} {local}"),
            contact,
        })
    }

    pub(super) async fn register(&mut self, domain: IpAddr, password: &str) -> Result<()> {
        let challenge = self.send_register(domain, 1, "").await?;
        let parameter = |name: &str| {
            let value = challenge.split_once(name).and_then(|(_, rest)| rest.split('"').nth(1));
            value.with_context(|| format!("expected a digest challenge, found {challenge}"))
        };
        let (user, realm, nonce) = (&self.user, parameter("realm=")?, parameter("nonce=")?);
        let md5 = |text: String| format!("{:x}", Md5::digest(text));
        let ha1 = md5(format!("{user}:{realm}:{password}"));
        let ha2 = md5(format!("REGISTER:sip:{domain}"));
        let response = md5(format!("{ha1}:{nonce}:00000001:bench:auth:{ha2}"));
        let authorization = format!(
            "Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", \
             uri=\"sip:{domain}\", response=\"{response}\", algorithm=MD5, qop=auth, \
             nc=00000001, cnonce=\"bench\"\r\n"
        );
        let reply = self.send_register(domain, 2, &authorization).await?;
        ensure!(reply.starts_with("SIP/2.0 200"), "REGISTER was answered {reply}");
        Ok(())
    }

    async fn send_register(&mut self, domain: IpAddr, cseq: u32, headers: &str) -> Result<String> {
        let Self { transport, user, via, contact } = self;
        let request = format!(
            "REGISTER sip:{domain} SIP/2.0\r\nVia: {via};branch=z9hG4bK{user}-{cseq}\r\n\
             From: <sip:{user}@{domain}>;tag=bench\r\nTo: <sip:{user}@{domain}>\r\n\
             Call-ID: {user}\r\nCSeq: {cseq} REGISTER\r\nMax-Forwards: 70\r\n{contact}\r\n\
             Expires: 3600\r\n{headers}Content-Length: 0\r\n\r\n"
        );
        transport.send(request).await?;
        transport.receive().await
    }

    /// Accepts every request. The first INVITE starts the media.
    pub(super) async fn serve(mut self, leg: Arc<Leg>) -> Result<()> {
        let mut answer = String::new();
        loop {
            let request = self.transport.receive().await?;
            let Some((head, offer)) = request.split_once("\r\n\r\n") else { continue };
            let sdp = match head.split(' ').next() {
                Some("INVITE") if answer.is_empty() => {
                    answer = match self.transport {
                        Transport::Udp(_) => Arc::clone(&leg).answer_rtp(offer)?,
                        Transport::WebSocket(_) => Arc::clone(&leg).answer_webrtc(offer)?,
                    };
                    &answer
                }
                Some("INVITE") => &answer,
                Some("ACK" | "") => continue,
                _ => "",
            };
            self.transport.send(self.ok_response(head, sdp)).await?;
        }
    }

    fn ok_response(&self, request: &str, sdp: &str) -> String {
        let mut text = format!("SIP/2.0 200 OK\r\n{}\r\n", self.contact);
        for line in request.lines() {
            match line.split(':').next() {
                Some("To") if !line.contains(";tag=") => text.extend([line, ";tag=bench\r\n"]),
                Some("Via" | "From" | "To" | "Call-ID" | "CSeq") => text.extend([line, "\r\n"]),
                _ => {}
            }
        }
        let content_type = if sdp.is_empty() { "" } else { "Content-Type: application/sdp\r\n" };
        format!("{text}{content_type}Content-Length: {}\r\n\r\n{sdp}", sdp.len())
    }
}
