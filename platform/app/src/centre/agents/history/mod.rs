//! The ended calls that an agent may read: their own, and those of their current customer.

mod past_call;

use std::collections::BTreeSet;

use yunling_domain::centre::Destination;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{ConversationId, error_code};
use yunling_store::centre::{call_history, dispositions};
use yunling_store::conversations::conversation_starts;
use yunling_store::{Page, PageRequest, StoreError};

use self::past_call::StoredCall;
pub use self::past_call::{PastCall, ShownNote};
use super::{agent_ref, centre};
use crate::auth::ReadCalls;
use crate::compliance::number_privacy;
use crate::ports::{AgentRef, CallCustomer};
use crate::{App, AppError, Granted};

const LATEST_CUSTOMER_CALLS: usize = 10;
/// Added to the latest calls, so that a run of abandoned calls does not hide every note.
const OLDER_NOTED_CALLS: usize = 5;

/// The phone numbers that a reader sees in full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VisibleNumbers {
    /// With the scope `numbers:read`.
    All,
    Unmasked,
    /// With `encryptNumber`.
    None,
}

impl VisibleNumbers {
    pub const fn for_page(tokenises_numbers: bool) -> Self {
        if tokenises_numbers { Self::None } else { Self::Unmasked }
    }

    const fn hides(self, is_masked: bool) -> bool {
        matches!((self, is_masked), (Self::None, _) | (Self::Unmasked, true))
    }
}

/// What is known about the customer of an agent's call.
#[derive(Debug)]
pub struct CustomerHistory {
    pub conversation: ConversationId,
    /// What colleagues have recorded about this call.
    pub notes: Vec<ShownNote>,
    /// The customer's other calls, newest first.
    pub calls: Vec<PastCall>,
}

/// Reads calls for one agent.
pub struct History<'a> {
    pub app: &'a App,
    pub agent: AgentRef,
    pub numbers: VisibleNumbers,
}

impl<'a> History<'a> {
    /// Reads an agent's calls for a client of the REST API.
    pub fn for_principal(
        app: &'a App,
        principal: &Granted<ReadCalls>,
        number: &str,
    ) -> Result<Self, AppError> {
        let config = app.config();
        let (account, agent) = config
            .account(principal.account())
            .and_then(|account| Some((account, account.routing.agents.get(number)?)))
            .ok_or_else(|| AppError::new(error_code::NOT_FOUND).with_detail("agent not found"))?;
        let numbers = match number_privacy::can_see_numbers(principal) {
            true => VisibleNumbers::All,
            false => VisibleNumbers::Unmasked,
        };
        Ok(Self { app, agent: agent_ref(app, account, agent, None)?, numbers })
    }

    /// Returns a page of the agent's calls, newest first.
    pub async fn own_calls(
        &self,
        only_missed: bool,
        page: &PageRequest,
    ) -> Result<Page<PastCall>, AppError> {
        let (reader, AgentRef { account, number, .. }) = (self.app.store().reader(), &self.agent);
        let Page { rows: own, next } =
            call_history::of_agent(reader, account, number, only_missed, page).await?;
        let ids: Vec<_> = own.iter().map(|call| call.conversation.clone()).collect();
        let stored = StoredCall::load(self.app, account, &ids).await?;
        let calls = own
            .iter()
            .filter_map(|own| Some(stored.get(&own.conversation)?.for_agent(self, own.is_missed)));
        Ok(Page { rows: calls.collect(), next })
    }

    /// Returns one of the agent's calls with its CDR.
    pub async fn record(
        &self,
        id: &ConversationId,
    ) -> Result<Option<(PastCall, CdrObject)>, StoreError> {
        let (reader, AgentRef { account, number, .. }) = (self.app.store().reader(), &self.agent);
        let Some(own) = call_history::own_call(reader, account, number, id).await? else {
            return Ok(None);
        };
        let mut stored = StoredCall::load(self.app, account, std::slice::from_ref(id)).await?;
        Ok(stored
            .remove(id)
            .map(|call| (call.for_agent(self, own.is_missed), call.into_record(self.numbers))))
    }

    /// Like [`Self::customer_calls`], for a request that may have reached any node.
    pub async fn customer_calls_on_any_node(
        &self,
        id: Option<&ConversationId>,
    ) -> Result<CustomerHistory, AppError> {
        self.app.forward_to_centre(&self.agent.account, Some(&*self.agent.number)).await?;
        self.customer_calls(id).await
    }

    /// Returns the history of the customer of the agent's current or last call. It takes no number,
    /// so that an agent cannot look up other customers.
    pub async fn customer_calls(
        &self,
        id: Option<&ConversationId>,
    ) -> Result<CustomerHistory, AppError> {
        let current = centre(self.app)?.customer(&self.agent, id)?;
        Ok(self.calls_of(current).await?)
    }

    /// Returns the history of a customer whom the agent is known to serve.
    pub async fn calls_of(&self, current: CallCustomer) -> Result<CustomerHistory, StoreError> {
        let (reader, account) = (self.app.store().reader(), &self.agent.account);
        let routing = self.app.config().routing_of(account);
        let mut ids = match routing.resolve_dialled(&current.number) {
            Some(Destination::Number(number)) => {
                call_history::of_customer(reader, account, &number.stored()).await?
            }
            // A colleague, or a withheld number.
            _ => Vec::new(),
        };
        ids.retain(|id| *id != current.conversation);
        if self.numbers != VisibleNumbers::All {
            // Linking a masked call to an unmasked one would reveal its number.
            let all = ids.iter().cloned().collect();
            let masked = conversation_starts::list_masked(reader, account, &all).await?;
            let masked: BTreeSet<_> = masked.into_iter().map(|start| start.conversation).collect();
            ids.retain(|id| masked.contains(id) == current.is_masked);
        }

        let with_current: Vec<_> = ids.iter().chain([&current.conversation]).collect();
        let mut notes = dispositions::for_conversations(reader, account, &with_current).await?;
        let older = ids.split_off(ids.len().min(LATEST_CUSTOMER_CALLS));
        ids.extend(older.into_iter().filter(|id| notes.contains_key(id)).take(OLDER_NOTED_CALLS));
        let stored = StoredCall::load(self.app, account, &ids).await?;
        let colleagues = notes.remove(&current.conversation).into_iter().flatten();
        Ok(CustomerHistory {
            notes: colleagues
                .filter(|(agent, _)| **agent != *self.agent.number)
                .map(|(agent, note)| {
                    ShownNote::new(&routing, agent, note, self.numbers.hides(current.is_masked))
                })
                .collect(),
            calls: ids.iter().filter_map(|id| Some(stored.get(id)?.for_customer(self))).collect(),
            conversation: current.conversation,
        })
    }
}
