//! Access limits: revoked credentials, the `agent` role, and connections per client.

#![expect(clippy::unwrap_used, reason = "tests")]

mod own_calls;
mod revocation;
mod sockets;
