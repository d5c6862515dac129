//! Estimates a leg's audio quality with the E-model (ITU-T G.107) for G.711.
//!
//! Parameters that RTP and RTCP cannot measure have the standard's default values.
//! `docs/reference/cdrs.md` describes the result.

use std::fmt;

/// The basic signal-to-noise ratio, `Ro`.
const SIGNAL_TO_NOISE: f64 = 94.77;
/// The simultaneous impairment factor, `Is`.
const SIMULTANEOUS_IMPAIRMENT: f64 = 1.41;
/// The talker echo loudness rating, `TELR`, in dB.
const ECHO_LOUDNESS_DB: f64 = 65.0;
/// The weighted echo path loss, `WEPL`, in dB.
const ECHO_PATH_LOSS_DB: f64 = 110.0;
/// `Bpl` of G.711 with packet loss concealment (ITU-T G.113, Appendix I).
const LOSS_ROBUSTNESS: f64 = 25.1;
/// One packet at the sender and one in the receiver's jitter buffer.
const FIXED_DELAY_MS: f64 = 40.0;

/// RTP and RTCP measurements of a leg.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Measurements {
    pub received_packets: u64,
    pub lost_packets: u64,
    /// The fraction of our packets that the peer reported lost.
    pub reported_loss: Option<f32>,
    /// Interarrival jitter.
    pub jitter_ms: f32,
    /// The round trip, if the peer sent RTCP.
    pub round_trip_ms: Option<f32>,
    /// No media arrived after the answer.
    pub no_media: bool,
}

/// An estimated mean opinion score, in hundredths.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mos(pub u16);

impl Mos {
    /// The lowest score.
    pub const WORST: Self = Self(100);
    /// Scores below this are poor. The index `call_account_poor_started_at_call_id` depends on it.
    pub const ACCEPTABLE: Self = Self(400);

    /// Scores an answered leg. Returns `None` if it ended before any packet arrived.
    pub fn estimate(leg: &Measurements) -> Option<Self> {
        if leg.no_media {
            return Some(Self::WORST);
        }
        if leg.received_packets == 0 {
            return None;
        }
        let (received, lost) = (leg.received_packets as f64, leg.lost_packets as f64);
        let loss = (lost / (received + lost)).max(leg.reported_loss.unwrap_or(0.0).into());
        let network_ms = f64::from(leg.round_trip_ms.unwrap_or(0.0)) / 2.0;
        let delay_ms = FIXED_DELAY_MS + network_ms + 2.0 * f64::from(leg.jitter_ms);
        Some(Self::from_rating(rating(delay_ms, 100.0 * loss)))
    }

    /// G.107, Annex B.
    fn from_rating(rating: f64) -> Self {
        let r = rating.clamp(0.0, 100.0);
        let score = 1.0 + 0.035 * r + r * (r - 60.0) * (100.0 - r) * 7e-6;
        // The curve dips below 1 for the lowest ratings.
        Self((100.0 * score).round() as u16).max(Self::WORST)
    }

    /// Whether the leg counts as poor in searches.
    pub fn is_poor(self) -> bool {
        self < Self::ACCEPTABLE
    }

    /// The score, from 1 to 4.5.
    pub fn value(self) -> f64 {
        f64::from(self.0) / 100.0
    }
}

impl fmt::Display for Mos {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:02}", self.0 / 100, self.0 % 100)
    }
}

/// The transmission rating `R` for a one-way delay and random packet loss.
fn rating(delay_ms: f64, loss_percent: f64) -> f64 {
    let delay = talker_echo(delay_ms) + listener_echo(2.0 * delay_ms) + pure_delay(delay_ms);
    let equipment = 95.0 * loss_percent / (loss_percent + LOSS_ROBUSTNESS);
    SIGNAL_TO_NOISE - SIMULTANEOUS_IMPAIRMENT - delay - equipment
}

