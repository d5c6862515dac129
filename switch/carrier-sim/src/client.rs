//! Sends orders to a running simulator, in this process or another.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::time::timeout;

use crate::clock::Clock;
use crate::dialog::{Dialog, Via};
use crate::message::{Message, Start};
use crate::orders::{Dial, Order, validate_number};
use crate::status::CallStatus;

const RETRY_AFTER: Duration = Duration::from_millis(500);
const ATTEMPTS: usize = 40;

/// Why an order was not carried out.
#[derive(Debug, thiserror::Error)]
pub enum OrderError {
    /// The order is invalid or does not fit the state of the call.
    #[error("the simulated carrier refused the order ({code}): {reason}")]
    Refused {
        /// 400 invalid, 404 no such call, 480 not possible now, 503 no free RTP port.
        code: u16,
        /// The cause.
        reason: String,
    },
    /// The simulator gave no usable reply.
    #[error("cannot reach the simulated carrier: {0}")]
    Io(#[from] io::Error),
}

/// Controls the handsets of a simulator. An order applies to the latest call of its number. Every
/// method fails with [`OrderError`] if the order was not carried out.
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
    pub async fn dial(&self, number: &str, dial: Dial) -> Result<CallStatus, OrderError> {
        self.query(number, &Order::Dial(dial)).await
    }

    /// The state of the call. A placed call is kept for 32 s after its end, a received one for 5 s.
    pub async fn status(&self, number: &str) -> Result<CallStatus, OrderError> {
        self.query(number, &Order::Status).await
    }

    /// Queues a key script such as `1,,2#` in an answered call.
    pub async fn press(&self, number: &str, keys: &str) -> Result<(), OrderError> {
        self.send(number, &Order::Keys(keys.to_owned())).await.map(drop)
    }

    /// Sends BYE, or CANCEL for a placed call that is not answered yet.
    pub async fn hang_up(&self, number: &str) -> Result<(), OrderError> {
        self.send(number, &Order::HangUp).await.map(drop)
    }

    async fn query(&self, number: &str, order: &Order) -> Result<CallStatus, OrderError> {
        let body = self.send(number, order).await?;
        Ok(serde_json::from_slice(&body).map_err(io::Error::from)?)
    }

    async fn send(&self, number: &str, order: &Order) -> Result<Vec<u8>, OrderError> {
        validate_number("number", number)
            .and_then(|()| order.validate(number))
            .map_err(|reason| OrderError::Refused { code: 400, reason })?;
        let reply = self.exchange(number, order).await?;
        match &reply.start {
            Start::Response { code: 200, .. } => Ok(reply.body),
            Start::Response { code, reason } => Err(OrderError::Refused {
                code: *code,
                reason: reply.header("Warning").unwrap_or(reason).to_owned(),
            }),
            Start::Request { .. } => Err(io::Error::other("the reply is a request").into()),
        }
    }

    async fn exchange(&self, number: &str, order: &Order) -> io::Result<Message> {
        let any: IpAddr = match self.simulator {
            SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        let socket = UdpSocket::bind((any, 0)).await?;
        socket.connect(self.simulator).await?;
        let (local, clock) = (socket.local_addr()?, Clock::start());
        let id = format!("{:x}-{}", clock.unix_us(clock.now()), local.port());
        let (own, target) = (format!("sip:{local}"), format!("sip:{number}@{}", self.simulator));
        let via =
            Via { transport: "UDP", sent_by: local.to_string(), branch: format!("z9hG4bK{id}") };
        let mut request = Dialog::originate(&id, &format!("<{own}>;tag={id}"), &target, &own)
            .request("MESSAGE", &via);
        request.set_body("application/json", serde_json::to_vec(order)?);
        let mut reply = vec![0; 4_096];
        for _ in 0..ATTEMPTS {
            socket.send(&request.to_bytes()).await?;
            if let Ok(length) = timeout(RETRY_AFTER, socket.recv(&mut reply)).await {
                return Message::parse(&reply[..length?]).map_err(io::Error::other);
            }
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}
