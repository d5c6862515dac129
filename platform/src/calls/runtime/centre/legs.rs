//! Sets up the legs of a contact-centre call: inbound, to a number, or to an agent's phone.

use serde_json::json;
use yunling_app::compliance::caller_id_pools;
use yunling_app::requests::policy_check::PartySpec;
use yunling_domain::centre::Name;
use yunling_domain::conversation::Party;
use yunling_domain::conversation::centre::{LegInfo, LegRole, Target};
use yunling_domain::{EndKind, Micros, Number};
use yunling_store::attempts::DialPriority;
use yunling_switch_contract as engine;
use yunling_switch_contract::Codec;

use crate::calls::centre::loops::Forward;
use crate::calls::runtime::leg::LegStage;
use crate::calls::runtime::task::Task;
use crate::calls::runtime::{CentreCall, Invite};
use crate::calls::trunks::trunk;

impl Invite {
    pub(crate) fn accept_command(
        &self,
        leg: engine::LegId,
        owner: engine::ConversationHandle,
    ) -> engine::Command {
        let trunk = self.trunk.as_ref().map(|(trunk, _)| &**trunk);
        engine::Command::Accept(Box::new(engine::Accept {
            incoming: self.incoming.id,
            leg,
            owner,
            peer: trunk.map(trunk::peer),
            codecs: trunk.map_or(vec![Codec::Pcma, Codec::Pcmu], trunk::codecs),
        }))
    }
}

