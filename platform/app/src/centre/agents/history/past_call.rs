//! An ended call as an agent sees it.

use std::collections::{BTreeSet, HashMap};

use serde::Serialize;
use yunling_domain::callback::duration_s;
use yunling_domain::centre::{Destination, Routing};
use yunling_domain::numbers::masked;
use yunling_domain::records::cdr::{CdrObject, CdrSummary};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::records::note::{AgentNote, mask_numbers};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::StoreError;
use yunling_store::cdrs::calls::{self, Cdr};
use yunling_store::conversations::conversation_starts;

use super::{History, VisibleNumbers};
use crate::App;
use crate::cdrs::compose::{Visibility, compose};
use crate::cdrs::summary::is_customer;
use crate::centre::agents::{notes, number_token};
use crate::ports::AgentRef;

/// One agent's disposition and note, masked for the reader.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ShownNote {
    pub agent_no: String,
    pub agent_name: String,
    pub disposition: String,
    pub note: String,
}

impl ShownNote {
    pub(super) fn new(
        routing: &Routing,
        agent_no: String,
        mut note: AgentNote,
        hides_numbers: bool,
    ) -> Self {
        if hides_numbers {
            note.mask();
        }
        let name = routing.agents.get(agent_no.as_str()).and_then(|agent| agent.name.clone());
        let agent_name = name.unwrap_or_default();
        Self { agent_no, agent_name, disposition: note.disposition, note: note.text }
    }
}

/// One row of a history. In an agent's own, the direction, result and talk time are theirs.
#[derive(Debug, Clone)]
pub struct PastCall {
    pub conversation: ConversationId,
    pub is_inbound: bool,
    pub is_internal: bool,
    pub started_at: Micros,
    /// 14 digits, in the account's zone.
    pub start_time: String,
    pub is_answered: bool,
    pub is_missed: bool,
    pub talk_s: i64,
    /// A number or token for `callOut`. Empty if the party cannot be called.
    pub user_number: String,
    pub user_number_shown: String,
    pub queues: String,
    pub agents: String,
    pub notes: Vec<ShownNote>,
    /// The dispositions that the agent may choose. Empty in a customer's history.
    pub dispositions: Vec<String>,
}

/// An ended conversation with its full numbers.
pub(super) struct StoredCall {
    /// Ordered by `callSeq`; never empty.
    legs: Vec<Cdr>,
    record: CdrObject,
    summary: Box<CdrSummary>,
    is_masked: bool,
}

impl StoredCall {
    pub(super) async fn load(
        app: &App,
        account: &AccountId,
        ids: &[ConversationId],
    ) -> Result<HashMap<ConversationId, Self>, StoreError> {
        if ids.is_empty() {
            return Ok(HashMap::new());
        }
        let reader = app.store().reader();
        // Read first, so that retention cannot delete the flag of a call that is then shown.
        let masked =
            conversation_starts::list_masked(reader, account, &ids.iter().cloned().collect())
                .await?;
        let legs = calls::for_conversations(reader, account, ids, 0).await?;
        let first_legs: Vec<Cdr> = legs.iter().filter(|leg| leg.leg == 0).cloned().collect();
        let visibility = Visibility { numbers: true, recordings: false, summary: true };
        let records = compose(app, account, visibility, &first_legs).await?;
        let calls = first_legs.into_iter().zip(records).map(|(first, mut record)| {
            let id = first.conversation_id;
            let call = Self {
                legs: legs.iter().filter(|leg| leg.conversation_id == id).cloned().collect(),
                summary: record.summary.take().unwrap_or_default(),
                record,
                is_masked: masked.iter().any(|start| start.conversation == id),
            };
            (id, call)
        });
        Ok(calls.collect())
    }

