//! Limits on revoked credentials, the agent role and individual clients.

#![expect(clippy::unwrap_used, reason = "tests")]

mod own_calls;
mod revocation;
mod sockets;
