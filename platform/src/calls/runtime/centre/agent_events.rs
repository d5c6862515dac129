//! Sends call events to agents, and tracks other calls to their PSTN phones.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use serde_json::{Value, json};
use yunling_app::centre::agents;
use yunling_app::ports::{AgentRef, Centre};
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::centre::acd::Release;
use yunling_domain::centre::fail_reason::FailReason;
use yunling_domain::centre::{Name, PhoneType, acd};
use yunling_domain::conversation::centre::{
    AgentCallKind, AgentEvent, CallEvent, LegRole, PartyKind, PartyView,
};
use yunling_domain::conversation::{CallStatus, HangUpReason, Party};
use yunling_domain::{Number, NumberClass};
use yunling_store::attempts::{DialPriority, NewAttempt};

use crate::calls::centre::stream::{Customer, flag};
use crate::calls::context::CallContext;
use crate::calls::runtime::task::Task;

/// Returns the agent whose PSTN phone a leg dials as a plain number, if this node serves them.
pub(crate) fn agent_at_phone(context: &CallContext, row: &NewAttempt) -> Option<Name> {
    if row.info.as_ref().is_some_and(|info| info.is_inbound || info.agent.is_some()) {
        return None;
    }
    let config = context.app.config();
    let agent = config.account(&row.account)?.agent_phones.agent_at(&row.to_number)?.as_str();
    context.centres.serves_agent(&row.account, agent).then(|| agent.into())
}

