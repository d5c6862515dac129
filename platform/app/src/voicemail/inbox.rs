//! Lists, marks and deletes voicemail.

use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{AccountId, RecordingId};
use yunling_store::audit::AuditEntry;
use yunling_store::centre::voicemails::{self, Voicemail};
use yunling_store::recordings::{self, Recording, RecordingState};
use yunling_store::{Lane, Page, PageRequest};

use crate::auth::{ReadRecordings, Scope, WriteSettings};
use crate::recordings::voicemail_callback::shown_caller;
use crate::{App, AppError, Granted};

/// A message in the inbox.
#[derive(Debug)]
pub struct Message {
    /// Who left it, and whether it was heard.
    pub voicemail: Voicemail,
    /// Its audio.
    pub recording: Recording,
}

impl Message {
    fn seen_by(mut self, caller: &Granted<ReadRecordings>) -> Self {
        if !caller.scopes().include(Scope::ReadNumbers) {
            self.voicemail.origin.caller = shown_caller(&self.voicemail.origin);
        }
        self
    }
}

/// A page of messages, newest first, and the account's unheard count.
pub async fn list(
    app: &App,
    caller: &Granted<ReadRecordings>,
    only_unheard: bool,
    page: &PageRequest,
) -> Result<(Page<Message>, i64), AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    let Page { rows, next } = voicemails::list(reader, account, only_unheard, page).await?;
    let conversations: Vec<_> = rows.iter().map(|row| row.origin.conversation.clone()).collect();
    let audio = recordings::of_conversations(reader, account, &conversations).await?;
    let rows = rows
        .into_iter()
        .filter_map(|voicemail| {
            let recording = audio.iter().find(|one| one.begun.id == voicemail.id)?.clone();
            Some(Message { voicemail, recording }.seen_by(caller))
        })
        .collect();
    Ok((Page { rows, next }, voicemails::unheard(reader, account).await?))
}

/// Marks a message as heard or unheard. Marking it again keeps the first time.
pub async fn set_heard(
    app: &App,
    caller: &Granted<ReadRecordings>,
    id: RecordingId,
    is_heard: bool,
) -> Result<Message, AppError> {
    let account = caller.account().clone();
    let mut message = find(app, &account, &id).await?;
    let at = is_heard.then(|| message.voicemail.heard_at.unwrap_or_else(|| app.clock().now()));
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move { voicemails::set_heard(tx, &account, &id, at).await })
        })
        .await?;
    message.voicemail.heard_at = at;
    Ok(message.seen_by(caller))
}

/// Deletes a message and its audio.
pub async fn delete(
    app: &App,
    caller: &Granted<WriteSettings>,
    id: &RecordingId,
) -> Result<(), AppError> {
    let Message { recording, .. } = find(app, caller.account(), id).await?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: caller.account().clone(),
        who: caller.who().to_owned(),
        action: "voicemail.delete".to_owned(),
        object: format!("voicemail/{id}"),
        detail: json!({ "conversationId": recording.begun.conversation.as_str() }),
    };
    crate::recordings::delete(app, &recording, entry).await
}

async fn find(app: &App, account: &AccountId, id: &RecordingId) -> Result<Message, AppError> {
    let reader = app.store().reader();
    match (voicemails::get(reader, account, id).await?, recordings::get(reader, account, id).await?)
    {
        (Some(voicemail), Some(recording)) if recording.state == RecordingState::Ready => {
            Ok(Message { voicemail, recording })
        }
        _ => Err(AppError::new(NOT_FOUND).with_detail(format!("voicemail {id} not found"))),
    }
}
