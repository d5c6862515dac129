//! Reads one connection: turns frames into messages, and sends and answers keep-alives (RFC 5626
//! §3.5.1, §4.4.1).

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use bytes::BytesMut;
use rsipstack::sip::{SipMessage, Transport as WireTransport};
use rsipstack::transport::SipConnection;
use tokio::io::{AsyncRead, AsyncReadExt as _};
use tokio::time::timeout;
use yunling_switch_contract::Transport;

use super::Target;
use super::flood::FloodGuard;
use super::framing::{Frame, Framer, FramingError};
use super::repair::{self, Inspection};
use super::streams::{Connection, OpenedBy, StreamTimeouts};

const READ_BYTES: usize = 4_096;

/// The number of frames to handle before yielding to other tasks.
const YIELD_AFTER: u32 = 64;

/// Handles each message, with its connection's target and local address. Must not block.
pub(super) type StreamHandler = Arc<dyn Fn(SipMessage, Target, SocketAddr) + Send + Sync>;

/// The reader of one connection.
pub(super) struct Reader<'a> {
    pub connection: &'a Connection,
    pub target: Target,
    pub opened_by: OpenedBy,
    pub timeouts: StreamTimeouts,
    pub flood: &'a FloodGuard,
    pub handler: &'a StreamHandler,
}

impl Reader<'_> {
    /// Reads until the peer closes the connection, is idle for too long or exceeds the flood limit.
    ///
    /// # Errors
    /// Returns the reason why the connection must be closed.
    pub(super) async fn run(&self, mut read_half: impl AsyncRead + Unpin) -> Result<(), String> {
        let (mut buffer, mut framer) = (BytesMut::new(), Framer::default());
        let mut last_read_at = Instant::now();
        let (mut pinged, mut answers_pings) = (false, false);
        let mut since_yield = 0;
        loop {
            buffer.reserve(READ_BYTES);
            let read_timeout = match (self.opened_by, pinged && answers_pings) {
                (OpenedBy::Peer, _) => self.timeouts.idle,
                (OpenedBy::Us, false) => self.timeouts.keep_alive,
                (OpenedBy::Us, true) => self.timeouts.pong,
            };
            match timeout(read_timeout, read_half.read_buf(&mut buffer)).await {
                Ok(Ok(0)) => return Ok(()),
                Ok(Ok(_)) => last_read_at = Instant::now(),
                Ok(Err(error)) => return Err(error.to_string()),
                Err(_elapsed) if pinged && answers_pings => {
                    return Err("the peer stopped answering keep-alives".to_owned());
                }
                Err(_elapsed)
                    if self.opened_by == OpenedBy::Peer
                        || last_read_at.elapsed() >= self.timeouts.idle =>
                {
                    tracing::debug!(peer = %self.target.address, "a SIP connection is idle");
                    return Ok(());
                }
                Err(_elapsed) => {
                    self.connection.write(b"\r\n\r\n").await.map_err(|error| error.to_string())?;
                    pinged = true;
                    continue;
                }
            }
            while let Some(frame) = framer.next(&mut buffer).map_err(count_framing_error)? {
                if !self.flood.allow_message(self.target.address.ip()) {
                    // Close the connection, because even discarding its messages costs us.
                    return Ok(());
                }
                match frame {
                    Frame::Ping => {
                        self.connection.write(b"\r\n").await.map_err(|error| error.to_string())?;
                    }
                    Frame::Pong => {
                        if pinged {
                            answers_pings = true;
                            framer.confirm_pong();
                        }
                    }
                    Frame::Message(bytes) => self.on_message(&bytes).await,
                }
                since_yield += 1;
                if since_yield == YIELD_AFTER {
                    since_yield = 0;
                    tokio::task::yield_now().await;
                }
            }
            pinged = false;
        }
    }

    /// Repairs, parses and dispatches one message.
    async fn on_message(&self, bytes: &[u8]) {
        let parsed = match repair::inspect(bytes) {
            Inspection::Intact => parse(bytes, self.target),
            Inspection::Repaired(repaired) => parse(&repaired, self.target),
            Inspection::Reject(reply) => {
                // A failed write closes the connection, which then ends this reader.
                let _sent = self.connection.write(&reply).await;
                return;
            }
        };
        match parsed {
            Some(message) => (self.handler)(message, self.target, self.connection.local),
            None => {
                tracing::debug!(peer = %self.target.address, length = bytes.len(), "ignored a message that is not SIP");
                metrics::counter!("switch_sip_dropped_total", "why" => "malformed").increment(1);
            }
        }
    }
}

/// Counts an error that closes the stream, and returns its text.
fn count_framing_error(error: FramingError) -> String {
    // `torn` is the released label for a stream whose message boundaries cannot be found.
    metrics::counter!("switch_sip_dropped_total", "why" => "torn").increment(1);
    error.to_string()
}

