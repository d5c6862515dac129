//! Performs agents' operations.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::centre::agents::{self, AgentDial};
use yunling_app::ports::{AgentRef, CallCustomer, Centre, OperationFuture, PortFuture};
use yunling_app::{App, AppError};
use yunling_domain::centre::Destination;
use yunling_domain::centre::acd::{Activity, AgentView, Pickup, QueueView};
use yunling_domain::centre::operation::{Action, CallControl, Operation, Refused, StatusChange};
use yunling_domain::conversation::centre::{Command, Message, Origin};
use yunling_domain::records::note::NoteEdit;
use yunling_domain::{AccountId, ConversationId, Number, error_code};
use yunling_store::StoreError;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::centre::queue_calls::QueueCall;

use super::acd_ownership;
use super::journal::Entry;
use crate::calls::ContactCentres;
use crate::calls::centre::start::CallStart;
use crate::calls::context::CallContext;
use crate::calls::runtime::CentreCall;

/// How long a status change waits to be stored before the agent gets the response.
const STORE_TIMEOUT: Duration = Duration::from_millis(20);
/// How long a request waits for its audit entry.
const AUDIT_TIMEOUT: Duration = Duration::from_secs(3);

impl Centre for ContactCentres {
    fn take_acd_ownership<'a>(
        &'a self,
        account: &'a AccountId,
    ) -> PortFuture<'a, Result<(), StoreError>> {
        Box::pin(self.adopt_now(account))
    }

    fn operate<'a>(
        &'a self,
        agent: &'a AgentRef,
        page: Option<&'a str>,
        Action { operation, conversation: requested_id, .. }: Action,
    ) -> OperationFuture<'a> {
        Box::pin(async move {
            self.wait_for_start().await?;
            let AgentRef { account, application, number } = agent;
            let matches_request = |id: &ConversationId| {
                requested_id.as_ref().is_none_or(|requested_id| requested_id == id)
            };
            if let (Some(page), Operation::CallOut { .. } | Operation::Supervise { .. }) =
                (page, &operation)
            {
                self.with_agent_stream(agent, |stream| stream.prefer_page(page));
            }
            match operation {
                Operation::Status(change) => {
                    self.with_state(account, |state, now| {
                        state.acd.change_status(number, change, application, now)
                    })?;
                    self.wait_until_stored(STORE_TIMEOUT).await;
                }
                Operation::CallOut { number, user_data } => {
                    return call_out(&self.ready().await?, agent, &number, user_data)
                        .await
                        .map(Some);
                }
                // `agents::perform_operation` does this itself.
                Operation::ListCaller { .. } => {}
                Operation::ForceLogout(target) => {
                    let target = target.as_ref().unwrap_or(number);
                    self.with_state(account, |state, now| {
                        state.acd.change_status(target, StatusChange::ForceLogout, application, now)
                    })?;
                    self.wait_until_stored(STORE_TIMEOUT).await;
                }
                Operation::Pickup(colleague) => {
                    self.confirm_can_dial().await?;
                    if let Some(page) = page {
                        self.with_agent_stream(agent, |stream| stream.prefer_page(page));
                    }
                    let picker = Arc::clone(number);
                    let pickup = Pickup { picker, colleague, is_dialled_from_phone: false };
                    let id = self.pick_up(account, pickup, requested_id.as_ref(), None).await?;
                    return Ok(Some(id));
                }
                Operation::Answer => {
                    if requested_id.is_some() && requested_id != self.current_call(account, number)
                    {
                        return Err(Refused::NoCall.into());
                    }
                    self.answer(agent, page)?;
                }
                Operation::Disposition(disposition) => {
                    let edit = NoteEdit::Disposition(disposition);
                    self.edit_note(agent, requested_id.as_ref(), edit).await?
                }
                Operation::Note(text) => {
                    self.edit_note(agent, requested_id.as_ref(), NoteEdit::Text(text)).await?
                }
                Operation::ForceHangUp(target) => {
                    let target = target.unwrap_or_else(|| Arc::clone(number));
                    let id = self.current_call(account, &target).filter(matches_request);
                    let id = id.ok_or(Refused::NoCall)?;
                    let message =
                        Message::Command(target, Command::Control(CallControl::ForcedHangUp));
                    let context = self.ready().await?;
                    context.conversations.send_agent_command(account, &id, message, None).await?;
                }
                Operation::Call(control) => {
                    let current = self.current_call(account, number);
                    if control == CallControl::HangUp {
                        let now = self.app.clock().now();
                        self.with_agent_stream(agent, |stream| {
                            stream.recent.record_hang_up(
                                requested_id.as_ref(),
                                current.as_ref(),
                                now,
                            )
                        })?;
                    }
                    let id = current.filter(matches_request).ok_or(Refused::NoCall)?;
                    if let CallControl::Transfer(Destination::Number(to))
                    | CallControl::Consult(Destination::Number(to)) = &control
                    {
                        agents::check_destination(&self.app, agent, "number", to)?;
                    }
                    if let CallControl::Transfer(to) | CallControl::Consult(to) = &control {
                        self.confirm_can_dial().await?;
                        agents::check_legs(&self.app, agent, to, AgentDial::InCall).await?;
                    }
                    self.ready()
                        .await?
                        .conversations
                        .send_agent_command(
                            account,
                            &id,
                            Message::Command(Arc::clone(number), Command::Control(control)),
                            None,
                        )
                        .await?;
                }
                Operation::Supervise { mode, agent: target } => {
                    let id =
                        self.current_call(account, &target).ok_or(Refused::TargetUnavailable)?;
                    if !matches_request(&id) {
                        return Err(Refused::NoCall.into());
                    }
                    let supervisor = self
                        .agent(account, number)
                        .filter(|supervisor| supervisor.activity != Activity::SignedOff)
                        .ok_or(Refused::SignedOff)?;
                    supervisor.phone.ok_or(Refused::NoPhone)?;
                    if supervisor.conversation.is_some_and(|supervisor| supervisor != id) {
                        return Err(Refused::InCall.into());
                    }
                    self.ready()
                        .await?
                        .conversations
                        .send_agent_command(
                            account,
                            &id,
                            Message::Command(
                                Arc::clone(number),
                                Command::Supervise { mode, agent: target },
                            ),
                            None,
                        )
                        .await?;
                }
            }
            Ok(None)
        })
    }

    fn audit(&self, entry: AuditEntry) -> PortFuture<'_, ()> {
        let account = entry.account.clone();
        self.journal.add(&account, Entry::Audit(entry));
        Box::pin(self.wait_until_stored(AUDIT_TIMEOUT))
    }

    fn accepts_calls(&self, account: &AccountId) -> bool {
        let has_no_contact_centre = self
            .app
            .config()
            .account(account)
            .is_some_and(|config| !super::has_contact_centre(config));
        self.owns_acd(account) || (has_no_contact_centre && self.is_enabled())
    }

    fn agent(&self, account: &AccountId, number: &str) -> Option<AgentView> {
        self.with_state(account, |state, _| state.acd.agent(number))
            .map(acd_ownership::without_placeholder_call)
    }

    fn customer(
        &self,
        agent: &AgentRef,
        id: Option<&ConversationId>,
    ) -> Result<CallCustomer, Refused> {
        self.with_agent_stream(agent, |stream| stream.recent.calls.customer(id))
    }

    fn recent_customer(
        &self,
        agent: &AgentRef,
        id: Option<&ConversationId>,
    ) -> Result<CallCustomer, Refused> {
        self.with_agent_stream(agent, |stream| stream.recent.calls.recent_customer(id))
    }

    fn agents(&self, account: &AccountId) -> Vec<AgentView> {
        self.with_state(account, |state, _| state.acd.agents())
            .into_iter()
            .map(acd_ownership::without_placeholder_call)
            .collect()
    }

    fn queues(&self, account: &AccountId) -> Vec<QueueView> {
        let queues = self.with_state(account, |state, now| state.acd.queues(now));
        self.with_callers_elsewhere(account, queues)
    }

    fn add_queue_call(&self, account: &AccountId, call: QueueCall) {
        self.add_outbound(account, call, None);
    }

    fn cancel_queue_call(&self, account: &AccountId, id: &ConversationId) -> bool {
        self.with_state(account, |state, now| {
            !state.withdraw_outbound(now, |call| call.id == *id).is_empty()
        })
    }
}

