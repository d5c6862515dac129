//! Inbound callers on the simulated carrier.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::json;
use yunling_carrier_sim::{CallState, Carrier, Client, Dial, Options};

use crate::control;

const POLL_INTERVAL: Duration = Duration::from_millis(20);
const CONCURRENT_DIALS: usize = 4;
const CONCURRENT_QUERIES: usize = 50;

/// Arguments of `callers`. Standard input: `dial N` places calls until N are answered; `report`
/// prints `[clock, audio heard]` in milliseconds for each caller.
#[derive(clap::Args)]
pub(crate) struct Callers {
    /// The node's SIP address
    #[arg(long)]
    sip: SocketAddr,
    /// The number to call
    #[arg(long)]
    hotline: String,
    #[command(flatten)]
    carrier: Options,
}

impl Callers {
    #[tokio::main(worker_threads = 1)]
    pub(crate) async fn run(self) -> Result<()> {
        let carrier = Carrier::bind(self.carrier).await?;
        let client = Client::new(carrier.address());
        tokio::spawn(carrier.serve(std::future::pending()));
        control::emit(&json!({ "at": "ready" }));
        let (mut placed, epoch) = (0, Instant::now());
        // Blocks only the main thread; the carrier runs on the worker.
        for command in control::stdin_lines() {
            if let Some(count) = command.strip_prefix("dial ") {
                let indexes = placed..count.parse()?;
                placed += indexes.len();
                let calls =
                    indexes.map(|index| call(client, index, Dial::new(self.sip, &self.hotline)));
                stream::iter(calls).buffered(CONCURRENT_DIALS).try_collect::<()>().await?;
                control::emit(&json!({ "at": "answered" }));
            } else if command == "report" {
                let queries = (0..placed).map(async |index| {
                    let status = client.status(&caller_number(index)).await?;
                    anyhow::Ok((epoch.elapsed().as_millis(), status.speech_ms))
                });
                let legs: Vec<_> =
                    stream::iter(queries).buffered(CONCURRENT_QUERIES).try_collect().await?;
                control::emit(&json!({ "at": "report", "legs": legs }));
            } else {
                bail!("unknown command {command:?}");
            }
        }
        Ok(())
    }
}

fn caller_number(index: usize) -> String {
    format!("138{index:06}00")
}

async fn call(client: Client, index: usize, dial: Dial) -> Result<()> {
    let number = &caller_number(index);
    let mut status = client.dial(number, dial).await?;
    while status.state != CallState::Answered {
        ensure!(status.state != CallState::Ended, "the call from {number} failed: {status:?}");
        tokio::time::sleep(POLL_INTERVAL).await;
        status = client.status(number).await?;
    }
    Ok(())
}
