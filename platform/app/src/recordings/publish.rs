use serde_json::json;
use yunling_domain::{AccountId, ConversationId, RecordingId};
use yunling_store::centre::voicemails::{self, Voicemail};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingEnd, RecordingState};
use yunling_store::deliveries::{self, NewDelivery, UrlSource};
use yunling_store::{StoreError, WritePriority};

use super::background::retry;
use super::{link, takeover, upload};
use crate::App;

/// A recording's details for the CDR.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingSummary {
    pub id: RecordingId,
    /// The download link; `None` if the recording was not ready in time.
    pub url: Option<String>,
    pub duration_s: Option<u64>,
}

/// The engine's report on a finished recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingOutcome {
    pub duration_ms: u64,
    /// The file's size; 0 if there is no file.
    pub bytes: u64,
    /// Audio that could not be written in time.
    pub lost_ms: u64,
    pub failure: Option<String>,
}

/// Stores a recording's outcome, queues callbacks to the application's `recording_url`, and starts
/// the upload to the object store. Returns the summary for the CDR, or `None` if there is no such
/// recording. Waits out a database outage, and is safe to call again after any failure.
///
/// # Errors
/// The database is closed, or refuses the change.
pub async fn publish(
    app: &App,
    account: &AccountId,
    id: &RecordingId,
    end: RecordingOutcome,
) -> Result<Option<RecordingSummary>, StoreError> {
    let known_row = app.recording_context().mark_ended(id);
    app.recording_context().registrations.wait(id).await;
    if let Some(row) = known_row {
        // The row is as this process stored it, unless another node has ended the recording.
        let states = &[RecordingState::Writing];
        let stored = store_end(app, row.into(), None, to_end(app, end.clone()), states);
        if let Ok((true, summary)) = Box::pin(stored).await {
            return Ok(Some(summary));
        }
    }
    retry(|| try_publish(app, account, id, end.clone())).await
}

/// Like [`publish`], but fails during a database outage.
pub(super) async fn try_publish(
    app: &App,
    account: &AccountId,
    id: &RecordingId,
    end: RecordingOutcome,
) -> Result<Option<RecordingSummary>, StoreError> {
    let Some(recording) = recordings::get(app.store().reader(), account, id).await? else {
        return Ok(None);
    };
    let mut end = to_end(app, end);
    // A node that wakes from a pause finishes its file normally, but it is still only a part.
    end.failure = recording.failure.clone().or(end.failure);
    if !end.replaces().contains(&recording.state) {
        return Ok(Some(summarise(app, &recording)));
    }
    let voicemail = voicemails::get(app.store().reader(), account, id).await?;
    let states = end.replaces();
    Ok(Some(store_end(app, recording, voicemail, end, states).await?.1))
}

fn to_end(app: &App, outcome: RecordingOutcome) -> RecordingEnd {
    let RecordingOutcome { duration_ms, bytes, lost_ms, failure } = outcome;
    RecordingEnd { at: app.clock().now(), duration_ms, bytes, lost_ms, failure }
}

/// Ends a recording whose row is in one of `states`. Returns whether it was, and the summary.
async fn store_end(
    app: &App,
    recording: Recording,
    voicemail: Option<Voicemail>,
    end: RecordingEnd,
    states: &'static [RecordingState],
) -> Result<(bool, RecordingSummary), StoreError> {
    let was_failed = recording.state == RecordingState::Failed;
    let ended = Recording {
        state: if end.bytes > 0 { RecordingState::Ready } else { RecordingState::Failed },
        duration_ms: end.duration_ms,
        bytes: end.bytes,
        lost_ms: end.lost_ms,
        failure: end.failure.clone(),
        ready_at: Some(end.at),
        ..recording
    };
    let callbacks = build_callbacks(app, &ended, voicemail.as_ref()).unwrap_or_default();
    let has_callbacks = !callbacks.is_empty();
    // An interrupted voicemail reaches the inbox when its node returns.
    let is_lost = end.bytes == 0 && !ended.is_interrupted();
    let (id, urgency) = (&ended.initial.id, app.live_event_logs().write_urgency());
    let (account_id, recording_id) = (ended.initial.account.clone(), id.clone());
    let is_first = app
        .store()
        .writer()
        .write_with_urgency(WritePriority::Live, urgency, move |tx| {
            Box::pin(async move {
                let is_first =
                    recordings::end_from(tx, &account_id, &recording_id, &end, states).await?;
                if is_first {
                    for delivery in &callbacks {
                        deliveries::insert(tx, &account_id, delivery).await?;
                    }
                    if is_lost {
                        voicemails::delete(tx, &account_id, &recording_id).await?;
                    }
                }
                Ok::<_, StoreError>(is_first)
            })
        })
        .await?;
    if let Some(failure) = ended.failure.as_ref().filter(|_| is_first && !was_failed) {
        tracing::error!(recording = %id, failure, "a recording failed or is incomplete");
        metrics::counter!("yunling_recordings_failed_total").increment(1);
    }
    if is_first && has_callbacks {
        app.wake().deliveries();
    }
    if is_first && ended.state == RecordingState::Ready {
        metrics::counter!("yunling_recordings_total").increment(1);
        upload::spawn_upload(app, ended.clone());
    }
    Ok((is_first, summarise(app, &ended)))
}

