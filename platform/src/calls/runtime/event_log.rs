//! A conversation's events, which are numbered, stored for its timeline and published to
//! subscribers.

use yunling_app::App;
use yunling_app::conversations::live::LiveEventLog;
use yunling_app::requests::trace_context;
use yunling_domain::Micros;
use yunling_domain::conversation::Party;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_store::attempts::NewAttempt;

/// The events of a live conversation. Clones share one log, so the supervisor can continue it after
/// the task has died.
#[derive(Clone)]
pub(crate) struct EventLog {
    live: LiveEventLog,
    app: App,
    /// False for a notice, whose published events name no leg.
    includes_party: bool,
}

impl EventLog {
    /// Starts the log of a claimed row. Its first event is the request.
    pub(crate) fn new(queued: &NewAttempt, app: App) -> Self {
        let log = Self::resume(queued, app, Vec::new());
        let to = queued.to_as_entered.clone();
        let is_received =
            queued.info.as_ref().is_some_and(|info| info.is_inbound && info.agent.is_none());
        log.emit(
            queued.created_at,
            None,
            if is_received { EventBody::Received { to } } else { EventBody::Accepted { to } },
        );
        log
    }

    /// Continues a log whose events have already been published.
    pub(crate) fn resume(queued: &NewAttempt, app: App, events: Vec<ConversationEvent>) -> Self {
        let live = app.live_event_logs().begin(&queued.account, &queued.conversation_id);
        live.restore(events);
        Self { live, app, includes_party: queued.is_multi_leg() }
    }

    /// Adds an event of one leg, or of the whole conversation.
    pub(crate) fn emit(&self, at: Micros, party: Option<Party>, body: EventBody) {
        let event = self.live.add(at, party.filter(|_| self.includes_party), body);
        trace_context::event(event.kind());
        self.app.events().publish(self.live.conversation(), &event);
    }

    /// Adds an event for a leg that a rule or limit refused.
    pub(super) fn emit_refusal(&self, at: Micros, party: Party, rule: String) {
        let event = EventBody::PolicyDecided {
            rule,
            allowed: false,
            from: None,
            trunks: Vec::new(),
            route: None,
        };
        self.emit(at, Some(party), event);
    }

    /// Returns the events so far.
    pub(crate) fn events(&self) -> Vec<ConversationEvent> {
        self.live.events()
    }
}
