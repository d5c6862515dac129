//! Active conversations, as the admin API lists them.

use poem_openapi::Object;
use yunling_app::conversations::timeline;

use crate::api::admin::conventions::query::format_time;

/// Current call activity.
#[derive(Debug, Object)]
pub(super) struct LiveConversations {
    /// Newest first.
    pub(super) conversations: Vec<LiveConversation>,
}

/// An active conversation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct LiveConversation {
    conversation_id: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    kind: String,
    application_sid: String,
    /// The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
    from: Option<String>,
    /// The called number. For click-to-call, the callee.
    to: String,
    /// `queued` (waiting for a free channel), `dialing`, `ringing` or `answered`.
    state: String,
    /// When its request was accepted.
    started_at: String,
    /// The node that runs it.
    node: Option<String>,
    position: Option<CallPosition>,
}

/// Where the customer of a live contact-centre call is.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CallPosition {
    /// `dialing`, `ivr`, `waiting` (in a queue), `ringing` or `talking`.
    stage: String,
    /// The queue's display name.
    queue: Option<String>,
    /// The names and numbers of the agents who have the call, or else of those being rung.
    agents: Vec<String>,
}

impl From<timeline::CallPosition> for CallPosition {
    fn from(position: timeline::CallPosition) -> Self {
        Self { stage: position.stage.to_owned(), queue: position.queue, agents: position.agents }
    }
}

impl From<timeline::LiveConversation> for LiveConversation {
    fn from(live: timeline::LiveConversation) -> Self {
        Self {
            conversation_id: live.conversation.to_string(),
            kind: live.kind.as_str().to_owned(),
            application_sid: live.application.to_string(),
            from: live.from,
            to: live.to,
            state: live.state.to_owned(),
            started_at: format_time(live.started_at),
            node: live.node,
            position: live.position.map(CallPosition::from),
        }
    }
}
