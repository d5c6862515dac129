//! Stores a contact-centre call and starts its task. These calls bypass the dispatcher, because
//! a caller or a reserved agent is waiting on this node.

use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use tokio::sync::{Semaphore, oneshot};
use yunling_app::billing::reserve::{FundsRequest, reserve};
use yunling_app::centre::agents;
use yunling_app::conversations::status_callbacks::StatusTarget;
use yunling_app::requests::cache;
use yunling_app::{App, AppError};
use yunling_domain::billing::Direction;
use yunling_domain::centre::acd::Assignment;
use yunling_domain::centre::caller_list::listed_form;
use yunling_domain::centre::{Destination, PhoneType, acd};
use yunling_domain::conversation::centre::{LegInfo, LegRole, Origin};
use yunling_domain::{CallId, ConversationId, IdKind, Micros, NodeNumber, Number, RequestId};
use yunling_store::attempts::{Attempt, DialPriority, NewAttempt};
use yunling_store::centre::queue_calls;
use yunling_store::centre::queue_calls::QueueCall;
use yunling_store::compliance::caller_lists::{self, CallerFilter, ListedCaller};
use yunling_store::conversations::conversation_starts;
use yunling_store::{
    DatabaseTransaction, RequestKind, StoreError, WritePriority, attempts, requests,
};

use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::runtime::event_log::EventLog;
use crate::calls::runtime::{self, CentreCall, HeldCaller, Launch, UndialledReason};

/// A caller is answered and held if storing the call takes longer.
const STORE_TIMEOUT: Duration = Duration::from_secs(2);
/// Bounds the held calls, including those that have ended and wait for their CDRs.
static HELD_CALLS: Semaphore = Semaphore::const_new(10_000);

pub(super) struct CallStart {
    pub(super) id: ConversationId,
    pub(super) origin: Origin,
    pub(super) call: CentreCall,
    pub(super) queue_call: Option<QueueCall>,
}

pub(super) fn new_conversation_id(app: &App) -> ConversationId {
    ConversationId::new(app.ids().generate(IdKind::Conversation))
}

impl CallStart {
    pub(super) fn new(id: ConversationId, origin: Origin, mut call: CentreCall) -> Self {
        match &origin {
            Origin::Inbound(_) => {}
            Origin::Outbound { customer: to, .. }
            | Origin::Flow { customer: to, .. }
            | Origin::Agent { to: Destination::Number(to), .. } => call.customer = to.to_string(),
            Origin::Agent {
                to: Destination::Agent(name) | Destination::Queue(name) | Destination::Flow(name),
                ..
            } => call.customer = name.to_string(),
        }
        Self { id, origin, call, queue_call: None }
    }

    /// Starts the call in a new task. The receiver reports whether it was stored.
    pub(super) fn spawn(
        self,
        context: &Arc<CallContext>,
    ) -> oneshot::Receiver<Result<(), AppError>> {
        let (stored_tx, stored_rx) = oneshot::channel();
        let (task_context, account, id) =
            (Arc::clone(context), self.call.account.id.clone(), self.id.clone());
        let incoming = self.call.invite.as_ref().map(|invite| invite.incoming.id);
        context.running.spawn(async move {
            let started = Box::pin(self.start(&task_context)).await;
            if let Err(error) = &started {
                tracing::warn!(%error, conversation = %id, "failed to start a contact-centre call");
                incoming.inspect(|incoming| task_context.engine.refuse(*incoming, 503));
                task_context.centres.handle_start_failure(
                    &account,
                    &id,
                    matches!(error, StoreError::Conflict(_)),
                );
            }
            let _ = stored_tx.send(started.map_err(AppError::from));
        });
        stored_rx
    }

    async fn start(mut self, context: &Arc<CallContext>) -> Result<(), StoreError> {
        let app = &context.app;
        let refusal = match self.queue_call.as_ref().filter(|call| !call.is_call_back) {
            Some(call) => {
                agents::queue_calls::callee_refusal(app, &self.call.account, &call.to).await?
            }
            None => None,
        };
        let (request, first) = self.build_rows(app);
        let write = self.start_write(context, request.clone(), first);
        let (StoredCall { row, list_entries }, held) = self.store_or_hold(context, &write).await?;
        self.call.list_entries = list_entries;
        self.call.lacks_funds = write.funds.is_some() && row.reservation.is_none();
        cache::remember(app, &request);
        let log = EventLog::new(&row.queued, app.clone());
        if let Some((code, rule)) = refusal {
            context.centres.send_acd_request(&request.account, &self.id, acd::AcdRequest::Ended);
            runtime::finish_undialled(
                Arc::clone(context),
                row,
                log,
                UndialledReason::Refused(rule.name().to_owned(), code.fault),
            )
            .await;
            return Ok(());
        }
        let request =
            requests::Request { accepted: request, state: requests::RequestState::Accepted };
        let status_target = StatusTarget::for_request(app, &request, &self.id, self.call.is_masked);
        let logic = self
            .call
            .into_logic(
                app,
                self.origin,
                self.queue_call.map(|call| call.variables).unwrap_or_default(),
                status_target,
            )
            .await;
        let launch = match held {
            Some(held) => held.into_launch(&row, logic, &log).await,
            None => Launch::Prepared(Box::new(logic)),
        };
        let registration = context.conversations.register(&row.queued, &log);
        context.running.spawn(runtime::supervise(Arc::clone(context), row, launch, registration));
        Ok(())
    }

