//! The stories of the conversations that this node carries, for whoever reads along: a conversation
//! has its place here from the moment that its row is taken until its record is written.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use yunling_domain::conversation::Party;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId, Micros};

/// More events than a conversation of the longest notice can make; what comes beyond is a peer's
/// flood and is told but not kept.
const KEPT: usize = 2_000;

/// Those that are being told: as many as the node has conversations.
#[derive(Clone, Default)]
pub struct LiveStories(Arc<Mutex<HashMap<ConversationId, Weak<Told>>>>);

/// One story. Its clones are the same story; with the last of them it leaves its place.
#[derive(Clone)]
pub struct LiveStory(Arc<Told>);

struct Told {
    account: AccountId,
    conversation: ConversationId,
    so_far: Mutex<SoFar>,
    stories: LiveStories,
}

#[derive(Default)]
struct SoFar {
    next_seq: u32,
    events: Vec<ConversationEvent>,
}

impl LiveStories {
    /// Begins the story of a conversation. An earlier one of the same conversation is forgotten.
    pub fn begin(&self, account: &AccountId, conversation: &ConversationId) -> LiveStory {
        let story = Arc::new(Told {
            account: account.clone(),
            conversation: conversation.clone(),
            so_far: Mutex::default(),
            stories: self.clone(),
        });
        self.0.lock().insert(conversation.clone(), Arc::downgrade(&story));
        LiveStory(story)
    }

    /// What has happened so far in the account's conversation, where it has its place here.
    pub fn events(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<Vec<ConversationEvent>> {
        let story = self.0.lock().get(conversation).and_then(Weak::upgrade);
        story.filter(|story| story.account == *account).map(|story| LiveStory(story).events())
    }
}

impl LiveStory {
    /// Whose story it is.
    pub fn conversation(&self) -> &ConversationId {
        &self.0.conversation
    }

    /// Adds what happened, to one of several parties or to all; gives it back with its number.
    pub fn add(&self, at: Micros, party: Option<Party>, body: EventBody) -> ConversationEvent {
        let mut so_far = self.0.so_far.lock();
        let event = ConversationEvent { seq: so_far.next_seq, at, party, body };
        so_far.next_seq = so_far.next_seq.saturating_add(1);
        if so_far.events.len() < KEPT {
            so_far.events.push(event.clone());
        }
        event
    }

    /// What was told so far.
    pub fn events(&self) -> Vec<ConversationEvent> {
        self.0.so_far.lock().events.clone()
    }
}

impl Drop for Told {
    fn drop(&mut self) {
        let mut stories = self.stories.0.lock();
        let own: *const Self = self;
        // Another may have begun under the same identifier since.
        if stories.get(&self.conversation).is_some_and(|story| std::ptr::eq(story.as_ptr(), own)) {
            stories.remove(&self.conversation);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_story_is_read_by_its_account_until_its_last_teller_is_gone() {
        let stories = LiveStories::default();
        let (account, id) = (AccountId::new("a"), ConversationId::new("CV1"));
        let story = stories.begin(&account, &id);
        story.add(Micros(1), None, EventBody::Trying);
        let second = story.add(Micros(2), Some(Party::CALLEE), EventBody::Answered);
        assert_eq!(second.seq, 1);
        let also = story.clone();
        drop(story);
        assert_eq!(stories.events(&account, &id).map(|events| events.len()), Some(2));
        assert_eq!(stories.events(&AccountId::new("b"), &id), None, "another's");
        // The row was put back and taken again: the late end of the first must not end the second.
        let again = stories.begin(&account, &id);
        drop(also);
        assert_eq!(stories.events(&account, &id), Some(Vec::new()));
        drop(again);
        assert_eq!(stories.events(&account, &id), None);
        assert!(stories.0.lock().is_empty(), "nothing is left behind");
    }

    #[test]
    fn a_flood_is_numbered_and_not_kept() {
        let stories = LiveStories::default();
        let story = stories.begin(&AccountId::new("a"), &ConversationId::new("CV1"));
        for _ in 0..=KEPT {
            story.add(Micros(1), None, EventBody::Trying);
        }
        assert_eq!(story.events().len(), KEPT);
        assert_eq!(story.add(Micros(1), None, EventBody::Trying).seq as usize, KEPT + 1);
    }
}
