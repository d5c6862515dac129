use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::config::documents::schema::{HasSchema, Schemas, document};

/// The smallest allowed session interval (RFC 4028 §5).
const MIN_INTERVAL_S: u32 = 90;
/// A day.
const MAX_INTERVAL_S: u32 = 86_400;
/// Half an hour (RFC 4028 §4).
const DEFAULT_INTERVAL_S: u32 = 1_800;

/// A trunk's session timers (RFC 4028). Written as `off`, or as `{interval_s: 1800, min_s: 90,
/// refresher: us}` with every field optional.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionTimerDoc {
    Off,
    Offered(SessionIntervals),
}

document! {
    /// The session timer values to offer.
    #[derive(Copy, PartialEq, Eq)]
    pub struct SessionIntervals {
        /// The session interval, in seconds.
        #[serde(default = "default_interval_s")]
        pub interval_s: u32,
        /// The minimum session interval accepted from the peer, in seconds.
        #[serde(default = "default_min_s")]
        pub min_s: u32,
        /// The side that refreshes the session. Default: the peer chooses.
        pub refresher: Option<RefresherName>,
    }
}

document! {
    /// The side that refreshes the session.
    pub enum RefresherName {
        /// This platform.
        Us,
        /// The carrier.
        Peer,
    }
}

const fn default_interval_s() -> u32 {
    DEFAULT_INTERVAL_S
}

const fn default_min_s() -> u32 {
    MIN_INTERVAL_S
}

impl SessionIntervals {
    fn problem(&self) -> Option<String> {
        let SessionIntervals { interval_s, min_s, .. } = *self;
        if !(MIN_INTERVAL_S..=MAX_INTERVAL_S).contains(&min_s) {
            return Some(format!(
                "min_s: expected {MIN_INTERVAL_S} to {MAX_INTERVAL_S} seconds, found {min_s}"
            ));
        }
        if !(min_s..=MAX_INTERVAL_S).contains(&interval_s) {
            return Some(format!(
                "interval_s: expected at least min_s ({min_s}) and at most {MAX_INTERVAL_S} seconds, found {interval_s}"
            ));
        }
        None
    }
}

impl HasSchema for SessionTimerDoc {
    fn schema(schemas: &mut Schemas) -> serde_json::Value {
        let offered = SessionIntervals::schema(schemas);
        serde_json::json!({ "oneOf": [{ "type": "string", "enum": ["off"] }, offered] })
    }
}

impl Serialize for SessionTimerDoc {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Off => serializer.serialize_str("off"),
            Self::Offered(intervals) => intervals.serialize(serializer),
        }
    }
}

// Implemented manually, because an untagged enum would not report errors inside the map.
impl<'de> Deserialize<'de> for SessionTimerDoc {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TimerVisitor)
    }
}

struct TimerVisitor;

impl<'de> Visitor<'de> for TimerVisitor {
    type Value = SessionTimerDoc;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("off or {interval_s, min_s, refresher}")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self::Value, E> {
        match text {
            "off" => Ok(SessionTimerDoc::Off),
            other => Err(E::invalid_value(de::Unexpected::Str(other), &self)),
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Self::Value, A::Error> {
        let intervals = SessionIntervals::deserialize(MapAccessDeserializer::new(map))?;
        match intervals.problem() {
            Some(problem) => Err(de::Error::custom(problem)),
            None => Ok(SessionTimerDoc::Offered(intervals)),
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;

    use super::*;

    #[test]
    fn accepts_valid_and_rejects_invalid_timers() {
        let offered = |interval_s, min_s, refresher| {
            SessionTimerDoc::Offered(SessionIntervals { interval_s, min_s, refresher })
        };
        for (input, expected) in [
            (json!("off"), SessionTimerDoc::Off),
            (json!({}), offered(1_800, 90, None)),
            (json!({ "interval_s": 600 }), offered(600, 90, None)),
            (
                json!({ "interval_s": 600, "min_s": 120, "refresher": "peer" }),
                offered(600, 120, Some(RefresherName::Peer)),
            ),
        ] {
            let timer: SessionTimerDoc = serde_json::from_value(input.clone()).unwrap();
            assert_eq!(timer, expected, "{input}");
            let serialized = serde_json::to_value(timer).unwrap();
            assert_eq!(
                serde_json::from_value::<SessionTimerDoc>(serialized).unwrap(),
                expected,
                "{input}"
            );
        }
        for (input, expected) in [
            (json!("on"), "expected off or"),
            (json!(90), "expected off or"),
            (json!({ "min_s": 89 }), "min_s: expected 90 to"),
            (json!({ "interval_s": 100, "min_s": 200 }), "interval_s: expected at least min_s"),
            (json!({ "interval_s": 90_000 }), "interval_s: expected"),
            (json!({ "refresher": "uac" }), "unknown variant"),
            (json!({ "interval": 90 }), "unknown field"),
        ] {
            let problem = serde_json::from_value::<SessionTimerDoc>(input.clone()).unwrap_err();
            assert!(problem.to_string().contains(expected), "{input} gave {problem}");
        }
    }
}
