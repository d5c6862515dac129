//! Signed-in agents, each with a CTI connection and a registered phone.

mod cti;
mod media;
mod phone;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use futures_util::future::try_join_all;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_tungstenite::tungstenite::ClientRequestBuilder;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{WebSocketStream, client_async_with_config};

use self::cti::Cti;
use self::media::Leg;
use self::phone::{Phone, Transport};
use crate::control;
use crate::latency::Latencies;

const EVENT_INTERVAL: Duration = Duration::from_millis(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

type WebSocket = WebSocketStream<TcpStream>;

/// Arguments of `agents`. Standard input: `login NUMBER TOKEN` adds an agent; `call` connects the
/// agents in pairs; `report` prints `[clock, audio heard]` in milliseconds for each; `events N`
/// times N status changes; `queue-status` counts the agents whose queue status is out of date.
#[derive(clap::Args)]
pub(crate) struct Agents {
    /// The node's HTTP address
    #[arg(long)]
    api: SocketAddr,
    /// The application's SID
    #[arg(long)]
    appid: String,
    /// The address of the phones
    #[arg(long)]
    address: IpAddr,
    /// Register SIP phones with plain RTP at this address, instead of WebPhones
    #[arg(long)]
    sip: Option<SocketAddr>,
}

struct Agent {
    number: String,
    cti: Cti,
    leg: Arc<Leg>,
}

impl Agents {
    #[tokio::main(worker_threads = 1)]
    pub(crate) async fn run(self) -> Result<()> {
        control::emit(&json!({ "at": "ready" }));
        let (mut agents, epoch) = (Vec::new(), Instant::now());
        // Blocks only the main thread; connections and media run on the worker.
        for command in control::stdin_lines() {
            let reply = match command.split(' ').collect::<Vec<_>>()[..] {
                ["login", number, token] => {
                    let leg = Arc::new(Leg::new(self.address, epoch, agents.len()));
                    agents.push(self.login(number, token, leg).await?);
                    json!({ "at": "signed_in" })
                }
                ["call"] => call_in_pairs(&agents).await?,
                ["report"] => {
                    let now_ms = epoch.elapsed().as_millis();
                    let legs = agents.iter().map(|agent| (now_ms, agent.leg.heard_ms()));
                    json!({ "at": "report", "legs": legs.collect::<Vec<_>>() })
                }
                ["events", count] => time_events(&agents, count.parse()?).await?,
                ["queue-status"] => {
                    let stale = agents.iter().filter(|agent| !agent.cti.shows_queue_status());
                    json!({ "at": "queue_status", "stale": stale.count() })
                }
                _ => bail!("unknown command {command:?}"),
            };
            control::emit(&reply);
        }
        Ok(())
    }

    async fn login(&self, number: &str, token: &str, leg: Arc<Leg>) -> Result<Agent> {
        let url = format!("ws://{}/cti", self.api);
        let cti = Cti::start(self.open(ClientRequestBuilder::new(url.parse()?)).await?);
        let auth = json!({
            "appSid": self.appid, "agentNo": number, "token": token,
            "page": "benchmark", "lang": "en",
        });
        let session = cti.request("auth", auth).await?;
        let field = |name: &str| session[name].as_str().context(format!("auth returned no {name}"));
        let (transport, phone_type) = match self.sip {
            Some(node) => (Transport::udp(self.address, node).await?, "1"),
            None => {
                let request = ClientRequestBuilder::new(field("wsAddr")?.parse()?);
                let socket = self.open(request.with_sub_protocol("sip")).await?;
                (Transport::WebSocket(Box::new(socket)), "3")
            }
        };
        let mut phone = Phone::new(transport, field("sipNumber")?)?;
        phone.register(self.api.ip(), field("sipPwd")?).await?;
        spawn(phone.serve(Arc::clone(&leg)));
        if self.sip.is_none() {
            cti.request("attach", json!({ "hasAudio": "0" })).await?;
        }
        cti.request("login", json!({ "phoneType": phone_type, "workStatus": "1" })).await?;
        Ok(Agent { number: number.to_owned(), cti, leg })
    }

    async fn open(&self, request: ClientRequestBuilder) -> Result<WebSocket> {
        let stream = TcpStream::connect(self.api).await?;
        stream.set_nodelay(true)?;
        let request = request.with_header("Origin", format!("http://{}", self.api));
        let config = WebSocketConfig::default().read_buffer_size(4_096);
        Ok(client_async_with_config(request, stream, Some(config)).await?.0)
    }
}

/// Exits if the task fails, because the load would then be smaller than reported.
fn spawn(task: impl Future<Output = Result<()>> + Send + 'static) {
    tokio::spawn(async {
        if let Err(error) = task.await {
            eprintln!("yunling-bench: {error:#}");
            std::process::exit(1);
        }
    });
}

async fn call_in_pairs(agents: &[Agent]) -> Result<Value> {
    for [caller, callee] in agents.as_chunks().0 {
        caller.cti.request("callOut", json!({ "userNumber": callee.number })).await?;
        sleep(POLL_INTERVAL).await;
    }
    while agents.iter().any(|agent| agent.leg.heard_ms() == 0) {
        sleep(POLL_INTERVAL).await;
    }
    Ok(json!({ "at": "talking" }))
}

/// Times each event from when its request was due, so that a stall counts for all that it delays.
async fn time_events(agents: &[Agent], count: u32) -> Result<Value> {
    let changes =
        ["pause", "ready"].into_iter().flat_map(|op| agents.iter().map(move |agent| (agent, op)));
    // Leaves time to set up the timers.
    let start = Instant::now() + Duration::from_millis(200);
    let timed = (0..count).zip(changes.cycle()).map(async |(index, (agent, op))| {
        let due = start + EVENT_INTERVAL * index;
        sleep_until(due).await;
        agent.cti.request(op, json!({})).await.map(|_| due.elapsed())
    });
    let mut latencies = Latencies::default();
    try_join_all(timed).await?.into_iter().for_each(|latency| latencies.add(latency));
    Ok(json!({ "at": "timed", "latency": latencies.summary() }))
}
