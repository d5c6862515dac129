use serde::Deserialize;

/// `request_log:` — the log of accounts' API requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RequestLogRule {
    /// The retention period; 0 disables the log.
    pub keep_days: u32,
    /// The maximum requests logged per account per second. Failures have a separate allowance of
    /// the same size, and unauthenticated requests a smaller one.
    pub per_account_per_s: u32,
    /// How much of each body is stored; 0 stores none.
    pub body_kib: u32,
}

impl Default for RequestLogRule {
    fn default() -> Self {
        Self { keep_days: 7, per_account_per_s: 20, body_kib: 4 }
    }
}

impl RequestLogRule {
    pub fn is_enabled(&self) -> bool {
        self.keep_days > 0
    }

    /// Returns `body_kib` in bytes.
    pub fn max_body_bytes(&self) -> usize {
        usize::try_from(self.body_kib).unwrap_or(usize::MAX).saturating_mul(1_024)
    }
}
