//! Simulator handsets that a test controls (switch/carrier-sim/src/commands.rs), and the audio they
//! receive.

use std::collections::HashMap;
use std::path::PathBuf;
use std::time::Instant;

use serde_json::{Value, json};

use super::carrier::Carrier;
use crate::support::audio::received_audio::ReceivedAudio;
use crate::support::audio::sound::Law;
use crate::support::node::merge;
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// The tone that callers send.
pub(crate) const CALLER_HZ: u16 = 650;
/// The tone that callees send.
pub(crate) const CALLEE_HZ: u16 = 850;
/// The tone that third parties send.
pub(crate) const THIRD_HZ: u16 = 1_050;
/// The tone of a callee's early media.
pub(crate) const EARLY_HZ: u16 = 1_450;

#[derive(Clone)]
pub(crate) struct Handset<'a> {
    carrier: &'a Carrier,
    /// The number, in the format that the test trunks dial.
    pub(crate) number: String,
    law: Law,
    /// Whether the handset sends 180 or 183 before answering.
    rings: bool,
}

impl<'a> Handset<'a> {
    /// Creates a handset that sends this tone and rings (180) until it gets a command. `behaviour`
    /// is merged over those defaults.
    pub(crate) async fn new(
        carrier: &'a Carrier,
        number: impl Into<String>,
        tone_hz: u16,
        behaviour: Value,
    ) -> Self {
        let number = number.into();
        let mut merged = json!({ "voice_hz": tone_hz, "early_hz": EARLY_HZ });
        merge(&mut merged, &behaviour);
        let law = if merged["codec"] == "pcmu" { Law::Pcmu } else { Law::Pcma };
        let rings = merged["ring"] != "nothing";
        carrier.command(&number, &json!({ "behave": merged })).await;
        Self { carrier, number, law, rings }
    }

    /// Sends a command, which must be valid in the call's current state.
    pub(crate) async fn command(&self, command: Value) {
        self.carrier.command(&self.number, &command).await;
    }

    /// Answers the call, after ringing if the handset rings.
    pub(crate) async fn answer(&self) {
        self.wait_for(if self.rings { "ringing" } else { "invite" }).await;
        self.command(json!("answer")).await;
    }

    /// Hangs up, or cancels the call that it is placing.
    pub(crate) async fn hang_up(&self) {
        self.command(json!("hang_up")).await;
    }

    /// Waits for the first event of this kind.
    pub(crate) async fn wait_for(&self, kind: &str) -> Value {
        self.carrier.wait_for(&self.number, kind).await
    }

    /// Counts the events of this kind.
    pub(crate) fn count(&self, kind: &str) -> usize {
        self.carrier.count(&self.number, kind)
    }

    /// Returns the time of the first event of this kind, in microseconds since the Unix epoch.
    pub(crate) async fn time_of(&self, kind: &str) -> i64 {
        self.wait_for(kind).await["at_us"].as_i64().expect("an event has a time")
    }

    pub(crate) fn received_audio(&self) -> ReceivedAudio {
        self.packet_log_path().map_or_else(ReceivedAudio::default, |path| {
            ReceivedAudio::from_packet_log(&path, self.law)
        })
    }

    /// Waits for this tone and returns when it first started, in microseconds since the Unix epoch.
    pub(crate) async fn hears(&self, hz: u16) -> i64 {
        self.hears_after(hz, 0).await
    }

    /// As [`hears`](Self::hears), for a tone that starts after `after_us`.
    pub(crate) async fn hears_after(&self, hz: u16, after_us: i64) -> i64 {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let spans = self.received_audio().tone_spans(hz);
            if let Some(span) = spans.iter().find(|span| span.start > after_us) {
                return span.start;
            }
            assert!(
                Instant::now() < deadline,
                "{} did not hear {hz} Hz within {TIMEOUT:?}; heard: {:?}; events: {:?}",
                self.number,
                self.received_audio().summary(),
                self.carrier.event_kinds(&self.number),
            );
            tokio::time::sleep(POLL_INTERVAL * 5).await;
        }
    }

    /// The packet log of the latest call.
    fn packet_log_path(&self) -> Option<PathBuf> {
        let events = self.carrier.events_for(&self.number);
        let is_invite =
            |event: &&Value| event["kind"] == "invite" || event["kind"] == "invite_sent";
        let call_id = events.iter().rfind(is_invite)?["call"].as_str()?;
        let name = format!("{}-{}.packets", self.number, call_id.replace('@', "_"));
        Some(self.carrier.recordings().join(name)).filter(|path| path.exists())
    }
}

/// Handsets by the names used in a table of steps.
pub(crate) type Handsets<'a> = HashMap<&'static str, Handset<'a>>;
