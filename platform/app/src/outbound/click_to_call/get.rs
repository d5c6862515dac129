//! Reads the current state of a click-to-call conversation: waiting, under way or ended.

use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::conversation::CallStatus;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{ApplicationId, CallId, ConversationId, Micros};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests::{self, Request};
use yunling_store::{StoreError, conversations};

use crate::auth::{BrowserGrant, Granted, ReadCalls, Scope};
use crate::compliance::number_privacy;
use crate::conversations::find;
use crate::ports::{ConversationState, LiveLeg};
use crate::recordings::RecordingSummary;
use crate::{App, AppError, recordings};

/// The `state` of a conversation that is accepted but has not started.
pub const WAITING: &str = "waiting";
/// The `state` of a conversation that runs on an unreachable node.
pub const IN_PROGRESS_ELSEWHERE: &str = "under_way";
/// The `state` of a conversation that has ended.
pub const ENDED: &str = "ended";

#[derive(Debug, Clone)]
pub struct ConversationView {
    pub start: ConversationStart,
    pub request: Request,
    /// `waiting`, a phase's name ([`crate::ports::ConversationPhase::name`]), `under_way` or `ended`.
    pub state: &'static str,
    /// In dialling order.
    pub legs: Vec<LegView>,
    /// `None` until the conversation has ended.
    pub end: Option<ConversationEnd>,
    /// `None` if no recording was started.
    pub recording: Option<RecordingSummary>,
    /// The timeline so far.
    pub events: Vec<ConversationEvent>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LegView {
    /// `callSeq`
    pub seq: usize,
    pub call: CallId,
    /// The caller ID, in stored form.
    pub caller_id: String,
    /// The called number, in stored form or masked.
    pub number: String,
    /// The public API's `callStatus`; `None` until the leg is dialled.
    pub status: Option<CallStatus>,
    /// The time of the first dial.
    pub started_at: Option<Micros>,
    /// The time of the first 18x.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    pub ended_at: Option<Micros>,
    /// The public API's `cause`, once the leg has ended.
    pub cause: Option<String>,
    /// The final SIP status, once the leg has ended.
    pub sip_code: Option<u16>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
}

/// Returns a conversation by ID.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; `NOT_FOUND`, also for a conversation that belongs to another owner.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    application: &ApplicationId,
    conversation: &ConversationId,
    browser_grant: Option<&BrowserGrant>,
) -> Result<ConversationView, AppError> {
    let account = principal.account();
    let start =
        find::find_click_to_call(app, account, application, conversation, browser_grant).await?;
    app.forward_to_conversation(account, conversation).await?;
    let reader = app.store().reader();
    // The request was stored together with the conversation start.
    let request = requests::get(reader, account, &start.request)
        .await?
        .ok_or(StoreError::NotFound("request"))?;
    // Read memory before the database, so that a conversation that ends meanwhile is found in one
    // of them.
    let live =
        app.conversations().and_then(|conversations| conversations.state(account, conversation));
    let end = match live {
        Some(_) => None,
        None => conversation_ends::get(reader, account, conversation).await?,
    };
    let (state, mut legs, mut events) = match (live, &end) {
        (Some(live), _) => (live.phase.name(), legs_from_live(&live), live.events),
        (None, Some(_)) => {
            let calls = calls::for_conversation(reader, account, conversation).await?;
            let stored = conversations::get(reader, account, conversation).await?;
            let event_log = stored.map(|stored| stored.event_log.unpack()).transpose()?;
            (ENDED, legs_from_cdrs(&calls), event_log.unwrap_or_default())
        }
        (None, None) => {
            let attempts = attempts::for_request(reader, account, &start.request).await?;
            let started = attempts.iter().any(|attempt| attempt.invited_at.is_some());
            // The conversation may have started on this node between the two reads.
            let live = app.conversations().filter(|_| started);
            match live.and_then(|conversations| conversations.state(account, conversation)) {
                Some(live) => (live.phase.name(), legs_from_live(&live), live.events),
                None if started => {
                    (IN_PROGRESS_ELSEWHERE, legs_from_attempts(&attempts), Vec::new())
                }
                None => (WAITING, legs_from_attempts(&attempts), Vec::new()),
            }
        }
    };
    if start.masked && !number_privacy::can_see_numbers(principal) {
        for leg in legs.iter_mut().filter(|leg| leg.call != start.caller_call) {
            leg.number = number_privacy::mask_stored(&leg.number);
        }
        number_privacy::mask_events(&mut events);
    }
    let mut recording = recordings::summary_for_conversation(app, account, conversation).await?;
    // The link alone grants access to the recording.
    if !principal.scopes().includes(Scope::ReadRecordings)
        && let Some(recording) = &mut recording
    {
        recording.url = None;
    }
    Ok(ConversationView { start, request, state, legs, end, recording, events })
}

fn legs_from_live(live: &ConversationState) -> Vec<LegView> {
    let view = |leg: &LiveLeg| LegView {
        seq: leg.party.0.into(),
        call: leg.call.clone(),
        caller_id: leg.caller_id.clone(),
        number: leg.number.clone(),
        status: Some(leg.status),
        started_at: Some(leg.started_at),
        ring_at: leg.ring_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        cause: leg.outcome.as_ref().map(|outcome| outcome.cause.as_str().to_owned()),
        sip_code: leg.outcome.as_ref().and_then(|outcome| outcome.termination.sip_code),
        announcement: leg.outcome.as_ref().and_then(|outcome| outcome.termination.announcement),
    };
    live.legs.iter().map(view).collect()
}

fn legs_from_cdrs(calls: &[Cdr]) -> Vec<LegView> {
    let view = |(seq, record): (usize, &Cdr)| LegView {
        seq,
        call: record.call_id.clone(),
        caller_id: record.from_number.clone(),
        number: record.to_number.clone(),
        status: Some(CallStatus::Completed),
        started_at: Some(record.started_at),
        ring_at: record.ring_at,
        answered_at: record.answered_at,
        ended_at: Some(record.ended_at),
        cause: Some(record.cause.clone()),
        sip_code: record.sip_code,
        announcement: record.announcement,
    };
    calls.iter().enumerate().map(view).collect()
}

fn legs_from_attempts(attempts: &[Attempt]) -> Vec<LegView> {
    let view = |(seq, attempt): (usize, &Attempt)| LegView {
        seq,
        call: attempt.queued.call_id.clone(),
        caller_id: attempt.queued.from_number.clone().unwrap_or_default(),
        number: attempt.queued.to_number.clone(),
        status: status(attempt),
        started_at: attempt.invited_at,
        ring_at: attempt.ring_at,
        answered_at: attempt.answered_at,
        ended_at: attempt.ended_at,
        cause: None,
        sip_code: None,
        announcement: None,
    };
    attempts.iter().enumerate().map(view).collect()
}

fn status(attempt: &Attempt) -> Option<CallStatus> {
    attempt.invited_at?;
    Some(match attempt.state {
        _ if attempt.ended_at.is_some() => CallStatus::Completed,
        AttemptState::Ended => CallStatus::Completed,
        AttemptState::Answered => CallStatus::Answered,
        _ if attempt.ring_at.is_some() => CallStatus::Ringing,
        AttemptState::Queued | AttemptState::Claimed | AttemptState::Invited => {
            CallStatus::Initiated
        }
    })
}