impl ContactCentres {
    pub(super) fn current_call(&self, account: &AccountId, agent: &str) -> Option<ConversationId> {
        self.agent(account, agent)?.conversation
    }

    /// Fails during a database outage. A leg is committed before it is dialled, so a command that
    /// needs one is refused before it changes the call.
    pub(super) async fn confirm_can_dial(&self) -> Result<(), StoreError> {
        self.app.store().writer().confirm_available().await
    }

    /// Waits for the journal, except during a database outage.
    pub(super) async fn wait_until_stored(&self, timeout: Duration) {
        if self.app.store().writer().is_available() {
            self.journal.flush(timeout).await;
        }
    }
}

/// Resolves what an agent dialled. External numbers must pass the outbound policy.
pub(super) fn resolve_destination(
    app: &App,
    agent: &AgentRef,
    dialled: &str,
) -> Result<Destination, AppError> {
    let bad_number =
        |problem: String| AppError::field(error_code::BAD_NUMBER, "userNumber", problem);
    let to = match app
        .config()
        .account(&agent.account)
        .and_then(|account| account.routing.resolve_dialled(dialled.trim()))
    {
        Some(to) => to,
        None => Destination::Number(
            Number::parse_dialable(dialled).map_err(|error| bad_number(error.to_string()))?,
        ),
    };
    match &to {
        Destination::Number(number) => agents::check_destination(app, agent, "userNumber", number)?,
        Destination::Agent(number) if *number == agent.number => {
            return Err(bad_number("is the agent's own number".to_owned()));
        }
        _ => {}
    }
    Ok(to)
}

async fn call_out(
    context: &Arc<CallContext>,
    agent: &AgentRef,
    dialled: &str,
    user_data: Option<String>,
) -> Result<ConversationId, AppError> {
    let (dialled, is_masked) = agents::read_number_token(&context.app, &agent.account, dialled)
        .unwrap_or((dialled.to_owned(), false));
    let to = resolve_destination(&context.app, agent, &dialled)?;
    context.centres.confirm_can_dial().await?;
    agents::check_legs(&context.app, agent, &to, AgentDial::CallOut).await?;
    let call = CentreCall {
        user_data,
        is_masked,
        ..CentreCall::new(&context.app, &agent.account, &agent.application)?
    };
    let id = super::start::new_conversation_id(&context.app);
    let assignment = context
        .centres
        .with_state(&agent.account, |state, now| state.acd.originate(&agent.number, &id, now))?;
    let on_stored = CallStart::new(
        id.clone(),
        Origin::Agent { assignment, to, is_dialled_from_phone: false },
        call,
    )
    .spawn(context);
    on_stored.await.unwrap_or_else(|_| Err(AppError::new(error_code::INTERNAL)))?;
    let now = context.app.clock().now();
    context.centres.with_agent_stream(agent, |stream| {
        stream.recent.calls.requested(&id, &agent.application, is_masked, now)
    });
    Ok(id)
}
