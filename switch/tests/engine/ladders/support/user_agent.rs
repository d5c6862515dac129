//! A scripted user agent that sends requests to the engine.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};

use super::rig::Rig;
use super::scripted_peer::{ScriptedPeer, TIMEOUT};
use super::scripted_tcp_peer::first_message_length;

pub(crate) trait Wire: Read + Write + Send {}
impl<T: Read + Write + Send> Wire for T {}

struct Datagrams(UdpSocket);

impl Read for Datagrams {
    fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
        loop {
            match self.0.recv(buffer) {
                // The engine was restarting.
                Err(error) if error.kind() == std::io::ErrorKind::ConnectionRefused => {}
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
                read => return read,
            }
        }
    }
}

impl Write for Datagrams {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.send(bytes)
    }
    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

pub(crate) struct UserAgent {
    pub wire: Box<dyn Wire>,
    unread: String,
    /// The address in Via and Contact.
    pub address: SocketAddr,
    pub from: String,
    pub to: String,
    pub call_id: String,
}

pub(crate) const URI: &str = "sip:%2B861080001001;npdi@127.0.0.1";

impl UserAgent {
    pub(crate) fn new(wire: impl Wire + 'static, address: SocketAddr) -> Self {
        let from = "<sip:13800138000@127.0.0.1>;tag=mock".into();
        let mut agent = Self {
            wire: Box::new(wire),
            unread: String::new(),
            address,
            from,
            to: String::new(),
            call_id: String::new(),
        };
        agent.new_call();
        agent
    }

    pub(crate) fn udp(rig: &Rig, ip: &str) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.connect(rig.udp_address()).unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        let address = socket.local_addr().unwrap();
        Self::new(Datagrams(socket), address)
    }

    pub(crate) fn tcp(rig: &Rig) -> Self {
        let stream = TcpStream::connect(rig.switch.addresses()[1].1).unwrap();
        stream.set_read_timeout(Some(TIMEOUT)).unwrap();
        Self::new(stream, unused_address())
    }

    pub(crate) fn new_call(&mut self) {
        static CALLS: AtomicU32 = AtomicU32::new(0);
        self.call_id = format!("call-{}", CALLS.fetch_add(1, Ordering::Relaxed));
        self.to = "<sip:01080001001@127.0.0.1>".into();
    }

    pub(crate) fn write(&mut self, text: &str) {
        self.wire.write_all(text.as_bytes()).unwrap();
    }

    /// Sends a request. Requests with the same CSeq share a branch.
    pub(crate) fn send(&mut self, method: &str, cseq: u32, headers: &str, sdp: &str) {
        let Self { address, from, to, call_id, .. } = &self;
        let text = format!(
            "{method} {URI} SIP/2.0\r\nVia: SIP/2.0/UDP {address};branch=z9hG4bK{call_id}-{cseq}\r\n\
             From: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:ua@{address}>\r\n{headers}Content-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        );
        self.write(&text);
    }

    /// The next message that starts with `start`.
    #[track_caller]
    pub(crate) fn recv(&mut self, start: &str) -> String {
        let mut skipped = Vec::new();
        loop {
            self.unread = self.unread.trim_start().to_owned();
            if let Some(length) = first_message_length(&self.unread) {
                let message: String = self.unread.drain(..length).collect();
                if message.starts_with(start) {
                    return message;
                }
                skipped.push(message);
                continue;
            }
            let mut buffer = [0; 8_000];
            let length = self.wire.read(&mut buffer).unwrap_or(0);
            assert!(length > 0, "expected {start}, received only {skipped:#?}");
            self.unread += std::str::from_utf8(&buffer[..length]).unwrap();
        }
    }

    /// Returns the next response with this status and CSeq, and joins any dialog that it creates.
    #[track_caller]
    pub(crate) fn expect(&mut self, status: u16, cseq: &str) -> String {
        loop {
            let response = self.recv(&format!("SIP/2.0 {status} "));
            if header(&response, "CSeq") == cseq && header(&response, "Call-ID") == self.call_id {
                if status < 300 && cseq.ends_with("INVITE") {
                    self.to = header(&response, "To").into();
                }
                return response;
            }
        }
    }

    pub(crate) fn respond(&mut self, request: &str, status_line: &str, sdp: &str) {
        let content_length = format!("\r\nContent-Length: {}\r\n\r\n", sdp.len());
        self.write(&ScriptedPeer::new().build_response(request, status_line, sdp).replacen(
            "\r\n\r\n",
            &content_length,
            1,
        ));
    }

    /// Answers an INVITE and joins its dialog.
    pub(crate) fn pick_up(&mut self, invite: &str, sdp: &str) {
        self.respond(invite, "200 OK", sdp);
        self.recv("ACK");
        self.from = format!("{};tag=mock", header(invite, "To"));
        (self.to, self.call_id) = (header(invite, "From").into(), header(invite, "Call-ID").into());
    }

    /// Responds with 200 to the next request of this method.
    #[track_caller]
    pub(crate) fn respond_ok(&mut self, method: &str) -> String {
        let request = self.recv(method);
        self.respond(&request, "200 OK", "");
        request
    }
}

/// An address where nothing listens, like a private one behind a NAT.
pub(crate) fn unused_address() -> SocketAddr {
    static PORT: LazyLock<u16> = LazyLock::new(super::carrier::free_port);
    ([127, 0, 0, 1], *PORT).into()
}

#[track_caller]
pub(crate) fn header<'a>(message: &'a str, name: &str) -> &'a str {
    let value = message.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    value.unwrap_or_else(|| panic!("no {name} in {message}"))
}
