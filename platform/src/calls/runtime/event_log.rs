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
}

impl EventLog {
    /// The story of a row that was taken: it begins with the request.
    pub(crate) fn of(queued: &NewAttempt, app: App) -> Self {
        let told = app.live_stories().begin(&queued.account, &queued.conversation_id);
        let log = Self { told, app };
        log.emit(queued.created_at, EventBody::Accepted { to: queued.to_shown.clone() });
        log
    }

    /// Adds what happened to a call that is its conversation's only one.
    pub(crate) fn emit(&self, at: Micros, body: EventBody) {
        self.emit_of(at, None, body);
    }

    /// Adds what happened to one of several parties, or to all.
    pub(crate) fn emit_of(&self, at: Micros, party: Option<Party>, body: EventBody) {
        let event = self.told.add(at, party, body);
        trace_context::event(event.kind());
        self.app.events().publish(self.told.conversation(), &event);
    }

    /// What was told so far.
    pub(crate) fn events(&self) -> Vec<ConversationEvent> {
        self.told.events()
    }
}
