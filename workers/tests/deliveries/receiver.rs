//! A customer's callback receiver whose behaviour can be changed during a test.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// The receiver's reaction to a request.
#[derive(Debug, Clone)]
pub(crate) enum Behaviour {
    /// Responds with this status, extra header lines and body.
    Status(u16, &'static str, &'static str),
    /// Reads the request and never responds.
    Hang,
    /// Closes the connection without a response.
    Reset,
    /// Responds with 200, then sends the body a byte at a time, without end.
    SlowDrip,
    /// Responds with 200 and an 8 MiB body.
    Huge,
    RedirectTo(String),
}

pub(crate) const OK: Behaviour = Behaviour::Status(200, "", "thanks");
pub(crate) const SERVER_ERROR: Behaviour = Behaviour::Status(500, "", "we are broken");

#[derive(Debug, Clone)]
pub(crate) struct ReceivedRequest {
    pub(crate) path: String,
    /// Names are in lower case.
    pub(crate) headers: HashMap<String, String>,
    pub(crate) body: Vec<u8>,
}

impl ReceivedRequest {
    pub(crate) fn id(&self) -> &str {
        &self.headers["webhook-id"]
    }
}

/// Listens until it is dropped.
pub(crate) struct Receiver {
    pub(crate) address: SocketAddr,
    behaviour: Arc<Mutex<Behaviour>>,
    received: Arc<Mutex<Vec<ReceivedRequest>>>,
    task: tokio::task::JoinHandle<()>,
}

impl Receiver {
    pub(crate) async fn start(behaviour: Behaviour) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let behaviour = Arc::new(Mutex::new(behaviour));
        let received = Arc::new(Mutex::new(Vec::new()));
        let (task_behaviour, task_received) = (Arc::clone(&behaviour), Arc::clone(&received));
        let task = tokio::spawn(async move {
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                let (behaviour, received) =
                    (Arc::clone(&task_behaviour), Arc::clone(&task_received));
                tokio::spawn(async move {
                    // A client that disconnects ends only its own connection.
                    let _ = serve(stream, &behaviour, &received).await;
                });
            }
        });
        Self { address, behaviour, received, task }
    }

    pub(crate) fn url(&self) -> String {
        format!("http://{}/cdr?key=1", self.address)
    }

    pub(crate) fn set_behaviour(&self, behaviour: Behaviour) {
        *self.behaviour.lock().unwrap() = behaviour;
    }

    pub(crate) fn received(&self) -> Vec<ReceivedRequest> {
        self.received.lock().unwrap().clone()
    }

    pub(crate) fn count(&self) -> usize {
        self.received.lock().unwrap().len()
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn serve(
    mut stream: TcpStream,
    behaviour: &Mutex<Behaviour>,
    received: &Mutex<Vec<ReceivedRequest>>,
) -> io::Result<()> {
    let request = read_request(&mut stream).await?;
    received.lock().unwrap().push(request);
    let behaviour = behaviour.lock().unwrap().clone();
    match behaviour {
        Behaviour::Status(code, headers, body) => {
            let head = format!(
                "HTTP/1.1 {code} X\r\nconnection: close\r\n{headers}content-length: {}\r\n\r\n{body}",
                body.len()
            );
            stream.write_all(head.as_bytes()).await?;
        }
        Behaviour::RedirectTo(location) => {
            let head = format!(
                "HTTP/1.1 302 X\r\nconnection: close\r\nlocation: {location}\r\ncontent-length: 0\r\n\r\n"
            );
            stream.write_all(head.as_bytes()).await?;
        }
        Behaviour::Hang => std::future::pending::<()>().await,
        Behaviour::Reset => stream.set_zero_linger()?,
        Behaviour::SlowDrip => {
            stream.write_all(b"HTTP/1.1 200 X\r\ncontent-length: 100000\r\n\r\n").await?;
            loop {
                stream.write_all(b".").await?;
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
        Behaviour::Huge => {
            let head = "HTTP/1.1 200 X\r\ncontent-length: 8388608\r\n\r\n";
            stream.write_all(head.as_bytes()).await?;
            for _ in 0..8_192 {
                stream.write_all(&[b'x'; 1_024]).await?;
            }
        }
    }
    Ok(())
}

async fn read_request(stream: &mut TcpStream) -> io::Result<ReceivedRequest> {
    let mut bytes = Vec::new();
    let head_end = loop {
        if let Some(at) = bytes.windows(4).position(|window| window == b"\r\n\r\n") {
            break at + 4;
        }
        if stream.read_buf(&mut bytes).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    };
    let head = String::from_utf8(bytes[..head_end].to_vec()).unwrap();
    let mut lines = head.lines();
    let path = lines.next().unwrap().split(' ').nth(1).unwrap().to_owned();
    let headers: HashMap<String, String> = lines
        .filter_map(|line| line.split_once(": "))
        .map(|(name, value)| (name.to_ascii_lowercase(), value.to_owned()))
        .collect();
    let length: usize = headers["content-length"].parse().unwrap();
    while bytes.len() < head_end + length {
        if stream.read_buf(&mut bytes).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(ReceivedRequest { path, headers, body: bytes[head_end..].to_vec() })
}
