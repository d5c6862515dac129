//! Voicemail. The audio is the recording with the same ID.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, ConversationId, Micros, RecordingId};

use crate::backend::values;
use crate::{StoreError, backend};

/// Who left a message, and where.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewVoicemail {
    /// The call.
    pub conversation: ConversationId,
    /// In national form; empty if withheld.
    pub caller: String,
    /// In national form.
    pub called: String,
    /// The flow.
    pub flow: String,
    /// The voicemail step.
    pub step: String,
    /// Whether the caller's number is masked.
    pub is_masked: bool,
}

/// Marks a recording as a voicemail.
pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RecordingId,
    new: NewVoicemail,
    at: Micros,
) -> Result<(), StoreError> {
    let sql = "INSERT INTO voicemail (account, id, conversation_id, caller, called, flow, step, \
               masked, created_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
    backend::execute(
        tx,
        sql,
        values![
            account.as_str(),
            id.as_str(),
            new.conversation.as_str(),
            new.caller,
            new.called,
            new.flow,
            new.step,
            i16::from(new.is_masked),
            at.0
        ],
    )
    .await
    .map(drop)
}
