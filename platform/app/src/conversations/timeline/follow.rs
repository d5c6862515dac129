//! The timeline of a conversation as it happens: first what has happened, then what happens, then how
//! it was told to the customer.

use super::aftermath::Aftermath;
use super::entry::Entry;
use super::find::{find, unknown};
use crate::auth::{Granted, ReadCalls};
use crate::conversations;
use crate::conversations::follow::Followed;
use crate::{App, AppError};
use std::collections::{HashSet, VecDeque};
use std::time::Duration;
use tokio::time::{Instant, sleep};
use yunling_store::{RequestKind, StoreError, clicks};

/// How long a stream waits for the first try at the last callback, and how often it looks.
const TOLD_WITHIN: Duration = Duration::from_secs(3);
const LOOK: Duration = Duration::from_millis(150);

/// A timeline that is followed.
pub struct Following {
    app: App,
    kind: RequestKind,
    events: conversations::follow::Following,
    stage: Stage,
    ready: VecDeque<Entry>,
    /// The entries of the aftermath that were told.
    told: HashSet<u32>,
}

/// What is being told.
#[derive(Clone, Copy)]
enum Stage {
    Events,
    /// What became of the callbacks, until that is known or it takes too long.
    Aftermath(Instant),
    End,
    Closed,
}

/// Begins to follow the conversation that an identifier means: its own, a call's or its request's.
///
/// # Errors
/// `NOT_FOUND`, `MANY_CONVERSATIONS`; `TOO_MANY_STREAMS`.
pub async fn follow(
    app: &App,
    caller: Granted<ReadCalls>,
    id: &str,
) -> Result<Following, AppError> {
    let conversation = find(app, &caller, id).await?;
    let click = clicks::get(app.store().reader(), caller.account(), &conversation).await?;
    let events = conversations::follow(app, caller, conversation, None).await?;
    Ok(Following {
        app: app.clone(),
        // Only what has several parties names them.
        kind: click.map_or(RequestKind::Notice, |_| RequestKind::Click),
        events: events.ok_or_else(|| unknown(id))?,
        stage: Stage::Events,
        ready: VecDeque::new(),
        told: HashSet::new(),
    })
}

impl Following {
    /// What is told next; nothing behind [`Entry::END`].
    pub async fn next(&mut self) -> Option<Entry> {
        loop {
            if let Some(entry) = self.ready.pop_front() {
                return Some(entry);
            }
            match self.stage {
                Stage::Events => match self.events.next().await {
                    Some(Followed::Event(event)) => {
                        return Some(Entry::of_event(self.kind, &event));
                    }
                    Some(Followed::Stopped(why, at)) => {
                        self.stage = Stage::Closed;
                        return Some(Entry::end(at, Some(why)));
                    }
                    None => self.stage = Stage::Aftermath(Instant::now() + TOLD_WITHIN),
                },
                Stage::Aftermath(until) => match self.look().await {
                    Ok(false) if Instant::now() < until => sleep(LOOK).await,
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

    /// Gathers what is new; says whether every callback was tried.
    async fn look(&mut self) -> Result<bool, StoreError> {
        let (caller, conversation) = (self.events.caller(), self.events.conversation());
        let aftermath = Aftermath::read(&self.app, caller, conversation).await?;
        let mut entries = aftermath.entries();
        entries.sort_by_key(|entry| (entry.at, entry.seq));
        self.ready.extend(entries.into_iter().filter(|entry| self.told.insert(entry.seq)));
        Ok(aftermath.is_told())
    }
}
