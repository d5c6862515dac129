//! Following a conversation of any kind: what has happened so far, then what happens, to its end. The
//! one mechanism behind every event stream.

use super::event_streams;
use super::event_streams::Seat;
use super::find;
use super::timeline;
use crate::accounts::sign_in;
use crate::auth::{Granted, Page, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};
use std::collections::VecDeque;
use std::time::Duration;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::Instant;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{ApplicationId, ConversationId, Micros};
use yunling_store::StoreError;

/// How often the conversation itself is looked at: it may run on another node, or end without telling,
/// or this reader may have been too slow for what was told.
const LOOK: Duration = Duration::from_secs(5);
/// The same in a cluster, unless it runs here: no other node publishes its events to this one.
const REMOTE_LOOK: Duration = Duration::from_millis(400);
/// The same once its last event was told: the stream ends when its record can be read.
const LAST_LOOK: Duration = Duration::from_millis(50);
/// How long that may take. Where it takes longer, the database is away.
const RECORDED_WITHIN: Duration = Duration::from_secs(2);

/// What a reader is told.
#[derive(Debug, Clone, PartialEq)]
pub enum Followed {
    /// Something happened.
    Event(ConversationEvent),
    /// Nothing more is told from this instant on, though the conversation goes on.
    Stopped(Stopped, Micros),
}

/// Why a reader is told nothing more of a conversation that goes on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stopped {
    /// Its token has run out.
    TokenExpired,
    /// Its credential is not valid any more.
    CredentialRevoked,
}

impl Stopped {
    /// As the last event says it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::TokenExpired => "token_expired",
            Self::CredentialRevoked => "credential_revoked",
        }
    }
}

/// A conversation that is followed.
pub struct Following {
    app: App,
    caller: Granted<ReadCalls>,
    conversation: ConversationId,
    page: Option<Page>,
    /// None where nobody tells of live conversations here.
    told: Option<Receiver<(ConversationId, ConversationEvent)>>,
    ready: VecDeque<ConversationEvent>,
    /// When the conversation itself is looked at again.
    look_at: Instant,
    /// When its browser token runs out.
    expires: Option<Instant>,
    stopped: Option<Stopped>,
    _seat: Seat,
    /// The place of the next event that was not seen.
    next_seq: u32,
    is_masked: bool,
    /// By when the record has to be there, once the last event was seen.
    recorded_by: Option<Instant>,
    is_over: bool,
}

/// Begins to follow a conversation of the caller's account; nothing where it has none such. Whoever
/// follows for a web page has seen to it that the page may.
///
/// # Errors
/// `TOO_MANY_STREAMS`.
pub async fn follow(
    app: &App,
    caller: Granted<ReadCalls>,
    conversation: ConversationId,
    page: Option<Page>,
) -> Result<Option<Following>, AppError> {
    let seat = event_streams::take(app, caller.account(), &conversation)?;
    let expires = page.as_ref().map(|page| {
        let left_ms = page.expires_at.ms_since(app.clock().now());
        Instant::now() + Duration::from_millis(u64::try_from(left_ms).unwrap_or(0))
    });
    // Heard from before the first look, so that nothing falls between the two.
    let told = app.events().watch();
    let is_masked = number_privacy::is_masked(app, &caller, &conversation).await?;
    let mut following = Following {
        app: app.clone(),
        caller,
        conversation,
        page,
        told,
        ready: VecDeque::new(),
        look_at: Instant::now(),
        expires,
        stopped: None,
        _seat: seat,
        next_seq: 0,
        is_masked,
        recorded_by: None,
        is_over: false,
    };
    let is_known = following.look().await?;
    Ok(is_known.then_some(following))
}

/// Begins to follow a click-to-call conversation of an application, for a web page where `page` says so.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`; `TOO_MANY_STREAMS`.
pub async fn of_click(
    app: &App,
    caller: Granted<ReadCalls>,
    application: &ApplicationId,
    conversation: ConversationId,
    page: Option<Page>,
) -> Result<Following, AppError> {
    find::find(app, caller.account(), application, &conversation, page.as_ref()).await?;
    follow(app, caller, conversation, page).await?.ok_or_else(|| AppError::new(NOT_FOUND))
}

