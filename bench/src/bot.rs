//! A media stream server. It times the talker's frames, and sends utterances for the talker to time.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::{SinkExt as _, StreamExt as _};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio_tungstenite::tungstenite::Message;

use crate::control;
use crate::latency::Latencies;
use crate::talker::{now_ns, read_timestamp, write_timestamp};

const FRAME_BYTES: usize = 160;
const FRAME_NS: u64 = 20_000_000;
/// An utterance of 400 ms is sent all at once, as a synthesiser would.
const UTTERANCE_FRAMES: usize = 20;
/// Not a multiple of 20 ms, so that utterances meet every phase of the call's frames.
const UTTERANCE_INTERVAL: Duration = Duration::from_millis(503);

/// Arguments of `bot`. Standard input: `reset` starts a measurement, `report` prints its results.
#[derive(clap::Args)]
pub(crate) struct Bot {
    /// The address to listen on
    #[arg(long)]
    listen: SocketAddr,
}

#[derive(Default)]
struct Stats {
    streams: usize,
    frames_sent: usize,
    delays: Latencies,
}

impl Bot {
    #[tokio::main(worker_threads = 1)]
    pub(crate) async fn run(self) -> Result<()> {
        let listener = TcpListener::bind(self.listen).await?;
        let stats = Arc::new(Mutex::new(Stats::default()));
        let shared = Arc::clone(&stats);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let stats = Arc::clone(&shared);
                tokio::spawn(async move {
                    stats.lock().streams += 1;
                    if let Err(error) = serve(stream, &stats).await {
                        eprintln!("a stream failed: {error:#}");
                    }
                    stats.lock().streams -= 1;
                });
            }
        });
        control::emit(&json!({ "at": "ready" }));
        // Blocks only the main thread; the server runs on the worker.
        for command in control::stdin_lines() {
            let Stats { streams, frames_sent, delays } = &mut *stats.lock();
            match command.as_str() {
                "reset" => (*frames_sent, *delays) = Default::default(),
                "report" => control::emit(&json!({
                    "at": "report", "streams": streams, "sent": frames_sent, "delays": delays.summary(),
                })),
                other => bail!("unknown command {other:?}"),
            }
        }
        Ok(())
    }
}

async fn serve(stream: TcpStream, stats: &Mutex<Stats>) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut socket = tokio_tungstenite::accept_async(stream).await?;
    let mut utterances = tokio::time::interval(UTTERANCE_INTERVAL);
    utterances.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            message = socket.next() => {
                let Some(message) = message.transpose()? else { return Ok(()) };
                let (Message::Text(text), arrived_ns) = (message, now_ns()) else { continue };
                let message: Value = serde_json::from_str(&text)?;
                let Some(payload) = message["media"]["payload"].as_str() else { continue };
                if let Some(sent_ns) = read_timestamp(&STANDARD.decode(payload).context("payload")?) {
                    stats.lock().delays.add(Duration::from_nanos(arrived_ns.saturating_sub(sent_ns)));
                }
            }
            _ = utterances.tick() => {
                // Each frame carries the time at which it would play without any delay.
                let (mut audio, now) = ([0xff; FRAME_BYTES * UTTERANCE_FRAMES], now_ns());
                for (frame, index) in audio.chunks_mut(FRAME_BYTES).zip(0..) {
                    write_timestamp(frame, now + index * FRAME_NS);
                }
                let media = json!({ "event": "media", "media": { "payload": STANDARD.encode(audio) } });
                socket.send(Message::text(media.to_string())).await?;
                stats.lock().frames_sent += UTTERANCE_FRAMES;
            }
        }
    }
}
