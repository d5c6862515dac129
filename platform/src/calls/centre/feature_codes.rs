//! Calls to feature codes, and pickup.
//!
//! A call that only plays a confirmation is not a conversation: it has no CDR, events or callbacks,
//! so no report counts it. After a successful pickup, the call is a leg of the customer's.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::media::call_prompts;
use yunling_app::media::render::PlaybackItem;
use yunling_app::ports::{AgentRef, Centre};
use yunling_domain::centre::acd::Pickup;
use yunling_domain::centre::feature_code::FeatureCode;
use yunling_domain::centre::operation::{Action, Operation, Refused, StatusChange};
use yunling_domain::conversation::PromptKind;
use yunling_domain::conversation::centre::Message;
use yunling_domain::{AccountId, ConversationId, IdKind};
use yunling_switch_contract::{
    Accept, Codec, Command, EventKind, HangUpReason, Incoming, LegId, Play, PlayId, PlayItem,
    PlayMode,
};

use crate::calls::ContactCentres;
use crate::calls::context::CallContext;
use crate::calls::runtime::{Invite, to_play_item};

/// Surrounds the prompt, because a phone takes a moment to open and to drain its audio.
const PADDING: PlayItem = PlayItem::Silence { ms: 300 };
const MAX_CALL_TIME: Duration = Duration::from_secs(10);

/// Performs a code and confirms it. Returns false if the agent has too many such calls.
pub(super) fn start(
    context: &Arc<CallContext>,
    agent: AgentRef,
    code: FeatureCode,
    incoming: Incoming,
) -> bool {
    let centres = &context.centres;
    if !centres.with_state(&agent.account, |state, _| state.acd.start_code_call(&agent.number)) {
        return false;
    }
    let call = CodeCall { context: Arc::clone(context), agent, incoming };
    context.running.spawn(async move {
        if let Some(prompt) = call.perform(code).await {
            call.answer_with(prompt).await;
        }
    });
    true
}

struct CodeCall {
    context: Arc<CallContext>,
    agent: AgentRef,
    incoming: Incoming,
}

impl Drop for CodeCall {
    fn drop(&mut self) {
        let AgentRef { account, number, .. } = &self.agent;
        self.context.centres.with_state(account, |state, now| state.acd.end_code_call(number, now));
    }
}

impl CodeCall {
    /// Returns the prompt to play, or `None` if a conversation has taken the call.
    async fn perform(&self, code: FeatureCode) -> Option<PromptKind> {
        let (centres, AgentRef { account, number, .. }) = (&self.context.centres, &self.agent);
        Some(match code {
            // A phone can dial without registering, but would then never ring.
            FeatureCode::Status(StatusChange::Login { .. }, _)
                if centres.agent(account, number).is_none_or(|view| !view.is_sip_registered) =>
            {
                PromptKind::NotPossible
            }
            FeatureCode::Status(change, confirmation) => {
                let action = Action::new(Operation::Status(change));
                let result = centres.operate(&self.agent, None, action).await;
                if result.is_ok() { confirmation } else { PromptKind::NotPossible }
            }
            FeatureCode::Pickup(colleague) => {
                if centres.confirm_can_dial().await.is_err() {
                    return Some(PromptKind::NotPossible);
                }
                let pickup =
                    Pickup { picker: Arc::clone(number), colleague, is_dialled_from_phone: true };
                match centres.pick_up(account, pickup, None, Some(&self.incoming)).await.err()? {
                    Refused::TargetUnavailable => PromptKind::NothingToPickUp,
                    _ => PromptKind::NotPossible,
                }
            }
            FeatureCode::Invalid => PromptKind::NotPossible,
        })
    }

    /// Answers, plays the prompt and hangs up.
    async fn answer_with(&self, prompt: PromptKind) {
        let context = &self.context;
        let (engine, mut route) = (context.engine_client(), context.event_router.open());
        let leg = LegId::new(context.app.ids().generate(IdKind::Call));
        let accept = Accept {
            incoming: self.incoming.id,
            leg: leg.clone(),
            owner: route.owner(),
            peer: None,
            codecs: vec![Codec::Pcma, Codec::Pcmu],
        };
        if !engine.send(Command::Accept(Box::new(accept))).await {
            return context.engine.refuse(self.incoming.id, 503);
        }
        engine.send_or_hang_up(Command::Answer { leg: leg.clone() }).await;
        let audio = call_prompts::default_audio(&context.app, prompt).map(PlaybackItem::Audio);
        let items =
            audio.iter().flat_map(|audio| [PADDING, to_play_item(audio), PADDING]).collect();
        let play =
            Box::new(Play { leg: leg.clone(), play: PlayId(1), items, mode: PlayMode::Once });
        let played = async {
            loop {
                match route.next().await.kind {
                    EventKind::Answered { .. } => {
                        engine.send_or_hang_up(Command::Play(play.clone())).await
                    }
                    EventKind::PlayFinished { .. } | EventKind::Ended { .. } => break,
                    _ => {}
                }
            }
        };
        let _ = tokio::time::timeout(MAX_CALL_TIME, played).await;
        engine.hang_up(&leg, HangUpReason::Normal).await;
    }
}

impl ContactCentres {
    /// Takes a ringing call, which must be `requested_id` if that is given. `incoming` is the
    /// picker's call to the pickup code.
    pub(super) async fn pick_up(
        &self,
        account: &AccountId,
        pickup: Pickup,
        requested_id: Option<&ConversationId>,
        incoming: Option<&Incoming>,
    ) -> Result<ConversationId, Refused> {
        let mut candidates =
            self.with_state(account, |state, _| state.acd.pickup_candidates(&pickup))?;
        candidates.retain(|id| requested_id.is_none_or(|requested_id| requested_id == id));
        let context = self.context().ok_or(Refused::TargetUnavailable)?;
        for id in candidates {
            let invite =
                incoming.cloned().map(|incoming| Box::new(Invite { incoming, trunk: None }));
            let message = Message::Pickup(pickup.clone());
            match context.conversations.send_agent_command(account, &id, message, invite).await {
                // The call has been answered, or has ended, in the meantime.
                Err(Refused::TargetUnavailable | Refused::NoCall | Refused::CallState) => {}
                result => return result.map(|()| id),
            }
        }
        Err(Refused::TargetUnavailable)
    }
}