/// `Idte`.
fn talker_echo(delay_ms: f64) -> f64 {
    let weighted_echo_loudness = ECHO_LOUDNESS_DB
        - 40.0 * ((1.0 + delay_ms / 10.0) / (1.0 + delay_ms / 150.0)).log10()
        + 6.0 * (-0.3 * delay_ms * delay_ms).exp();
    let half = (SIGNAL_TO_NOISE - (80.0 + 2.5 * (weighted_echo_loudness - 14.0))) / 2.0;
    (half + half.hypot(10.0) - 1.0) * (1.0 - (-delay_ms).exp())
}

/// `Idle`.
fn listener_echo(round_trip_ms: f64) -> f64 {
    let echo = 10.5 * (ECHO_PATH_LOSS_DB + 7.0) * (round_trip_ms + 1.0).powf(-0.25);
    let half = (SIGNAL_TO_NOISE - echo) / 2.0;
    half + half.hypot(13.0)
}

/// `Idd`, which is zero up to 100 ms.
fn pure_delay(delay_ms: f64) -> f64 {
    let x = (delay_ms / 100.0).max(1.0).log2();
    let norm = |x: f64| (1.0 + x.powi(6)).powf(1.0 / 6.0);
    25.0 * (norm(x) - 3.0 * norm(x / 3.0) + 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLEAN: Measurements = Measurements {
        received_packets: 1_000,
        lost_packets: 0,
        reported_loss: None,
        jitter_ms: 0.0,
        round_trip_ms: None,
        no_media: false,
    };

    #[test]
    fn the_default_connection_has_the_standards_rating() {
        assert_eq!(format!("{:.1}", rating(0.0, 0.0)), "93.2");
    }

    #[test]
    fn ratings_convert_as_in_annex_b() {
        for (rating, score) in [
            (120.0, "4.50"),
            (93.2, "4.41"),
            (90.0, "4.34"),
            (70.0, "3.60"),
            (60.0, "3.10"),
            (3.0, "1.00"),
            (-20.0, "1.00"),
        ] {
            assert_eq!(Mos::from_rating(rating).to_string(), score, "R = {rating}");
        }
        // The standard's table rounds these up from 4.024 and 2.575.
        assert!((402..=403).contains(&Mos::from_rating(80.0).0));
        assert!((257..=258).contains(&Mos::from_rating(50.0).0));
    }

    #[test]
    fn delay_and_loss_lower_the_rating() {
        for (delay_ms, loss_percent, expected) in [
            (100.0, 0.0, 90.7),
            (200.0, 0.0, 85.8),
            (300.0, 0.0, 72.7),
            (400.0, 0.0, 62.25),
            (0.0, 1.0, 89.6),
            (0.0, 25.1, 45.7),
        ] {
            let actual = rating(delay_ms, loss_percent);
            assert!((actual - expected).abs() < 0.1, "{delay_ms} ms, {loss_percent} %: {actual}");
        }
    }

    #[test]
    fn a_leg_is_scored_by_its_worse_direction() {
        let lossy = Measurements { received_packets: 950, lost_packets: 50, ..CLEAN };
        for (leg, score, is_poor) in [
            (Measurements { jitter_ms: 5.0, ..CLEAN }, 438, false),
            (Measurements { received_packets: 990, lost_packets: 10, ..CLEAN }, 430, false),
            (lossy, 387, true),
            (Measurements { reported_loss: Some(0.01), ..lossy }, 387, true),
            (Measurements { reported_loss: Some(0.05), ..CLEAN }, 387, true),
            (Measurements { round_trip_ms: Some(520.0), ..CLEAN }, 372, true),
            (Measurements { jitter_ms: 130.0, ..CLEAN }, 372, true),
        ] {
            let actual = Mos::estimate(&leg).map(|mos| (mos.0, mos.is_poor()));
            assert_eq!(actual, Some((score, is_poor)), "{leg:?}");
        }
    }

    #[test]
    fn a_leg_without_media_has_the_worst_score() {
        let no_packets = Measurements::default();
        assert_eq!(Mos::estimate(&no_packets), None);
        assert_eq!(Mos::estimate(&Measurements { no_media: true, ..no_packets }), Some(Mos::WORST));
        // Early media does not count.
        assert_eq!(Mos::estimate(&Measurements { no_media: true, ..CLEAN }), Some(Mos::WORST));
    }
}