impl Following {
    /// Who follows.
    pub(crate) fn caller(&self) -> &Granted<ReadCalls> {
        &self.caller
    }

    /// What is followed.
    pub(crate) fn conversation(&self) -> &ConversationId {
        &self.conversation
    }

    /// What is told next; nothing after the conversation's end.
    pub async fn next(&mut self) -> Option<Followed> {
        loop {
            if let Some(event) = self.ready.pop_front() {
                return Some(Followed::Event(event));
            }
            if self.is_over {
                let now = self.app.clock().now();
                return self.stopped.take().map(|why| Followed::Stopped(why, now));
            }
            self.wait().await;
        }
    }

    fn stop(&mut self, why: Stopped) {
        self.is_over = true;
        self.stopped = Some(why);
    }

    /// Whether the reader might begin to follow now, by what it has shown.
    async fn is_credential_valid(&self) -> Result<bool, StoreError> {
        let account = self.caller.account();
        if let Some(user) = self.caller.user() {
            let user = sign_in::look_again(&self.app, user).await?;
            let directory = self.app.directory();
            return Ok(user.is_some_and(|user| {
                user.grant::<ReadCalls>(&directory, Some(account.as_str())).is_ok()
            }));
        }
        let directory = self.app.directory();
        let credential = match &self.page {
            Some(page) => Some(page.credential.as_str()),
            None => self.caller.credential(),
        };
        // The platform's operator shows none of an account.
        Ok(credential.is_none_or(|credential| {
            directory.account(account).is_some_and(|account| !account.suspended)
                && directory.has_credential(account, credential)
        }))
    }

    async fn wait(&mut self) {
        if self.expires.is_some_and(|expires| expires <= Instant::now()) {
            return self.stop(Stopped::TokenExpired);
        }
        let until = self.expires.map_or(self.look_at, |expires| expires.min(self.look_at));
        let told = match &mut self.told {
            Some(told) => tokio::time::timeout_at(until, told.recv()).await,
            None => {
                tokio::time::sleep_until(until).await;
                Ok(Err(RecvError::Lagged(0)))
            }
        };
        match told {
            Ok(Ok((conversation, event))) => {
                if conversation == self.conversation && event.seq == self.next_seq {
                    self.take(event);
                } else if conversation == self.conversation && event.seq > self.next_seq {
                    self.look_again().await;
                }
            }
            Ok(Err(RecvError::Lagged(_))) | Err(_) => self.look_again().await,
            Ok(Err(RecvError::Closed)) => self.is_over = true,
        }
    }

    async fn look_again(&mut self) {
        let looked = match self.is_credential_valid().await {
            Ok(true) => self.look().await,
            Ok(false) => return self.stop(Stopped::CredentialRevoked),
            Err(error) => Err(error),
        };
        match looked {
            Ok(is_known) => self.is_over |= !is_known,
            Err(error) => {
                tracing::debug!(%error, "stopped following a conversation");
                self.is_over = true;
            }
        }
    }

    /// Takes what is new of the story; says whether there is one.
    async fn look(&mut self) -> Result<bool, StoreError> {
        let account = self.caller.account();
        let story = timeline::read_story(&self.app, account, &self.conversation).await?;
        let Some(story) = story else { return Ok(false) };
        for event in story.events {
            if event.seq >= self.next_seq {
                self.take(event);
            }
        }
        let is_late = self.recorded_by.is_some_and(|by| by <= Instant::now());
        self.is_over |= story.is_over || is_late;
        let pause = match self.recorded_by {
            Some(_) => LAST_LOOK,
            None if !story.is_local && self.app.has_peers() => REMOTE_LOOK,
            None => LOOK,
        };
        self.look_at = Instant::now() + pause;
        Ok(true)
    }

    fn take(&mut self, mut event: ConversationEvent) {
        self.next_seq = event.seq.saturating_add(1);
        if matches!(event.body, EventBody::TalkFinished { .. } | EventBody::Finished { .. }) {
            self.recorded_by = Some(Instant::now() + RECORDED_WITHIN);
            self.look_at = Instant::now();
        }
        if self.is_masked {
            number_privacy::of_events(std::slice::from_mut(&mut event));
        }
        self.ready.push_back(event);
    }
}