impl Task<'_> {
    pub(crate) fn agent_ref(&self, number: Name) -> AgentRef {
        AgentRef {
            account: self.row.queued.account.clone(),
            application: self.row.queued.application.clone(),
            number,
        }
    }

    /// Returns the other party as shown to `agent`.
    pub(super) fn customer_for(&mut self, agent: &Name) -> Arc<Customer> {
        let caller =
            self.leg(self.customer_party()).row.info.as_ref().and_then(|info| info.agent.as_ref());
        if let Some(colleague) = caller.filter(|caller| *caller != agent) {
            return Arc::new(Customer {
                number: colleague.to_string(),
                token: colleague.to_string(),
                is_masked: false,
            });
        }
        let number = match &self.centre {
            Some(centre) => centre.customer.clone(),
            None => self.leg(Party::CALLEE).row.to_as_entered.clone(),
        };
        let is_masked = self.live.view.lock().masked;
        Arc::clone(self.customer.get_or_insert_with(|| {
            Arc::new(Customer {
                token: agents::number_token(
                    &self.context.app,
                    &self.row.queued.account,
                    &number,
                    is_masked,
                ),
                number,
                is_masked,
            })
        }))
    }

    pub(super) fn notify_agent(&mut self, number: Name, event: AgentEvent) {
        let (customer, agent, centres) =
            (self.customer_for(&number), self.agent_ref(number), &self.context.centres);
        let data = match &event {
            AgentEvent::Call(call) => self.call_data(&agent, call, &customer),
            AgentEvent::Parties(parties) => {
                let parties: Vec<_> = parties.iter().map(|party| self.party_data(party)).collect();
                json!({ "parties": json!(parties).to_string() })
            }
            _ => json!({}),
        };
        let has_lost_note = self.was_interrupted && matches!(event, AgentEvent::Call(_));
        let note = has_lost_note.then(|| self.live.notes.lock().get(&*agent.number).cloned());
        centres.with_agent_stream(&agent, |stream| {
            stream.publish_call(
                centres,
                &agent,
                (&self.row.queued.conversation_id, customer),
                event,
                data,
            );
            if let Some(note) = note.flatten() {
                stream.restore_note(centres, &agent, &self.row.queued.conversation_id, &note);
            }
        });
    }

    fn party_data(&self, party: &PartyView) -> Value {
        let mut data = match &party.kind {
            PartyKind::Customer => json!({ "kind": "customer" }),
            PartyKind::Number(number) => json!({ "kind": "number", "number": number.to_string() }),
            PartyKind::Agent(number) => {
                let agent =
                    self.centre.as_ref().and_then(|call| call.account.routing.agents.get(number));
                let name = agent.and_then(|agent| agent.name.as_deref()).unwrap_or_default();
                json!({ "kind": "agent", "agentNo": number, "agentName": name })
            }
        };
        (data["state"], data["isWithCustomer"]) =
            (json!(party.state), flag(party.is_with_customer));
        data
    }

    fn call_data(&self, agent: &AgentRef, call: &CallEvent, customer: &Customer) -> Value {
        let routing = self
            .context
            .app
            .config()
            .account(&agent.account)
            .map(|account| Arc::clone(&account.routing))
            .unwrap_or_default();
        let pstn = routing
            .agents
            .get(&agent.number)
            .and_then(|agent| agent.pstn_number.as_ref())
            .filter(|_| call.phone == PhoneType::Pstn);
        let queue = call.queue_visit.as_ref().map(|(queue, _)| &**queue);
        let number = Number::parse_dialable(&customer.number).ok();
        let call_type = match self.row.queued.info.as_ref().map(|info| (info.role, info.is_inbound))
        {
            Some((LegRole::Customer, true)) => "1",
            Some((LegRole::Customer, false)) => "2",
            Some((_, true)) => "3",
            _ => "4",
        };
        let number_type = number
            .as_ref()
            .map_or("", |number| if number.class() == NumberClass::Mobile { "2" } else { "1" });
        let area = number.as_ref().and_then(|number| self.context.app.config().area_name(number));
        let inbound = self.centre.as_ref().filter(|_| call_type == "1");
        let inbound = inbound.filter(|centre| centre.new_customer_leg.is_none());
        let cause = |name| if call.name == name { call.cause } else { "" };
        let announcement = self.announcement(call.party).filter(|_| call.name == "failed");
        json!({
            "eventName": call.name,
            "agentNumber": pstn.map_or(&*agent.number, Number::national),
            "callSid": self.leg(call.party).row.call_id,
            "failedCause": cause("failed"),
            "failReason": call.fail_reason.map_or(json!(""), |reason| json!(reason)),
            "isForced": flag(call.is_forced),
            "dialledNumber": inbound.map(|centre| centre.called()).unwrap_or_default(),
            "waitSeconds": call.waited_ms.map(|ms| (ms / 1_000).to_string()).unwrap_or_default(),
            "failedSide": call.failed_side(),
            "announcement": announcement.map_or("", AnnouncementClass::as_str),
            "completedCause": cause("completed"),
            "callType": call_type,
            "callSubtype": (call.subtype as u8).to_string(),
            "callState": call.state,
            "userNumberType": number_type,
            "userArea": area.unwrap_or_default(),
            "isBridged": if call.name == "answered" { flag(call.is_bridged) } else { json!("") },
            "coAgentNo": call.co_agent.as_deref().unwrap_or_default(),
            "userData": self.user_data.as_deref().unwrap_or_default(),
            "queue": queue.unwrap_or_default(),
            "queueTitle": queue.and_then(|name| routing.queues.get(name)?.title.as_deref()).or(queue).unwrap_or_default(),
            "dispositions": agents::notes::choices(&self.context.app, agent, queue),
            "variables": json!(self.collected_variables()).to_string(),
            "isVip": flag(self.is_vip),
            "canControl": flag(call.can_control),
            "isResumed": "0",
            "isRescued": flag(self.is_rescued),
        })
    }

    /// Updates agent state after a leg's status changes.
    pub(crate) fn update_agent_state(&mut self, party: Party, status: CallStatus) {
        let (centres, row, leg) = (&self.context.centres, &self.row.queued, self.leg(party));
        if let Some(info) =
            leg.row.info.as_ref().filter(|info| info.is_inbound || info.agent.is_some())
        {
            if let (LegRole::Offered, false, Some(agent)) =
                (info.role, info.is_inbound, info.agent.clone())
            {
                let leg = (row.conversation_id.clone(), party);
                centres.track_offered_leg(&self.agent_ref(agent), leg, status);
            }
            if let (PhoneType::Browser, Some(agent)) = (info.endpoint, info.agent.clone()) {
                centres.with_agent_stream(&self.agent_ref(agent), |stream| {
                    match (stream.web_leg.as_mut().filter(|web_leg| web_leg.leg == leg.id), status)
                    {
                        (Some(web_leg), CallStatus::Answered) => web_leg.auto_answer = true,
                        (Some(_), CallStatus::Completed) => stream.web_leg = None,
                        _ => {}
                    }
                });
            }
            return;
        }
        // An agent is busy during any call to their PSTN phone.
        if status == CallStatus::Initiated && centres.is_enabled() {
            let agent = agent_at_phone(self.context, &leg.row);
            if let Some(agent) = agent.clone() {
                self.live.uses_acd.store(true, Ordering::Relaxed);
                centres.send_acd_request(
                    &row.account,
                    &row.conversation_id,
                    acd::AcdRequest::Occupy(agent),
                );
            }
            self.leg_mut(party).occupied_agent = agent;
        }
        let is_click_to_call = self.centre.is_none() && row.priority == DialPriority::Interactive;
        // An agent's events describe one call at a time.
        let is_current = |agent: &Name| {
            centres
                .agent(&row.account, agent)
                .is_some_and(|view| view.conversation.as_ref() == Some(&row.conversation_id))
        };
        if is_click_to_call
            && let Some(agent) = self.leg(Party::CALLER).occupied_agent.clone().filter(is_current)
        {
            self.report_click_to_call(agent, party, status);
        }
        let Some(agent) = self.leg(party).occupied_agent.clone() else { return };
        let request = match status {
            CallStatus::Answered => acd::AcdRequest::Bridged(agent),
            CallStatus::Completed => {
                self.leg_mut(party).occupied_agent = None;
                let has_talked = is_click_to_call
                    && party == Party::CALLER
                    && self.leg(Party::CALLEE).is_answered;
                acd::AcdRequest::Release(
                    agent,
                    if has_talked {
                        Release::Talked { queue_visit: None }
                    } else {
                        Release::Withdrawn
                    },
                )
            }
            CallStatus::Initiated | CallStatus::Ringing => return,
        };
        centres.send_acd_request(&row.account, &row.conversation_id, request);
    }

    /// Sends the call events of a click-to-call from an agent's phone. The last is sent when that
    /// phone hangs up.
    pub(crate) fn report_click_to_call(&mut self, agent: Name, party: Party, status: CallStatus) {
        let is_bridged = self.leg(Party::CALLEE).is_answered;
        let (party, name, state, cause) = match (party, status) {
            (Party::CALLER, CallStatus::Completed) => {
                let answered_at = self.machine.leg_outcome(party).and_then(|own| own.answered_at);
                let reported_party = if answered_at.is_some() { Party::CALLEE } else { party };
                let hung_up = self.machine.leg_outcome(party).and_then(|outcome| outcome.hung_up);
                let outcome = self.machine.leg_outcome(reported_party).filter(|outcome| {
                    !matches!(
                        outcome.hung_up,
                        Some(HangUpReason::Requested | HangUpReason::OtherPartyLeft)
                    )
                });
                match is_bridged {
                    true if hung_up == Some(HangUpReason::MaxDuration) => {
                        (reported_party, "completed", "idle", "time-limit")
                    }
                    true => (reported_party, "completed", "idle", ""),
                    false => (
                        reported_party,
                        "failed",
                        "idle",
                        outcome.map_or("canceled", |outcome| outcome.cause.as_str()),
                    ),
                }
            }
            (Party(2..), _) | (_, CallStatus::Completed) => return,
            _ => (party, status.as_str(), if is_bridged { "connected" } else { "ringing" }, ""),
        };
        let subtype =
            if party == Party::CALLER { AgentCallKind::Agent } else { AgentCallKind::Customer };
        let fail_reason = (name == "failed").then(|| {
            let outcome = self.machine.leg_outcome(party);
            outcome.map_or(FailReason::Cancelled, |outcome| FailReason::of_leg(&outcome, true))
        });
        let event = CallEvent {
            name,
            subtype,
            party,
            is_own_leg: party == Party::CALLER,
            state,
            is_bridged: state == "connected",
            cause,
            fail_reason,
            is_forced: state == "idle" && self.leg(Party::CALLER).is_forced_off,
            waited_ms: None,
            can_control: false,
            co_agent: None,
            phone: PhoneType::Pstn,
            queue_visit: None,
        };
        self.notify_agent(agent, AgentEvent::Call(event));
    }
}
