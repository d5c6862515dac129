//! Follows a conversation of any kind: replays its past events, then streams new ones until it
//! ends. Every event stream is built on this.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::Instant;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{ApplicationId, ConversationId, Micros};
use yunling_store::StoreError;

use super::event_streams::StreamPermit;
use super::{event_streams, find, timeline};
use crate::accounts::sign_in;
use crate::auth::{BrowserGrant, Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};

/// How often the conversation is polled. It may run on another node or end without an event, or the
/// follower may have lagged and missed events.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The poll interval for a conversation on another node, whose events are not published to this
/// one.
const REMOTE_POLL_INTERVAL: Duration = Duration::from_millis(400);
/// The poll interval after the last event. The stream ends once the CDR can be read.
const FINAL_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long to wait for the CDR. A longer delay means that the database is unavailable.
const CDR_TIMEOUT: Duration = Duration::from_secs(2);

/// An item of a followed conversation's stream.
#[derive(Debug, Clone, PartialEq)]
pub enum FollowEvent {
    Event(ConversationEvent),
    /// The stream stopped at this instant, although the conversation continues.
    Stopped(StopReason, Micros),
}

/// The reason why a stream stopped before its conversation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StopReason {
    TokenExpired,
    CredentialRevoked,
}

impl StopReason {
    /// Returns the name used in the stream's last event.
    pub const fn name(self) -> &'static str {
        match self {
            Self::TokenExpired => "token_expired",
            Self::CredentialRevoked => "credential_revoked",
        }
    }
}

/// A subscription to one conversation's events.
pub struct Follower {
    app: App,
    principal: Granted<ReadCalls>,
    conversation: ConversationId,
    browser_grant: Option<BrowserGrant>,
    /// `None` if this process publishes no live events.
    live_events: Option<Receiver<(ConversationId, ConversationEvent)>>,
    ready: VecDeque<ConversationEvent>,
    /// The time of the next poll.
    poll_at: Instant,
    /// The expiry of the browser token.
    expires: Option<Instant>,
    stop_reason: Option<StopReason>,
    _permit: StreamPermit,
    /// The sequence number of the next unseen event.
    next_seq: u32,
    is_masked: bool,
    /// The deadline for the CDR, set when the last event is seen.
    cdr_deadline: Option<Instant>,
    is_finished: bool,
}

/// Starts following a conversation of the client's account. Returns `None` if there is no such
/// conversation. For a browser token, the calling code must already have checked the page's access.
///
/// # Errors
/// `TOO_MANY_STREAMS`.
pub async fn follow(
    app: &App,
    principal: Granted<ReadCalls>,
    conversation: ConversationId,
    browser_grant: Option<BrowserGrant>,
) -> Result<Option<Follower>, AppError> {
    let permit = event_streams::acquire(app, principal.account(), &conversation)?;
    let expires = browser_grant.as_ref().map(|browser_grant| {
        let left_ms = browser_grant.expires_at.ms_since(app.clock().now());
        Instant::now() + Duration::from_millis(u64::try_from(left_ms).unwrap_or(0))
    });
    // Subscribe before the first poll, so that no event is missed between the two.
    let live_events = app.events().subscribe();
    let is_masked = number_privacy::is_masked(app, &principal, &conversation).await?;
    let mut follower = Follower {
        app: app.clone(),
        principal,
        conversation,
        browser_grant,
        live_events,
        ready: VecDeque::new(),
        poll_at: Instant::now(),
        expires,
        stop_reason: None,
        _permit: permit,
        next_seq: 0,
        is_masked,
        cdr_deadline: None,
        is_finished: false,
    };
    let has_log = follower.poll().await?;
    Ok(has_log.then_some(follower))
}

/// Starts following an application's click-to-call conversation, restricted to `browser_grant` if
/// it is given.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`; `TOO_MANY_STREAMS`.
pub async fn follow_click_to_call(
    app: &App,
    principal: Granted<ReadCalls>,
    application: &ApplicationId,
    conversation: ConversationId,
    browser_grant: Option<BrowserGrant>,
) -> Result<Follower, AppError> {
    find::find_click_to_call(
        app,
        principal.account(),
        application,
        &conversation,
        browser_grant.as_ref(),
    )
    .await?;
    follow(app, principal, conversation, browser_grant)
        .await?
        .ok_or_else(|| AppError::new(NOT_FOUND))
}