    /// Stores the call. If the database is unavailable, a customer who called is held meanwhile.
    async fn store_or_hold<'a>(
        &mut self,
        context: &'a CallContext,
        write: &StartWrite,
    ) -> Result<(StoredCall, Option<HeldCaller<'a>>), StoreError> {
        let app = &context.app;
        let limit = Duration::from_secs(app.settings().calls.outage_hold_s.into());
        let may_hold = matches!(self.origin, Origin::Inbound(_)) && !limit.is_zero();
        let Some(_slot) = HELD_CALLS.try_acquire().ok().filter(|_| may_hold) else {
            let (write, now) = (write.clone(), app.clock().now());
            let stored = app
                .store()
                .writer()
                .write(WritePriority::Live, move |tx| Box::pin(write.run(tx, now)));
            return Ok((stored.await?, None));
        };
        let mut storing = Box::pin(async {
            let commit = || {
                let (write, now) = (write.clone(), app.clock().now());
                let urgency = app.live_event_logs().write_urgency();
                app.store().writer().write_with_urgency(WritePriority::Live, urgency, move |tx| {
                    Box::pin(write.run(tx, now))
                })
            };
            let from_row = |row| StoredCall { row, list_entries: None };
            let stored = runtime::insert_with_retries(app.store(), &write.first, commit, from_row);
            context.closing.run_until_cancelled(stored).await.unwrap_or(Err(StoreError::Closed))
        });
        if app.store().writer().is_available()
            && let Ok(stored) = tokio::time::timeout(STORE_TIMEOUT, &mut storing).await
        {
            return Ok((stored?, None));
        }
        let invite = self.call.invite.take().expect("an inbound call has an INVITE");
        let mut held = HeldCaller::answer(context, &write.first, *invite).await;
        let stored = held.hold(storing, limit).await;
        if stored.is_err() {
            held.hang_up().await;
        }
        Ok((stored?, Some(held)))
    }

    /// Builds the rows of the request and the first leg.
    fn build_rows(&self, app: &App) -> (requests::NewRequest, NewAttempt) {
        let (call, now) = (&self.call, app.clock().now());
        let (customer, our_number) = (
            call.customer.clone(),
            call.caller_id.as_ref().map(Number::to_string).unwrap_or_default(),
        );
        let (kind, info, from, to) = match &self.origin {
            Origin::Inbound(_) => {
                (RequestKind::Inbound, LegInfo::customer(true), customer, our_number)
            }
            Origin::Flow { .. } => {
                (RequestKind::Flow, LegInfo::customer(false), our_number, customer)
            }
            Origin::Outbound { ticket, .. } => (
                RequestKind::Queue,
                LegInfo { queue: Some(Arc::clone(&ticket.queue)), ..LegInfo::customer(false) },
                our_number,
                customer,
            ),
            Origin::Agent {
                assignment: Assignment { agent, phone },
                is_dialled_from_phone,
                ..
            } => {
                let info = LegInfo {
                    role: LegRole::Handler,
                    endpoint: *phone,
                    is_inbound: *is_dialled_from_phone,
                    agent: Some(Arc::clone(&agent.number)),
                    queue: None,
                };
                (RequestKind::Agent, info, agent.number.to_string(), customer)
            }
        };
        let (leg_from, leg_to) = match &self.origin {
            Origin::Agent { is_dialled_from_phone: true, .. } => (from.as_str(), from.as_str()),
            Origin::Agent { assignment: Assignment { agent, phone: PhoneType::Pstn }, .. } => {
                ("", agent.pstn_number.as_ref().map_or("", Number::national))
            }
            Origin::Agent { .. } => ("", from.as_str()),
            _ => (from.as_str(), to.as_str()),
        };
        let to_stored_form = |text: &str| {
            Number::parse_dialable(text).map_or_else(|_| text.to_owned(), |number| number.stored())
        };
        let (id, account, application) = (
            RequestId::new(app.ids().generate(IdKind::Request)),
            call.account.id.clone(),
            call.application.id.clone(),
        );
        let first = NewAttempt {
            call_id: CallId::new(app.ids().generate(IdKind::Call)),
            conversation_id: self.id.clone(),
            request_id: id.clone(),
            account: account.clone(),
            application: application.clone(),
            priority: DialPriority::Interactive,
            to_number: to_stored_form(leg_to),
            to_as_entered: leg_to.to_owned(),
            from_number: Some(to_stored_form(leg_from)),
            due_at: now,
            deadline_at: now,
            rule: None,
            created_at: now,
            info: Some(info),
        };
        let request = requests::NewRequest {
            id,
            account,
            application,
            kind,
            spec: json!({ "masked": call.is_masked }),
            to_raw: to,
            userdata: call.user_data.clone(),
            urls: json!({}),
            from_number: Some(from),
            api_version: "v1".to_owned(),
            created_at: now,
        };
        (request, first)
    }

    fn start_write(
        &self,
        context: &CallContext,
        request: requests::NewRequest,
        first: NewAttempt,
    ) -> StartWrite {
        let start = conversation_starts::ConversationStart {
            conversation: self.id.clone(),
            account: request.account.clone(),
            application: request.application.clone(),
            request: request.id.clone(),
            // The leg whose `to` is never masked.
            caller_call: if request.kind == RequestKind::Queue {
                CallId::new("")
            } else {
                first.call_id.clone()
            },
            subject: None,
            masked: self.call.is_masked,
            created_at: request.created_at,
        };
        let (invite, queue_call) = (self.call.invite.as_deref(), self.queue_call.clone());
        let trunk = invite.and_then(|invite| Some(invite.trunk.as_ref()?.0.name.to_string()));
        let dialog = invite.map(|invite| json!(invite.incoming.dialog));
        let hotline = self.call.caller_id.as_ref().filter(|_| request.kind == RequestKind::Inbound);
        let caller =
            hotline.and_then(|hotline| listed_form(&self.call.customer, hotline.national()));
        let funds = hotline.and_then(|hotline| {
            FundsRequest::new(&self.call.account, Direction::Inbound, hotline, request.created_at)
        });
        StartWrite {
            node: context.node,
            request,
            start,
            first,
            queue_call,
            trunk,
            dialog,
            caller,
            funds,
        }
    }
}

