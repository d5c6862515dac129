//! Call-backs and API queue calls, which wait in the ACD and are dialled once an agent is reserved.

use std::collections::HashSet;
use std::sync::Arc;

use yunling_app::billing::funds::{FundsCheck, dearest_agent};
use yunling_domain::centre::acd::{DialConditions, QueueTicket};
use yunling_domain::centre::{Prompt, Routing, acd};
use yunling_domain::conversation::centre::Origin;
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::WritePriority;
use yunling_store::attempts::DialPriority;
use yunling_store::centre::queue_calls::{self, QueueCall};

use super::AccountState;
use crate::calls::ContactCentres;
use crate::calls::centre::journal::Entry;
use crate::calls::centre::start::CallStart;
use crate::calls::context::CallContext;
use crate::calls::dispatch::call_admission::{AdmissionResult, DialRequest};
use crate::calls::runtime::CentreCall;

const MAX_CALL_BACK_TRIES: i32 = 3;
const CHANNEL_POLL_MS: i64 = 1_000;
const RETRY_DELAY_MS: i64 = 120_000;
/// Long enough for a queue that is closed over a week-long holiday.
const EXPIRY_DAYS: i64 = 10;

pub(super) struct PendingQueueCall {
    call: QueueCall,
    is_dialling: bool,
}

/// Returns the call's ACD ticket. Only a call-back is linked to its customer's other calls.
fn acd_ticket(call: &QueueCall) -> QueueTicket {
    QueueTicket { caller: call.is_call_back.then(|| call.to.clone()), ..call.ticket.clone() }
}

impl AccountState {
    /// Removes the matching calls that are not being dialled, and returns their IDs.
    pub(super) fn withdraw_outbound(
        &mut self,
        now: Micros,
        predicate: impl Fn(&QueueCall) -> bool,
    ) -> Vec<ConversationId> {
        let withdrawn =
            self.outbound.extract_if(|_, pending| !pending.is_dialling && predicate(&pending.call));
        withdrawn
            .map(|(id, pending)| {
                self.acd.request(&id, acd::AcdRequest::Leave { is_answered: false }, now);
                pending.call.id
            })
            .collect()
    }

    /// Returns the IDs of the stored calls that are queued or being dialled.
    pub(super) fn outbound_ids(&self) -> HashSet<ConversationId> {
        self.outbound.values().map(|pending| pending.call.id.clone()).collect()
    }

    /// Applies a configuration. A queue that is created again gets its calls back.
    pub(super) fn configure(&mut self, routing: Arc<Routing>, now: Micros) {
        if Arc::ptr_eq(&self.routing, &routing) {
            return;
        }
        self.acd.configure(&routing, now);
        let removed =
            self.streams.iter_mut().filter(|(agent, _)| !routing.agents.contains_key(*agent));
        removed.for_each(|(_, stream)| stream.forget_events());
        for (id, PendingQueueCall { call, is_dialling }) in &self.outbound {
            if !is_dialling && !self.routing.queues.contains_key(&call.ticket.queue) {
                self.acd.add_outbound(
                    id,
                    acd_ticket(call),
                    DialConditions { not_before: call.due_at, after_call: None },
                );
            }
        }
        self.routing = routing;
    }
}

impl ContactCentres {
    /// Queues a stored call. `after` is the call in which a call-back was requested.
    pub(crate) fn add_outbound(
        &self,
        account: &AccountId,
        call: QueueCall,
        after: Option<ConversationId>,
    ) {
        self.with_state(account, |state, _| self.queue_outbound(account, state, call, after));
    }

    /// Whether a call-back from this queue to this customer is already promised.
    pub(crate) fn has_call_back(&self, account: &AccountId, wanted: &QueueCall) -> bool {
        self.with_state(account, |state, _| {
            state.outbound.values().any(|PendingQueueCall { call, is_dialling }| {
                let has_try_left = !is_dialling || call.tries + 1 < MAX_CALL_BACK_TRIES;
                call.is_call_back
                    && has_try_left
                    && (&call.to, &call.ticket.queue) == (&wanted.to, &wanted.ticket.queue)
            })
        })
    }

