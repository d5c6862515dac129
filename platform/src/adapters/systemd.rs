//! Reports the node's state to systemd, for `Type=notify` (sd_notify(3)).

use std::ffi::OsStr;
use std::io;
use std::os::unix::net::{SocketAddr, UnixDatagram};

/// Sends a state such as `READY=1`. Does nothing unless systemd has set `NOTIFY_SOCKET`.
pub(crate) fn notify(state: &str) {
    if let Some(socket) = std::env::var_os("NOTIFY_SOCKET")
        && let Err(error) = send(&socket, state)
    {
        tracing::warn!(%error, state, "failed to notify systemd at NOTIFY_SOCKET");
    }
}

fn send(socket: &OsStr, state: &str) -> io::Result<usize> {
    UnixDatagram::unbound()?.send_to_addr(state.as_bytes(), &address(socket)?)
}

fn address(socket: &OsStr) -> io::Result<SocketAddr> {
    #[cfg(target_os = "linux")]
    if let Some(name) = socket.as_encoded_bytes().strip_prefix(b"@") {
        use std::os::linux::net::SocketAddrExt as _;
        return SocketAddr::from_abstract_name(name);
    }
    SocketAddr::from_pathname(socket)
}
