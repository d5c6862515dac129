//! Reads a conversation's event log from memory, the database or another node.

use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::{StoreError, attempts, conversations};

use crate::App;

/// A conversation's events so far.
pub(crate) struct EventLogSnapshot {
    /// A waiting conversation has only its `Accepted` event.
    pub(crate) events: Vec<ConversationEvent>,
    /// Whether the log is complete and the CDR can be read.
    pub(crate) is_ended: bool,
    /// Whether the conversation runs on this node, which then publishes its events.
    pub(crate) is_local: bool,
}

/// Reads the event log of the account's conversation. Returns `None` if there is no such
/// conversation.
///
/// # Errors
/// The database read fails.
pub(crate) async fn read_event_log(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<EventLogSnapshot>, StoreError> {
    let reader = app.store().reader();
    // A conversation moves from the queue to memory, and then to the database. With this read
    // order, one that moves meanwhile is found by the second pass at the latest.
    for _ in 0..2 {
        if let Some(events) = app.live_event_logs().events(account, conversation) {
            return Ok(Some(EventLogSnapshot { events, is_ended: false, is_local: true }));
        }
        if let Some(stored) = conversations::get(reader, account, conversation).await? {
            let events = stored.event_log.unpack()?;
            return Ok(Some(EventLogSnapshot { events, is_ended: true, is_local: false }));
        }
        let rows = attempts::for_live_conversation(reader, account, conversation).await?;
        if let Some(first) = rows.into_iter().next() {
            if let (Some(nodes), Some(node)) = (app.nodes(), &first.node)
                && let Some(events) = nodes.event_log(node, account, conversation).await
            {
                return Ok(Some(EventLogSnapshot { events, is_ended: false, is_local: false }));
            }
            let (at, to) = (first.queued.created_at, first.queued.to_as_entered);
            let body = EventBody::Accepted { to };
            let accepted = ConversationEvent { seq: 0, at, party: None, body };
            return Ok(Some(EventLogSnapshot {
                events: vec![accepted],
                is_ended: false,
                is_local: false,
            }));
        }
    }
    Ok(None)
}