impl Follower {
    pub(crate) fn principal(&self) -> &Granted<ReadCalls> {
        &self.principal
    }

    pub(crate) fn conversation(&self) -> &ConversationId {
        &self.conversation
    }

    /// Returns the next item, or `None` after the conversation has ended.
    pub async fn next(&mut self) -> Option<FollowEvent> {
        loop {
            if let Some(event) = self.ready.pop_front() {
                return Some(FollowEvent::Event(event));
            }
            if self.is_finished {
                let now = self.app.clock().now();
                return self.stop_reason.take().map(|reason| FollowEvent::Stopped(reason, now));
            }
            self.wait().await;
        }
    }

    fn stop(&mut self, reason: StopReason) {
        self.is_finished = true;
        self.stop_reason = Some(reason);
    }

    /// Whether the client's credential would still be accepted for a new stream.
    async fn is_credential_valid(&self) -> Result<bool, StoreError> {
        let account = self.principal.account();
        if let Some(user) = self.principal.user() {
            let user = sign_in::revalidate(&self.app, user).await?;
            let config = self.app.config();
            return Ok(user.is_some_and(|user| {
                user.grant::<ReadCalls>(&config, Some(account.as_str())).is_ok()
            }));
        }
        let config = self.app.config();
        let credential = match &self.browser_grant {
            Some(browser_grant) => Some(browser_grant.credential.as_str()),
            None => self.principal.credential(),
        };
        // A platform operator presents no account credential.
        Ok(credential.is_none_or(|credential| {
            config.account(account).is_some_and(|account| !account.suspended)
                && config.has_credential(account, credential)
        }))
    }

    async fn wait(&mut self) {
        if self.expires.is_some_and(|expires| expires <= Instant::now()) {
            return self.stop(StopReason::TokenExpired);
        }
        let until = self.expires.map_or(self.poll_at, |expires| expires.min(self.poll_at));
        let received = match &mut self.live_events {
            Some(received) => tokio::time::timeout_at(until, received.recv()).await,
            None => {
                tokio::time::sleep_until(until).await;
                Ok(Err(RecvError::Lagged(0)))
            }
        };
        match received {
            Ok(Ok((conversation, event))) => {
                if conversation == self.conversation && event.seq == self.next_seq {
                    self.enqueue(event);
                } else if conversation == self.conversation && event.seq > self.next_seq {
                    self.refresh().await;
                }
            }
            Ok(Err(RecvError::Lagged(_))) | Err(_) => self.refresh().await,
            Ok(Err(RecvError::Closed)) => self.is_finished = true,
        }
    }

    async fn refresh(&mut self) {
        let polled = match self.is_credential_valid().await {
            Ok(true) => self.poll().await,
            Ok(false) => return self.stop(StopReason::CredentialRevoked),
            Err(error) => Err(error),
        };
        match polled {
            Ok(has_log) => self.is_finished |= !has_log,
            Err(error) => {
                tracing::debug!(%error, "stopped following a conversation");
                self.is_finished = true;
            }
        }
    }

    /// Queues the event log's new events. Returns false if the conversation has no log.
    async fn poll(&mut self) -> Result<bool, StoreError> {
        let account = self.principal.account();
        let event_log = timeline::read_event_log(&self.app, account, &self.conversation).await?;
        let Some(event_log) = event_log else { return Ok(false) };
        for event in event_log.events {
            if event.seq >= self.next_seq {
                self.enqueue(event);
            }
        }
        let is_late = self.cdr_deadline.is_some_and(|deadline| deadline <= Instant::now());
        self.is_finished |= event_log.is_ended || is_late;
        let interval = match self.cdr_deadline {
            Some(_) => FINAL_POLL_INTERVAL,
            None if !event_log.is_local && self.app.has_other_nodes() => REMOTE_POLL_INTERVAL,
            None => POLL_INTERVAL,
        };
        self.poll_at = Instant::now() + interval;
        Ok(true)
    }

    fn enqueue(&mut self, mut event: ConversationEvent) {
        self.next_seq = event.seq.saturating_add(1);
        if matches!(event.body, EventBody::ConversationFinished { .. } | EventBody::Finished { .. })
        {
            self.cdr_deadline = Some(Instant::now() + CDR_TIMEOUT);
            self.poll_at = Instant::now();
        }
        if self.is_masked {
            number_privacy::mask_events(std::slice::from_mut(&mut event));
        }
        self.ready.push_back(event);
    }
}