    /// Drops a call-back because its customer called in and was served.
    pub(super) fn drop_call_back(
        &self,
        account: &AccountId,
        state: &mut AccountState,
        id: &ConversationId,
    ) {
        if let Some(PendingQueueCall { call, .. }) = state.outbound.remove(id) {
            self.journal.add(account, Entry::QueueCallDone(call.id));
        }
    }

    pub(super) fn queue_outbound(
        &self,
        account: &AccountId,
        state: &mut AccountState,
        call: QueueCall,
        after: Option<ConversationId>,
    ) {
        if call.tries >= if call.is_call_back { MAX_CALL_BACK_TRIES } else { 1 } {
            return self.journal.add(account, Entry::QueueCallDone(call.id));
        }
        let id = if call.tries == 0 {
            call.id.clone()
        } else {
            super::start::new_conversation_id(&self.app)
        };
        if !state.outbound.contains_key(&id) {
            state.acd.add_outbound(
                &id,
                acd_ticket(&call),
                DialConditions { not_before: call.due_at, after_call: after },
            );
            state.outbound.insert(id, PendingQueueCall { call, is_dialling: false });
        }
    }

    pub(super) fn expire_outbound(
        &self,
        account: &AccountId,
        state: &mut AccountState,
        now: Micros,
    ) {
        for id in
            state.withdraw_outbound(now, |call| call.ticket.entered_at.plus_days(EXPIRY_DAYS) < now)
        {
            tracing::warn!(%account, %id, "a queue call expired before an agent was free");
            self.journal.add(account, Entry::QueueCallDone(id));
        }
    }

    /// Tracks a queue call's progress. It is done once the customer enters the queue, and is
    /// retried if it ends earlier.
    pub(super) fn track_outbound(
        &self,
        account: &AccountId,
        state: &mut AccountState,
        id: &ConversationId,
        request: &acd::AcdRequest,
    ) {
        if !matches!(request, acd::AcdRequest::Enqueue(_) | acd::AcdRequest::Ended) {
            return;
        }
        match state.outbound.remove(id) {
            Some(PendingQueueCall { call, .. }) if *request == acd::AcdRequest::Ended => self
                .queue_outbound(account, state, QueueCall { tries: call.tries + 1, ..call }, None),
            Some(PendingQueueCall { call, .. }) => {
                self.journal.add(account, Entry::QueueCallDone(call.id))
            }
            None => {}
        }
    }

    /// Queues a call again, without using up a try, after another call took the funds for its
    /// customer's leg. Does nothing for other conversations.
    pub(crate) async fn keep_unpaid_queue_call(&self, account: &AccountId, id: &ConversationId) {
        let pending = self.with_state(account, |state, _| {
            state.outbound.get(id).map(|pending| pending.call.clone())
        });
        let Some(old) = pending else { return };
        // The refused conversation may have used the call's ID.
        let call = QueueCall {
            id: super::start::new_conversation_id(&self.app),
            due_at: self.app.clock().now().plus_ms(CHANNEL_POLL_MS),
            ..old.clone()
        };
        let (owner, stored) = (account.clone(), call.clone());
        let replaced = self.app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                queue_calls::delete(tx, &owner, &old.id).await?;
                queue_calls::insert(tx, &owner, &stored).await
            })
        });
        match replaced.await {
            Ok(()) => self.with_state(account, |state, _| {
                state.outbound.remove(id);
                self.queue_outbound(account, state, call, None);
            }),
            Err(error) => tracing::warn!(%error, %id, "failed to keep an unpaid queue call"),
        }
    }

    /// Handles a conversation that could not be stored. Its queue call is requeued without using up
    /// a try, unless another node has taken it.
    pub(super) fn handle_start_failure(
        &self,
        account: &AccountId,
        id: &ConversationId,
        is_taken: bool,
    ) {
        self.with_state(account, |state, now| {
            state.acd.request(id, acd::AcdRequest::Ended, now);
            if let Some(pending) = state.outbound.remove(id).filter(|_| !is_taken) {
                self.queue_outbound(account, state, pending.call, None);
            }
        });
    }
}

