//! A simulated telephone network on loopback: a SIP carrier with handsets behind it.
//!
//! `yunling dev` and the tests run it as a separate process, so that it outlives a killed caller,
//! as a real network would. Ringing handsets ring until CANCEL. Answered ones listen until BYE, or
//! hang up after a minute without RTP.
//!
//! The last two digits of the called number select the behaviour:
//!
//! | digits | behaviour |
//! |---|---|
//! | 00 | answers after 1 s of ringing and listens to the end |
//! | 01, 02 | answers; presses that key when the prompt has fallen silent |
//! | 03 | answers; presses 2 at the first pause, 1 at the next |
//! | 10 | busy: 486 |
//! | 11 | rings and never answers |
//! | 12 | rings for 1 s, then rejects: 603 |
//! | 13 | unknown number: 404 |
//! | 14 | carrier failure: 503 |
//! | 15 | 183 with ringback tone as early media, then answers |
//! | 16 | answers and hangs up in mid-prompt |
//! | 17 | an answering machine: a greeting, a beep, then it listens |
//! | 18 | answers after 8 s |
//! | 19 | never responds |
//! | 20 | answers; its line loses 5 % of RTP packets, both ways |
//! | others | as 00 |
//!
//! These whole numbers send 183 and never answer. The last digit selects one of the
//! [`announcements::RECORDINGS`]:
//!
//! | number | early media |
//! |---|---|
//! | 13800140031 to 38 | the announcement, then 480 |
//! | 13800140041 to 48 | one ringback tone, then the announcement in a loop |
//! | 13800140050 | music in a loop |
//! | 13800140051 to 58 | 6 s of music, the announcement, then 480 |
//!
//! For other behaviour, send the number a SIP MESSAGE with a JSON command (`commands.rs`). A
//! command configures later calls (provisional response, tones, codec, answer delay) or acts on the
//! current one (`"answer"`, `"hang_up"`, `{"press":"5"}`, `"mute"`, `"hold"`…). The response is 200
//! on success, 480 if the call's state does not allow it, 404 if the number has no call, and 400 if
//! the command is invalid.
//!
//! A number can also place calls, over UDP from the listening socket:
//! `{"dial":{"address":"127.0.0.1:5060","to":"4008001234","keys":"1,,2#"}}` ([`Dial`]). Later
//! commands go to the calling number, which events carry as `handset`. `dial` and `"status"` return
//! a [`CallStatus`] in JSON. [`Client`] sends commands from Rust.
//!
//! The simulator deliberately shares no SIP, RTP or G.711 code with the call engine, because it
//! would then share the engine's bugs and find none of them. It must also misbehave (not respond,
//! lose packets, hang up at bad moments) in ways that a correct stack forbids. Its parser accepts
//! nearly anything, while its output follows the RFCs.
//!
//! Not supported: TLS, IPv6 names, reliable provisional responses (an INVITE that requires any
//! extension gets 420), received INVITEs without an offer (488), forking, digest challenges except
//! for REGISTER, and RTCP.

pub mod announcements;
mod call;
mod client;
mod clock;
mod commands;
mod events;
mod exchange;
mod handset;
mod line;
mod media;
mod network;
mod options;
mod rng;
mod script;
pub(crate) mod sip;
mod status;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

pub use client::{Client, CommandError};
use clock::Clock;
pub use commands::Dial;
use events::{Event, EventLog};
use exchange::Exchange;
pub use line::Line;
pub use media::g711::Law;
use network::Network;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
pub use options::{DtmfMode, Options};
use sip::transport::SipTransport;
pub use status::{CallState, CallStatus};
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{MissedTickBehavior, interval};

/// One timer drives all calls. Four ticks per frame spread out their packets.
const TICK: Duration = Duration::from_millis(5);

