//! A fake conversation runtime for the API tests.

use std::sync::Arc;

use parking_lot::Mutex;
use yunling_app::conversations::live::LiveEventLog;
use yunling_app::ports::{
    Busy, Command, CommandError, ConversationPhase, ConversationState, Conversations, Reply,
    ReplyFuture,
};
use yunling_app::requests::click_to_call_spec::AddCallSpec;
use yunling_app::requests::policy_check::PartySpec;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId};

/// Records requests and returns the configured errors.
#[derive(Default)]
pub(crate) struct FakeConversations {
    /// Returned by every `reserve`.
    pub(crate) busy: Mutex<Option<Busy>>,
    /// Returned by the next `reserve` only.
    pub(crate) paced: Mutex<Option<Busy>>,
    pub(crate) reserved: Mutex<Vec<(String, PartySpec)>>,
    pub(crate) released: Mutex<Vec<String>>,
    pub(crate) cancelled: Mutex<Vec<String>>,
    pub(crate) added: Mutex<Vec<AddCallSpec>>,
    pub(crate) add_error: Mutex<Option<CommandError>>,
    pub(crate) states: Mutex<Vec<(String, ConversationState)>>,
    /// The event logs of the conversations in `states`, held while they run.
    pub(crate) event_logs: Mutex<Vec<LiveEventLog>>,
}

impl FakeConversations {
    /// Creates the fake and installs it in `app`.
    pub(crate) fn install(app: &yunling_app::App) -> Arc<Self> {
        let conversations = Arc::<Self>::default();
        app.set_conversations(conversations.clone());
        conversations
    }
}

impl Conversations for FakeConversations {
    fn reserve(
        &self,
        _: &AccountId,
        _: &ApplicationId,
        conversation: &ConversationId,
        caller: &PartySpec,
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
    ) -> ReplyFuture<'a> {
        Box::pin(async move {
            let Command::AddParty(addition) = command else {
                self.cancelled.lock().push(conversation.to_string());
                return Ok(Reply::default());
            };
            if let Some(refusal) = self.add_error.lock().clone() {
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
        let mut account_states = states.iter().filter(|(owner, _)| owner == account.as_str());
        account_states
            .find(|(_, state)| state.conversation == *conversation)
            .map(|(_, state)| state.clone())
    }

    fn phase(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationPhase> {
        self.state(account, conversation).map(|state| state.phase)
    }
}
