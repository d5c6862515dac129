//! Adds legs to the call, from the first one on, and reports changes to their stored attributes.

use super::{Centre, Effect, LegInfo, Origin, Target};
use crate::centre::Destination;
use crate::conversation::core::Core;
use crate::conversation::{DialOptions, EndedBy, Party};

/// The switch needs 2 s to give up on an unresponsive phone and call the agent's next one.
const PHONE_NO_REPLY_MS: u32 = 2_500;

impl Centre {
    pub(super) fn start(&mut self, core: &mut Core) {
        match self.origin.clone() {
            Origin::Inbound(to) => {
                self.customer =
                    Some(self.add_leg(Target::Incoming, LegInfo::customer(true), None, core));
                self.route_inbound(to, core);
            }
            Origin::Outbound { customer, ticket, .. } => {
                let info = LegInfo { queue: Some(ticket.queue), ..LegInfo::customer(false) };
                self.customer = Some(self.add_leg(
                    Target::Number { to: customer, caller_id_agent: None },
                    info,
                    None,
                    core,
                ));
            }
            Origin::Flow { customer, .. } => {
                let target = Target::Number { to: customer, caller_id_agent: None };
                self.customer = Some(self.add_leg(target, LegInfo::customer(false), None, core));
            }
            Origin::Agent { assignment, is_dialled_from_phone, .. } => {
                self.add_originating_agent(assignment, is_dialled_from_phone, core)
            }
        }
    }

    pub(super) fn route_inbound(&mut self, to: Option<Destination>, core: &mut Core) {
        if let Some(reason) = self.context.screening.refusal {
            return self.end(EndedBy::Platform, reason, core);
        }
        match to {
            Some(to) => self.route_to(to, None, core),
            None => self.request_route(core),
        }
    }

    pub(super) fn add_leg(
        &mut self,
        target: Target,
        info: LegInfo,
        ring_s: Option<u32>,
        core: &mut Core,
    ) -> Party {
        let party = core.next_party().expect("the leg limit was already checked");
        let is_inbound = info.is_inbound;
        let no_reply_ms = match target {
            Target::Phone { .. } => self.dial_options.no_reply_ms.max(PHONE_NO_REPLY_MS),
            Target::Incoming | Target::Number { .. } => self.dial_options.no_reply_ms,
        };
        self.legs.push(info.clone());
        core.push_effect(Effect::NewLeg { party, target, info });
        let options = DialOptions {
            ring_ms: ring_s.map_or(self.dial_options.ring_ms, |seconds| seconds * 1_000),
            no_reply_ms,
            ..self.dial_options
        };
        if is_inbound {
            core.accept();
        } else {
            core.dial(options);
        }
        party
    }

    pub(super) fn update_leg(
        &mut self,
        party: Party,
        core: &mut Core,
        change: impl FnOnce(&mut LegInfo),
    ) {
        let info = &mut self.legs[usize::from(party.0)];
        let before = info.clone();
        change(info);
        if *info != before {
            core.push_effect(Effect::LegChanged(party, info.clone()));
        }
    }
}