/// Parses a message and records a request's real source in its Via (RFC 3261 §18.2.1).
fn parse(bytes: &[u8], target: Target) -> Option<SipMessage> {
    let wire = match target.transport {
        Transport::Udp => WireTransport::Udp,
        Transport::Tcp => WireTransport::Tcp,
        Transport::Tls => WireTransport::Tls,
    };
    let message = SipMessage::try_from(bytes).ok()?;
    SipConnection::update_msg_received(message, target.address, wire).ok()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use parking_lot::Mutex;
    use tokio::io::{AsyncWriteExt as _, DuplexStream, duplex};
    use tokio_util::sync::CancellationToken;

    use super::*;
    use crate::config::FloodLimits;
    use crate::sip::stack::Message;

    const TIMEOUT: Duration = Duration::from_secs(20);

    /// The far end of a connection, its reader's task, and the methods of the messages read.
    struct Peer {
        far: DuplexStream,
        methods: Arc<Mutex<Vec<String>>>,
        reader_task: tokio::task::JoinHandle<Result<(), String>>,
    }

    fn connect(opened_by: OpenedBy, timeouts: StreamTimeouts) -> Peer {
        let (near, far) = duplex(64 * 1_024);
        let (read_half, write_half) =
            tokio::io::split(Box::new(near) as Box<dyn super::super::streams::ByteStream>);
        let address = "127.0.0.1:5060".parse().unwrap();
        let connection = Connection::new(write_half, TIMEOUT, address, CancellationToken::new());
        let received = Arc::<Mutex<Vec<String>>>::default();
        let methods = Arc::clone(&received);
        let reader_task = tokio::spawn(async move {
            let handler: StreamHandler = Arc::new(move |message, _, _| {
                let message = Message::from_parser(message).unwrap();
                methods.lock().push(message.cseq_method().as_str().to_owned());
            });
            let flood = FloodGuard::new(FloodLimits::default());
            let target = Target { transport: Transport::Tcp, address, listener: 0 };
            let reader = Reader {
                connection: &connection,
                target,
                opened_by,
                timeouts,
                flood: &flood,
                handler: &handler,
            };
            reader.run(read_half).await
        });
        Peer { far, methods: received, reader_task }
    }

    fn short_timeouts() -> StreamTimeouts {
        StreamTimeouts {
            io: TIMEOUT,
            keep_alive: Duration::from_millis(50),
            pong: Duration::from_millis(100),
            idle: TIMEOUT,
        }
    }

    impl Peer {
        async fn expect(&mut self, text: &str) {
            let mut buffer = vec![0; text.len()];
            let read = timeout(TIMEOUT, self.far.read_exact(&mut buffer));
            read.await.unwrap().unwrap();
            assert_eq!(buffer, text.as_bytes());
        }

        async fn send(&mut self, text: &str) {
            self.far.write_all(text.as_bytes()).await.unwrap();
        }
    }

    #[tokio::test]
    async fn an_idle_outbound_connection_is_pinged_until_pongs_stop() {
        let mut peer = connect(OpenedBy::Us, short_timeouts());
        for _ in 0..3 {
            peer.expect("\r\n\r\n").await;
            peer.send("\r\n").await;
        }
        peer.expect("\r\n\r\n").await;
        let result = timeout(TIMEOUT, peer.reader_task).await.unwrap().unwrap();
        assert_eq!(result, Err("the peer stopped answering keep-alives".to_owned()));
        let mut rest = Vec::new();
        peer.far.read_to_end(&mut rest).await.unwrap();
        assert_eq!(rest, b"", "two keep-alive pongs are not mistaken for a ping");
    }

    /// A ping gets a response, so it counts against the flood limit like a message.
    #[tokio::test]
    async fn keep_alives_over_the_flood_limit_close_the_connection() {
        let mut peer = connect(OpenedBy::Peer, short_timeouts());
        let burst = usize::try_from(FloodLimits::default().burst).unwrap();
        peer.send(&"\r\n\r\n".repeat(burst * 10)).await;
        assert_eq!(timeout(TIMEOUT, peer.reader_task).await.unwrap().unwrap(), Ok(()));
        let mut pongs = Vec::new();
        peer.far.read_to_end(&mut pongs).await.unwrap();
        assert!((burst..burst * 5).contains(&(pongs.len() / 2)), "{}", pongs.len() / 2);
    }

    /// A peer that has never answered a ping may not support them.
    #[tokio::test]
    async fn a_peer_that_ignores_keep_alives_is_closed_only_when_idle() {
        let idle = Duration::from_millis(400);
        let mut peer = connect(OpenedBy::Us, StreamTimeouts { idle, ..short_timeouts() });
        let started_at = Instant::now();
        peer.expect("\r\n\r\n\r\n\r\n\r\n\r\n").await;
        assert_eq!(timeout(TIMEOUT, peer.reader_task).await.unwrap().unwrap(), Ok(()));
        assert!(started_at.elapsed() >= idle);
    }

    #[tokio::test]
    async fn a_bad_message_does_not_affect_the_others() {
        let mut peer =
            connect(OpenedBy::Peer, StreamTimeouts { idle: TIMEOUT, ..short_timeouts() });
        let rest = "Via: SIP/2.0/TCP h;branch=1\r\nFrom: <sip:x@y>;tag=f\r\nTo: <sip:a@b>\r\n\
            Call-ID: i\r\nl: 0\r\n";
        let request =
            |method| format!("{method} sip:a@b SIP/2.0\r\n{rest}CSeq: 1 {method}\r\n\r\n");
        peer.send(&request("OPTIONS")).await;
        peer.send(&request("FOO")).await;
        peer.send("no SIP at all\r\nl: 2\r\n\r\nxx\r\n\r\n").await;
        peer.send(&request("BYE")).await;
        peer.expect("SIP/2.0 501 Not Implemented\r\n").await;
        while peer.methods.lock().len() < 2 {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        assert_eq!(*peer.methods.lock(), ["OPTIONS", "BYE"]);
        peer.send("BYE sip:a@b SIP/2.0\r\nX: y\r\n\r\n").await;
        let result = timeout(TIMEOUT, peer.reader_task).await.unwrap().unwrap().unwrap_err();
        assert!(result.contains("no Content-Length"), "{result}");
    }
}
