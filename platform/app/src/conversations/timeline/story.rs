//! The events of a conversation as far as they can be told here.

use crate::App;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::{StoreError, attempts, conversations};

/// What has happened so far.
pub(crate) struct SoFar {
    /// Every event; of a conversation that waits, only that it was accepted.
    pub(crate) events: Vec<ConversationEvent>,
    /// Whether that is all, and its record can be read.
    pub(crate) is_over: bool,
    /// Whether it runs on this node, which then publishes its events.
    pub(crate) is_local: bool,
}

/// Reads the story of the account's conversation; nothing where it has none.
///
/// # Errors
/// Those of a read.
pub(crate) async fn read(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<SoFar>, StoreError> {
    let reader = app.store().reader();
    // It moves from the queue into memory, and from there into its record. Looked for in this order,
    // one that moves meanwhile is found with the second look at the latest.
    for _ in 0..2 {
        if let Some(events) = app.live_stories().events(account, conversation) {
            return Ok(Some(SoFar { events, is_over: false, is_local: true }));
        }
        if let Some(stored) = conversations::get(reader, account, conversation).await? {
            let events = stored.story.unpack()?;
            return Ok(Some(SoFar { events, is_over: true, is_local: false }));
        }
        let rows = attempts::of_live_conversation(reader, account, conversation).await?;
        if let Some(first) = rows.into_iter().next() {
            if let (Some(nodes), Some(node)) = (app.nodes(), &first.node)
                && let Some(events) = nodes.story(node, account, conversation).await
            {
                return Ok(Some(SoFar { events, is_over: false, is_local: false }));
            }
            let (at, to) = (first.queued.created_at, first.queued.to_shown);
            let body = EventBody::Accepted { to };
            let accepted = ConversationEvent { seq: 0, at, party: None, body };
            return Ok(Some(SoFar { events: vec![accepted], is_over: false, is_local: false }));
        }
    }
    Ok(None)
}