/// Keeps the payer's balance known while calls are pending. A call-back that had to wait for it
/// would lose its agent to the next caller.
pub(super) fn watch_funds(context: &CallContext, account: &AccountId, state: &AccountState) {
    if !state.outbound.is_empty()
        && let Some(account) = context.app.config().account(account)
        && let Some(billing) = &account.billing
    {
        context.halted.balances.watch(&billing.payer);
    }
}

pub(super) fn dial(
    context: &Arc<CallContext>,
    account: &AccountId,
    state: &mut AccountState,
    id: ConversationId,
) {
    let (app, now) = (&context.app, context.app.clock().now());
    let Some(pending) = state.outbound.get_mut(&id) else { return };
    // An outage, a limit or a lack of funds must not use up tries.
    let config = app.config();
    let funds =
        config.account(account).filter(|account| account.billing.is_some()).and_then(|account| {
            let agent =
                dearest_agent(account, &state.acd.agents(), &pending.call.ticket.queue, now);
            FundsCheck::new(account, agent.iter().chain([&pending.call.to]), now)
        });
    if context.halted.balances.check(funds.as_ref()).is_some() {
        return state.acd.postpone_dial(&id, now.plus_ms(CHANNEL_POLL_MS));
    }
    let permit = match reserve_channel(context, account, &pending.call, now) {
        _ if app.is_draining() => return state.acd.postpone_dial(&id, now.plus_ms(RETRY_DELAY_MS)),
        AdmissionResult::Wait(blocked) => {
            return state
                .acd
                .postpone_dial(&id, blocked.until.unwrap_or(now.plus_ms(CHANNEL_POLL_MS)));
        }
        AdmissionResult::Pass(grant) => Some(grant.permit),
        // The call is refused again when it is dialled, and gets its CDR.
        AdmissionResult::Refuse { .. } | AdmissionResult::Defer { .. } => None,
    };
    context.halted.balances.promise(funds.as_ref());
    (pending.is_dialling, pending.call.due_at) = (true, now.plus_ms(RETRY_DELAY_MS));
    let queue_call = pending.call.clone();
    let Ok(call) = CentreCall::new(app, account, &queue_call.ticket.application) else {
        state.acd.request(&id, acd::AcdRequest::Ended, now);
        state.outbound.remove(&id);
        return context.centres.journal.add(account, Entry::QueueCallDone(queue_call.id));
    };
    let QueueCall { to, from, caller_id_pool, mut ticket, user_data, is_masked, .. } =
        queue_call.clone();
    if ticket.priority == QueueTicket::BACKGROUND_PRIORITY {
        (ticket.priority, ticket.entered_at) = (QueueTicket::DEFAULT_PRIORITY, now);
    }
    let call = CentreCall { caller_id: from, caller_id_pool, user_data, is_masked, permit, ..call };
    let start = CallStart::new(
        id,
        Origin::Outbound { customer: to, greeting: Prompt::default(), ticket },
        call,
    );
    drop(CallStart { queue_call: Some(queue_call), ..start }.spawn(context));
}

/// Applies the outbound policy and requests a permit. Falls back to the default caller ID, because
/// a call-back's inbound number need not be a caller ID.
fn reserve_channel(
    context: &CallContext,
    account: &AccountId,
    call: &QueueCall,
    now: Micros,
) -> AdmissionResult {
    let admit = |from| {
        context.call_admission.admit(
            &context.app.config(),
            DialRequest {
                account,
                application: &call.ticket.application,
                priority: DialPriority::Interactive,
                to: call.to.national(),
                from,
                reserved_permit: None,
            },
            now,
        )
    };
    match admit(call.from.as_ref().map(|from| from.national())) {
        AdmissionResult::Refuse { .. } => admit(None),
        result => result,
    }
}
