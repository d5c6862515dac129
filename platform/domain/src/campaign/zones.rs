//! Finds a callee's time zone from the number's prefix.

use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

use crate::Number;
use crate::numbers::Prefix;
use crate::time::parse_zone;

/// Countries with a single time zone, by country code (E.164 assignments, IANA zones). For other
/// countries, a campaign must define its own prefixes.
const COUNTRIES: &[(&str, Tz)] = &[
    ("86", Tz::Asia__Shanghai),
    ("852", Tz::Asia__Hong_Kong),
    ("853", Tz::Asia__Macau),
    ("886", Tz::Asia__Taipei),
    ("20", Tz::Africa__Cairo),
    ("27", Tz::Africa__Johannesburg),
    ("30", Tz::Europe__Athens),
    ("31", Tz::Europe__Amsterdam),
    ("32", Tz::Europe__Brussels),
    ("33", Tz::Europe__Paris),
    ("353", Tz::Europe__Dublin),
    ("358", Tz::Europe__Helsinki),
    ("39", Tz::Europe__Rome),
    ("40", Tz::Europe__Bucharest),
    ("41", Tz::Europe__Zurich),
    ("420", Tz::Europe__Prague),
    ("43", Tz::Europe__Vienna),
    ("44", Tz::Europe__London),
    ("45", Tz::Europe__Copenhagen),
    ("46", Tz::Europe__Stockholm),
    ("47", Tz::Europe__Oslo),
    ("48", Tz::Europe__Warsaw),
    ("49", Tz::Europe__Berlin),
    ("60", Tz::Asia__Kuala_Lumpur),
    ("63", Tz::Asia__Manila),
    ("65", Tz::Asia__Singapore),
    ("66", Tz::Asia__Bangkok),
    ("81", Tz::Asia__Tokyo),
    ("82", Tz::Asia__Seoul),
    ("84", Tz::Asia__Ho_Chi_Minh),
    ("855", Tz::Asia__Phnom_Penh),
    ("856", Tz::Asia__Vientiane),
    ("880", Tz::Asia__Dhaka),
    ("90", Tz::Europe__Istanbul),
    ("91", Tz::Asia__Kolkata),
    ("92", Tz::Asia__Karachi),
    ("94", Tz::Asia__Colombo),
    ("95", Tz::Asia__Yangon),
    ("966", Tz::Asia__Riyadh),
    ("971", Tz::Asia__Dubai),
    ("972", Tz::Asia__Jerusalem),
    ("977", Tz::Asia__Kathmandu),
];

/// The time zones of a campaign's callees. The campaign's longest matching prefix applies first,
/// then the country table, then the default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "StoredZones", into = "StoredZones")]
pub struct Zones {
    default: Tz,
    by_prefix: Vec<(Prefix, Tz)>,
}

/// The stored form, with zones as names.
#[derive(Serialize, Deserialize)]
struct StoredZones {
    default: String,
    #[serde(default)]
    by_prefix: Vec<(String, String)>,
}

impl Zones {
    /// Uses the country table, and `default` for numbers that are not in it.
    pub const fn with_default(default: Tz) -> Self {
        Self { default, by_prefix: Vec::new() }
    }

    /// Sets the zone for a prefix, replacing any earlier one.
    #[must_use]
    pub fn with_prefix(mut self, prefix: Prefix, zone: Tz) -> Self {
        self.by_prefix.retain(|(existing, _)| *existing != prefix);
        self.by_prefix.push((prefix, zone));
        self
    }

    pub const fn default_zone(&self) -> Tz {
        self.default
    }

    /// The campaign's own prefixes.
    pub fn by_prefix(&self) -> impl Iterator<Item = (&Prefix, Tz)> {
        self.by_prefix.iter().map(|(prefix, zone)| (prefix, *zone))
    }

    pub fn zone_for(&self, number: &Number) -> Tz {
        let find_override =
            |prefix: &Prefix| self.by_prefix.iter().find(|(existing, _)| existing == prefix);
        if !self.by_prefix.is_empty()
            && let Some((_, zone)) =
                Prefix::prefixes_of(number).find_map(|prefix| find_override(&prefix))
        {
            return *zone;
        }
        country_zone(number).unwrap_or(self.default)
    }
}

/// Service numbers have no E.164 form and, like the rest of the numbering plan, belong to mainland
/// China.
fn country_zone(number: &Number) -> Option<Tz> {
    let Some(e164) = number.e164() else { return Some(Tz::Asia__Shanghai) };
    let digits = e164.trim_start_matches('+');
    COUNTRIES.iter().find(|(code, _)| digits.starts_with(code)).map(|(_, zone)| *zone)
}

impl From<Zones> for StoredZones {
    fn from(zones: Zones) -> Self {
        let by_prefix = zones.by_prefix.iter();
        Self {
            default: zones.default.name().to_owned(),
            by_prefix: by_prefix
                .map(|(prefix, zone)| (prefix.to_string(), zone.name().to_owned()))
                .collect(),
        }
    }
}

impl TryFrom<StoredZones> for Zones {
    type Error = String;

    fn try_from(stored: StoredZones) -> Result<Self, String> {
        let zone = |name: &str| parse_zone(name).map_err(|error| error.to_string());
        let mut zones = Self::with_default(zone(&stored.default)?);
        for (prefix, name) in stored.by_prefix {
            let prefix: Prefix =
                prefix.parse().map_err(|error: crate::numbers::BadPrefix| error.to_string())?;
            zones = zones.with_prefix(prefix, zone(&name)?);
        }
        Ok(zones)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn finds_the_zone_by_prefix() {
        let zones = Zones::with_default(Tz::UTC)
            .with_prefix("+1".parse().unwrap(), Tz::America__Chicago)
            .with_prefix("+1212".parse().unwrap(), Tz::America__New_York)
            .with_prefix("0991".parse().unwrap(), Tz::Asia__Urumqi);
        let cases = [
            ("13800100001", Tz::Asia__Shanghai),
            ("01080001001", Tz::Asia__Shanghai),
            ("09911234567", Tz::Asia__Urumqi),
            ("95588", Tz::Asia__Shanghai),
            ("+85221234567", Tz::Asia__Hong_Kong),
            ("+442071234567", Tz::Europe__London),
            ("+12125550123", Tz::America__New_York),
            ("+13125550123", Tz::America__Chicago),
            ("+61291234567", Tz::UTC),
        ];
        for (number, zone) in cases {
            assert_eq!(zones.zone_for(&Number::parse_dialable(number).unwrap()), zone, "{number}");
        }
    }

    #[test]
    fn no_country_code_is_a_prefix_of_another() {
        // E.164: country codes are a prefix code; a wrong row would hide others.
        for (code, _) in COUNTRIES {
            let others = COUNTRIES.iter().filter(|(other, _)| other.starts_with(code));
            assert_eq!(others.count(), 1, "{code}");
        }
    }

    #[test]
    fn zones_are_stored_by_name() {
        let zones = Zones::with_default(Tz::Asia__Shanghai)
            .with_prefix("+1212".parse().unwrap(), Tz::America__New_York);
        let stored = serde_json::to_string(&zones).unwrap();
        assert_eq!(
            stored,
            r#"{"default":"Asia/Shanghai","by_prefix":[["+1212","America/New_York"]]}"#
        );
        assert_eq!(serde_json::from_str::<Zones>(&stored).unwrap(), zones);
        assert!(serde_json::from_str::<Zones>(r#"{"default":"Mars/Base"}"#).is_err());
    }
}
