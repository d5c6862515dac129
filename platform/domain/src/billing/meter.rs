use crate::Micros;

/// How long before the paid time ends a renewal is first tried, and the warning is played.
const RENEW_LEAD_MS: i64 = 20_000;
const WARNING_LEAD_MS: i64 = 15_000;
/// The least time between the warning and the hang-up, if an outage has delayed the warning.
const MIN_WARNING_MS: i64 = 5_000;
/// The BYE must reach the carrier before its next increment starts.
const HANG_UP_LEAD_MS: i64 = 500;
const RETRY_MS: i64 = 2_500;
const LAST_RETRY_LEAD_MS: i64 = 1_000;
const RENEWAL_S: u32 = 60;

/// Decides when an answered leg renews its reservation, is warned, and is ended.
///
/// It acts only on a renewal's result, so a call continues while the database is unavailable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Meter {
    answered_at: Micros,
    covered_s: u32,
    warned_at: Option<Micros>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MeterAction {
    RenewAt(Micros),
    WarnAndRenewAt(Micros),
    HangUpAt(Micros),
}

impl Meter {
    pub const fn new(answered_at: Micros, covered_s: u32) -> Self {
        Self { answered_at, covered_s, warned_at: None }
    }

    fn paid_until(&self) -> Micros {
        self.answered_at.plus_ms(i64::from(self.covered_s) * 1_000 - HANG_UP_LEAD_MS)
    }

    pub fn renew_at(&self) -> Micros {
        self.paid_until().plus_ms(-RENEW_LEAD_MS)
    }

    /// Returns the talk time that a renewal asks for.
    pub fn wanted_s(&self, now: Micros) -> u32 {
        let elapsed_s = u32::try_from(now.ms_since(self.answered_at) / 1_000).unwrap_or(0);
        self.covered_s.max(elapsed_s).saturating_add(RENEWAL_S)
    }

    /// Handles a renewal's result. Renewals continue after the warning, because a top-up or
    /// another call's end may free funds.
    pub fn on_renewed(&mut self, covered_s: u32, now: Micros) -> MeterAction {
        self.covered_s = covered_s;
        if now < self.renew_at() {
            self.warned_at = None;
            return MeterAction::RenewAt(self.renew_at());
        }
        let (retry_at, warn_at) =
            (now.plus_ms(RETRY_MS), self.paid_until().plus_ms(-WARNING_LEAD_MS));
        let Some(warned_at) = self.warned_at else {
            if now < warn_at {
                return MeterAction::RenewAt(warn_at);
            }
            self.warned_at = Some(now);
            return MeterAction::WarnAndRenewAt(retry_at);
        };
        match self.paid_until().max(warned_at.plus_ms(MIN_WARNING_MS)) {
            // A slow last renewal must not delay the hang-up.
            ends_at if ends_at.ms_since(retry_at) < LAST_RETRY_LEAD_MS => {
                MeterAction::HangUpAt(ends_at)
            }
            _ => MeterAction::RenewAt(retry_at),
        }
    }
}
