//! Queue metrics. Ratios always come from counts, so totals are not averages of averages.

use yunling_store::centre::reports::VisitGroup;

#[derive(Debug, Clone, Copy, Default)]
pub struct QueueStats {
    pub offered: i64,
    pub answered: i64,
    pub answered_in_target: i64,
    pub abandoned: i64,
    pub short_abandoned: i64,
    /// Calls that the queue sent elsewhere: it was full, closed or unstaffed, the wait timed out,
    /// or the caller pressed an exit key.
    pub diverted: i64,
    /// The diverted calls that found the queue closed.
    pub closed: i64,
    /// The diverted calls that left by an exit key.
    pub key_exits: i64,
    pub call_backs: i64,
    pub max_wait_ms: i64,
    pub talk_ms: i64,
    pub hold_ms: i64,
    pub wrap_up_ms: i64,
    answered_wait_ms: i64,
}

impl QueueStats {
    pub(super) fn add(&mut self, group: &VisitGroup) {
        self.offered += group.visits;
        self.max_wait_ms = self.max_wait_ms.max(group.max_wait_ms);
        match group.outcome.as_str() {
            "answered" => {
                self.answered += group.visits;
                self.answered_in_target += group.in_target;
                self.answered_wait_ms += group.wait_ms;
                self.talk_ms += group.talk_ms;
                self.hold_ms += group.hold_ms;
                self.wrap_up_ms += group.wrap_up_ms;
            }
            "abandoned" => {
                self.abandoned += group.visits;
                self.short_abandoned += group.short_waits;
            }
            "call_back" => self.call_backs += group.visits,
            "closed" => {
                self.diverted += group.visits;
                self.closed += group.visits;
            }
            "key" => {
                self.diverted += group.visits;
                self.key_exits += group.visits;
            }
            _ => self.diverted += group.visits,
        }
    }

    fn fraction_of_eligible(&self, count: i64) -> Option<f64> {
        let eligible = self.offered - self.short_abandoned - self.call_backs - self.closed;
        (eligible > 0).then(|| count as f64 / eligible as f64)
    }

    pub fn service_level(&self) -> Option<f64> {
        self.fraction_of_eligible(self.answered_in_target)
    }

    pub fn abandon_rate(&self) -> Option<f64> {
        self.fraction_of_eligible(self.abandoned - self.short_abandoned)
    }

    pub fn average_speed_of_answer_ms(&self) -> Option<i64> {
        self.answered_wait_ms.checked_div(self.answered)
    }

    pub fn average_handle_ms(&self) -> Option<i64> {
        (self.talk_ms + self.hold_ms + self.wrap_up_ms).checked_div(self.answered)
    }
}
