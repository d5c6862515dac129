//! The voicemail inbox: lists, marks and deletes messages.

use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{AccountId, RecordingId};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::centre::voicemails::{self, Voicemail};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingState};
use yunling_store::{Page, PageRequest, WritePriority};

use crate::auth::{ReadRecordings, Scope, WriteSettings};
use crate::recordings::voicemail_callback::display_caller;
use crate::{App, AppError, Granted};

/// A message in the inbox.
#[derive(Debug)]
pub struct InboxMessage {
    /// Its origin, and whether it was heard.
    pub voicemail: Voicemail,
    pub recording: Recording,
}

impl InboxMessage {
    fn masked_for(mut self, principal: &Granted<ReadRecordings>) -> Self {
        if !principal.scopes().includes(Scope::ReadNumbers) {
            self.voicemail.origin.caller = display_caller(&self.voicemail.origin);
        }
        self
    }
}

/// Returns a page of messages, newest first, and the account's unheard count.
pub async fn list(
    app: &App,
    principal: &Granted<ReadRecordings>,
    only_unheard: bool,
    page: &PageRequest,
) -> Result<(Page<InboxMessage>, i64), AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let Page { rows, next } = voicemails::list(reader, account, only_unheard, page).await?;
    let conversations: Vec<_> = rows.iter().map(|row| row.origin.conversation.clone()).collect();
    let audio = recordings::for_conversations(reader, account, &conversations).await?;
    let rows = rows
        .into_iter()
        .filter_map(|voicemail| {
            let recording =
                audio.iter().find(|candidate| candidate.initial.id == voicemail.id)?.clone();
            Some(InboxMessage { voicemail, recording }.masked_for(principal))
        })
        .collect();
    Ok((Page { rows, next }, voicemails::count_unheard(reader, account).await?))
}

/// Marks a message as heard or unheard. Marking it again preserves the original time.
pub async fn set_heard(
    app: &App,
    principal: &Granted<ReadRecordings>,
    id: RecordingId,
    is_heard: bool,
) -> Result<InboxMessage, AppError> {
    let account = principal.account().clone();
    let mut message = find(app, &account, &id).await?;
    let at = is_heard.then(|| message.voicemail.heard_at.unwrap_or_else(|| app.clock().now()));
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { voicemails::set_heard(tx, &account, &id, at).await })
        })
        .await?;
    message.voicemail.heard_at = at;
    Ok(message.masked_for(principal))
}

/// Deletes a message and its audio.
pub async fn delete(
    app: &App,
    principal: &Granted<WriteSettings>,
    id: &RecordingId,
) -> Result<(), AppError> {
    let InboxMessage { recording, .. } = find(app, principal.account(), id).await?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "voicemail.delete".to_owned(),
        object: format!("voicemail/{id}"),
        detail: json!({ "conversationId": recording.initial.conversation.as_str() }),
    };
    crate::recordings::delete(app, &recording, entry).await
}

async fn find(app: &App, account: &AccountId, id: &RecordingId) -> Result<InboxMessage, AppError> {
    let reader = app.store().reader();
    match (voicemails::get(reader, account, id).await?, recordings::get(reader, account, id).await?)
    {
        (Some(voicemail), Some(recording)) if recording.state == RecordingState::Ready => {
            Ok(InboxMessage { voicemail, recording })
        }
        _ => Err(AppError::new(NOT_FOUND).with_detail(format!("voicemail {id} not found"))),
    }
}
