//! Whoever carries conversations, as the interfaces see it.

use std::sync::Arc;

use parking_lot::Mutex;
use yunling_app::conversations::live::LiveStory;
use yunling_app::ports::{
    Busy, Command, CommandError, ConversationPhase, ConversationState, Conversations, Reply,
    Replying,
};
use yunling_app::requests::click_spec::{AdditionSpec, Side};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId};

/// What was asked, and what is answered.
#[derive(Default)]
pub(crate) struct FakeConversations {
    /// Said at every try.
    pub(crate) busy: Mutex<Option<Busy>>,
    /// Said once.
    pub(crate) paced: Mutex<Option<Busy>>,
    pub(crate) reserved: Mutex<Vec<(String, Side)>>,
    pub(crate) released: Mutex<Vec<String>>,
    pub(crate) cancelled: Mutex<Vec<String>>,
    pub(crate) added: Mutex<Vec<AdditionSpec>>,
    pub(crate) not_added: Mutex<Option<CommandError>>,
    pub(crate) states: Mutex<Vec<(String, ConversationState)>>,
    /// Of those in `states`, for as long as they run.
    pub(crate) stories: Mutex<Vec<LiveStory>>,
}

impl FakeConversations {
    /// Installed in an application.
    pub(crate) fn of(app: &yunling_app::App) -> Arc<Self> {
        let talks = Arc::<Self>::default();
        app.set_conversations(talks.clone());
        talks
    }
}

impl Conversations for FakeConversations {
    fn reserve(
        &self,
        _: &AccountId,
        _: &ApplicationId,
        conversation: &ConversationId,
        caller: &Side,
    ) -> Result<(), Busy> {
        if let Some(busy) = self.paced.lock().take() {
            return Err(busy);
        }
        if let Some(busy) = self.busy.lock().clone() {
            return Err(busy);
        }
        self.reserved.lock().push((conversation.to_string(), caller.clone()));
        Ok(())
    }

    fn release(&self, conversation: &ConversationId) {
        self.released.lock().push(conversation.to_string());
    }

    fn send<'a>(
        &'a self,
        _: &'a AccountId,
        conversation: &'a ConversationId,
        command: Command,
    ) -> Replying<'a> {
        Box::pin(async move {
            let Command::AddParty(addition) = command else {
                self.cancelled.lock().push(conversation.to_string());
                return Ok(Reply::default());
            };
            if let Some(refusal) = self.not_added.lock().clone() {
                return Err(refusal);
            }
            self.added.lock().push(*addition);
            Ok(Reply { call: Some(CallId::new("CA3")) })
        })
    }

    fn state(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationState> {
        let states = self.states.lock();
        let mut own = states.iter().filter(|(owner, _)| owner == account.as_str());
        own.find(|(_, state)| state.conversation == *conversation).map(|(_, state)| state.clone())
    }

    fn phase(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationPhase> {
        self.state(account, conversation).map(|state| state.phase)
    }
}