/// Returns the summary of the recording for a conversation's CDR, or `None` if none was started.
///
/// # Errors
/// The database cannot be read.
pub async fn summary_for_conversation(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<RecordingSummary>, StoreError> {
    takeover::wait(app, conversation).await;
    let found = recordings::for_conversation(app.store().reader(), account, conversation).await?;
    Ok(found.map(|recording| summarise(app, &recording)))
}

/// Returns the summary of the conversation's recording that this process is writing, if any.
///
/// # Errors
/// The database cannot be read.
pub async fn in_progress(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<RecordingSummary>, StoreError> {
    let conversations = std::slice::from_ref(conversation);
    let all = recordings::for_conversations(app.store().reader(), account, conversations).await?;
    let found = all.iter().find(|found| app.recording_context().is_active(&found.initial.id));
    Ok(found.map(|recording| summarise(app, recording)))
}

/// Builds the summary for the CDR. It has a link and duration only if the recording is ready.
pub fn summarise(app: &App, recording: &Recording) -> RecordingSummary {
    let is_ready = recording.state == RecordingState::Ready;
    RecordingSummary {
        id: recording.initial.id.clone(),
        url: is_ready.then(|| link::signed_url(app, recording)),
        duration_s: is_ready.then(|| duration_s(recording)),
    }
}

/// Rounds to the nearest second.
fn duration_s(recording: &Recording) -> u64 {
    recording.duration_ms.saturating_add(500) / 1_000
}

/// Builds `recording.ready`, and `voicemail.received` for a voicemail. Every value is a string.
fn build_callbacks(
    app: &App,
    recording: &Recording,
    voicemail: Option<&Voicemail>,
) -> Option<Vec<NewDelivery>> {
    let info = &recording.initial;
    let config = app.config();
    let application = config.application(&info.account, &info.application)?;
    let url = application.recording_url.as_deref()?;
    let zone = config.account(&info.account).map_or(app.settings().zone.0, |account| account.zone);
    let summary = self::summarise(app, recording);
    let body = json!({
        "type": "recording.ready",
        "recordingSid": info.id.as_str(),
        "conversationSid": info.conversation.as_str(),
        "accountSid": info.account.as_str(),
        "appSid": info.application.as_str(),
        "recordingUrl": summary.url?,
        "recordingDuration": summary.duration_s?.to_string(),
        "startTime": info.created_at.compact_timestamp(zone),
        "octets": recording.bytes.to_string(),
        "lostMs": recording.lost_ms.to_string(),
    });
    let ready = NewDelivery {
        // One event per recording.
        id: format!("msg_{}", info.id),
        application: info.application.clone(),
        // An independent event, not ordered with the conversation's callbacks.
        conversation_id: None,
        seq: 0,
        kind: "recording.ready".to_owned(),
        url: url.to_owned(),
        url_source: Some(UrlSource::Recording),
        body: body.to_string(),
        created_at: recording.ready_at.unwrap_or(info.created_at),
    };
    let received = voicemail
        .map(|voicemail| super::voicemail_callback::build_callback(&ready, body, voicemail));
    Some([ready].into_iter().chain(received).collect())
}
