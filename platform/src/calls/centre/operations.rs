//! Performs agents' operations.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::ports::{AgentRef, Centre, Operating, Pending};
use yunling_app::{App, AppError, agents};
use yunling_domain::centre::Destination;
use yunling_domain::centre::acd::{Activity, AgentView, QueueView};
use yunling_domain::centre::operation::{Action, CallControl, Operation, Refused};
use yunling_domain::conversation::centre::{Command, Message, Origin};
use yunling_domain::{AccountId, ConversationId, Number, error_code};
use yunling_store::StoreError;
use yunling_store::centre::dispositions;
use yunling_store::centre::queue_calls::QueueCall;

use super::tenure;
use crate::calls::Hub;
use crate::calls::centre::journal::Entry;
use crate::calls::centre::start::Start;
use crate::calls::context::CallContext;
use crate::calls::runtime::CentreCall;

/// A status change is stored before its reply, unless the database is slow.
const STORE_TIMEOUT: Duration = Duration::from_millis(20);
/// The same for a disposition, which a CRM may read back at once.
const DISPOSITION_TIMEOUT: Duration = Duration::from_millis(500);

impl Centre for Hub {
    fn adopt<'a>(&'a self, account: &'a AccountId) -> Pending<'a, Result<(), StoreError>> {
        Box::pin(self.adopt_now(account))
    }

    fn operate<'a>(
        &'a self,
        agent: &'a AgentRef,
        page: Option<&'a str>,
        Action { operation, conversation: named }: Action,
    ) -> Operating<'a> {
        Box::pin(async move {
            self.wait_for_start().await?;
            let AgentRef { account, application, number } = agent;
            let is_meant = |id: &ConversationId| named.as_ref().is_none_or(|named| named == id);
            if let (Some(page), Operation::CallOut { .. } | Operation::Supervise { .. }) =
                (page, &operation)
            {
                self.with_stream(agent, |stream| stream.prefer(page));
            }
            match operation {
                Operation::Status(change) => {
                    self.with(account, |state, now| {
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
                    if named.is_some() && named != self.current_call(account, number) {
                        return Err(Refused::NoCall.into());
                    }
                    self.answer(agent, page)?;
                }
                Operation::Disposition(disposition) => {
                    self.set_disposition(agent, named.as_ref(), disposition).await?
                }
                Operation::Call(control) => {
                    let current = self.current_call(account, number);
                    if control == CallControl::HangUp {
                        let now = self.app.clock().now();
                        self.with_stream(agent, |stream| {
                            stream.recent.hang_up(named.as_ref(), current.as_ref(), now)
                        })?;
                    }
                    let id = current.filter(is_meant).ok_or(Refused::NoCall)?;
                    if let CallControl::Transfer(Destination::Number(to))
                    | CallControl::Consult(Destination::Number(to)) = &control
                    {
                        agents::check_destination(&self.app, agent, "number", to)?;
                    }
                    self.ready()
                        .await?
                        .conversations
                        .command(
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
                    if !is_meant(&id) {
                        return Err(Refused::NoCall.into());
                    }
                    let own = self
                        .agent(account, number)
                        .filter(|own| own.activity != Activity::SignedOff)
                        .ok_or(Refused::SignedOff)?;
                    own.phone.ok_or(Refused::NoPhone)?;
                    if own.conversation.is_some_and(|own| own != id) {
                        return Err(Refused::InCall.into());
                    }
                    self.ready()
                        .await?
                        .conversations
                        .command(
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

    fn runs(&self, account: &AccountId) -> bool {
        let is_stateless =
            self.app.directory().account(account).is_some_and(|own| !super::is_centre(own));
        self.is_home(account) || (is_stateless && self.is_enabled())
    }

    fn agent(&self, account: &AccountId, number: &str) -> Option<AgentView> {
        self.with(account, |state, _| state.acd.agent(number)).map(tenure::shown)
    }

    fn agents(&self, account: &AccountId) -> Vec<AgentView> {
        self.with(account, |state, _| state.acd.agents()).into_iter().map(tenure::shown).collect()
    }

    fn queues(&self, account: &AccountId) -> Vec<QueueView> {
        self.with(account, |state, now| state.acd.queues(now))
    }

    fn add_queue_call(&self, account: &AccountId, call: QueueCall) {
        self.add_outbound(account, call, None);
    }

    fn cancel_queue_call(&self, account: &AccountId, id: &ConversationId) -> bool {
        self.with(account, |state, now| {
            !state.withdraw_outbound(now, |call| call.id == *id).is_empty()
        })
    }
}

impl Hub {
    pub(super) fn current_call(&self, account: &AccountId, agent: &str) -> Option<ConversationId> {
        self.agent(account, agent)?.conversation
    }

    /// Gives a disposition to the named call, or else to the agent's latest answered one.
    async fn set_disposition(
        &self,
        agent: &AgentRef,
        named: Option<&ConversationId>,
        disposition: String,
    ) -> Result<(), AppError> {
        let AgentRef { account, number, .. } = agent;
        let mut call = self.with_stream(agent, |stream| stream.recent.answered(named).cloned());
        if let (None, Some(id)) = (&call, named) {
            let reader = self.app.store().reader();
            call = dispositions::answered_call(reader, account, number, id).await?;
        }
        let call = call.ok_or(Refused::NoCall)?;
        let queue = call.visit.as_ref().map(|(queue, _)| &**queue);
        let is_listed = self.app.directory().account(account).is_some_and(|account| {
            account.routing.dispositions(number, queue).contains(&disposition.as_str())
        });
        if !is_listed {
            return Err(AppError::field(
                error_code::BAD_PARAMETER,
                "disposition",
                "expected one of the call's dispositions",
            ));
        }
        // Under one lock, so that two pages leave the same value everywhere.
        self.with_stream(agent, |stream| {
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

/// Reads what an agent dialled, and applies the outbound policy to a number.
pub(super) fn destination(
    app: &App,
    agent: &AgentRef,
    dialled: &str,
) -> Result<Destination, AppError> {
    let bad = |problem: String| AppError::field(error_code::BAD_NUMBER, "userNumber", problem);
    let to = match app
        .directory()
        .account(&agent.account)
        .and_then(|account| account.routing.dialled(dialled.trim()))
    {
        Some(to) => to,
        None => Destination::Number(
            Number::parse_dialable(dialled).map_err(|error| bad(error.to_string()))?,
        ),
    };
    match &to {
        Destination::Number(number) => agents::check_destination(app, agent, "userNumber", number)?,
        Destination::Agent(number) if *number == agent.number => {
            return Err(bad("is the agent's own number".to_owned()));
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
    let to = destination(&context.app, agent, &dialled)?;
    let call = CentreCall {
        user_data,
        is_masked,
        ..CentreCall::new(&context.app, &agent.account, &agent.application)?
    };
    let id = super::start::mint(&context.app);
    let assignment = context
        .hub
        .with(&agent.account, |state, now| state.acd.originate(&agent.number, &id, now))?;
    let stored = Start::new(id.clone(), Origin::Agent { assignment, to, is_keypad: false }, call)
        .spawn(context);
    stored.await.unwrap_or_else(|_| Err(AppError::new(error_code::INTERNAL))).map(|()| id)
}
