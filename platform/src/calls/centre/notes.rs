//! The operations `note` and `disposition`.

use std::time::Duration;

use yunling_app::AppError;
use yunling_app::centre::agents::notes::{self, NoteChange};
use yunling_app::ports::AgentRef;
use yunling_domain::centre::operation::Refused;
use yunling_domain::records::note::{NoteEdit, restore_numbers};
use yunling_domain::{ConversationId, error_code};
use yunling_store::centre::dispositions;

use super::journal::Entry;
use crate::calls::ContactCentres;

/// How long the response waits for the edit to be stored, because a CRM may read it back at once.
const STORE_TIMEOUT: Duration = Duration::from_millis(500);

impl ContactCentres {
    /// Applies an edit to the given call, or else to the agent's latest.
    pub(super) async fn edit_note(
        &self,
        agent: &AgentRef,
        requested_id: Option<&ConversationId>,
        mut edit: NoteEdit,
    ) -> Result<(), AppError> {
        let (app, AgentRef { account, number, .. }) = (&self.app, agent);
        let (reader, writer) = (app.store().reader(), app.store().writer());
        let mut target =
            self.with_agent_stream(agent, |stream| stream.recent.calls.target(requested_id, &edit));
        if let (None, Some(id)) = (&target, requested_id) {
            target =
                writer.unless_unavailable(Box::pin(notes::find_ended_call(app, agent, id))).await?;
        }
        let target = target.ok_or(Refused::NoCall)?;
        let id = &target.call.conversation;
        match &mut edit {
            NoteEdit::Disposition(disposition) => {
                let queue = target.call.queue_visit.as_ref().map(|(queue, _)| &**queue);
                let in_call = AgentRef { application: target.application.clone(), ..agent.clone() };
                if !notes::choices(app, &in_call, queue).contains(disposition) {
                    let expected = "expected one of the call's dispositions";
                    return Err(AppError::field(
                        error_code::BAD_PARAMETER,
                        "disposition",
                        expected,
                    ));
                }
            }
            NoteEdit::Text(text) if text.contains('*') => {
                let recent = self.with_agent_stream(agent, |stream| stream.recent.calls.note(id));
                let previous = match recent.text.is_empty() {
                    true => {
                        let read = dispositions::of_agent(reader, account, number, id);
                        writer.unless_unavailable(Box::pin(read)).await?
                    }
                    false => recent,
                };
                *text = restore_numbers(text, &previous.text);
            }
            NoteEdit::Text(_) => {}
        }
        // Under one lock, so that concurrent pages leave the same value in the journal, the CDR and
        // the stream.
        self.with_agent_stream(agent, |stream| {
            let change = NoteChange::new(app, agent, target.clone(), edit.clone());
            self.journal.add(account, Entry::Note(change));
            if let Some(context) = self.context() {
                context.conversations.edit_note(agent, id, &edit);
            }
            stream.publish_note(self, agent, &target, &edit);
        });
        self.wait_until_stored(STORE_TIMEOUT).await;
        Ok(())
    }
}
