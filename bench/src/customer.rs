//! A customer that requests notices at a steady rate and waits for their callbacks.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::sync::{Mutex as AsyncMutex, mpsc};

use crate::callbacks::{self, Callbacks};
use crate::control;
use crate::latency::Latencies;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// The remaining callbacks are given up on if none arrives for this long.
const CALLBACK_TIMEOUT: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Arguments of `customer`. It prints `ready`. Each line `COUNT PER_S PREFIX WAIT` on standard
/// input sends COUNT requests to numbers that start with PREFIX, then prints `requested` with the
/// response stats. If WAIT is `callbacks`, it waits for them and prints `done` with their counts.
/// It exits when standard input closes.
#[derive(clap::Args)]
pub(crate) struct Customer {
    /// A node's HTTP address; repeat it to spread the connections over several nodes
    #[arg(long, required = true)]
    api: Vec<SocketAddr>,
    /// The account
    #[arg(long)]
    account: String,
    /// The account's token
    #[arg(long)]
    token: String,
    /// The application
    #[arg(long)]
    appid: String,
    /// The recording to play
    #[arg(long)]
    content: String,
    /// Connections to keep open; waiting for a free one counts towards a request's latency
    #[arg(long, default_value_t = 64)]
    connections: usize,
    /// The address to receive callbacks on
    #[arg(long)]
    receive: SocketAddr,
}

#[derive(Default)]
struct ResponseStats {
    accepted: usize,
    refused: usize,
    failed: usize,
    latencies: Latencies,
    /// The body of the first refusal.
    first_refusal: Option<String>,
}

struct ScheduledRequest {
    due: Instant,
    to: String,
}

impl Customer {
    pub(crate) fn run(self) -> Result<()> {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(self.serve())
    }

    async fn serve(self) -> Result<()> {
        let callbacks = callbacks::listen(self.receive).await?;
        let (sender, mut commands) = mpsc::channel(1);
        std::thread::spawn(move || {
            let lines = control::stdin_lines();
            while let Ok(line) = lines.recv() {
                if sender.blocking_send(line).is_err() {
                    break;
                }
            }
        });
        control::emit(&json!({ "at": "ready" }));
        let customer = Arc::new(self);
        while let Some(line) = commands.recv().await {
            let mut fields = line.split_ascii_whitespace();
            let (Some(count), Some(per_s), Some(prefix), Some(wait)) =
                (fields.next(), fields.next(), fields.next(), fields.next())
            else {
                anyhow::bail!("expected COUNT PER_S PREFIX WAIT, found {line:?}");
            };
            let awaited_callbacks = (wait == "callbacks").then_some(&*callbacks);
            customer.run_load(count.parse()?, per_s.parse()?, prefix, awaited_callbacks).await?;
        }
        Ok(())
    }

    async fn run_load(
        self: &Arc<Self>,
        count: usize,
        per_s: f64,
        prefix: &str,
        callbacks: Option<&Callbacks>,
    ) -> Result<()> {
        let before = callbacks.map_or((0, 0, 0), callback_counts);
        let (sender, queue) = mpsc::channel(count.max(1));
        let (queue, stats) = (Arc::new(AsyncMutex::new(queue)), Arc::new(Mutex::default()));
        let workers: Vec<_> = (0..self.connections)
            .map(|worker| {
                let api = self.api[worker % self.api.len()];
                let (queue, stats) = (Arc::clone(&queue), Arc::clone(&stats));
                tokio::spawn(Arc::clone(self).run_connection(api, queue, stats))
            })
            .collect();
        let start = Instant::now();
        for number in 0..count {
            let due = start + Duration::from_secs_f64(number as f64 / per_s);
            if due > Instant::now() {
                tokio::time::sleep_until(due.into()).await;
            }
            sender.send(ScheduledRequest { due, to: format!("{prefix}{number:06}") }).await?;
        }
        drop(sender);
        for worker in workers {
            worker.await?;
        }
        let took_s = start.elapsed().as_secs_f64();
        let mut stats: ResponseStats = std::mem::take(&mut *stats.lock());
        control::emit(&json!({
            "at": "requested",
            "accepted": stats.accepted,
            "refused": stats.refused,
            "failed": stats.failed,
            "refusal": stats.first_refusal,
            "took_s": took_s,
            "p50_ms": stats.latencies.quantile_ms(0.5),
            "p99_ms": stats.latencies.quantile_ms(0.99),
            "max_ms": stats.latencies.quantile_ms(1.0),
        }));
        if let Some(callbacks) = callbacks {
            wait_for_callbacks(callbacks, before.0 + stats.accepted).await;
            let after = callback_counts(callbacks);
            control::emit(&json!({
                "at": "done",
                "calls": after.0 - before.0,
                "callbacks": after.1 - before.1,
                "delivered": after.2 - before.2,
                "took_s": start.elapsed().as_secs_f64(),
            }));
        }
        Ok(())
    }

