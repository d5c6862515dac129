//! Drops a conversation that another node has taken over, without disturbing its parties.

use yunling_domain::RecordingId;
use yunling_switch_contract::{Command, HangUpReason};

use crate::calls::runtime::call_logic::Aborted;
use crate::calls::runtime::leg::LegStage;
use crate::calls::runtime::task::Task;

impl Task<'_> {
    /// Waits while this node cannot know whether it still owns the conversation.
    pub(in crate::calls::runtime) async fn confirm_ownership(&self) -> Result<(), Aborted> {
        self.ownership.confirm().await.then_some(()).ok_or(Aborted::TakenOver)
    }

    /// Returns a recording that is still being written.
    pub(in crate::calls::runtime) async fn abandon(&mut self) -> Option<RecordingId> {
        tracing::warn!("dropping a conversation that another node has taken over");
        let row = &self.row.queued;
        self.context.conversations.unregister(&row.conversation_id, &self.live);
        self.context.centres.forget_call(&row.account, &row.conversation_id);
        for leg in self.legs.iter().filter(|leg| leg.stage == LegStage::InEngine) {
            // Only this node can stop an agent's phone from ringing.
            if leg.is_answered || leg.fixed_trunk.is_some() {
                self.engine.send(Command::Abandon { leg: leg.id.clone() }).await;
            } else {
                self.engine.hang_up(&leg.id, HangUpReason::PlatformFault).await;
            }
        }
        for leg in self.legs.iter_mut().skip(1) {
            leg.writer.discard_if_still_ours();
        }
        self.stop_recording(self.clock.now()).await;
        self.wait_for_recording().await;
        self.late_recording.take()
    }
}
