//! End-to-end test support: a node, a carrier simulator and a customer's callback server, each a
//! real process or socket on loopback.
//!
//! [`world::World`] starts and connects all three. Tests that need another setup (several carriers,
//! a second callback server, a node that is killed and restarted) assemble it themselves. All waits
//! are on state, and everything that a test starts ends with it.

#![expect(clippy::unwrap_used, reason = "tests")]

pub(crate) mod audio;
pub(crate) mod centre;
pub(crate) mod clients;
pub(crate) mod command;
pub(crate) mod customer;
pub(crate) mod dev;
pub(crate) mod legs;
pub(crate) mod node;
pub(crate) mod phones;
pub(crate) mod process;
pub(crate) mod records;
pub(crate) mod refused_start;
pub(crate) mod results;
pub(crate) mod rng;
pub(crate) mod servers;
pub(crate) mod tenant;
pub(crate) mod worker;
pub(crate) mod world;

use std::time::Duration;

pub(crate) use yunling_test_ports as ports;

/// The timeout for anything that should happen promptly. Only a failing test reaches it.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);

/// Polls until `condition` holds. `name` appears in the failure message.
pub(crate) async fn until(name: &str, mut condition: impl FnMut() -> bool) {
    let deadline = std::time::Instant::now() + TIMEOUT;
    while !condition() {
        assert!(std::time::Instant::now() < deadline, "not within {TIMEOUT:?}: {name}");
        tokio::time::sleep(POLL_INTERVAL * 5).await;
    }
}

/// The polling interval for state that has no notification.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(10);
