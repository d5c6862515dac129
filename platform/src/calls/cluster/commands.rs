//! Ends what runs here and was cancelled by way of another node, which marks its rows.

use std::time::Duration;

use yunling_app::ports::{Command, Conversations};
use yunling_store::attempts::platform_side::to_end;

use crate::calls::context::CallContext;

/// How often the rows are looked at, while any conversation runs.
const LOOK: Duration = Duration::from_secs(1);

/// Looks until it is dropped. Not one of the dispatcher's chores: a node that drains has
/// conversations to the end.
pub(crate) async fn watch(context: &CallContext) {
    let mut tick = tokio::time::interval(LOOK);
    tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tick.tick().await;
        if !context.conversations.is_any_live() {
            continue;
        }
        match to_end(context.app.store().reader(), context.node).await {
            Ok(marked) => {
                for (account, conversation) in marked {
                    let _ =
                        context.conversations.send(&account, &conversation, Command::Cancel).await;
                }
            }
            Err(error) => {
                tracing::warn!(%error, "failed to check for conversations cancelled on other nodes");
            }
        }
    }
}
