//! Call pickup: an agent, the *picker*, takes the place of a colleague whose phone is ringing.

use std::sync::Arc;

use super::joining::phone_target;
use super::members::{Member, MemberRole};
use super::{Centre, Effect, Stage, Target};
use crate::centre::PhoneType;
use crate::centre::acd::{AcdRequest, Assignment, Pickup};
use crate::centre::operation::Refused;
use crate::conversation::core::Core;
use crate::conversation::{HangUpReason, Timer};
use crate::event::EventBody;

impl Centre {
    pub(super) fn on_pickup(&self, pickup: Pickup, core: &mut Core) {
        core.push_effect(match self.pickup_target(&pickup, core) {
            Some(_) => Effect::Acd(AcdRequest::ReservePicker(pickup)),
            None => Effect::CommandReply(Err(Refused::TargetUnavailable)),
        });
    }

    /// Returns the ringing colleague. A picker is never one, so the first of two pickers wins.
    fn pickup_target(&self, pickup: &Pickup, core: &Core) -> Option<&Member> {
        let picker = self.context.routing.agents.get(&pickup.picker)?;
        if !picker.works_for(&self.application) || core.spare_legs() == 0 {
            return None;
        }
        let is_in_own_queue = matches!(self.stage, Stage::Waiting(_))
            && self
                .active_visit()
                .is_some_and(|visit| picker.queues.contains_key(&visit.queue.name));
        self.members.iter().find(|member| {
            let is_wanted = match &pickup.colleague {
                Some(_) => member.agent() == pickup.colleague,
                None => is_in_own_queue,
            };
            let is_called = matches!(
                member.role,
                MemberRole::Offered | MemberRole::Transfer | MemberRole::Consulted { .. }
            );
            let is_unanswered = member.awaits_bridge || !core.is_up(member.party);
            is_wanted && is_called && is_unanswered && !member.is_picker
        })
    }

    pub(super) fn on_picker_reserved(
        &mut self,
        pickup: &Pickup,
        reserved: Result<Assignment, Refused>,
        core: &mut Core,
    ) {
        core.push_effect(Effect::CommandReply(reserved.clone().map(drop)));
        let role = self.pickup_target(pickup, core).map(|colleague| colleague.role.clone());
        let (Ok(assignment), Some(role), Some(party)) = (reserved, role, core.next_party()) else {
            return;
        };
        let agent = Arc::clone(&pickup.picker);
        core.log_event(EventBody::AgentAction { agent, action: "pickup".to_owned() });
        self.remove_members(|member| member.role == role, HangUpReason::AnsweredElsewhere, core);
        let target = if pickup.is_dialled_from_phone {
            Target::Incoming
        } else {
            let auto_answer =
                assignment.phone == PhoneType::Browser || assignment.agent.auto_answer;
            phone_target(&assignment, auto_answer, self.consulting_agent(&role))
        };
        self.add_member(target, Some(assignment), role, core);
        // The picker has asked for the call, so it does not wait for their `bridge`.
        core.effects.disarm(Timer::Bridge(party));
        if let Some(picker) = self.member_mut(party) {
            (picker.is_picker, picker.awaits_bridge) = (true, false);
        }
        if pickup.is_dialled_from_phone {
            self.report_ringing(party, core);
            core.push_effect(Effect::Answer(party));
        }
    }
}
