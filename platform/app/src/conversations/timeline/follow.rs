//! Streams a conversation's timeline: past events, then live events, then callback results.

use std::collections::{HashSet, VecDeque};
use std::time::Duration;

use tokio::time::{Instant, sleep};
use yunling_store::StoreError;
use yunling_store::conversations::conversation_starts;

use super::entry::Entry;
use super::find::{find, not_found};
use super::post_call::PostCall;
use crate::auth::{Granted, ReadCalls};
use crate::conversations::follow::FollowEvent;
use crate::{App, AppError, conversations};

/// How long a stream waits for the first attempt of the last callback.
const CALLBACK_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(150);

/// A subscription to one conversation's timeline.
pub struct TimelineFollower {
    app: App,
    is_multi_leg: bool,
    events: conversations::follow::Follower,
    stage: Stage,
    ready: VecDeque<Entry>,
    /// The sequence numbers of the post-call entries already sent.
    sent: HashSet<u32>,
}

#[derive(Clone, Copy)]
enum Stage {
    Events,
    /// Waiting for callback results, until this deadline.
    PostCall(Instant),
    End,
    Closed,
}

/// Starts following a timeline, given a conversation, call or request ID.
///
/// # Errors
/// `NOT_FOUND`, `MANY_CONVERSATIONS`; `TOO_MANY_STREAMS`.
pub async fn follow(
    app: &App,
    principal: Granted<ReadCalls>,
    id: &str,
) -> Result<TimelineFollower, AppError> {
    let conversation = find(app, &principal, id).await?;
    let start =
        conversation_starts::get(app.store().reader(), principal.account(), &conversation).await?;
    let events = conversations::follow(app, principal, conversation, None).await?;
    Ok(TimelineFollower {
        app: app.clone(),
        is_multi_leg: start.is_some(),
        events: events.ok_or_else(|| not_found(id))?,
        stage: Stage::Events,
        ready: VecDeque::new(),
        sent: HashSet::new(),
    })
}

impl TimelineFollower {
    /// Returns the next entry, or `None` after [`Entry::END`].
    pub async fn next(&mut self) -> Option<Entry> {
        loop {
            if let Some(entry) = self.ready.pop_front() {
                return Some(entry);
            }
            match self.stage {
                Stage::Events => match self.events.next().await {
                    Some(FollowEvent::Event(event)) => {
                        let names = self.app.config().routing_of(self.events.principal().account());
                        return Some(Entry::from_event(&event, self.is_multi_leg, &names));
                    }
                    Some(FollowEvent::Stopped(reason, at)) => {
                        self.stage = Stage::Closed;
                        return Some(Entry::end(at, Some(reason)));
                    }
                    None => self.stage = Stage::PostCall(Instant::now() + CALLBACK_TIMEOUT),
                },
                Stage::PostCall(deadline) => match self.poll().await {
                    Ok(false) if Instant::now() < deadline => sleep(POLL_INTERVAL).await,
                    Ok(_) => self.stage = Stage::End,
                    Err(error) => {
                        tracing::warn!(%error, "failed to send a conversation's outcome");
                        self.stage = Stage::End;
                    }
                },
                Stage::End => {
                    self.stage = Stage::Closed;
                    return Some(Entry::end(self.app.clock().now(), None));
                }
                Stage::Closed => return None,
            }
        }
    }

    /// Queues new post-call entries. Returns whether every callback has been attempted.
    async fn poll(&mut self) -> Result<bool, StoreError> {
        let (principal, conversation) = (self.events.principal(), self.events.conversation());
        let post_call = PostCall::read(&self.app, principal, conversation).await?;
        let mut entries = post_call.entries();
        entries.sort_by_key(|entry| (entry.at, entry.seq));
        self.ready.extend(entries.into_iter().filter(|entry| self.sent.insert(entry.seq)));
        Ok(post_call.all_callbacks_attempted())
    }
}
