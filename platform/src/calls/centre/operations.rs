//! Performs agents' operations.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::centre::agents;
use yunling_app::ports::{AgentRef, Centre, OperationFuture, PortFuture};
use yunling_app::{App, AppError};
use yunling_domain::centre::Destination;
use yunling_domain::centre::acd::{Activity, AgentView, QueueView};
use yunling_domain::centre::operation::{Action, CallControl, Operation, Refused};
use yunling_domain::conversation::centre::{Command, Message, Origin};
use yunling_domain::{AccountId, ConversationId, Number, error_code};
use yunling_store::StoreError;
use yunling_store::centre::dispositions;
use yunling_store::centre::queue_calls::QueueCall;

use super::acd_ownership;
use crate::calls::ContactCentres;
use crate::calls::centre::journal::Entry;
use crate::calls::centre::start::CallStart;
use crate::calls::context::CallContext;
use crate::calls::runtime::CentreCall;

/// How long a status change waits to be stored before the agent gets the response.
const STORE_TIMEOUT: Duration = Duration::from_millis(20);
/// The same limit for a disposition, which a CRM may read back immediately.
const DISPOSITION_TIMEOUT: Duration = Duration::from_millis(500);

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
        Action { operation, conversation: requested_id }: Action,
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
                    self.journal.flush(STORE_TIMEOUT).await;
                }
                Operation::CallOut { number, user_data } => {
                    return call_out(&self.ready().await?, agent, &number, user_data)
                        .await
                        .map(Some);
                }
                Operation::Answer => {
                    if requested_id.is_some() && requested_id != self.current_call(account, number)
                    {
                        return Err(Refused::NoCall.into());
                    }
                    self.answer(agent, page)?;
                }
                Operation::Disposition(disposition) => {
                    self.set_disposition(agent, requested_id.as_ref(), disposition).await?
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

    fn agents(&self, account: &AccountId) -> Vec<AgentView> {
        self.with_state(account, |state, _| state.acd.agents())
            .into_iter()
            .map(acd_ownership::without_placeholder_call)
            .collect()
    }

    fn queues(&self, account: &AccountId) -> Vec<QueueView> {
        self.with_state(account, |state, now| state.acd.queues(now))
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

    /// Sets the disposition of the given call, or else of the agent's latest answered call.
    async fn set_disposition(
        &self,
        agent: &AgentRef,
        requested_id: Option<&ConversationId>,
        disposition: String,
    ) -> Result<(), AppError> {
        let AgentRef { account, number, .. } = agent;
        let mut call = self
            .with_agent_stream(agent, |stream| stream.recent.last_answered(requested_id).cloned());
        if let (None, Some(id)) = (&call, requested_id) {
            let reader = self.app.store().reader();
            call = dispositions::answered_call(reader, account, number, id).await?;
        }
        let call = call.ok_or(Refused::NoCall)?;
        let queue = call.queue_visit.as_ref().map(|(queue, _)| &**queue);
        let is_listed = self.app.config().account(account).is_some_and(|account| {
            account.routing.dispositions(number, queue).contains(&disposition.as_str())
        });
        if !is_listed {
            return Err(AppError::field(
                error_code::BAD_PARAMETER,
                "disposition",
                "expected one of the call's dispositions",
            ));
        }
        // Under one lock, so that concurrent pages leave the same value in the journal, the CDR and
        // the stream.
        self.with_agent_stream(agent, |stream| {
            let (id, value) = (&call.conversation, &disposition);
            self.journal
                .add(account, Entry::Disposition(Arc::clone(number), call.clone(), value.clone()));
            if let Some(context) = self.context() {
                context.conversations.set_disposition(agent, id, value);
            }
            stream.publish_disposition(self, agent, id, value);
        });
        self.journal.flush(DISPOSITION_TIMEOUT).await;
        Ok(())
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
    on_stored.await.unwrap_or_else(|_| Err(AppError::new(error_code::INTERNAL))).map(|()| id)
}
