//! The `listCaller` operation. It takes no number, so it works for an agent who sees masked ones.

use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::centre::operation::Refused;
use yunling_domain::{ConversationId, Number};

use super::{centre, is_supervisor, notes};
use crate::compliance::caller_lists;
use crate::ports::AgentRef;
use crate::{App, AppError};

/// Lists the customer of one of the agent's calls, by default the latest that did not only ring.
pub(super) async fn list_customer(
    app: &App,
    agent: &AgentRef,
    actor: &str,
    requested: Option<&ConversationId>,
    list: CallerList,
    remark: Option<&str>,
) -> Result<(), AppError> {
    let (conversation, shown) = match (centre(app)?.recent_customer(agent, requested), requested) {
        (Ok(customer), _) => (customer.conversation, Number::parse_voice(&customer.number).ok()),
        (Err(Refused::NoCall), Some(id)) => {
            notes::find_ended_call(app, agent, id).await?.ok_or(Refused::NoCall)?;
            (id.clone(), None)
        }
        (Err(refused), _) => return Err(refused.into()),
    };
    // The party on the agent's screen comes first: a second line may have replaced the customer.
    let number = match shown {
        Some(number) => number.stored(),
        None => caller_lists::required_customer(app, &agent.account, &conversation).await?,
    };
    let is_supervisor = is_supervisor(app, agent);
    caller_lists::add_for_agent(app, &agent.account, actor, is_supervisor, number, list, remark)
        .await
}