    /// Sends queued requests over one connection, reconnecting after a failure.
    async fn run_connection(
        self: Arc<Self>,
        api: SocketAddr,
        queue: Arc<AsyncMutex<mpsc::Receiver<ScheduledRequest>>>,
        stats: Arc<Mutex<ResponseStats>>,
    ) {
        let mut connection = None;
        let mut buffer = Vec::new();
        loop {
            let Some(scheduled) = queue.lock().await.recv().await else { return };
            let request = self.build_request(api, &scheduled.to);
            let exchange = send_request(&mut connection, api, &request, &mut buffer);
            let response = tokio::time::timeout(RESPONSE_TIMEOUT, exchange).await;
            let took = scheduled.due.elapsed();
            let mut stats = stats.lock();
            stats.latencies.add(took);
            match response {
                Ok(Ok(body)) if body["statusCode"] == "0" => stats.accepted += 1,
                Ok(Ok(body)) => {
                    stats.refused += 1;
                    stats.first_refusal.get_or_insert_with(|| body.to_string());
                }
                _ => {
                    connection = None;
                    stats.failed += 1;
                }
            }
        }
    }

    fn build_request(&self, api: SocketAddr, to: &str) -> Vec<u8> {
        let body = json!({
            "appid": self.appid,
            "to": to,
            "times": "1",
            "contents": [{ "type": "voice", "content": self.content }],
        })
        .to_string();
        let credentials = BASE64.encode(format!("{}:{}", self.account, self.token));
        format!(
            "POST /Accounts/{}/VoiceNotices HTTP/1.1\r\nHost: {}\r\nAuthorization: Basic {credentials}\r\n\
             Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            self.account,
            api,
            body.len()
        )
        .into_bytes()
    }
}

/// Returns the numbers of calls, callbacks and delivered calls.
fn callback_counts(callbacks: &Callbacks) -> (usize, usize, usize) {
    (
        callbacks.call_count(),
        callbacks.total.load(Ordering::Relaxed),
        callbacks.delivered.load(Ordering::Relaxed),
    )
}

/// Waits until `expected` calls have a callback, or none arrives for [`CALLBACK_TIMEOUT`].
async fn wait_for_callbacks(callbacks: &Callbacks, expected: usize) {
    let (mut last_count, mut last_change_at) = (callbacks.call_count(), Instant::now());
    while last_count < expected && last_change_at.elapsed() < CALLBACK_TIMEOUT {
        tokio::time::sleep(POLL_INTERVAL).await;
        let count = callbacks.call_count();
        if count != last_count {
            (last_count, last_change_at) = (count, Instant::now());
        }
    }
}

/// Sends a request, connecting first if needed, and returns the response body.
async fn send_request(
    connection: &mut Option<TcpStream>,
    api: SocketAddr,
    request: &[u8],
    buffer: &mut Vec<u8>,
) -> Result<Value> {
    let stream = match connection {
        Some(stream) => stream,
        None => {
            let stream = TcpStream::connect(api).await?;
            stream.set_nodelay(true)?;
            buffer.clear();
            connection.insert(stream)
        }
    };
    stream.write_all(request).await?;
    loop {
        if let Some((head, length)) = callbacks::message_lengths(buffer) {
            let body = serde_json::from_slice(&buffer[head..head + length]);
            buffer.drain(..head + length);
            return Ok(body?);
        }
        if stream.read_buf(buffer).await? == 0 {
            anyhow::bail!("the connection was closed");
        }
    }
}
