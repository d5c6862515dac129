//! A scripted TCP carrier that can close its connection at any point.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use super::scripted_peer::TIMEOUT;

pub(crate) struct ScriptedTcpPeer {
    listener: TcpListener,
    stream: Option<TcpStream>,
    /// Data received after the last returned request.
    unread: String,
}

impl ScriptedTcpPeer {
    pub(crate) async fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        Self { listener, stream: None, unread: String::new() }
    }

    pub(crate) fn port(&self) -> u16 {
        self.listener.local_addr().unwrap().port()
    }

    /// Returns the next request with this method, skipping all others. Accepts a connection if
    /// there is none.
    pub(crate) async fn recv(&mut self, method: &str) -> String {
        let receiving = async {
            loop {
                let request = self.next_message().await;
                if request.starts_with(method) {
                    return request;
                }
            }
        };
        let received = timeout(TIMEOUT, receiving).await;
        received.unwrap_or_else(|_elapsed| panic!("timed out waiting for {method}"))
    }

    async fn next_message(&mut self) -> String {
        loop {
            if let Some(length) = first_message_length(&self.unread) {
                let remainder = self.unread.split_off(length);
                return std::mem::replace(&mut self.unread, remainder);
            }
            if self.stream.is_none() {
                self.stream = Some(self.listener.accept().await.unwrap().0);
            }
            let mut buffer = [0; 4_000];
            let length = self.stream.as_mut().unwrap().read(&mut buffer).await.unwrap();
            assert!(length > 0, "the engine has closed its connection");
            self.unread += std::str::from_utf8(&buffer[..length]).unwrap();
        }
    }

    /// Responds with these headers, and with `sdp` unless it is empty.
    pub(crate) async fn respond(&mut self, request: &str, status: &str, headers: &str, sdp: &str) {
        let mut response = format!("SIP/2.0 {status}\r\n");
        for header in request.lines().take_while(|line| !line.is_empty()) {
            let name = header.split(':').next().unwrap();
            if matches!(name, "Via" | "From" | "Call-ID" | "CSeq") {
                response += &format!("{header}\r\n");
            } else if name == "To" {
                let tag = if header.contains(";tag=") { "" } else { ";tag=mock" };
                response += &format!("{header}{tag}\r\n");
            }
        }
        let (port, length) = (self.port(), sdp.len());
        response += &format!(
            "Contact: <sip:mock@127.0.0.1:{port};transport=tcp>\r\n{headers}\
             Content-Length: {length}\r\n\r\n{sdp}"
        );
        self.stream.as_mut().unwrap().write_all(response.as_bytes()).await.unwrap();
    }

    pub(crate) fn close(&mut self) {
        self.stream = None;
        self.unread.clear();
    }
}

/// Returns the length of the first message in `text`, or `None` if it is incomplete.
pub(crate) fn first_message_length(text: &str) -> Option<usize> {
    let head_len = text.find("\r\n\r\n")? + 4;
    let content_length =
        text[..head_len].lines().find_map(|line| line.strip_prefix("Content-Length: "));
    let length = head_len + content_length.unwrap().parse::<usize>().unwrap();
    (text.len() >= length).then_some(length)
}
