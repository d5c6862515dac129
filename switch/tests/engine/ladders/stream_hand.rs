//! A carrier by hand over TCP, which closes its connection when it likes.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use super::hand::PATIENCE;

/// See the module's head.
pub(crate) struct StreamHand {
    listener: TcpListener,
    stream: Option<TcpStream>,
    /// What was read behind the last request.
    rest: String,
}

impl StreamHand {
    pub(crate) async fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        Self { listener, stream: None, rest: String::new() }
    }

    pub(crate) fn port(&self) -> u16 {
        self.listener.local_addr().unwrap().port()
    }

    /// The next request of this method, over a new connection if there is none; all others are
    /// passed over.
    pub(crate) async fn recv(&mut self, method: &str) -> String {
        let receiving = async {
            loop {
                let request = self.next().await;
                if request.starts_with(method) {
                    return request;
                }
            }
        };
        let received = timeout(PATIENCE, receiving).await;
        received.unwrap_or_else(|_elapsed| panic!("{method} does not come"))
    }

    async fn next(&mut self) -> String {
        loop {
            if let Some(length) = length_of_first(&self.rest) {
                let behind = self.rest.split_off(length);
                return std::mem::replace(&mut self.rest, behind);
            }
            if self.stream.is_none() {
                self.stream = Some(self.listener.accept().await.unwrap().0);
            }
            let mut buffer = [0; 4_000];
            let length = self.stream.as_mut().unwrap().read(&mut buffer).await.unwrap();
            assert!(length > 0, "the engine has closed its connection");
            self.rest += std::str::from_utf8(&buffer[..length]).unwrap();
        }
    }

    /// Responds with these headers, and a description if that is not empty.
    pub(crate) async fn answer(&mut self, request: &str, line: &str, headers: &str, sdp: &str) {
        let mut response = format!("SIP/2.0 {line}\r\n");
        for header in request.lines().take_while(|line| !line.is_empty()) {
            let name = header.split(':').next().unwrap();
            if matches!(name, "Via" | "From" | "Call-ID" | "CSeq") {
                response += &format!("{header}\r\n");
            } else if name == "To" {
                let tag = if header.contains(";tag=") { "" } else { ";tag=hand" };
                response += &format!("{header}{tag}\r\n");
            }
        }
        let (port, length) = (self.port(), sdp.len());
        response += &format!(
            "Contact: <sip:hand@127.0.0.1:{port};transport=tcp>\r\n{headers}\
             Content-Length: {length}\r\n\r\n{sdp}"
        );
        self.stream.as_mut().unwrap().write_all(response.as_bytes()).await.unwrap();
    }

    /// Closes the connection.
    pub(crate) fn close(&mut self) {
        self.stream = None;
        self.rest.clear();
    }
}

/// The length of the first message of a text, if it is there to its end.
pub(crate) fn length_of_first(text: &str) -> Option<usize> {
    let head = text.find("\r\n\r\n")? + 4;
    let body = text[..head].lines().find_map(|line| line.strip_prefix("Content-Length: "));
    let length = head + body.unwrap().parse::<usize>().unwrap();
    (text.len() >= length).then_some(length)
}
