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

use crate::latency::Latencies;
use crate::talker::{now_ns, stamp, stamp_of};
use crate::told;

const FRAME_BYTES: usize = 160;
const FRAME_NS: u64 = 20_000_000;
/// An utterance is sent at once, as synthesisers do: 400 ms.
const UTTERANCE_FRAMES: usize = 20;
/// Not a multiple of 20 ms, so that utterances meet every phase of the call's frames.
const UTTERANCE_EVERY: Duration = Duration::from_millis(503);

/// Arguments of `bot`. Standard input: `reset` begins a measurement, `report` prints its figures.
#[derive(clap::Args)]
pub(crate) struct Bot {
    /// Where to listen
    #[arg(long)]
    listen: SocketAddr,
}

#[derive(Default)]
struct Measured {
    streams: usize,
    frames_sent: usize,
    delays: Latencies,
}

impl Bot {
    #[tokio::main(worker_threads = 1)]
    pub(crate) async fn run(self) -> Result<()> {
        let listener = TcpListener::bind(self.listen).await?;
        let measured = Arc::new(Mutex::new(Measured::default()));
        let shared = Arc::clone(&measured);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let measured = Arc::clone(&shared);
                tokio::spawn(async move {
                    measured.lock().streams += 1;
                    if let Err(error) = serve(stream, &measured).await {
                        eprintln!("a stream failed: {error:#}");
                    }
                    measured.lock().streams -= 1;
                });
            }
        });
        told::tell(&json!({ "at": "ready" }));
        // Blocks only the main thread; the server runs on the worker.
        for order in told::lines() {
            let Measured { streams, frames_sent, delays } = &mut *measured.lock();
            match order.as_str() {
                "reset" => (*frames_sent, *delays) = Default::default(),
                "report" => told::tell(&json!({
                    "at": "report", "streams": streams, "sent": frames_sent, "delays": delays.summary(),
                })),
                other => bail!("unknown order {other:?}"),
            }
        }
        Ok(())
    }
}

async fn serve(stream: TcpStream, measured: &Mutex<Measured>) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut socket = tokio_tungstenite::accept_async(stream).await?;
    let mut utterances = tokio::time::interval(UTTERANCE_EVERY);
    utterances.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            message = socket.next() => {
                let Some(message) = message.transpose()? else { return Ok(()) };
                let (Message::Text(text), arrived) = (message, now_ns()) else { continue };
                let message: Value = serde_json::from_str(&text)?;
                let Some(payload) = message["media"]["payload"].as_str() else { continue };
                if let Some(left) = stamp_of(&STANDARD.decode(payload).context("payload")?) {
                    measured.lock().delays.add(Duration::from_nanos(arrived.saturating_sub(left)));
                }
            }
            _ = utterances.tick() => {
                // Each frame carries the time at which it would play without any delay.
                let (mut audio, now) = ([0xff; FRAME_BYTES * UTTERANCE_FRAMES], now_ns());
                for (frame, index) in audio.chunks_mut(FRAME_BYTES).zip(0..) {
                    stamp(frame, now + index * FRAME_NS);
                }
                let media = json!({ "event": "media", "media": { "payload": STANDARD.encode(audio) } });
                socket.send(Message::text(media.to_string())).await?;
                measured.lock().frames_sent += UTTERANCE_FRAMES;
            }
        }
    }
}
