//! The simulated carrier of `yunling dev`. It is this binary run as a separate process, so that
//! either side can be killed and the other sees what it would with a real carrier.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, bail};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use super::demo::{TRUNK_PASSWORD, TRUNK_USER};

/// How long the child may take to bind its sockets.
const READY_TIMEOUT: Duration = Duration::from_secs(10);

/// The running simulated carrier. Killed on drop.
pub(crate) struct SimulatedCarrier {
    /// Its SIP address.
    pub(crate) address: SocketAddr,
    _child: Child,
}

impl SimulatedCarrier {
    /// Starts the carrier. It records what each handset hears under `recordings_dir`.
    pub(crate) async fn start(recordings_dir: &Path) -> anyhow::Result<Self> {
        let address = free_port(5070)?;
        let program = std::env::current_exe().context("cannot find the yunling executable")?;
        let mut child = Command::new(program)
            .arg("carrier-sim")
            .args(["--listen", &address.to_string()])
            .arg("--record")
            .arg(recordings_dir)
            .args(["--register-user", TRUNK_USER, "--register-password", TRUNK_PASSWORD])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .context("cannot start the simulated carrier")?;
        let stdout = child.stdout.take().expect("stdout was piped just above");
        let mut lines = BufReader::new(stdout).lines();
        let ready = tokio::time::timeout(READY_TIMEOUT, lines.next_line()).await;
        match ready {
            Ok(Ok(Some(_))) => {}
            Ok(_) => bail!("the simulated carrier exited before it was ready"),
            Err(_) => bail!("the simulated carrier was not ready within {READY_TIMEOUT:?}"),
        }
        // Discard further output, because a full pipe would block the child.
        tokio::spawn(async move { while let Ok(Some(_)) = lines.next_line().await {} });
        Ok(Self { address, _child: child })
    }
}

/// Returns a loopback address that is free for both UDP and TCP, on the `preferred` port if
/// possible.
pub(crate) fn free_port(preferred: u16) -> anyhow::Result<SocketAddr> {
    free_port_at(Ipv4Addr::LOCALHOST.into(), preferred)
}

/// Like [`free_port`], on the given IP address.
pub(crate) fn free_port_at(ip: IpAddr, preferred: u16) -> anyhow::Result<SocketAddr> {
    for port in std::iter::once(preferred).chain(std::iter::repeat_n(0, 20)) {
        let Ok(udp) = UdpSocket::bind((ip, port)) else { continue };
        let address = udp.local_addr().context("a bound socket has an address")?;
        if TcpListener::bind(address).is_ok() {
            return Ok(address);
        }
    }
    bail!("no port of {ip} is free for SIP over both UDP and TCP")
}
