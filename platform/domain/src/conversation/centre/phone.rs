//! Handles actions taken on a SIP phone: hold, transfer (REFER), forward (3xx) and missing audio.
//! The *owner* is the agent who is handling the customer.

use super::members::{Member, MemberRole};
use super::{AgentEvent, Centre, Effect, Stage, Target};
use crate::centre::ivr::MAX_HOPS;
use crate::centre::operation::CallControl;
use crate::centre::{Destination, PhoneType};
use crate::conversation::Party;
use crate::conversation::core::Core;

/// Many phones hang up after a REFER whatever its result. A BYE within this time is treated as
/// automatic.
const BYE_AFTER_REFER_MS: i64 = 3_000;
/// Silence that starts this soon after the answer means that audio never connected. The switch
/// detects the start up to a second late.
const NO_AUDIO_MS: i64 = 1_500;

impl Centre {
    pub(super) fn on_phone_hold(&mut self, party: Party, is_holding: bool, core: &mut Core) {
        let Some(member) = self.member_mut(party).filter(|_| core.is_up(party)) else { return };
        member.is_holding = is_holding;
        if !is_holding && member.role == MemberRole::Owner {
            member.refer_failed_at = None;
            self.is_held = false;
        }
    }

    /// Detects a SIP phone whose audio never connected. Unlike with a WebPhone, silence is the only
    /// sign.
    pub(super) fn on_silence(&mut self, party: Party, silent_ms: u64, core: &Core) {
        let silent_since = self.context.now.plus_ms(-i64::try_from(silent_ms).unwrap_or(0));
        let answered_at = core.leg(party).and_then(|leg| leg.answered_at());
        if let Some(member) = self.member_mut(party).filter(|member| !member.is_holding) {
            member.has_no_audio = member
                .assignment
                .as_ref()
                .is_some_and(|assignment| assignment.phone == PhoneType::Sip)
                && answered_at.is_some_and(|at| silent_since.ms_since(at).abs() <= NO_AUDIO_MS);
        }
    }

    /// Whether the owner holds the customer, by `holdCall` or on their phone.
    pub(super) fn is_on_hold(&self) -> bool {
        let is_on_other_line = self.second_line().is_some_and(|line| !line.is_holding)
            && self
                .secondary_target()
                .is_some_and(|target| target.role == MemberRole::IN_CONFERENCE);
        let is_holding = self.owner().is_some_and(|owner| owner.is_bridged && owner.is_holding);
        self.is_held || (is_holding && !is_on_other_line)
    }

    pub(super) fn report_hold(&mut self, core: &mut Core) {
        let is_on_hold = self.is_on_hold();
        if let Some(owner) = self.owner_mut()
            && std::mem::replace(&mut owner.reported_hold, is_on_hold) != is_on_hold
        {
            owner.notify(AgentEvent::Hold(is_on_hold), core);
        }
    }

    pub(super) fn on_refer(&mut self, party: Party, control: Option<CallControl>, core: &mut Core) {
        // A party on a trunk must not place calls at the account's cost.
        let is_agent_phone =
            self.legs.get(usize::from(party.0)).is_some_and(|leg| leg.endpoint != PhoneType::Pstn);
        let is_from_owner = is_agent_phone
            && self.member_mut(party).is_some_and(|member| {
                matches!(member.role, MemberRole::Owner | MemberRole::SecondLine { .. })
            });
        let Some(owner) =
            self.owner().filter(|_| is_from_owner && self.pending_refer.is_none()).cloned()
        else {
            return core.push_effect(Effect::ReferResult(party, 403));
        };
        self.pending_refer = Some(party);
        match control.map(|control| self.apply_control(&owner, control, core)) {
            Some(Ok(())) => {}
            Some(Err(_)) => self.finish_refer(403, core),
            None => self.finish_refer(404, core),
        }
    }

    pub(super) fn finish_refer(&mut self, code: u16, core: &mut Core) {
        let Some(party) = self.pending_refer.take() else { return };
        core.push_effect(Effect::ReferResult(party, code));
        let failed_at = (code != 200).then_some(self.context.now);
        if let Some(owner) = self.owner_mut() {
            owner.refer_failed_at = failed_at;
        }
    }

    /// Whether a hang-up now means that the phone treats its failed transfer as complete.
    pub(super) fn has_just_failed_transfer(&self, member: &Member) -> bool {
        member.is_bridged
            && member
                .refer_failed_at
                .is_some_and(|at| self.context.now.ms_since(at) <= BYE_AFTER_REFER_MS)
    }

    /// Stores the forward target. The end of the leg follows.
    pub(super) fn on_forwarded(&mut self, party: Party, to: Destination) {
        if let Some(member) = self.member_mut(party) {
            member.forward_to = Some(to);
        }
    }

    /// Routes a call addressed to an agent as if they had dialled their phone's forward target.
    /// Returns false if the call is not forwarded.
    pub(super) fn follow_forward(&mut self, member: &Member, core: &mut Core) -> bool {
        let Some(to) = member.forward_to.clone() else { return false };
        if self.hops >= MAX_HOPS || core.spare_legs() == 0 || self.has_forwarded(&to, core) {
            return false;
        }
        let is_direct_call = matches!(self.stage, Stage::RingingDirect { .. });
        match (&member.role, to) {
            (MemberRole::Offered, _) if !is_direct_call => return false,
            (
                MemberRole::Offered | MemberRole::Transfer | MemberRole::Consulted { .. },
                Destination::Number(to),
            ) => {
                let target = Target::Number { to, caller_id_agent: member.agent() };
                self.add_member(target, None, member.role.clone(), core);
            }
            (MemberRole::Offered, to) => {
                self.route_to(to, self.ring_s(), core);
                return true;
            }
            (MemberRole::Transfer | MemberRole::Consulted { .. }, to @ Destination::Agent(_)) => {
                self.ring_destination(to, member.role.clone(), core)
            }
            (MemberRole::Transfer, to) => self.transfer_to_routing(to, core),
            (MemberRole::Consulted { .. }, to) if self.second_line().is_some() => {
                self.route_second_line(to, core)
            }
            _ => return false,
        }
        self.hops += 1;
        true
    }

    /// Whether an agent is already in the current chain of forwards.
    fn has_forwarded(&self, to: &Destination, core: &Core) -> bool {
        let Destination::Agent(agent) = to else { return false };
        let is_redirected = |party: Party| {
            let outcome = core.leg(party).and_then(|leg| leg.outcome());
            matches!(outcome.and_then(|outcome| outcome.termination.sip_code), Some(300..=399))
        };
        (0..Party::MAX_LEGS)
            .map(Party)
            .zip(&self.legs)
            .rev()
            .take_while(|(party, _)| is_redirected(*party))
            .any(|(_, leg)| leg.agent.as_ref() == Some(agent))
    }
}
