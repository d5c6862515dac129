//! Sends commands to a running simulator, in this process or another.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::time::timeout;

use crate::clock::Clock;
use crate::commands::{Command, Dial, validate_number};
use crate::sip::dialog::{Dialog, Via};
use crate::sip::message::{Message, StartLine};
use crate::status::CallStatus;

const RETRY_INTERVAL: Duration = Duration::from_millis(500);
const MAX_ATTEMPTS: usize = 40;

/// A command's failure.
#[derive(Debug, thiserror::Error)]
pub enum CommandError {
    /// The command is invalid, or not allowed in the call's state.
    #[error("the simulated carrier refused the command ({code}): {reason}")]
    Refused {
        /// 400 invalid, 404 no such call, 480 not possible now, 503 no free RTP port.
        code: u16,
        reason: String,
    },
    /// The simulator gave no usable reply.
    #[error("cannot reach the simulated carrier: {0}")]
    Io(#[from] io::Error),
}

/// Controls the handsets of a simulator. A command applies to the latest call of its number. Every
/// method returns [`CommandError`] if the command was not executed.
#[derive(Debug, Clone, Copy)]
pub struct Client {
    simulator: SocketAddr,
}

impl Client {
    /// A client of the simulator that listens on this SIP address.
    pub const fn new(simulator: SocketAddr) -> Self {
        Self { simulator }
    }

    /// Places a call from `number`. Returns once the INVITE is sent.
    pub async fn dial(&self, number: &str, dial: Dial) -> Result<CallStatus, CommandError> {
        self.query(number, &Command::Dial(dial)).await
    }

    /// Returns the call's state. A placed call is retained for 32 s after it ends, a received one
    /// for 5 s.
    pub async fn status(&self, number: &str) -> Result<CallStatus, CommandError> {
        self.query(number, &Command::Status).await
    }

    /// Queues a key script such as `1,,2#` in an answered call.
    pub async fn press(&self, number: &str, keys: &str) -> Result<(), CommandError> {
        self.send(number, &Command::Keys(keys.to_owned())).await.map(drop)
    }

    /// Sends BYE, or CANCEL for a placed call that is not answered yet.
    pub async fn hang_up(&self, number: &str) -> Result<(), CommandError> {
        self.send(number, &Command::HangUp).await.map(drop)
    }

    async fn query(&self, number: &str, command: &Command) -> Result<CallStatus, CommandError> {
        let body = self.send(number, command).await?;
        Ok(serde_json::from_slice(&body).map_err(io::Error::from)?)
    }

    async fn send(&self, number: &str, command: &Command) -> Result<Vec<u8>, CommandError> {
        validate_number("number", number)
            .and_then(|()| command.validate(number))
            .map_err(|reason| CommandError::Refused { code: 400, reason })?;
        let reply = self.exchange(number, command).await?;
        match &reply.start {
            StartLine::Response { code: 200, .. } => Ok(reply.body),
            StartLine::Response { code, reason } => Err(CommandError::Refused {
                code: *code,
                reason: reply.header("Warning").unwrap_or(reason).to_owned(),
            }),
            StartLine::Request { .. } => Err(io::Error::other("the reply is a request").into()),
        }
    }

    async fn exchange(&self, number: &str, command: &Command) -> io::Result<Message> {
        let bind_ip: IpAddr = match self.simulator {
            SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        let socket = UdpSocket::bind((bind_ip, 0)).await?;
        socket.connect(self.simulator).await?;
        let (local, clock) = (socket.local_addr()?, Clock::start());
        let id = format!("{:x}-{}", clock.unix_us(clock.now()), local.port());
        let (local_uri, target) =
            (format!("sip:{local}"), format!("sip:{number}@{}", self.simulator));
        let via =
            Via { transport: "UDP", sent_by: local.to_string(), branch: format!("z9hG4bK{id}") };
        let mut request =
            Dialog::originate(&id, &format!("<{local_uri}>;tag={id}"), &target, &local_uri)
                .request("MESSAGE", &via);
        request.set_body("application/json", serde_json::to_vec(command)?);
        let mut reply = vec![0; 4_096];
        for _ in 0..MAX_ATTEMPTS {
            socket.send(&request.to_bytes()).await?;
            if let Ok(length) = timeout(RETRY_INTERVAL, socket.recv(&mut reply)).await {
                return Message::parse(&reply[..length?]).map_err(io::Error::other);
            }
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}
