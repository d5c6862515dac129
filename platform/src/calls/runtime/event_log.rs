//! A conversation's one event stream: numbered, kept for the record, told to whoever watches.

use yunling_app::conversations::live::LiveStory;
use yunling_app::{App, trace_context};
use yunling_domain::Micros;
use yunling_domain::conversation::Party;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_store::attempts::NewAttempt;

/// The events of a live conversation. A clone tells the same story: what supervises a conversation
/// goes on with it where its task is gone.
#[derive(Clone)]
pub(crate) struct EventLog {
    told: LiveStory,
    app: App,
    /// The published events of a notice name no leg.
    names_legs: bool,
}

impl EventLog {
    /// The story of a row that was taken: it begins with the request.
    pub(crate) fn of(queued: &NewAttempt, app: App) -> Self {
        let told = app.live_stories().begin(&queued.account, &queued.conversation_id);
        let log = Self { told, app, names_legs: queued.has_legs() };
        let to = queued.to_shown.clone();
        let is_received =
            queued.info.as_ref().is_some_and(|info| info.is_inbound && info.agent.is_none());
        log.emit(
            queued.created_at,
            None,
            if is_received { EventBody::Received { to } } else { EventBody::Accepted { to } },
        );
        log
    }

    /// Adds an event of one leg, or of the whole conversation.
    pub(crate) fn emit(&self, at: Micros, party: Option<Party>, body: EventBody) {
        let event = self.told.add(at, party.filter(|_| self.names_legs), body);
        trace_context::event(event.kind());
        self.app.events().publish(self.told.conversation(), &event);
    }

    /// Adds that a rule or limit refused a leg.
    pub(super) fn refused(&self, at: Micros, party: Party, rule: String) {
        let event = EventBody::GateDecided {
            rule,
            allowed: false,
            from: None,
            trunks: Vec::new(),
            route: None,
        };
        self.emit(at, Some(party), event);
    }

    /// What was told so far.
    pub(crate) fn events(&self) -> Vec<ConversationEvent> {
        self.told.events()
    }
}
