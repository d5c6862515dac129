use serde::Deserialize;

/// `request_log:` — the requests that accounts' programs make.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RequestLogRule {
    /// How long they are kept, days; 0: none are logged.
    pub keep_days: u32,
    /// How many of one account are logged at most in a second; as many failures besides. Of strangers in
    /// its name fewer.
    pub per_account_per_s: u32,
    /// How much of each body is kept, kibibytes; 0: nothing.
    pub body_kib: u32,
}

impl Default for RequestLogRule {
    fn default() -> Self {
        Self { keep_days: 7, per_account_per_s: 20, body_kib: 4 }
    }
}

impl RequestLogRule {
    /// Whether requests are logged.
    pub fn is_kept(&self) -> bool {
        self.keep_days > 0
    }

    /// How much of each body is kept.
    pub fn body_bytes(&self) -> usize {
        usize::try_from(self.body_kib).unwrap_or(usize::MAX).saturating_mul(1_024)
    }
}
