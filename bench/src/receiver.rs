//! A callback server that reports its counts on request.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::time::Instant;

use anyhow::Result;
use serde_json::json;

use crate::{callbacks, control};

/// Arguments of `receiver`. It prints the counts so far for each line on standard input.
#[derive(clap::Args)]
pub(crate) struct Receiver {
    /// The address to listen on
    #[arg(long)]
    receive: SocketAddr,
}

impl Receiver {
    pub(crate) fn run(self) -> Result<()> {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        let callbacks = runtime.block_on(callbacks::listen(self.receive))?;
        let (started, lines) = (Instant::now(), control::stdin_lines());
        control::emit(&json!({ "at": "ready" }));
        while lines.recv().is_ok() {
            control::emit(&json!({
                "at": "counted",
                "seconds": started.elapsed().as_secs_f64(),
                "callbacks": callbacks.total.load(Ordering::Relaxed),
                "calls": callbacks.call_count(),
            }));
        }
        Ok(())
    }
}
