use serde::Deserialize;

/// `sip_trace:` — which conversations' SIP messages are stored, and for how long.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SipTraceRule {
    /// The memory limit for live conversations' messages; 0 disables capture.
    pub ring_mib: u32,
    /// The conversations whose traces are stored when they end.
    pub keep: KeepPolicy,
    /// The percentage of other conversations whose traces are also stored.
    pub sample_percent: u8,
    /// The retention period of stored traces.
    pub keep_days: u32,
}

impl Default for SipTraceRule {
    fn default() -> Self {
        Self { ring_mib: 32, keep: KeepPolicy::Failed, sample_percent: 0, keep_days: 14 }
    }
}

/// `sip_trace.keep`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum KeepPolicy {
    /// Calls that failed, or in which the platform or a trunk was at fault.
    Failed,
    /// Every call.
    All,
    /// Only the sample.
    None,
}

impl SipTraceRule {
    /// Whether SIP messages are captured.
    pub fn is_enabled(&self) -> bool {
        self.ring_mib > 0
    }

    /// Whether to store a conversation's trace. Sampling hashes the ID, so the result is
    /// repeatable.
    pub fn should_store(&self, conversation: &str, is_failed: bool) -> bool {
        let by_rule = match self.keep {
            KeepPolicy::Failed => is_failed,
            KeepPolicy::All => true,
            KeepPolicy::None => false,
        };
        by_rule || sample_bucket(conversation) < u32::from(self.sample_percent)
    }
}

/// Hashes text to 0–99 with FNV-1a, plus a final mix so that similar IDs differ in the low bits.
fn sample_bucket(text: &str) -> u32 {
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    u32::try_from((hash ^ (hash >> 33)) % 100).expect("the remainder is below 100")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn policy_selects_stored_traces() {
        let rule =
            |keep, sample_percent| SipTraceRule { keep, sample_percent, ..SipTraceRule::default() };
        for (keep, stores_failed, stores_successful) in [
            (KeepPolicy::Failed, true, false),
            (KeepPolicy::All, true, true),
            (KeepPolicy::None, false, false),
        ] {
            assert_eq!(rule(keep, 0).should_store("CV1", true), stores_failed, "{keep:?}");
            assert_eq!(rule(keep, 0).should_store("CV1", false), stores_successful, "{keep:?}");
            assert!(rule(keep, 100).should_store("CV1", false), "{keep:?}");
        }
    }

    #[test]
    fn sample_is_close_to_the_configured_percentage() {
        let rule = SipTraceRule { sample_percent: 10, ..SipTraceRule::default() };
        let ids = (0..10_000).map(|n| format!("CV1000020261124140000{n:012}"));
        let sampled = ids.filter(|id| rule.should_store(id, false)).count();
        assert!((800..1_200).contains(&sampled), "{sampled} of 10,000");
    }
}
