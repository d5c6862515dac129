//! The callers who are waiting in queues.

use yunling_domain::centre::acd::QueueView;
use yunling_domain::numbers::masked;
use yunling_store::conversations::conversation_starts;

use crate::auth::{ReadCalls, Scope};
use crate::{App, AppError, Granted};

/// Masks the numbers that the reader may not see in full.
pub async fn mask_callers(
    app: &App,
    principal: &Granted<ReadCalls>,
    queues: &mut [QueueView],
) -> Result<(), AppError> {
    if principal.scopes().includes(Scope::ReadNumbers) {
        return Ok(());
    }
    let callers = queues.iter().flat_map(|queue| &queue.callers);
    let ids = callers.map(|caller| caller.conversation.clone()).collect();
    let hidden =
        conversation_starts::list_masked(app.store().reader(), principal.account(), &ids).await?;
    for caller in queues.iter_mut().flat_map(|queue| &mut queue.callers) {
        if hidden.iter().any(|start| start.conversation == caller.conversation) {
            caller.number = caller.number.as_deref().map(masked);
        }
    }
    Ok(())
}
