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
pub(super) struct Story {
    told: LiveStory,
    app: App,
}

impl Story {
    /// The story of a row that was taken: it begins with the request.
    pub(super) fn of(queued: &NewAttempt, app: App) -> Self {
        let told = app.live_stories().begin(&queued.account, &queued.conversation_id);
        let story = Self { told, app };
        story.tell(queued.created_at, EventBody::Accepted { to: queued.to_shown.clone() });
        story
    }

    /// Adds what happened to a call that is its conversation's only one.
    pub(super) fn tell(&self, at: Micros, body: EventBody) {
        self.tell_of(at, None, body);
    }

    /// Adds what happened to one of several parties, or to all.
    pub(super) fn tell_of(&self, at: Micros, party: Option<Party>, body: EventBody) {
        let event = self.told.add(at, party, body);
        trace_context::event(event.kind());
        self.app.events().publish(self.told.conversation(), &event);
    }

    /// What was told so far.
    pub(super) fn events(&self) -> Vec<ConversationEvent> {
        self.told.events()
    }
}
