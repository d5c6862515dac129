//! Inbound callers on the simulated carrier.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use serde_json::json;
use yunling_carrier_sim::{CallState, Carrier, Client, Dial, Options};

use crate::told;

const POLL: Duration = Duration::from_millis(7);

/// Arguments of `callers`. Standard input: `dial N` places calls until N are answered; `report`
/// prints how many milliseconds of audio each caller has heard.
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
        told::tell(&json!({ "at": "ready" }));
        let mut numbers = Vec::new();
        // Blocks only the main thread; the carrier runs on the worker.
        for order in told::lines() {
            if let Some(count) = order.strip_prefix("dial ") {
                for index in numbers.len()..count.parse()? {
                    let number = format!("138{index:06}00");
                    call(client, &number, Dial::new(self.sip, &self.hotline)).await?;
                    numbers.push(number);
                }
                told::tell(&json!({ "at": "answered" }));
            } else if order == "report" {
                let mut heard_ms = Vec::new();
                for number in &numbers {
                    heard_ms.push(client.status(number).await?.speech_ms);
                }
                told::tell(&json!({ "at": "report", "heard_ms": heard_ms }));
            } else {
                bail!("unknown order {order:?}");
            }
        }
        Ok(())
    }
}

async fn call(client: Client, number: &str, dial: Dial) -> Result<()> {
    let mut status = client.dial(number, dial).await?;
    while status.state != CallState::Answered {
        ensure!(status.state != CallState::Ended, "the call from {number} failed: {status:?}");
        tokio::time::sleep(POLL).await;
        status = client.status(number).await?;
    }
    Ok(())
}
