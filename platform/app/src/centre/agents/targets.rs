//! Explains why the target of an agent's operation is unavailable.

use yunling_domain::centre::Destination;
use yunling_domain::centre::acd::Activity;
use yunling_domain::centre::operation::{CallControl, Operation, StatusChange};
use yunling_domain::centre::presence::Unavailable;
use yunling_domain::error_code::{INVALID_CALL_STATE, TARGET_UNAVAILABLE};

use crate::ports::AgentRef;
use crate::{App, AppError};

impl From<Unavailable> for AppError {
    fn from(cause: Unavailable) -> Self {
        let error = Self::new(TARGET_UNAVAILABLE).with_cause(cause.name());
        match cause {
            Unavailable::Unknown => error.with_detail("the agent, queue or flow does not exist"),
            Unavailable::SignedOut => error.with_detail("the other agent is signed out"),
            Unavailable::Paused => error.with_detail("the other agent is paused"),
            Unavailable::Busy => error.with_detail("the other agent is in a call"),
            Unavailable::Unreachable => error.with_detail("the other agent's phone is unreachable"),
            Unavailable::NoCall => error.with_detail("the other agent has no connected call"),
        }
    }
}

/// Returns why the party that an operation would call is unavailable, if it is.
pub(super) fn unavailable_callee(
    app: &App,
    agent: &AgentRef,
    operation: &Operation,
) -> Option<Unavailable> {
    let routing = app.config().routing_of(&agent.account);
    let to = match operation {
        Operation::Call(CallControl::Transfer(to) | CallControl::Consult(to)) => to.clone(),
        // The agent's own number has its own error.
        Operation::CallOut { number, .. } if number.trim() != &*agent.number => {
            routing.resolve_dialled(number.trim())?
        }
        _ => return None,
    };
    let Destination::Agent(number) = &to else {
        return (!routing.contains(&to)).then_some(Unavailable::Unknown);
    };
    let view = app.centre()?.agent(&agent.account, number);
    view.filter(|view| view.agent.works_for(&agent.application))
        .map_or(Some(Unavailable::Unknown), |view| view.unavailable())
}

/// Adds the cause to the error of a refused operation.
pub(super) fn explain(
    app: &App,
    agent: &AgentRef,
    operation: &Operation,
    error: AppError,
) -> AppError {
    let cause = match operation {
        Operation::Status(StatusChange::ExtendWrapUp(_)) if error.code == INVALID_CALL_STATE => {
            return error.with_detail("wrap-up has ended or cannot be extended further");
        }
        _ if error.code != TARGET_UNAVAILABLE || error.cause.is_some() => return error,
        Operation::Supervise { agent: target, .. } => without_call(app, agent, target),
        Operation::Pickup(_) => {
            let error = error.with_cause(Unavailable::NoCall.name());
            return error.with_detail("there is no ringing call to pick up");
        }
        // The call that made the colleague busy may have just ended.
        _ => unavailable_callee(app, agent, operation).unwrap_or(Unavailable::Busy),
    };
    cause.into()
}

fn without_call(app: &App, supervisor: &AgentRef, target: &str) -> Unavailable {
    match app.centre().and_then(|centre| centre.agent(&supervisor.account, target)) {
        None => Unavailable::Unknown,
        Some(view) if view.activity == Activity::SignedOff => Unavailable::SignedOut,
        Some(_) => Unavailable::NoCall,
    }
}