/// The transaction that stores a call.
#[derive(Clone)]
struct StartWrite {
    node: NodeNumber,
    request: requests::NewRequest,
    start: conversation_starts::ConversationStart,
    first: NewAttempt,
    queue_call: Option<QueueCall>,
    trunk: Option<String>,
    dialog: Option<serde_json::Value>,
    /// An inbound caller to look up in the caller lists. That costs less here than on a reader.
    caller: Option<String>,
    /// For an inbound leg. Other legs reserve funds when they are dialled.
    funds: Option<FundsRequest>,
}

struct StoredCall {
    row: Attempt,
    list_entries: Option<Vec<ListedCaller>>,
}

impl StartWrite {
    async fn run(self, tx: &DatabaseTransaction, now: Micros) -> Result<StoredCall, StoreError> {
        let Self { node, request, start, first, queue_call, trunk, dialog, caller, funds } = self;
        let account = &request.account;
        if let Some(call) = &queue_call
            && !queue_calls::claim(tx, account, call, call.due_at).await?
        {
            return Err(StoreError::Conflict("the queue call was taken or cancelled".to_owned()));
        }
        let list_entries = match caller.map(CallerFilter::number) {
            Some(filter) => match caller_lists::find(tx, account, &filter, now).await {
                Err(error) if error.is_transient() => return Err(error),
                // An unreadable entry must not refuse the call.
                found => found.ok(),
            },
            None => None,
        };
        requests::insert(tx, &request).await?;
        conversation_starts::insert(tx, &start).await?;
        let lease = (node, now.plus_ms(LEASE_MS));
        let mut row = attempts::insert_started(tx, &first, lease, trunk, dialog).await?;
        if let Some(funds) = funds
            && reserve(tx, &[(Some(&funds), now)]).await? == [None]
        {
            attempts::set_reservation(tx, account, row.id, node, &funds.reservation).await?;
            row.reservation = Some(Box::new(funds.reservation));
        }
        Ok(StoredCall { row, list_entries })
    }
}