    /// Describes the call as a whole.
    pub(super) fn for_customer(&self, reader: &History<'_>) -> PastCall {
        let (first, summary, account) = (&self.legs[0], &self.summary, &reader.agent.account);
        let routing = reader.app.config().routing_of(account);
        let is_hidden = reader.numbers.hides(self.is_masked);
        let has_customer = self.legs.iter().any(is_customer);
        let colleague = first
            .agent
            .as_ref()
            .filter(|caller| !has_customer && ***caller != *reader.agent.number);
        let party = colleague.unwrap_or(&summary.customer);
        let destination = routing.resolve_dialled(party);
        let is_number = matches!(destination, Some(Destination::Number(_)));
        let is_internal = !has_customer && !is_number;
        let outcome = self.record.inbound_outcome;
        PastCall {
            conversation: first.conversation_id.clone(),
            is_inbound: first.is_inbound() || colleague.is_some(),
            is_internal,
            started_at: first.started_at,
            start_time: summary.start_time.clone(),
            is_answered: outcome
                .map_or(self.record.result == "0", |outcome| outcome == InboundOutcome::Answered),
            is_missed: outcome.is_some_and(InboundOutcome::is_missed),
            talk_s: summary.talk_duration.parse().unwrap_or_default(),
            user_number: match destination {
                _ if is_number && is_hidden => {
                    number_token(reader.app, account, party, self.is_masked)
                }
                Some(_) if is_number || is_internal => party.clone(),
                _ => String::new(),
            },
            user_number_shown: if is_hidden && !is_internal {
                masked(party)
            } else {
                party.clone()
            },
            queues: summary.queues.clone(),
            agents: if is_hidden { mask_numbers(&summary.agents) } else { summary.agents.clone() },
            notes: self.notes(&routing, is_hidden),
            dispositions: Vec::new(),
        }
    }

    /// Describes the agent's part in the call.
    pub(super) fn for_agent(&self, reader: &History<'_>, is_missed: bool) -> PastCall {
        let (own, others): (Vec<&Cdr>, Vec<&Cdr>) = self
            .legs
            .iter()
            .filter(|leg| leg.role.as_deref() != Some("supervisor"))
            .partition(|leg| leg.agent.as_deref() == Some(&*reader.agent.number));
        let answered = || own.iter().filter(|leg| leg.answered_at.is_some());
        let is_answered = !is_missed && self.record.result == "0" && answered().next().is_some();
        // An agent who dials is on the line before the other parties.
        let others_from = others.iter().filter_map(|leg| leg.answered_at).min();
        let talk_s =
            answered().map(|leg| duration_s(leg.answered_at.max(others_from), leg.ended_at));
        let queue = answered().next_back().or(own.last()).and_then(|leg| leg.queue.as_deref());
        let agent =
            AgentRef { application: self.legs[0].application.clone(), ..reader.agent.clone() };
        PastCall {
            is_answered,
            is_missed,
            talk_s: if is_answered { talk_s.sum() } else { 0 },
            dispositions: notes::choices(reader.app, &agent, queue),
            ..self.for_customer(reader)
        }
    }

    fn notes(&self, routing: &Routing, hides_numbers: bool) -> Vec<ShownNote> {
        let mut seen = BTreeSet::new();
        let legs = self.record.cdrs.iter().rev();
        legs.filter(|leg| leg.disposition.is_some() || leg.note.is_some())
            .filter(|leg| seen.insert(leg.agent_no.clone()))
            .map(|leg| {
                let note = AgentNote {
                    disposition: leg.disposition.clone().unwrap_or_default(),
                    text: leg.note.clone().unwrap_or_default(),
                };
                ShownNote::new(routing, leg.agent_no.clone(), note, hides_numbers)
            })
            .collect()
    }

    /// Returns the CDR. If numbers are hidden, only the hotline and agents' numbers stay whole.
    pub(super) fn into_record(mut self, numbers: VisibleNumbers) -> CdrObject {
        if numbers.hides(self.is_masked) {
            for leg in &mut self.record.cdrs {
                for number in [&mut leg.from, &mut leg.to] {
                    if *number != leg.agent_no && *number != self.summary.hotline {
                        *number = masked(number);
                    }
                }
                leg.note = leg.note.as_deref().map(mask_numbers);
            }
        }
        self.record
    }
}
