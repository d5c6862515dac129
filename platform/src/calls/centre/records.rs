//! Sends a finished call's record to the pages of its agents.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value, json};
use yunling_app::centre::agents::history::{History, PastCall, VisibleNumbers};
use yunling_app::conversations::finish::ConversationDetails;
use yunling_app::ports::AgentRef;
use yunling_domain::ConversationId;
use yunling_domain::centre::Name;

use super::stream::flag;
use crate::calls::ContactCentres;

impl ContactCentres {
    /// Starts sending the `record` events of a conversation that has been stored.
    pub(crate) fn send_records(self: &Arc<Self>, ended: &ConversationDetails) {
        let row = &ended.attempt.queued;
        if !self.is_enabled() {
            return;
        }
        for number in self.agents_of(ended) {
            let (account, application) = (row.account.clone(), row.application.clone());
            let agent = AgentRef { account, application, number };
            for numbers in [false, true].map(VisibleNumbers::for_page) {
                if self.with_agent_stream(&agent, |stream| stream.wants_records(numbers)) {
                    let id = row.conversation_id.clone();
                    tokio::spawn(Arc::clone(self).send_record(agent.clone(), id, numbers));
                }
            }
        }
    }

    /// Returns the agents whose phones were part of a conversation.
    pub(super) fn agents_of(&self, ended: &ConversationDetails) -> BTreeSet<Name> {
        let row = &ended.attempt.queued;
        if !row.is_multi_leg() {
            return BTreeSet::new();
        }
        let config = self.app.config();
        let account = config.account(&row.account);
        let agents = ended.legs.iter().filter_map(|leg| {
            let agent = leg.info.as_ref().and_then(|info| info.agent.clone());
            // A click-to-call knows its agent only by their phone number.
            agent.or_else(|| Some(account?.agent_phones.agent_at(&leg.number)?.as_str().into()))
        });
        agents.collect()
    }

    async fn send_record(
        self: Arc<Self>,
        agent: AgentRef,
        id: ConversationId,
        numbers: VisibleNumbers,
    ) {
        let history = History { app: &self.app, agent, numbers };
        let (call, record) = match history.record(&id).await {
            Ok(Some(found)) => found,
            Ok(None) => return,
            Err(error) => return tracing::warn!(%error, "failed to read an agent's call record"),
        };
        let data = json!({
            "appSid": history.agent.application,
            "agentNo": history.agent.number,
            "conversationSid": id,
            "record": record.to_json(),
            "call": call_data(&call, &history.agent).to_string(),
        });
        let now = self.app.clock().now();
        self.with_agent_stream(&history.agent, |stream| stream.send_record(numbers, &data, now));
    }
}

/// Formats a row of a history for CTI.
pub(crate) fn call_data(call: &PastCall, agent: &AgentRef) -> Value {
    let own = call.notes.iter().find(|note| *note.agent_no == *agent.number);
    json!({
        "conversationSid": call.conversation,
        "direction": if call.is_inbound { "inbound" } else { "outbound" },
        "isInternal": flag(call.is_internal),
        "startTime": call.start_time,
        "startedAt": call.started_at.rfc3339(chrono_tz::UTC),
        "isAnswered": flag(call.is_answered),
        "isMissed": flag(call.is_missed),
        "talkSeconds": call.talk_s.to_string(),
        "userNumber": call.user_number,
        "userNumberShown": call.user_number_shown,
        "queueTitle": call.queues,
        "agents": call.agents,
        "notes": call.notes,
        "disposition": own.map_or("", |own| &own.disposition),
        "note": own.map_or("", |own| &own.note),
        "dispositions": call.dispositions,
    })
}
