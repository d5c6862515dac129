//! Stores agents' notes and dispositions, and reports each change to the application's `note_url`.

use serde_json::json;
use yunling_domain::centre::Name;
use yunling_domain::records::note::{AgentNote, NoteEdit};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};
use yunling_store::centre::dispositions::{self, AgentCall};
use yunling_store::conversations::conversation_starts;
use yunling_store::deliveries::{self, NewDelivery, UrlSource};
use yunling_store::{DatabaseTransaction, StoreError};

use crate::App;
use crate::ports::AgentRef;

const CALLBACK_KIND: &str = "call.note";

/// A call that an agent may give a note and a disposition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotedCall {
    pub call: AgentCall,
    /// The call's application, which need not be the one that the agent signed in to.
    pub application: ApplicationId,
    pub is_masked: bool,
}

/// Returns the dispositions that an agent may give a call: those of its queue, if it has any.
/// Otherwise the application's, after those of the agent's queues if the call was in none.
pub fn choices(app: &App, agent: &AgentRef, queue: Option<&str>) -> Vec<String> {
    let config = app.config();
    let routing = config.routing_of(&agent.account);
    let mut choices: Vec<String> =
        routing.dispositions(&agent.number, queue).into_iter().map(str::to_owned).collect();
    if (queue.is_none() || choices.is_empty())
        && let Some(application) = config.application(&agent.account, &agent.application)
    {
        for disposition in &application.dispositions {
            if !choices.contains(disposition) {
                choices.push(disposition.clone());
            }
        }
    }
    choices
}

/// Finds an ended call in which the agent's phone was rung.
pub async fn find_ended_call(
    app: &App,
    agent: &AgentRef,
    id: &ConversationId,
) -> Result<Option<NotedCall>, StoreError> {
    let (reader, account) = (app.store().reader(), &agent.account);
    let found = dispositions::agent_call(reader, account, &agent.number, id).await?;
    let Some((call, application)) = found else { return Ok(None) };
    let masked = conversation_starts::list_masked(reader, account, &[id.clone()].into()).await?;
    Ok(Some(NotedCall { call, application, is_masked: !masked.is_empty() }))
}

/// An accepted edit that waits to be stored.
#[derive(Debug, Clone)]
pub struct NoteChange {
    agent: Name,
    target: NotedCall,
    edit: NoteEdit,
    at: Micros,
    /// The `webhook-id` and the URL.
    callback: Option<(String, String)>,
}

impl NoteChange {
    pub fn new(app: &App, agent: &AgentRef, target: NotedCall, edit: NoteEdit) -> Self {
        let config = app.config();
        let url = config
            .application(&agent.account, &target.application)
            .and_then(|application| application.note_url.as_deref());
        let callback = url.map(|url| {
            let mut id = [0; 16];
            app.random().fill(&mut id);
            (format!("msg_{}", hex::encode(id)), url.to_owned())
        });
        Self { agent: Name::clone(&agent.number), target, edit, at: app.clock().now(), callback }
    }

    /// Stores the edit and, unless it changes nothing, its callback.
    pub async fn store(
        self,
        tx: &DatabaseTransaction,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let (agent, call) = (&*self.agent, &self.target.call);
        if let Some((id, url)) = self.callback.clone() {
            let before = dispositions::of_agent(tx, account, agent, &call.conversation).await?;
            let mut note = before.clone();
            note.apply(&self.edit);
            if note != before {
                deliveries::insert(tx, account, &self.delivery(account, id, url, note)).await?;
            }
        }
        match &self.edit {
            NoteEdit::Disposition(value) => {
                dispositions::set(tx, account, agent, call, value).await
            }
            NoteEdit::Text(text) => dispositions::set_note(tx, account, agent, call, text).await,
        }
    }

    fn delivery(
        &self,
        account: &AccountId,
        id: String,
        url: String,
        mut note: AgentNote,
    ) -> NewDelivery {
        let NotedCall { call, application, is_masked } = &self.target;
        if *is_masked {
            note.mask();
        }
        let body = json!({
            "type": CALLBACK_KIND,
            "accountSid": account,
            "appSid": application,
            "conversationSid": call.conversation,
            "agentNo": self.agent,
            "disposition": note.disposition,
            "note": note.text,
            "updatedAt": self.at.rfc3339(chrono_tz::UTC),
        });
        NewDelivery {
            id,
            application: application.clone(),
            // A conversation numbers its own callbacks, and its CDR is the last of them.
            conversation_id: None,
            seq: 0,
            kind: CALLBACK_KIND.to_owned(),
            url,
            url_source: Some(UrlSource::Note),
            body: body.to_string(),
            created_at: self.at,
        }
    }
}
