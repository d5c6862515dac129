//! Ends the call and records its result.

use super::{BUSY_TONE_MS, Centre, Stage};
use crate::centre::acd::Exit;
use crate::conversation::core::Core;
use crate::conversation::{ByeType, EndedBy, Ending, HangUpReason, Party, Timer};

impl Centre {
    pub(super) fn on_originator_left(&mut self, party: Party, core: &mut Core) {
        if matches!(self.stage, Stage::Dialling) && self.owner().is_some() {
            self.set_ending_after(party, core);
            self.stage = Stage::CustomerNotReached;
            core.effects.arm(Timer::BusyTone, BUSY_TONE_MS);
        } else if self.second_line_has_own_call() {
            self.continue_second_line(party, core);
        } else {
            self.end_after(party, core);
        }
    }

    /// Ends the call because a party has left or was not reached.
    pub(super) fn end_after(&mut self, party: Party, core: &mut Core) {
        self.set_ending_after(party, core);
        self.end(EndedBy::Platform, HangUpReason::OtherPartyLeft, core);
    }

    pub(super) fn set_ending_after(&mut self, party: Party, core: &mut Core) {
        let is_customer_caller = self.customer == Some(Party::FIRST);
        let by = if (self.customer == Some(party)) == is_customer_caller {
            EndedBy::Caller
        } else {
            EndedBy::Callee
        };
        let reason = core.leg(party).and_then(|leg| leg.hangup_reason());
        self.set_ending(by, reason.unwrap_or(HangUpReason::OtherPartyLeft.name()), core);
    }

    /// Sets the result of the customer's call, unless it is already set.
    pub(super) fn set_ending(&mut self, by: EndedBy, reason: &'static str, core: &mut Core) {
        let is_first_leg_connected = self.legs.first().is_some_and(|leg| leg.is_inbound)
            || core.leg(Party::FIRST).is_some_and(|leg| leg.was_answered());
        core.bridged_at = core.bridged_at.or(self.served_at);
        let bye_type = match (core.bridged_at, by) {
            _ if !is_first_leg_connected => ByeType::CallerNotAnswered,
            (Some(_), EndedBy::Caller) => ByeType::CallerHungUp,
            (Some(_), _) => ByeType::CalleeHungUp,
            (None, EndedBy::Caller) => ByeType::CallerLeftEarly,
            (None, _) => ByeType::CalleeNotAnswered,
        };
        self.ending.get_or_insert((Ending { bye_type, by }, reason));
    }

    /// Hangs up the routed party when its flow or queue is done.
    pub(super) fn hang_up_routed_party(
        &mut self,
        by: EndedBy,
        reason: HangUpReason,
        core: &mut Core,
    ) {
        if self.routed_second_line().is_some() {
            self.end_second_line(reason, core);
        } else {
            self.end(by, reason, core);
        }
    }

    pub(super) fn end(&mut self, by: EndedBy, reason: HangUpReason, core: &mut Core) {
        self.set_ending(by, reason.name(), core);
        self.end_second_line(reason, core);
        self.close_visit(Exit::Abandoned, core);
        self.finish_refer(487, core);
        self.stage = Stage::Goodbye;
        self.remove_members(|_| true, reason, core);
        self.cancel_reconnection(core);
        core.end(reason);
    }
}
