//! Limits on concurrent event streams. Each stream holds a permit, which is released on drop.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use yunling_domain::error_code::TOO_MANY_STREAMS;
use yunling_domain::{AccountId, ConversationId};

use crate::{App, AppError};

/// Counts of open streams, by account and conversation. Bounded by the `http.event_streams` limits.
#[derive(Clone, Default)]
pub(crate) struct EventStreams(Arc<Mutex<StreamCounts>>);

type StreamCounts = HashMap<AccountId, HashMap<ConversationId, u32>>;

pub(crate) struct StreamPermit {
    streams: EventStreams,
    account: AccountId,
    conversation: ConversationId,
}

/// Acquires a permit for one stream.
///
/// # Errors
/// `TOO_MANY_STREAMS`, naming the limit that was reached.
pub(crate) fn acquire(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<StreamPermit, AppError> {
    let limits = app.settings().http.event_streams;
    let streams = app.event_streams().clone();
    let mut open = streams.0.lock();
    let account_count = open.get(account).map_or(0, |counts| counts.values().sum());
    let conversation_count =
        open.get(account).and_then(|counts| counts.get(conversation)).copied().unwrap_or(0);
    for (scope, count, limit) in [
        ("conversation", conversation_count, limits.per_conversation),
        ("account", account_count, limits.per_account),
    ] {
        if count >= limit {
            let detail =
                format!("the {scope} has {count} open event streams: the limit is {limit}");
            return Err(AppError::new(TOO_MANY_STREAMS).with_detail(detail));
        }
    }
    *open.entry(account.clone()).or_default().entry(conversation.clone()).or_default() += 1;
    drop(open);
    Ok(StreamPermit { streams, account: account.clone(), conversation: conversation.clone() })
}

impl Drop for StreamPermit {
    fn drop(&mut self) {
        let mut open = self.streams.0.lock();
        let Some(counts) = open.get_mut(&self.account) else { return };
        if let Some(count) = counts.get_mut(&self.conversation) {
            *count -= 1;
        }
        counts.retain(|_, count| *count > 0);
        if counts.is_empty() {
            open.remove(&self.account);
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::config::settings::EventStreamLimits;
    use crate::testing::fakes::World;

    #[tokio::test]
    async fn permits_are_limited_per_account_and_conversation_and_released() {
        let mut world = World::open().await;
        let mut settings = world.app.settings().clone();
        settings.http.event_streams = EventStreamLimits { per_account: 3, per_conversation: 2 };
        world.app = world.reopen_with_settings(settings).await;
        let app = &world.app;
        let try_acquire = |account: &str, conversation: &str| {
            acquire(app, &AccountId::new(account), &ConversationId::new(conversation))
        };
        let mut permits = vec![try_acquire("a", "CV1").unwrap(), try_acquire("a", "CV1").unwrap()];
        let error = try_acquire("a", "CV1").err().unwrap();
        assert_eq!(error.code, TOO_MANY_STREAMS);
        assert!(error.detail.contains("the conversation has 2"), "{}", error.detail);
        permits.push(try_acquire("a", "CV2").unwrap());
        let error = try_acquire("a", "CV3").err().unwrap();
        assert!(error.detail.contains("the account has 3"), "{}", error.detail);
        let other = try_acquire("b", "CV1").unwrap();
        permits.remove(0);
        permits.push(try_acquire("a", "CV3").unwrap());
        drop((permits, other));
        assert!(app.event_streams().0.lock().is_empty(), "released permits leave no entries");
    }
}