/// A start-up failure, caused by the options or the machine.
#[derive(Debug, thiserror::Error)]
pub enum CarrierError {
    /// The address is in use or not local.
    #[error("--listen: cannot bind {address} on UDP and TCP: {source}")]
    Bind { address: SocketAddr, source: io::Error },
    /// A file or folder cannot be used.
    #[error("{option}: cannot use {}: {source}", path.display())]
    Path {
        /// The option that named it.
        option: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    /// The signal handlers cannot be installed.
    #[error("cannot wait for signals: {0}")]
    Signal(io::Error),
}

/// A simulator that is bound but not yet serving.
pub struct Carrier {
    exchange: Exchange,
    clock: Clock,
    address: SocketAddr,
}

impl Carrier {
    /// Binds the SIP address and opens the logs. Needs a Tokio runtime with I/O and time.
    ///
    /// # Errors
    /// [`CarrierError`], naming the option at fault.
    pub async fn bind(options: Options) -> Result<Self, CarrierError> {
        raise_file_limit();
        let clock = Clock::start();
        let bind_error = |source| CarrierError::Bind { address: options.listen, source };
        let transport = SipTransport::bind(options.listen).await.map_err(bind_error)?;
        let address = transport.local_addr().map_err(bind_error)?;
        if let Some(folder) = &options.record {
            std::fs::create_dir_all(folder).map_err(|source| CarrierError::Path {
                option: "--record",
                path: folder.clone(),
                source,
            })?;
        }
        let mut events = EventLog::open(options.events.as_deref(), clock).map_err(|source| {
            CarrierError::Path {
                option: "--events",
                path: options.events.clone().unwrap_or_default(),
                source,
            }
        })?;
        let now = clock.now();
        events.emit(now, None, &Event::Ready { listen: address });
        let seed = options.seed.unwrap_or(clock.unix_us(now).unsigned_abs());
        let exchange =
            Exchange::new(Network::new(options, transport, (events, clock), address, seed));
        Ok(Self { exchange, clock, address })
    }

    /// The bound address, with the actual port if port 0 was requested.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Serves calls until `stop` completes, then finishes the recordings and the event log.
    pub async fn serve(mut self, stop: impl Future<Output = ()>) {
        let mut tick = interval(TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Skip);
        tokio::pin!(stop);
        loop {
            tokio::select! {
                () = &mut stop => break,
                _ = tick.tick() => self.exchange.tick(self.clock.now()),
                inbound = self.exchange.network().transport.next() => {
                    self.exchange.receive(self.clock.now(), inbound);
                }
            }
        }
        let now = self.clock.now();
        // A panic during shutdown has already been printed, and nothing else needs closing.
        let _ = tokio::task::spawn_blocking(move || self.exchange.close(now)).await;
    }
}

/// Runs the simulator until SIGINT or SIGTERM. Prints `carrier-sim ready on ADDRESS` to standard
/// output once it accepts calls.
///
/// # Errors
/// [`CarrierError`] if it could not start.
pub async fn run(options: Options) -> Result<(), CarrierError> {
    let mut interrupt = signal(SignalKind::interrupt()).map_err(CarrierError::Signal)?;
    let mut terminate = signal(SignalKind::terminate()).map_err(CarrierError::Signal)?;
    let carrier = Carrier::bind(options).await?;
    announce(carrier.address());
    let stop = async {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    };
    carrier.serve(stop).await;
    Ok(())
}

/// Prints the ready line. Unlike `println!`, this does not panic if standard output is closed.
fn announce(address: SocketAddr) {
    use io::Write as _;
    let mut out = io::stdout();
    let _ = writeln!(out, "carrier-sim ready on {address}").and_then(|()| out.flush());
}

/// Raises the open-file limit, because each call needs a socket and a recording. If that fails,
/// calls beyond the limit get 500.
fn raise_file_limit() {
    if let Ok((soft, hard)) = getrlimit(Resource::RLIMIT_NOFILE)
        && soft < hard
    {
        let _ = setrlimit(Resource::RLIMIT_NOFILE, hard, hard);
    }
}