impl Task<'_> {
    pub(super) async fn new_leg(
        &mut self,
        at: Micros,
        party: Party,
        target: Target,
        info: LegInfo,
    ) {
        let agent = info.agent.as_deref().unwrap_or_default().to_owned();
        let spec = match &target {
            // The dispatcher has chosen a campaign's caller ID.
            _ if party == Party::FIRST && self.leg(party).grant.is_some() => return,
            Target::Number { to, caller_id_agent: dialling_agent } => PartySpec {
                number: to.stored(),
                number_as_entered: to.to_string(),
                caller_id: self
                    .choose_caller_id(to, dialling_agent.as_ref())
                    .await
                    .map(|from| from.stored())
                    .unwrap_or_default(),
            },
            Target::Incoming | Target::Phone { .. } => PartySpec {
                number: agent.clone(),
                number_as_entered: agent,
                caller_id: String::new(),
            },
        };
        let from = Some(spec.caller_id.clone()).filter(|caller_id| !caller_id.is_empty());
        if party != Party::FIRST {
            self.add_leg(party, spec, Some(info), None);
        }
        let (permit, leg) = (self.centre().permit.take(), self.leg_mut(party));
        match target {
            Target::Number { .. } => (leg.row.from_number, leg.permit) = (from, permit),
            Target::Phone { auto_answer, colleague } => {
                (leg.auto_answer, leg.consulting_agent) = (auto_answer, colleague)
            }
            Target::Incoming => self.accept(at, party).await,
        }
    }

    /// Chooses the caller ID from the agent's pool or number, then the call's, then the
    /// application's first number.
    async fn choose_caller_id(
        &mut self,
        to: &Number,
        dialling_agent: Option<&Name>,
    ) -> Option<Number> {
        let app = &self.context.app;
        let CentreCall { account, application, caller_id, caller_id_pool, .. } = &*self.centre();
        let agent = dialling_agent.and_then(|agent| account.routing.agents.get(agent));
        let agent_choice = agent
            .map(|agent| (agent.caller_id_pool.as_deref(), agent.caller_id.as_ref()))
            .unwrap_or_default();
        for (pool, number) in [agent_choice, (caller_id_pool.as_deref(), caller_id.as_ref())] {
            if let Some(pool) = pool {
                match caller_id_pools::choose(app, account, application, pool, to).await {
                    Ok(Some(chosen)) => return Some(chosen),
                    Ok(None) => {}
                    Err(error) => {
                        tracing::warn!(%error, pool, "failed to choose a caller ID from a pool")
                    }
                }
            }
            if application
                .caller_ids
                .iter()
                .any(|id| id.allowed_for_application && Some(&id.number) == number)
            {
                return number.cloned();
            }
        }
        application
            .caller_ids
            .iter()
            .find(|id| id.allowed_for_application)
            .map(|id| id.number.clone())
    }

    async fn accept(&mut self, at: Micros, party: Party) {
        let invite = self.centre().invite.take().expect("an inbound leg follows its INVITE");
        let accept = invite.accept_command(self.leg(party).id.clone(), self.route.owner());
        let Invite { incoming, trunk } = *invite;
        self.max_forwards = self.max_forwards.min(incoming.max_forwards.saturating_sub(1));
        let leg = self.leg_mut(party);
        (leg.fixed_trunk, leg.permit) = trunk.unzip();
        leg.stage = LegStage::InEngine;
        let is_stored =
            leg.writer.ensure_stored(&leg.row, Some(json!(incoming.dialog))).await.is_ok();
        if !is_stored || !self.engine.send(accept).await {
            self.context.engine.refuse(incoming.id, 503);
            self.fail_leg(at, party, EndKind::NoCapacity, "failed to accept the call");
        }
    }

    /// Whether a leg calls the PSTN phone of an agent with `confirm_answer`, even as a plain number.
    /// An agent who gets a notice, or is dialled as the customer, needs no key.
    pub(crate) fn needs_confirm_key(&self, party: Party) -> bool {
        let row = &self.leg(party).row;
        let info = row.info.as_ref();
        if row.priority != DialPriority::Interactive
            || info.is_some_and(|info| info.role == LegRole::Customer)
        {
            return false;
        }
        let config = self.context.app.config();
        let Some(account) = config.account(&row.account) else { return false };
        info.and_then(|info| info.agent.as_deref())
            .or_else(|| Some(account.agent_phones.agent_at(&row.to_number)?.as_str()))
            .and_then(|agent| account.routing.agents.get(agent))
            .is_some_and(|agent| agent.confirm_answer)
    }

    /// Lets the contact centre recognise this leg if a carrier diverts it back to the inbound
    /// number.
    pub(crate) fn register_forward(&mut self, party: Party) {
        let first = self.row.queued.info.as_ref();
        let is_inbound = first.is_some_and(|info| info.is_inbound && info.agent.is_none());
        let centre = self.centre.as_ref().filter(|_| is_inbound);
        let forward = centre.zip(self.leg(party).route.as_ref()).and_then(|(centre, route)| {
            Some(self.context.centres.ringing_forwards.add(Forward {
                inbound_number: centre.caller_id.clone()?,
                caller: Number::parse_dialable(&centre.customer).ok(),
                from: route.from.clone(),
                to: route.to.clone(),
            }))
        });
        self.leg_mut(party).forward = forward;
    }

    /// Returns the customer's number for a SIP phone's display, or an empty string if it is masked.
    pub(crate) fn customer_display_number(&mut self, agent: &Name) -> String {
        let customer = self.customer_for(agent);
        if customer.is_masked { String::new() } else { customer.number.clone() }
    }

    pub(super) async fn switch_display_to_customer(&mut self, party: Party) {
        let leg = self.leg_mut(party);
        // The phone displays a colleague, or the pickup code that it has dialled.
        let was_consulted = leg.consulting_agent.take().is_some();
        let info = leg.row.info.as_ref().filter(|info| was_consulted || info.is_inbound);
        let agent = info.and_then(|info| info.agent.clone());
        if let Some(agent) = agent {
            let (leg, user) = (self.leg(party).id.clone(), self.customer_display_number(&agent));
            self.engine.send_or_hang_up(engine::Command::Identify { leg, user }).await;
        }
    }

    /// Returns the customer's leg. An agent who calls a colleague counts as the customer.
    pub(crate) fn customer_party(&self) -> Party {
        if let Some(party) = self.centre.as_ref().and_then(|centre| centre.new_customer_leg) {
            return party;
        }
        let is_second = self
            .legs
            .get(1)
            .and_then(|leg| leg.row.info.as_ref())
            .is_some_and(|info| info.role == LegRole::Customer);
        if is_second { Party::CALLEE } else { Party::FIRST }
    }
}
