//! Sends commands to the engine, retrying while its queue is full.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{Command, Engine, HangUpReason, LegId};

/// How long a command may wait for space in the engine's queue before it counts as a platform
/// fault.
const SEND_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_INTERVAL: Duration = Duration::from_millis(5);

/// A conversation's handle for sending engine commands.
#[derive(Clone)]
pub(crate) struct EngineClient {
    engine: Arc<dyn Engine>,
    closing: CancellationToken,
}

impl EngineClient {
    pub(crate) fn new(engine: Arc<dyn Engine>, closing: CancellationToken) -> Self {
        Self { engine, closing }
    }

    /// Sends a command. Returns false if the engine's queue stays full, which is a platform fault.
    pub(crate) async fn send(&self, command: Command) -> bool {
        let deadline = Instant::now() + SEND_TIMEOUT;
        loop {
            let Err(error) = self.engine.send(command.clone()) else { return true };
            if Instant::now() >= deadline {
                tracing::error!(%error, leg = %command.leg(), "the call engine is not accepting commands");
                return false;
            }
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
    }

    /// Sends a command for a live leg, and hangs up the leg if the engine does not accept it.
    pub(crate) async fn send_or_hang_up(&self, command: Command) {
        let leg = command.leg().clone();
        if !self.send(command).await {
            self.hang_up(&leg, HangUpReason::PlatformFault).await;
        }
    }

    /// Hangs up a leg, retrying until the engine accepts the command or the node closes. A leg that
    /// is left up is billed.
    pub(crate) async fn hang_up(&self, leg: &LegId, reason: HangUpReason) {
        let hang_up = Command::HangUp { leg: leg.clone(), reason };
        while !self.send(hang_up.clone()).await {
            if self.closing.is_cancelled() {
                return;
            }
        }
    }
}
