//! What revoked credentials, the agent role and single clients cannot do.

#![expect(clippy::unwrap_used, reason = "a failed set-up is a failed test")]

mod own_calls;
mod revocation;
mod sockets;
