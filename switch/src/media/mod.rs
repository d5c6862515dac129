//! The media plane: RTP to and from each leg, on dedicated threads.
//!
//! A [`MediaPlane`] has several *shards*: OS threads named `media-0`…, each of which exclusively
//! owns some legs with their sockets, plays and statistics. Handling a packet therefore takes no
//! lock, allocates nothing and logs nothing. The signalling side sends commands through a
//! [`MediaLeg`], and the shard's thread delivers events to the sink.
//!
//! Modules (those without I/O are marked as pure):
//! - `shard` is the loop, and schedules each leg's next frame, which `leg` sends.
//! - `rtp` handles RTP and RTCP, and `transport` the sockets that carry them.
//! - `mixer` holds each leg's audio sources. A single source is relayed as its packets arrive;
//!   several are mixed, each from its jitter buffer.
//! - `dtmf` detects and generates DTMF.
//! - `recordings` runs the stereo recordings.
//! - `taps` copies audio to media streams.
//!
//! Behaviour:
//! - An answered leg is sent silence between plays, because carriers drop calls whose media stops.
//!   The marker bit is set on the first packet and at the start of each play.
//! - A play finishes when its last frame's duration has passed, not when that frame is sent.
//! - While the peer holds the call (`send` is off), a play is paused and passes no mark.
//! - In-band DTMF is detected while DTMF is expected, even if telephone-event was negotiated. A
//!   digit that arrives in more than one way (tone, telephone-event or INFO) counts once
//!   (`dtmf::dedup`), also for the leg's listeners.
//! - A shard that is less than 200 ms behind sends the overdue frames at once. Beyond that it
//!   shifts its schedule: no sample of a play is lost, and RTP timestamps jump by the elapsed time.
//! - Early media is received from the first SDP on. Until the answer, the peer is sent only an
//!   occasional silence packet, which opens gateways that wait for one.
//! - A leg with a single source gets that source's packets undecoded and cut to its own packet
//!   length, with gaps preserved. With several sources or an overlay, it gets a mix. In both cases,
//!   DTMF is forwarded as telephone-events, or as tones if they were not negotiated.
//! - A leg that nothing listens to is read every 100 ms, so DTMF that is not expected may be
//!   reported that much later.
//! - Recordings omit telephone-events, because the digits may be a card number.
//! - A panic in one leg ends only that leg: its play finishes with
//!   [`yunling_switch_contract::PlayEnd::LegEnded`], and [`MediaLeg::ended`] completes.

mod config;
mod ended_leg;
mod events;
mod g711;
mod handle;
mod leg;
mod params;
mod plane;
mod playout;
mod recordings;
mod session;
mod shard;
mod taps;

pub(crate) mod dtmf;
pub(crate) mod mixer;
pub(crate) mod rtp;
#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests;
pub(crate) mod transport;

pub use config::MediaConfig;
pub(crate) use handle::MediaLeg;
pub(crate) use params::{Latching, MediaParams, Phase};
pub(crate) use plane::{MediaPlane, MediaStartError};
pub(crate) use transport::webrtc::{Certificate, WebRtc};
