//! Ends local conversations that were cancelled through another node, which marks their rows.

use std::time::Duration;

use yunling_app::ports::{Command, Conversations};
use yunling_store::attempts::cross_tenant::hangup_requests;

use crate::calls::context::CallContext;

/// How often the rows are polled while any conversation is running.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Polls until dropped. This is separate from the dispatcher, because a draining node still has
/// conversations.
pub(crate) async fn watch(context: &CallContext) {
    let mut tick = tokio::time::interval(POLL_INTERVAL);
    tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tick.tick().await;
        if !context.conversations.is_any_live() {
            continue;
        }
        match hangup_requests(context.app.store().reader(), context.node).await {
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
